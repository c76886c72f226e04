#include "recovery/undo/revert_record.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "base/ids.hpp"
#include "base/stable_hash.hpp"

namespace etcdmon::recovery {

namespace {

using NewestEntries = std::map<std::string_view, std::optional<snapshot::KeyEntry>>;

// For each of the keys, its last change in `log`, which may be a deletion.
Result<void> fill_newest_entries(const JoinedLog& log, NewestEntries& keys) {
  return log.visit(etcd::KeyRange::all(), [&keys](const snapshot::KeyEntry& entry) {
    if (const auto found = keys.find(entry.key); found != keys.end()) found->second = entry;
  });
}

const snapshot::KeyEntry* if_existing(const std::optional<snapshot::KeyEntry>& entry) {
  return entry && !entry->is_deletion ? &*entry : nullptr;
}

RevertRecord::Write recorded_write(const std::optional<snapshot::KeyEntry>& previous,
                                   const snapshot::KeyEntry& after) {
  return {if_existing(previous) != nullptr ? previous : std::nullopt, after};
}

snapshot::KeyEntry entry_written_by(const WrittenKeys::Confirmed& confirmed,
                                    const snapshot::KeyEntry* before) {
  using Action = PlannedWrite::Action;
  const auto& write = *confirmed.write;
  if (write.action == Action::kDelete)
    return {.key = write.entry.key, .revision = confirmed.revision, .is_deletion = true};
  return {
      .key = write.entry.key,
      .value = write.entry.value,
      .revision = confirmed.revision,
      .create_revision = before != nullptr ? before->create_revision : confirmed.revision,
      .version = before != nullptr ? before->version + 1 : 1,
      .lease = before != nullptr && write.action == Action::kPutKeepingLease ? before->lease : 0};
}

// 0: it is not one.
std::int64_t parse_marked_revision(std::string_view text) {
  return text.starts_with('r') ? parse_go_int(text.substr(1), 10).value_or(0) : 0;
}

}  // namespace

bool RevertId::has(std::int64_t revision) const {
  const auto range = std::ranges::lower_bound(revisions, revision, {}, &RevisionRange::last);
  return range != revisions.end() && range->first <= revision;
}

std::string RevertId::to_string() const {
  std::string text;
  for (const auto& [begin, end] : revisions) {
    text += fmt::format("{}r{}", text.empty() ? "" : ",", begin);
    if (end != begin) text += fmt::format("-r{}", end);
  }
  return fmt::format("{}@{:08x}", text, checksum);
}

std::optional<RevertId> RevertId::parse(std::string_view text) {
  constexpr std::size_t kChecksumDigits = 8;
  const auto at = text.find('@');
  if (at == std::string_view::npos || text.size() != at + 1 + kChecksumDigits) return std::nullopt;
  const auto sum = parse_hex(text.substr(at + 1));
  if (!sum) return std::nullopt;
  RevertId id{.checksum = static_cast<std::uint32_t>(*sum)};
  for (auto rest = text.substr(0, at); !rest.empty();) {
    const auto item = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(rest.size(), item.size() + 1));
    const auto dash = item.find('-');
    const auto begin = parse_marked_revision(item.substr(0, dash));
    const auto end =
        dash == std::string_view::npos ? begin : parse_marked_revision(item.substr(dash + 1));
    if (begin <= (id.revisions.empty() ? 1 : id.last()) || end < begin) return std::nullopt;
    id.revisions.push_back({begin, end});
  }
  return id.revisions.empty() ? std::nullopt : std::optional(std::move(id));
}

Result<RevertRecord> RevertRecord::of(std::span<const WrittenKeys::Confirmed> confirmed,
                                      const JoinedLog& planned) {
  NewestEntries previous;
  for (const auto& each : confirmed) previous.try_emplace(each.write->entry.key);
  if (const auto done = fill_newest_entries(planned, previous); !done) return done.error();
  RevertRecord record;
  for (const auto& each : confirmed) {
    const auto& before = previous[each.write->entry.key];
    record.writes.push_back(recorded_write(before, entry_written_by(each, if_existing(before))));
  }
  std::ranges::sort(record.writes, {}, [](const Write& each) { return each.after.key; });
  return record;
}

Result<std::optional<RevertRecord>> RevertRecord::find(const RevertId& id,
                                                       const KeyHistory& history,
                                                       const KeySet& keys) {
  NewestEntries previous;
  RevertRecord record;
  const auto done = history.visit(keys.range, [&](const snapshot::KeyEntry& entry) {
    if (entry.revision > id.last() || !keys.has(entry.key)) return;
    auto& before = previous[entry.key];
    if (id.has(entry.revision)) record.writes.push_back(recorded_write(before, entry));
    before = entry;
  });
  if (!done) return done.error();
  std::ranges::sort(record.writes, {}, [](const Write& each) { return each.after.key; });
  if (record.writes.empty() || record.id().checksum != id.checksum) return std::nullopt;
  return std::optional(std::move(record));
}

RevertId RevertRecord::id() const {
  std::set<std::int64_t> revisions;
  std::uint64_t sum = 0;
  for (const auto& [before, after] : writes) {
    revisions.insert(after.revision);
    sum = fnv1a(fmt::format("{} {} {} {} {} {}", sum, fnv1a(after.key), after.revision,
                            after.is_deletion, fnv1a(after.value), before ? before->revision : 0));
  }
  RevertId id{.checksum = static_cast<std::uint32_t>(sum ^ sum >> 32U)};
  for (const auto revision : revisions) {
    if (id.revisions.empty() || id.last() + 1 != revision)
      id.revisions.push_back({revision, revision});
    id.revisions.back().last = revision;
  }
  return id;
}

std::vector<snapshot::KeyEntry> RevertRecord::entries() const {
  std::vector<snapshot::KeyEntry> all;
  for (const auto& [before, after] : writes) {
    if (before) all.push_back(*before);
    all.push_back(after);
  }
  return all;
}

Result<RevertPlan> plan_undo(const RevertRecord& record, const JoinedLog& now,
                             const KubernetesRoots& roots) {
  NewestEntries newest;
  for (const auto& each : record.writes) newest.try_emplace(each.after.key);
  if (const auto done = fill_newest_entries(now, newest); !done) return done.error();
  RevertPlan plan{.undone = "the revert"};
  const RevertOptions options{.deletes_newer = true};
  for (const auto& [before, after] : record.writes) {
    const auto& last = newest[after.key];
    const auto* const present = if_existing(last);
    // A compaction removes the entry of a deletion.
    const bool is_as_left =
        last ? last->revision == after.revision && last->value == after.value : after.is_deletion;
    if (is_as_left) {
      plan.add(if_existing(before), present, roots, options);
    } else if (have_same_content(if_existing(before), present)) {
      ++plan.unchanged;
    } else {
      plan.changed_again.push_back({after.key, present != nullptr ? present->revision : 0});
    }
  }
  return plan;
}

}  // namespace etcdmon::recovery
