// Two files that were copies of each other are changed, and merged.
#include "store/fleet/record_versions.hpp"

#include <chrono>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "store/alert_json.hpp"
#include "store/detail/record_queries.hpp"
#include "store/fleet/sqlite_records.hpp"

namespace etcdmon::store {
namespace {

using nlohmann::json;

WallTime minute(int number) {
  return WallTime(std::chrono::minutes(number));
}

std::int64_t count_at(int number) {
  return minute(number).time_since_epoch().count();
}

class StateFile {
 public:
  /// `has_versions`: a monitor of this release has been active with it.
  explicit StateFile(bool has_versions = true) {
    EXPECT_TRUE(detail::migrate(database_, detail::state_steps()));
    if (has_versions) apply_ledger(records_, {}, {});
  }

  /// An empty body deletes the record.
  void write(int at, Kind kind, const std::string& key, const std::string& body) {
    EXPECT_TRUE(body.empty() ? detail::delete_record(database_, {kind, key}, minute(at))
                             : detail::put_record(database_, {kind, key, body}, minute(at)));
    audit(at, kind, key, body);
  }
  void write_as_0_6_0(int at, Kind kind, const std::string& key, const std::string& body) {
    if (body.empty())
      records_.remove(name_of(kind), key);
    else
      records_.put(name_of(kind), key, body);
    audit(at, kind, key, body);
  }
  /// Returns whether a running monitor would have to restart.
  bool merge(StateFile& other, int at = 50) {
    Ledger ledger;
    ledger.add(read_ledger(records_));
    const auto received = ledger.add(read_ledger(other.records_));
    const bool is_outdated = is_outdated_by(records_, received, minute(at));
    apply_ledger(records_, ledger.entries(), minute(at));
    EXPECT_TRUE(records_.status());
    return is_outdated;
  }
  /// Without the times of its version.
  std::string body(Kind kind, const std::string& key) {
    auto text = records_.find(name_of(kind), key).value_or("");
    auto record = json::parse(text, nullptr, false);
    if (!record.is_object()) return text;
    record.erase("edit");
    return record.dump();
  }
  SqliteRecords& records() { return records_; }

 private:
  void audit(int at, Kind kind, const std::string& key, const std::string& body) {
    const bool is_command = kind == Kind::kUser || kind == Kind::kApiToken;
    const auto what = fmt::format("{} {}", kind == Kind::kUser ? "user" : "token",
                                  body.empty() ? "revoke" : "create");
    auto insert = database_.query(
        "INSERT INTO audit(at, who, how, remote, what, target, status, why) VALUES(?1, '', ?2, '', "
        "?3, ?4, 0, '')");
    insert.bind_all(count_at(at), std::string(is_command ? "shell" : "password"), what, key);
    EXPECT_TRUE(insert.run());
  }

  detail::Database database_ = *detail::Database::open(":memory:");
  SqliteRecords records_{database_};
};

std::string account_with(const std::string& secret) {
  return secret.empty() ? "" : json{{"hash", secret}}.dump();
}

std::string secret_of(const std::string& account) {
  return account.empty() ? "" : json::parse(account).value("hash", "");
}

TEST(RecordVersions, ALogoutReachesFilesThatStillHaveTheSession) {
  StateFile a;
  StateFile b;
  for (auto* file : {&a, &b}) {
    file->write(1, Kind::kMonitor, "sessions/ended", "{}");
    file->write(1, Kind::kMonitor, "sessions/open", "{}");
  }
  a.write(2, Kind::kMonitor, "sessions/ended", "");
  EXPECT_FALSE(a.merge(b));
  EXPECT_TRUE(b.merge(a));
  for (auto* file : {&a, &b}) {
    EXPECT_EQ(file->body(Kind::kMonitor, "sessions/ended"), "");
    EXPECT_EQ(file->body(Kind::kMonitor, "sessions/open"), "{}");
  }
}

TEST(RecordVersions, MergesAccountsOfBothReleases) {
  // On the file `a`, `b`, or on both before they diverged. Capitals: by release 0.6.0.
  struct Step {
    char file;
    int at;
    const char* body;
  };
  const struct {
    const char* name;
    std::vector<Step> steps;
    const char* wanted;
  } table[] = {
      {"added", {{'a', 1, "x"}}, "x"},
      {"removed", {{'s', 1, "x"}, {'a', 2, ""}}, ""},
      {"removed by a clock that is behind", {{'s', 9, "x"}, {'a', 2, ""}}, ""},
      {"removed, and edited later", {{'s', 1, "x"}, {'a', 2, ""}, {'b', 3, "y"}}, ""},
      {"edited twice", {{'s', 1, "x"}, {'a', 3, "y"}, {'b', 2, "z"}}, "y"},
      {"replaced, and removed later",
       {{'s', 1, "x"}, {'a', 2, ""}, {'a', 3, "y"}, {'b', 4, ""}},
       "y"},
      {"added twice", {{'a', 2, "x"}, {'b', 1, "y"}}, "x"},
      {"removed before the upgrade", {{'S', 1, "x"}, {'A', 2, ""}}, ""},
      {"edited before the upgrade", {{'S', 1, "y"}, {'A', 2, "x"}}, "x"},
      {"removed after the upgrade", {{'S', 1, "x"}, {'a', 2, ""}, {'B', 3, "y"}}, ""},
      {"removed after a rollback", {{'s', 9, "x"}, {'A', 2, ""}}, ""},
      {"replaced after a rollback", {{'s', 1, "x"}, {'S', 2, ""}, {'A', 3, "y"}}, "y"},
      {"added again after a rollback", {{'s', 1, "x"}, {'s', 2, ""}, {'A', 3, "y"}}, "y"},
      {"and removed again", {{'s', 1, "x"}, {'s', 2, ""}, {'S', 3, "y"}, {'A', 4, ""}}, ""}};
  const std::string key = "50% \xFF/ann";
  for (const auto kind : {Kind::kUser, Kind::kApiToken}) {
    for (const auto& [name, steps, wanted] : table) {
      StateFile a;
      StateFile b;
      for (const auto& [file, at, body] : steps) {
        const auto write = file < 'a' ? &StateFile::write_as_0_6_0 : &StateFile::write;
        if (file != 'b' && file != 'B') (a.*write)(at, kind, key, account_with(body));
        if (file != 'a' && file != 'A') (b.*write)(at, kind, key, account_with(body));
      }
      b.merge(a);
      a.merge(b);
      EXPECT_EQ(secret_of(a.body(kind, key)), wanted) << name;
      EXPECT_EQ(secret_of(b.body(kind, key)), wanted) << name;
      EXPECT_FALSE(b.merge(a)) << name;
    }
  }
}

TEST(RecordVersions, ARevokedTokenInAnInterruptedCopyIsDeleted) {
  StateFile file;
  file.write(1, Kind::kApiToken, "ci", "x");
  file.write(2, Kind::kApiToken, "ci", "");
  file.records().put("api_token", "ci", "x");
  file.merge(file);
  EXPECT_EQ(file.body(Kind::kApiToken, "ci"), "");
}

TEST(RecordVersions, ATokenCanBeRevokedInACopyThatLacksItsVersion) {
  StateFile owner;
  owner.write(9, Kind::kApiToken, "ci", account_with("x"));
  StateFile copy;
  copy.records().put("api_token", "ci", *owner.records().find("api_token", "ci"));
  copy.write(2, Kind::kApiToken, "ci", "");
  EXPECT_TRUE(owner.merge(copy));
  EXPECT_EQ(owner.body(Kind::kApiToken, "ci"), "");
}

TEST(RecordVersions, AreNotWrittenOutsideOfAFleet) {
  StateFile file(false);
  file.write(1, Kind::kApiToken, "ci", "x");
  EXPECT_THAT(file.records().list(kVersionKind, ""), testing::IsEmpty());
}

std::string silence_until(int end, const std::string& comment = "") {
  return json{{"comment", comment}, {"ends_at", count_at(end)}}.dump();
}

TEST(RecordVersions, AnEndedSilenceStaysEndedAndAnExpiredOneCanBeExtended) {
  StateFile a;
  StateFile b;
  for (auto* const file : {&a, &b}) {
    file->write(1, Kind::kSilence, "ended", silence_until(100));
    file->write(1, Kind::kSilence, "ahead", silence_until(100));
    file->write(1, Kind::kSilence, "expired", silence_until(10));
  }
  a.write(2, Kind::kSilence, "ended", silence_until(2));
  b.write(3, Kind::kSilence, "ended", silence_until(200));
  a.write(60, Kind::kSilence, "ahead", silence_until(60));
  a.write(2, Kind::kSilence, "expired", silence_until(200));
  b.write(40, Kind::kSilence, "expired", "");
  a.write(2, Kind::kSilence, "over", silence_until(10));
  EXPECT_TRUE(b.merge(a));
  EXPECT_EQ(b.body(Kind::kSilence, "ended"), silence_until(2));
  EXPECT_EQ(b.body(Kind::kSilence, "ahead"), silence_until(50));
  EXPECT_EQ(b.body(Kind::kSilence, "expired"), silence_until(200));
  EXPECT_EQ(b.body(Kind::kSilence, "over"), "");
}

TEST(RecordVersions, AnAcknowledgementNeedsTheAlertThatWasSeen) {
  const auto acknowledgement = json{{"at", count_at(10)}}.dump();
  const struct {
    model::AlertState state;
    int since;
    bool applies;
  } table[] = {{model::AlertState::kFiring, 5, true},
               {model::AlertState::kFiring, 20, false},
               {model::AlertState::kResolved, 5, false}};
  for (const auto& [state, since, applies] : table) {
    StateFile a;
    StateFile b;
    a.write(10, Kind::kAcknowledgement, "0a", acknowledgement);
    model::Alert alert;
    alert.id = "0a";
    alert.state = state;
    alert.pending_since = minute(since);
    b.write(since, Kind::kAlert, "0a", to_json(alert));
    EXPECT_EQ(b.merge(a), applies) << since;
    EXPECT_EQ(b.body(Kind::kAcknowledgement, "0a"), applies ? acknowledgement : "") << since;
  }
}

std::string incident_with_notes(int start, const std::vector<int>& notes) {
  json incident{{"key", "0a"},
                {"cause", "0a"},
                {"started_at", count_at(start)},
                {"ended_at", nullptr},
                {"alerts", {"0a", "0b"}}};
  for (const int at : notes) incident["notes"].push_back({{"at", count_at(at)}, {"text", "seen"}});
  return incident.dump();
}

TEST(RecordVersions, NotesJoinTheSameIncidentOrBringTheirOwn) {
  StateFile a;
  a.write(5, Kind::kIncident, "0a-60", incident_with_notes(1, {5, 7}));
  StateFile same;
  same.write(6, Kind::kIncident, "0a-120", incident_with_notes(2, {6}));
  EXPECT_TRUE(same.merge(a));
  EXPECT_EQ(same.body(Kind::kIncident, "0a-120"), incident_with_notes(2, {5, 6, 7}));
  EXPECT_EQ(same.body(Kind::kIncident, "0a-60"), "");

  StateFile later;
  later.write(30, Kind::kIncident, "0a-1800", incident_with_notes(30, {}));
  later.merge(a);
  const auto brought = json::parse(later.body(Kind::kIncident, "0a-60"));
  EXPECT_EQ(brought["notes"].size(), 2U);
  EXPECT_FALSE(brought["ended_at"].is_null());
  // The monitor forgets old incidents.
  later.write(40, Kind::kIncident, "0a-60", "");
  later.merge(a);
  EXPECT_EQ(later.body(Kind::kIncident, "0a-60"), "");
}

json maintenance_of(const char* id, int start, int until, int ended = 0) {
  return {{"id", id},
          {"cluster", "prod"},
          {"starts_at", to_rfc3339(minute(start))},
          {"until", to_rfc3339(minute(until))},
          {"ended_at", ended > 0 ? json(to_rfc3339(minute(ended))) : json()},
          {"ended_by", ""},
          {"unsent", json::array()}};
}

TEST(RecordVersions, MaintenancesAreMergedAndTheirSilencesFollow) {
  const auto planned = maintenance_of("1", 1, 100);
  const struct {
    const char* name;
    json::array_t there;
    json::array_t wanted;
    int silence_ends;
  } table[] = {{"extended", {maintenance_of("1", 1, 200)}, {maintenance_of("1", 1, 200)}, 100},
               {"ended", {maintenance_of("1", 1, 100, 9)}, {maintenance_of("1", 1, 100, 9)}, 50},
               {"another one",
                {maintenance_of("2", 9, 100)},
                {maintenance_of("1", 1, 100, 50), maintenance_of("2", 9, 100)},
                50},
               {"one for later",
                {maintenance_of("2", 100, 200)},
                {maintenance_of("2", 100, 200), planned},
                100},
               {"one that is over",
                {maintenance_of("2", 9, 20)},
                {maintenance_of("2", 9, 20, 20), planned},
                100}};
  const auto record_of = [](const json::array_t& all) {
    return json{{"all", all}, {"members_silence", "5f"}, {"cluster_silence", ""}}.dump();
  };
  const std::string comment = "Maintenance 0123456789abcdef.";
  for (const auto& [name, there, wanted, silence_ends] : table) {
    StateFile a;
    StateFile b;
    b.write(1, Kind::kMonitor, "maintenance/prod", record_of(json::array_t(1, planned)));
    b.write(1, Kind::kSilence, "5f", silence_until(100, comment));
    if (there.front()["id"] == "1") a.merge(b, 2);
    EXPECT_EQ(a.body(Kind::kSilence, "5f"), "") << name;
    a.write(9, Kind::kMonitor, "maintenance/prod", record_of(there));
    EXPECT_TRUE(b.merge(a)) << name;
    EXPECT_EQ(json::parse(b.body(Kind::kMonitor, "maintenance/prod"))["all"], json(wanted)) << name;
    EXPECT_EQ(b.body(Kind::kSilence, "5f"), silence_until(silence_ends, comment)) << name;
  }
}

TEST(RecordVersions, UnreadableAndUnknownSubjectsChangeNothing) {
  StateFile file;
  LedgerEntries entries;
  for (const auto* subject :
       {"silence/a", "note/a", "maintenance/a", "acknowledgement/a", "alert/a", "monitor/a", "new"})
    entries[subject] = {.value = "[1]"};
  EXPECT_FALSE(is_outdated_by(file.records(), entries, {}));
}

}  // namespace
}  // namespace etcdmon::store
