#include "store/fleet/record_versions.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include <nlohmann/json.hpp>

#include "store/fleet/ledger_subjects.hpp"
#include "store/session_records.hpp"

namespace etcdmon::store {

namespace {

using Version = std::optional<LedgerEntry>;

// The key of an empty version, which says that the file has versions.
constexpr std::string_view kInFleet = "fleet";

Version find_version(RecordTable& table, std::string_view subject) {
  return parse_ledger_entry(table.find(kVersionKind, subject).value_or(""));
}

// An edit, which wins over `last`, even if the clock is behind.
LedgerEntry edit_after(const Version& last, std::int64_t at, std::string value) {
  const auto earliest = last ? last->changed + 1 : 0;
  const auto created = last && !last->is_removal ? last->created : earliest;
  return {.created = created, .changed = std::max(at, earliest), .value = std::move(value)};
}

// A record that is one subject repeats the times of its version, because a copy may be interrupted
// between the two. An earlier release drops the times when it changes the record.
std::string with_times(const LedgerEntry& entry) {
  auto body = nlohmann::json::parse(entry.value, nullptr, false);
  if (!body.is_object()) return entry.value;
  body["edit"] = {entry.created, entry.changed};
  return body.dump();
}

Version version_in(const std::string& body) {
  const auto record = nlohmann::json::parse(body, nullptr, false);
  const auto times = record.find("edit");
  if (times == record.end() || !times->is_array() || times->size() != 2 ||
      !times->front().is_number_unsigned() || !times->back().is_number_unsigned())
    return std::nullopt;
  return LedgerEntry{.created = times->front().get<std::int64_t>(),
                     .changed = times->back().get<std::int64_t>(),
                     .value = body};
}

// Returns the body of the record. `old` and `value` are empty if it does not exist.
std::string save_version(RecordTable& table, const std::string& subject, const std::string& old,
                         std::string value, WallTime now) {
  const auto last = find_version(table, subject);
  const auto edited = version_in(old);
  auto entry = edit_after(std::max(last, edited), now.time_since_epoch().count(), std::move(value));
  if (is_account(subject) && old.empty()) entry.created = entry.changed;
  if (edited && !is_ending(subject, old, now)) entry.created = edited->created;
  entry.is_removal = entry.value.empty() || is_ending(subject, entry.value, now);
  entry.value = with_times(entry);
  if (last < entry) table.put(kVersionKind, subject, to_text(entry));
  return std::move(entry.value);
}

// Returns the body of the record.
std::string save_versions(RecordTable& table, std::string_view kind, std::string_view key,
                          std::string body, WallTime now) {
  const auto old = table.find(kind, key).value_or("");
  if (old == body) return body;
  const auto whole = subject_of(kind, key);
  const auto after = subjects_in(kind, key, body);
  // Only people delete accounts. The monitor deletes other subjects when they are over.
  if (is_account(whole) || after.contains(whole))
    return save_version(table, whole, old, std::move(body), now);
  auto before = subjects_in(kind, key, old);
  for (const auto& [subject, value] : after) {
    if (is_same_decision(subject, before[subject], value)) continue;
    auto entry = edit_after(find_version(table, subject), now.time_since_epoch().count(), value);
    entry.is_removal = is_ending(subject, value, now);
    table.put(kVersionKind, subject, to_text(entry));
  }
  return body;
}

// Only the end of a session is a subject: if a login is lost, its user logs in again.
void save_logout(RecordTable& table, std::string_view key, WallTime now) {
  auto entry = edit_after(std::nullopt, now.time_since_epoch().count(), {});
  entry.is_removal = true;
  table.put(kVersionKind, subject_of("session", key.substr(kSessionPrefix.size())), to_text(entry));
}

// The audit log dates each change of an account, so all monitors derive the same entry from it. A
// removal is an edit here: an earlier release may use the name again without a new version.
// nullopt: the version is right.
Version unversioned_account(const Version& last, const std::string& value,
                            const AuditTrail::Account& audit) {
  const bool is_audited = !last || audit.changed > last->changed;
  if (!value.empty()) {
    // In a copy that was interrupted, a revoked token may stand beside its removal.
    if (!is_audited) return std::nullopt;
    return edit_after(last, audit.changed, value);
  }
  const bool has_existed = last && !last->value.empty();
  if (!has_existed && !(is_audited && audit.was_removed)) return std::nullopt;
  // The removal must win over a creation with the same time.
  return edit_after(last, audit.changed + 1, {});
}

/// Reads a table, and drops what is written to it.
class DryRun final : public RecordTable {
 public:
  explicit DryRun(RecordTable& table) : table_(table) {}

  std::optional<std::string> find(std::string_view kind, std::string_view key) override {
    return table_.find(kind, key);
  }
  std::map<std::string, std::string> list(std::string_view kind, std::string_view prefix) override {
    return table_.list(kind, prefix);
  }
  void put(std::string_view, std::string_view, std::string_view) override {}
  void remove(std::string_view, std::string_view) override {}
  AuditTrail audit_trail() override { return table_.audit_trail(); }

 private:
  RecordTable& table_;
};

// What was applied once is not applied again: the monitor deletes old silences and incidents.
bool apply_entry(RecordTable& table, std::string_view subject, const LedgerEntry& entry,
                 const Version& applied, WallTime now) {
  const bool is_applied = applied && !is_account(subject) && !entry.is_removal &&
                          is_same_decision(subject, applied->value, entry.value);
  return !is_applied && write_subject(table, subject, entry, now);
}

}  // namespace

void begin_versions(RecordTable& table) {
  table.put(kVersionKind, kInFleet, "");
}

void write_record(RecordTable& table, std::string_view kind, std::string_view key,
                  std::optional<std::string_view> body, WallTime now) {
  const auto contains = [&](const RecordRange& range) {
    return range.kind == kind && key.starts_with(range.prefix);
  };
  std::optional<std::string> versioned;
  if (std::ranges::any_of(kRecordsWithSubjects, contains) && table.find(kVersionKind, kInFleet))
    versioned = save_versions(table, kind, key, std::string(body.value_or("")), now);
  if (!body && kind == "monitor" && key.starts_with(kSessionPrefix) &&
      table.find(kVersionKind, kInFleet))
    save_logout(table, key, now);
  if (body)
    table.put(kind, key, versioned ? std::string_view(*versioned) : *body);
  else
    table.remove(kind, key);
}

LedgerEntries read_ledger(RecordTable& table) {
  LedgerEntries entries;
  std::map<std::string, std::string> values;
  for (const auto& [kind, prefix] : kRecordsWithSubjects)
    for (const auto& [key, body] : table.list(kind, prefix))
      values.merge(subjects_in(kind, key, body));
  for (const auto& [subject, text] : table.list(kVersionKind, "")) {
    if (auto entry = parse_ledger_entry(text)) entries.emplace(subject, *std::move(entry));
    if (is_account(subject)) values.try_emplace(subject);
  }
  const auto audit = table.audit_trail();
  std::map<std::string, AuditTrail::Account> accounts;
  for (const auto& [record, account] : audit.accounts) {
    const auto subject = subject_of(record.first, record.second);
    accounts.emplace(subject, account);
    values.try_emplace(subject);
  }
  for (const auto& [subject, value] : values) {
    const auto found = entries.find(subject);
    const auto last = found == entries.end() ? Version() : Version(found->second);
    // Most records are as their versions say.
    if (last && !value.empty() && last->value == value) continue;
    Version next = version_in(value);
    if (next)
      next = std::max(last, next);
    else if (is_account(subject))
      next = unversioned_account(last, value, accounts[subject]);
    else if (!last || (!last->is_removal && !is_same_decision(subject, last->value, value)))
      next = edit_after(last, audit.newest, value);
    if (next) entries.insert_or_assign(subject, *std::move(next));
  }
  return entries;
}

bool apply_ledger(RecordTable& table, const LedgerEntries& entries, WallTime now) {
  auto versions = table.list(kVersionKind, "");
  bool has_written = versions.erase(std::string(kInFleet)) == 0;
  if (has_written) begin_versions(table);
  for (const auto& [subject, entry] : entries) {
    const auto stored = versions.extract(subject);
    const auto applied = stored ? parse_ledger_entry(stored.mapped()) : std::nullopt;
    if (apply_entry(table, subject, entry, applied, now)) has_written = true;
    if (applied == entry) continue;
    table.put(kVersionKind, subject, to_text(entry));
    has_written = true;
  }
  // The ledger has forgotten these.
  for (const auto& [subject, text] : versions) table.remove(kVersionKind, subject);
  return has_written || !versions.empty();
}

bool is_outdated_by(RecordTable& table, const LedgerEntries& entries, WallTime now) {
  DryRun unchanged(table);
  return std::ranges::any_of(entries, [&](const auto& each) {
    const auto& [subject, entry] = each;
    const auto applied = find_version(table, subject);
    // The next command for an account must continue from its newest version.
    return applied < entry &&
           (is_account(subject) || apply_entry(unchanged, subject, entry, applied, now));
  });
}

}  // namespace etcdmon::store
