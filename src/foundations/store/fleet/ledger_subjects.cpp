#include "store/fleet/ledger_subjects.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/rfc3339.hpp"
#include "base/stable_hash.hpp"
#include "store/alert_json.hpp"
#include "store/session_records.hpp"

namespace etcdmon::store {

namespace {

using nlohmann::json;
using SubjectValues = std::map<std::string, std::string>;

constexpr std::string_view kMaintenancePrefix = "maintenance/";
// As many as the monitor lists.
constexpr std::size_t kMostMaintenances = 20;

std::string_view kind_of(std::string_view subject) {
  return subject.substr(0, subject.find('/'));
}

std::string json_text_of(const json& document) {
  return document.dump(-1, ' ', false, json::error_handler_t::replace);
}

// The fallback for a record that has another form than expected.
template <class T, class Work>
T unless_unreadable(T fallback, const Work& work) {
  try {
    return work();
  } catch (const json::exception&) {
    return fallback;
  }
}

WallTime counted_time(const json& count) {
  return WallTime(Duration(count.get<std::int64_t>()));
}

WallTime written_time(const json& text) {
  return parse_rfc3339(text.get<std::string>()).value_or(WallTime());
}

// A maintenance writes its silences again whenever it needs them, so they are no decisions.
bool is_silence_of_maintenance(const std::string& body) {
  constexpr std::string_view kComment = "Maintenance ";
  constexpr std::size_t kIdDigits = 16;
  if (body.find(kComment) == std::string::npos) return false;
  const auto comment = json::parse(body).value("comment", "");
  return comment.starts_with(kComment) &&
         comment.find_first_not_of("0123456789abcdef", kComment.size()) ==
             kComment.size() + kIdDigits;
}

// Each note carries a summary of its incident, which the active monitor may not know.
SubjectValues notes_in(std::string_view id, const std::string& body) {
  SubjectValues values;
  if (body.find("\"notes\"") == std::string::npos) return values;
  auto incident = json::parse(body);
  const json notes = incident.value("notes", json::array());
  incident.erase("notes");
  incident.erase("analysis");
  incident["alerts"] = json::array({incident.at("cause")});
  for (const auto& note : notes) {
    // Monitors give one incident different ids, but the same key.
    const auto name = stable_hash(json_text_of(json::array({incident.at("key"), note})));
    values["note/" + name] = json_text_of({{"id", id}, {"incident", incident}, {"note", note}});
  }
  return values;
}

SubjectValues maintenances_in(const std::string& body) {
  SubjectValues values;
  auto record = json::parse(body);
  for (auto& maintenance : record.at("all")) {
    maintenance["unsent"] = json::array();
    values[subject_of("maintenance", maintenance.at("id").get<std::string>())] =
        json_text_of(maintenance);
  }
  return values;
}

bool has_ended_early(const json& maintenance) {
  const auto& ended = maintenance.at("ended_at");
  return !ended.is_null() && written_time(ended) < written_time(maintenance.at("until"));
}

bool is_same_plan(const json& one, const json& other) {
  return one.at("until") == other.at("until") && has_ended_early(one) == has_ended_early(other);
}

bool write_whole_record(RecordTable& table, std::string_view subject, const std::string& value) {
  const auto key = record_key_of(subject);
  if (table.find(kind_of(subject), key).value_or("") == value) return false;
  if (value.empty())
    table.remove(kind_of(subject), key);
  else
    table.put(kind_of(subject), key, value);
  return true;
}

bool write_silence(RecordTable& table, std::string_view subject, const LedgerEntry& entry,
                   WallTime now) {
  auto silence = json::parse(entry.value);
  const bool is_due = counted_time(silence.at("ends_at")) <= now;
  if ((is_due || entry.is_removal) && !table.find("silence", record_key_of(subject))) return false;
  if (is_due || !entry.is_removal) return write_whole_record(table, subject, entry.value);
  // The clock of the monitor that has ended it is ahead.
  silence["ends_at"] = now.time_since_epoch().count();
  return write_whole_record(table, subject, json_text_of(silence));
}

bool remove_session(RecordTable& table, std::string_view subject) {
  const auto key = std::string(kSessionPrefix) + record_key_of(subject);
  if (!table.find("monitor", key)) return false;
  table.remove("monitor", key);
  return true;
}

// An alert keeps its id when it fires again, but no one has seen the new problem.
bool write_acknowledgement(RecordTable& table, std::string_view subject, const std::string& value) {
  const auto alert = parse_alert(table.find("alert", record_key_of(subject)).value_or(""));
  return alert && alert->state == model::AlertState::kFiring &&
         alert->pending_since <= counted_time(json::parse(value).at("at")) &&
         write_whole_record(table, subject, value);
}

// The id and record of the incident with the same id, or with the same key at the same time.
std::optional<std::pair<std::string, json>> find_incident(RecordTable& table, const std::string& id,
                                                          const json& wanted) {
  if (const auto body = table.find("incident", id)) return std::pair(id, json::parse(*body));
  // An id begins with the key.
  for (const auto& [other, body] : table.list("incident", wanted.at("key").get<std::string>())) {
    auto incident = json::parse(body);
    const auto& ended = incident.at("ended_at");
    if (incident.at("key") == wanted.at("key") &&
        incident.at("started_at") <= wanted.at("ended_at") &&
        (ended.is_null() || ended >= wanted.at("started_at")))
      return std::pair(other, std::move(incident));
  }
  return std::nullopt;
}

bool write_note(RecordTable& table, const std::string& value) {
  auto carried = json::parse(value);
  const json note = carried.at("note");
  auto& summary = carried.at("incident");
  if (summary.at("ended_at").is_null())
    summary["ended_at"] = std::max(note.at("at"), summary.at("started_at"));
  const auto carried_id = carried.at("id").get<std::string>();
  auto [id, incident] =
      find_incident(table, carried_id, summary).value_or(std::pair(carried_id, summary));
  auto notes = incident.value("notes", json::array_t());
  if (std::ranges::find(notes, note) != notes.end()) return false;
  const auto is_later = [&note](const json& other) { return other.at("at") > note.at("at"); };
  notes.insert(std::ranges::find_if(notes, is_later), note);
  incident["notes"] = std::move(notes);
  table.put("incident", id, json_text_of(incident));
  return true;
}

void end_silences_of(RecordTable& table, json& maintenances, WallTime now) {
  for (const auto* const field : {"members_silence", "cluster_silence"}) {
    const auto id = maintenances.at(field).get<std::string>();
    maintenances[field] = "";
    const auto body = table.find("silence", id);
    if (!body) continue;
    auto silence = json::parse(*body);
    silence["ends_at"] =
        std::min(counted_time(silence.at("ends_at")), now).time_since_epoch().count();
    table.put("silence", id, json_text_of(silence));
  }
}

// The maintenances of a cluster do not overlap: of two that do, the one that starts later remains.
// The last one in the record is the one that is running or starts next.
void arrange_maintenances(json::array_t& all, WallTime now) {
  const auto is_open = [now](const json& each) {
    return each.at("ended_at").is_null() && written_time(each.at("until")) > now;
  };
  const auto order = [&is_open](const json& each) {
    const auto start = written_time(each.at("starts_at")).time_since_epoch();
    return is_open(each) ? std::pair(true, -start) : std::pair(false, start);
  };
  std::ranges::stable_sort(all, {}, order);
  auto next_start = WallTime::max();
  for (auto& each : all) {
    if (!is_open(each)) continue;
    if (written_time(each.at("until")) > next_start)
      each["ended_at"] = to_rfc3339(now);
    else
      next_start = written_time(each.at("starts_at"));
  }
  std::ranges::stable_sort(all, {}, order);
  for (std::size_t i = 0; i + 1 < all.size(); ++i)
    if (!is_open(all[i]) && all[i].at("ended_at").is_null())
      all[i]["ended_at"] = all[i].at("until");
  if (all.size() > kMostMaintenances && !is_open(all.front())) all.erase(all.begin());
}

bool write_maintenance(RecordTable& table, const std::string& value, WallTime now) {
  const auto wanted = json::parse(value);
  const auto key = fmt::format("{}{}", kMaintenancePrefix, wanted.at("cluster").get<std::string>());
  auto record = json::parse(
      table.find("monitor", key)
          .value_or(R"({"all":[],"announced":false,"cluster_silence":"","members_silence":""})"));
  const auto before = record.at("all").get<json::array_t>();
  auto all = before;
  const auto known = std::ranges::find_if(
      all, [&wanted](const json& each) { return each.at("id") == wanted.at("id"); });
  if (known == all.end()) {
    all.push_back(wanted);
  } else if (!is_same_plan(*known, wanted)) {
    for (const auto* const field : {"until", "ended_at", "ended_by"})
      (*known)[field] = wanted.at(field);
  } else {
    return false;
  }
  arrange_maintenances(all, now);
  if (all == before) return false;
  const bool is_other = before.empty() || before.back().at("id") != all.back().at("id");
  if (is_other) record["announced"] = false;
  if (is_other || !all.back().at("ended_at").is_null()) end_silences_of(table, record, now);
  record["all"] = std::move(all);
  table.put("monitor", key, json_text_of(record));
  return true;
}

}  // namespace

std::string subject_of(std::string_view kind, std::string_view key) {
  auto subject = fmt::format("{}/", kind);
  for (const char c : key) {
    if (c >= ' ' && c <= '~' && c != '%')
      subject += c;
    else
      subject += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return subject;
}

std::string record_key_of(std::string_view subject) {
  constexpr int kHex = 16;
  std::string key;
  for (auto at = subject.find('/') + 1; at < subject.size(); ++at) {
    auto byte = static_cast<unsigned char>(subject[at]);
    if (byte == '%' && at + 2 < subject.size()) {
      std::from_chars(subject.data() + at + 1, subject.data() + at + 3, byte, kHex);
      at += 2;
    }
    key += static_cast<char>(byte);
  }
  return key;
}

SubjectValues subjects_in(std::string_view kind, std::string_view key, const std::string& body) {
  return unless_unreadable(SubjectValues(), [&] {
    if (body.empty() || (kind == "silence" && is_silence_of_maintenance(body)))
      return SubjectValues();
    if (kind == "incident") return notes_in(key, body);
    if (kind == "monitor" && key.starts_with(kMaintenancePrefix)) return maintenances_in(body);
    SubjectValues whole;
    whole.emplace(subject_of(kind, key), body);
    return whole;
  });
}

bool is_same_decision(std::string_view subject, const std::string& one, const std::string& other) {
  if (one == other) return true;
  if (one.empty() || other.empty()) return false;
  if (kind_of(subject) != "maintenance") return kind_of(subject) == "note";
  return unless_unreadable(false,
                           [&] { return is_same_plan(json::parse(one), json::parse(other)); });
}

bool is_ending(std::string_view subject, const std::string& value, WallTime now) {
  return unless_unreadable(false, [&] {
    if (kind_of(subject) == "silence") return counted_time(json::parse(value).at("ends_at")) <= now;
    return kind_of(subject) == "maintenance" && has_ended_early(json::parse(value));
  });
}

bool write_subject(RecordTable& table, std::string_view subject, const LedgerEntry& entry,
                   WallTime now) {
  return unless_unreadable(false, [&] {
    const auto kind = kind_of(subject);
    if (kind == "silence") return write_silence(table, subject, entry, now);
    if (kind == "acknowledgement") return write_acknowledgement(table, subject, entry.value);
    if (kind == "session") return remove_session(table, subject);
    if (kind == "note") return write_note(table, entry.value);
    if (kind == "maintenance") return write_maintenance(table, entry.value, now);
    return (is_account(subject) || subject == "monitor/repairs/stop/all") &&
           write_whole_record(table, subject, entry.value);
  });
}

}  // namespace etcdmon::store
