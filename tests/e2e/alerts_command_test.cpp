// The commands `etcd-monitor alerts` and `amtool` with a running monitor.
#include <chrono>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::EtcdCluster;
using kit::Monitor;
using nlohmann::json;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class AlertsCommand : public testing::Test {
 protected:
  void SetUp() override {
    cluster_.raise_alarm(0, "NOSPACE");
    monitor_.until([](const json& answer) { return !firing(answer).empty(); }, 20s, "the alarm",
                   "/api/v1/alerts");
  }

  // The id of the firing NOSPACE alert; empty: there is none.
  static std::string firing(const json& answer) {
    for (const auto& alert : answer["alerts"]) {
      if (alert["rule"] == "AlarmNospace" && alert["state"] == "firing") return alert["id"];
    }
    return {};
  }

  async::ProcessResult alerts(std::vector<std::string> words) const {
    words.insert(words.begin(), {kit::monitor_binary(), "alerts"});
    words.push_back("--server=" + monitor_.url());
    return kit::run_command(words);
  }
  json alerts_json(std::vector<std::string> words) const {
    words.insert(words.end(), {"-w", "json"});
    return json::parse(alerts(std::move(words)).out);
  }

  EtcdCluster cluster_{{.members = 1}};
  Monitor monitor_{{.flags = {"--endpoints=" + cluster_.endpoint(0)}}};
};

TEST_F(AlertsCommand, ListsFiringAlerts) {
  const auto all = alerts({"list"});
  EXPECT_EQ(all.status.code, 0);
  EXPECT_THAT(all.out, AllOf(HasSubstr("AlarmNospace"), HasSubstr("critical  firing")));
  EXPECT_EQ(alerts({"list", "--fail-on=critical"}).status.code, 3);
  EXPECT_THAT(alerts({"list", "--rule=NoLeader"}).out, HasSubstr("no alerts are"));
  EXPECT_EQ(alerts({"list", "--rule=NoLeader", "--fail-on=info"}).status.code, 0);
  EXPECT_THAT(alerts({"history", "--limit=50"}).out, HasSubstr("AlarmNospace"));
  EXPECT_EQ(alerts_json({"channels"})["channels"], json::array());
}

TEST_F(AlertsCommand, AcknowledgesAnAlert) {
  const auto id = firing(alerts_json({"list"}));
  const auto acked = alerts({"ack", id, "--for=1h", "--by=ops", "--comment=on it"});
  EXPECT_EQ(acked.status.code, 0) << acked.err;
  EXPECT_THAT(alerts({"acks"}).out, AllOf(HasSubstr(id), HasSubstr("ops"), HasSubstr("on it")));
  EXPECT_THAT(alerts({"list"}).out, HasSubstr("acknowledged by ops"));
  const auto unknown = alerts({"ack", "0000000000000000", id, "1111111111111111"});
  EXPECT_EQ(unknown.status.code, 1);
  EXPECT_THAT(unknown.out, HasSubstr(id + " acknowledged by"));
  EXPECT_THAT(unknown.err, AllOf(HasSubstr("0000000000000000"), HasSubstr("1111111111111111")));
}

TEST_F(AlertsCommand, ShowsAnIncidentWithItsNotes) {
  const std::string id = alerts_json({"incidents"})["incidents"][0]["id"];
  EXPECT_THAT(alerts({"incidents"}).out, AllOf(HasSubstr(id), HasSubstr("The database is full.")));
  EXPECT_EQ(alerts({"note", id}).status.code, 2) << "without a text";
  const auto added = alerts({"note", id, "--by=ops", "--comment=a new disk is on its way"});
  EXPECT_EQ(added.status.code, 0) << added.err;
  const auto shown = alerts({"incident", id});
  EXPECT_THAT(shown.out, AllOf(HasSubstr("The database is full. All writes have failed since"),
                               HasSubstr("Not acknowledged."), HasSubstr("Next: "),
                               testing::ContainsRegex("[Cc]ause(: | is not known)"),
                               HasSubstr("ops: a new disk is on its way")));
  EXPECT_EQ(alerts_json({"incident", id})["timeline"].back()["by"], "ops");
  EXPECT_EQ(alerts({"incident", "0000"}).status.code, 1);
}

TEST_F(AlertsCommand, AddsAndExpiresSilences) {
  EXPECT_THAT(alerts({"silence", "list"}).out, HasSubstr("no silences found"));
  const auto made = alerts_json({"silence", "add", "rule=AlarmNospace", "--for=2h"});
  const std::string id = made["id"];
  EXPECT_THAT(alerts({"silence", "list"}).out, AllOf(HasSubstr(id), HasSubstr("active")));
  const auto expired = alerts({"silence", "expire", "none", id});
  EXPECT_EQ(expired.status.code, 1);
  EXPECT_THAT(expired.err, HasSubstr("none"));
  EXPECT_THAT(expired.out, HasSubstr(id + " expired"));
  EXPECT_THAT(alerts({"silence", "list"}).out, Not(HasSubstr("active")));
  EXPECT_EQ(alerts({"silence", "add", "rule=X"}).status.code, 0) << "--for has a default";
  EXPECT_EQ(alerts({"silence", "add", "rule=X", "--for=soon"}).status.code, 2);
  EXPECT_EQ(alerts({"silence", "add", "=", "--for=2h"}).status.code, 2) << "no matcher";
}

TEST_F(AlertsCommand, ExplainsErrors) {
  const struct {
    std::vector<std::string> words;
    int code;
    const char* message;
  } rows[] = {
      {{"lst"}, 2, "did you mean \"list\""},
      {{"list", "now"}, 2, "now: unexpected argument"},
      {{"ack"}, 2, "requires ID"},
      {{"list", "--severity=worst"}, 2, "is not one of info"},
      {{"list", "--fail-on=error"}, 2, "info, warning, critical"},
      {{"list", "--state=resolved"}, 2, "pending, firing"},
      {{"silence", "add"}, 2, "requires a MATCHER"},
      {{"list", "--cluster=nowhere"}, 2, "unknown cluster \"nowhere\""},
  };
  for (const auto& row : rows) {
    const auto answer = alerts(row.words);
    EXPECT_EQ(answer.status.code, row.code) << row.words[0];
    EXPECT_THAT(answer.err, HasSubstr(row.message));
  }
  const auto unreachable =
      kit::run_command({kit::monitor_binary(), "alerts", "list", "--server=127.0.0.1:1"});
  EXPECT_EQ(unreachable.status.code, 1);
  EXPECT_THAT(unreachable.err, HasSubstr("cannot reach the monitor at http://127.0.0.1:1"));
  const auto unsent =
      kit::run_command({kit::monitor_binary(), "alerts", "ack", "a", "b", "--server=127.0.0.1:1"});
  EXPECT_THAT(unsent.err, HasSubstr("not attempted: b"));
}

TEST(IncidentPage, HasItsNotesAfterARestart) {
  const kit::TempDir dir;
  EtcdCluster cluster{{.members = 1}};
  cluster.raise_alarm(0, "NOSPACE");
  const Monitor::Options options{
      .flags = {"--endpoints=" + cluster.endpoint(0), "--storage-directory=" + dir.file("state")}};
  std::string path = "/api/v1/incidents/";
  {
    const Monitor monitor(options);
    const auto is_open = [](const json& list) { return !list["incidents"].empty(); };
    const auto found = monitor.until(is_open, 20s, "an incident", "/api/v1/incidents");
    path += found["incidents"][0]["id"];
    kit::run_checked({"curl", "-sSf", "-d", R"({"by": "ann", "text": "a new disk"})",
                      monitor.url(path + "/notes")});
  }
  const Monitor monitor(options);
  const auto story = monitor.json(path);
  EXPECT_EQ(story["ended_at"], nullptr);
  // Events of the restarted monitor may follow the note.
  const auto is_note = [](const json& entry) {
    return entry["by"] == "ann" && entry["text"] == "a new disk";
  };
  EXPECT_EQ(std::count_if(story["timeline"].begin(), story["timeline"].end(), is_note), 1) << story;
}

// Alertmanager's own tool.
class Amtool : public testing::Test {
 protected:
  void SetUp() override {
    cluster_.raise_alarm(0, "NOSPACE");
    monitor_.until([](const json& alerts) { return !alerts.empty(); }, 20s, "the alarm",
                   "/api/v2/alerts?filter=alertname%3DAlarmNospace");
  }

  async::ProcessResult amtool(std::vector<std::string> words) const {
    words.insert(words.begin(), {"amtool", "--alertmanager.url=" + monitor_.url()});
    return kit::run_command(words);
  }
  // Its answer without the line break. The tool writes no warning.
  std::string text(std::vector<std::string> words) const {
    auto answer = amtool(std::move(words));
    EXPECT_EQ(answer.status.code, 0);
    EXPECT_EQ(answer.err, "");
    return answer.out.substr(0, answer.out.find_last_not_of('\n') + 1);
  }
  json alerts(const std::string& state) const {
    return json::parse(text({"--output=json", "alert", "query", state, "AlarmNospace"}));
  }

  kit::EtcdCluster cluster_{{.members = 1}};
  kit::Monitor monitor_{{.flags = {"--endpoints=" + cluster_.endpoint(0)}}};
};

TEST_F(Amtool, ListsAlertsAndChangesSilences) {
  const auto firing = alerts("--active");
  ASSERT_EQ(firing.size(), 1U);
  EXPECT_EQ(firing[0]["labels"]["severity"], "critical");
  EXPECT_EQ(firing[0]["fingerprint"].get<std::string>().size(), 16U);

  const auto id = text({"silence", "add", "AlarmNospace", "cluster=~.+", "--duration=1h",
                        "--author=ops", "--comment=new disk"});
  EXPECT_THAT(alerts("--active"), testing::IsEmpty());
  const auto silenced = alerts("--silenced");
  ASSERT_EQ(silenced.size(), 1U);
  EXPECT_EQ(silenced[0]["status"]["silencedBy"], json::array({id}));

  EXPECT_THAT(text({"silence", "update", "--duration=3h", "--comment=later", id}), HasSubstr(id));
  EXPECT_EQ(text({"silence", "query", "--quiet"}), id);
  EXPECT_EQ(text({"silence", "query", "--quiet", "--within=2h"}), "") << "it lasts longer now";
  EXPECT_THAT(text({"silence", "query", "AlarmNospace"}), HasSubstr("later"));
  EXPECT_EQ(text({"silence", "expire", id}), "");
  EXPECT_EQ(text({"silence", "query", "--quiet"}), "");
  EXPECT_EQ(alerts("--active").size(), 1U);
}

TEST_F(Amtool, ShowsErrorsAndAValidConfiguration) {
  const auto refused = amtool({"silence", "add", "cluster=prod", "--comment=x",
                               "--start=2020-01-01T00:00:00Z", "--end=2020-01-02T00:00:00Z"});
  EXPECT_NE(refused.status.code, 0);
  EXPECT_THAT(refused.err, HasSubstr("the silence has already expired"));
  const auto unknown = amtool({"silence", "expire", "99"});
  EXPECT_NE(unknown.status.code, 0);
  EXPECT_THAT(unknown.err, HasSubstr("404"));
  EXPECT_THAT(text({"config", "routes", "show"}), HasSubstr("receiver: none"));
  EXPECT_THAT(text({"cluster", "show"}), HasSubstr("disabled"));
}

}  // namespace
}  // namespace etcdmon
