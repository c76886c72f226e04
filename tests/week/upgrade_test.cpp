// Upgrades while alerts fire. Release 0.1.0 had opened an incident for each of them.
#include <filesystem>
#include <map>
#include <stdexcept>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <re2/re2.h>

#include "base/testing/folders.hpp"
#include "kit/temp_dir.hpp"
#include "week/events.hpp"

namespace etcdmon::week {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

// Keys of release 0.1.0, which kept one state for all channels of a group.
constexpr const char* kSharedState = "told";
constexpr const char* kSharedChannels = "told_to";

constexpr std::array kServices{"pagerduty", "opsgenie", "webhook"};

// Changes a saved group that was sent to a webhook as if it had been sent to all services.
void send_to_services(json& group) {
  if (group.contains(kSharedChannels)) group[kSharedChannels] = kServices;
  for (auto& entry : group["entries"]) {
    const auto sent = entry.value("sent", json::object());
    if (!sent.contains("webhook")) continue;
    for (const auto* service : kServices) entry["sent"][service] = sent["webhook"];
  }
}

// Of the state.db of a release.
Simulation::Records released_records(const std::string& version) {
  const kit::TempDir dir;
  const auto path = dir.file("state.db");
  std::filesystem::copy_file(std::filesystem::path(testing_folders::source()) /
                                 "tests/data/released" / version / "state/state.db",
                             path);
  const auto store = store::StateStore::open({.path = path});
  if (!store) throw std::runtime_error(store.error().message);
  Simulation::Records records;
  for (const auto kind : {store::Kind::kAlert, store::Kind::kGroup, store::Kind::kSilence,
                          store::Kind::kAcknowledgement, store::Kind::kIncident}) {
    const auto saved = (*store)->load(kind).value();
    for (const auto& record : saved) {
      auto body = json::parse(record.body);
      if (kind == store::Kind::kGroup) send_to_services(body);
      records[{kind, record.key}] = body.dump();
    }
  }
  return records;
}

// The incidents of the cluster "prod" that a release had opened: their keys and priorities.
struct SavedIncidents {
  const char* version;
  std::map<std::string, std::string> incidents;
};

class UpgradeFrom : public testing::TestWithParam<SavedIncidents> {};

TEST_P(UpgradeFrom, NothingStaysOpenAfterTheRecovery) {
  const auto& [version, incidents] = GetParam();
  Simulation week("prod");
  for (const auto* service : kServices) {
    for (const auto& [key, priority] : incidents) {
      const auto suffix = service == kServices[1] ? "-" + priority : "";
      week.inbox().services().open(service, key + suffix, key, true);
    }
  }
  ASSERT_THAT(week.inbox().services().still_open(), SizeIs(kServices.size() * incidents.size()));
  week.settings.opsgenie.enabled = true;
  week.records() = released_records(version);
  week.restart();
  week.run(1h);
  EXPECT_THAT(week.inbox().services().still_open(), IsEmpty()) << week.inbox().report();
}

// 0.1.0: QuorumLost, and Down for two members; later: MemberUnreachable, and Down for one member;
// 0.5.0: also KeysDeleted.
INSTANTIATE_TEST_SUITE_P(
    Releases, UpgradeFrom,
    testing::Values(
        SavedIncidents{
            "0.1.0",
            {{"d4a5ff1048084470", "P1"}, {"625f0d741d0bd909", "P1"}, {"62690d741d142d8e", "P1"}}},
        SavedIncidents{"0.2.0", {{"30984ce9de4745e8", "P3"}, {"62690d741d142d8e", "P1"}}},
        SavedIncidents{"0.3.0", {{"30984ce9de4745e8", "P3"}, {"62690d741d142d8e", "P1"}}},
        SavedIncidents{"0.4.0", {{"30984ce9de4745e8", "P3"}, {"62690d741d142d8e", "P1"}}},
        SavedIncidents{
            "0.5.0",
            {{"30984ce9de4745e8", "P3"}, {"1301c21cf55cd0ec", "P3"}, {"62690d741d142d8e", "P1"}}},
        SavedIncidents{"0.6.0", {{"30984ce9de4745e8", "P3"}, {"62690d741d142d8e", "P1"}}},
        SavedIncidents{"0.7.0", {{"30984ce9de4745e8", "P3"}, {"62690d741d142d8e", "P1"}}},
        SavedIncidents{"0.8.0", {{"30984ce9de4745e8", "P3"}, {"62690d741d142d8e", "P1"}}},
        SavedIncidents{"0.9.0", {{"30984ce9de4745e8", "P3"}, {"62690d741d142d8e", "P1"}}},
        SavedIncidents{"0.10.0", {{"30984ce9de4745e8", "P3"}, {"62690d741d142d8e", "P1"}}}));

// Release 0.7.0 saved no cause with its alerts or incidents, and 0.9.0 no pages.
class OpenPageOf : public testing::TestWithParam<const char*> {};

INSTANTIATE_TEST_SUITE_P(Releases, OpenPageOf, testing::Values("0.7.0", "0.9.0"));

TEST_P(OpenPageOf, DoesNotRingAgain) {
  Simulation week("prod");
  // The member that was down is p2 here.
  const auto id = alert::fingerprint("prod", "MemberUnreachable", "p2");
  const auto renamed = [&id](std::string text) {
    RE2::GlobalReplace(&text, "30984ce9de4745e8", id);
    RE2::GlobalReplace(&text, R"(\bm2\b)", "p2");
    return text;
  };
  for (const auto& [key, body] : released_records(GetParam())) {
    if (body.find("MemberUnreachable") != std::string::npos)
      week.records()[{key.first, renamed(key.second)}] = renamed(body);
  }
  week.inbox().services().open("pagerduty", id, "p2 is down", false);
  week.inbox().services().open("opsgenie", id + "-P3", "p2 is down", false);
  week.settings.opsgenie.enabled = true;
  week.settings.cluster_labels["prod"] = {{"team", "shop"}};
  week.shop.stop("p2");
  week.restart();
  week.run(30min);
  for (const auto* service : kServices)
    EXPECT_THAT(week.inbox().shown_on(service), IsEmpty()) << week.inbox().report();
  EXPECT_THAT(week.inbox().services().still_open(),
              ElementsAre("pagerduty: p2 is down", "opsgenie: p2 is down"));
  week.shop.start("p2");
  week.run(10min);
  EXPECT_THAT(week.inbox().services().still_open(), IsEmpty()) << week.inbox().report();
}

// An alert that was sent to PagerDuty, as release 0.1.0 saved it.
json saved_alert(const std::string& subject, WallTime at) {
  return {{"id", alert::fingerprint("shop", "QuotaSteps", subject)},
          {"cluster", "shop"},
          {"rule", "QuotaSteps"},
          {"subject", subject},
          {"severity", "critical"},
          {"state", "firing"},
          {"summary", "database of " + subject + " is 88 % of its quota"},
          {"detail", ""},
          {"runbook", "docs/runbooks/QuotaSteps.md"},
          {"labels",
           {{"alertname", "QuotaSteps"},
            {"cluster", "shop"},
            {"severity", "critical"},
            {"subject", subject}}},
          {"pending_since", at.time_since_epoch().count()},
          {"firing_since", at.time_since_epoch().count()}};
}

json saved_group(const std::vector<json>& alerts, WallTime at) {
  const auto time = at.time_since_epoch().count();
  json entries = json::array();
  for (auto alert : alerts) {
    alert["resolved"] = false;
    alert["starts_at"] = time;
    const json message{{"alerts", {alert}}, {"channel", ""},      {"created_at", 0},
                       {"dedup_key", ""},   {"group_key", ""},    {"group_labels", json::object()},
                       {"reason", ""},      {"status", "firing"}, {"why", "new"}};
    entries.push_back({{"alert", message.dump()},
                       {kSharedState,
                        {{"at", time},
                         {"awaited_by", json::array()},
                         {"firing", time},
                         {"resolved", false},
                         {"severity", "critical"},
                         {"worst", "critical"}}}});
  }
  return {{"route", "root"},     {"labels", {{"alertname", "QuotaSteps"}, {"cluster", "shop"}}},
          {"each_alone", false}, {"entries", std::move(entries)},
          {"first_seen", time},  {"last_sent", time},
          {"escalated", false},  {kSharedChannels, {"pagerduty"}}};
}

// Every member of a full database had an incident of its own. One remains, until there is space.
TEST(Upgrade, OneIncidentRemainsOfThoseWithOneCause) {
  Simulation week;
  auto& services = week.inbox().services();
  std::vector<json> alerts;
  const auto since = week.now() - 1h;
  for (const auto* member : {"s1", "s2", "s3"}) {
    alerts.push_back(saved_alert(member, since + alerts.size() * 1s));
    const std::string id = alerts.back()["id"];
    services.open("pagerduty", id, member, true);
    week.records()[{store::Kind::kAlert, id}] = alerts.back().dump();
  }
  week.records()[{store::Kind::kGroup, R"(root{alertname="QuotaSteps",cluster="shop"})"}] =
      saved_group(alerts, since).dump();
  week.shop.database.in_use = 1.88e9;
  week.restart();
  week.run(10min);
  auto open = services.still_open();
  // The webhook is new to these alerts.
  std::erase_if(open, [](const std::string& one) { return one.starts_with("webhook: "); });
  EXPECT_THAT(open, ElementsAre("pagerduty: s1")) << week.inbox().report();
  compact_and_defragment(week);
  week.run(10min);
  EXPECT_THAT(services.still_open(), IsEmpty()) << week.inbox().report();
}

}  // namespace
}  // namespace etcdmon::week
