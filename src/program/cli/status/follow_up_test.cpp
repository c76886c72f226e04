#include "cli/status/follow_up.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace etcdmon::cli {
namespace {

TEST(FollowUp, WithAMonitorIsForTheWorstCluster) {
  const auto cluster = [](const char* name, const char* state, const char* tone,
                          const char* lead = "1") {
    return openapi::read<openapi::ClusterStatus>(nlohmann::json{{"cluster", name},
                                                                {"state", state},
                                                                {"headline", {{"tone", tone}}},
                                                                {"incident_id", lead}});
  };
  const auto incident = [](const char* id, const char* name, const char* severity) {
    return openapi::read<openapi::Incident>(
        nlohmann::json{{"id", id}, {"cluster", name}, {"severity", severity}});
  };
  const auto good = cluster("a", "healthy", "ok");
  const auto lost = cluster("b c", "unhealthy", "critical", "2");
  const struct {
    std::vector<openapi::ClusterStatus> clusters;
    std::vector<openapi::Incident> incidents;
    std::string command;
  } table[] = {
      {{good}, {incident("1", "a", "info"), incident("2", "other", "critical")}, "incident list"},
      {{good}, {incident("1", "a", "warning")}, "incident show 1"},
      {{cluster("a", "healthy", "warning")}, {}, "explain --cluster=a"},
      {{cluster("a", "healthy", "notice")}, {}, "explain --cluster=a"},
      {{cluster("a", "unknown", "unknown")}, {}, "explain --cluster=a"},
      {{good, lost}, {incident("1", "a", "warning")}, "explain --cluster='b c'"},
      {{good, lost},
       {incident("1", "b c", "warning"), incident("2", "b c", "critical")},
       "incident show 2"},
      {{lost},
       {incident("1", "b c", "critical"), incident("2", "b c", "critical")},
       "incident show 2"}};
  for (const auto& [clusters, incidents, command] : table)
    EXPECT_EQ(choose_follow_up(clusters, incidents, " --x").command,
              "etcd-monitor " + command + " --x");
  for (const auto& no_problems : {std::vector<openapi::Incident>(), {incident("1", "a", "info")}})
    EXPECT_EQ(follow_up_text(choose_follow_up(std::vector{good}, no_problems, "")), "");
}

TEST(FollowUp, HasAnIdThatIsAsShortAsItIsUnique) {
  const std::vector clusters{openapi::read<openapi::ClusterStatus>(
      nlohmann::json{{"cluster", "a"}, {"state", "unhealthy"}})};
  for (const auto& [earlier, id] : {std::pair("0000aaaa", "f031"), std::pair("f031abcd", "f031"),
                                    std::pair("f031a000", "f031ab")}) {
    const std::vector incidents{
        openapi::read<openapi::Incident>(
            nlohmann::json{{"key", "f031abcd"}, {"cluster", "a"}, {"severity", "warning"}}),
        openapi::read<openapi::Incident>(
            nlohmann::json{{"key", earlier}, {"ended_at", "2026-03-02T03:00:00Z"}})};
    EXPECT_EQ(follow_up_text(choose_follow_up(clusters, incidents, "")),
              std::string("Timeline: etcd-monitor incident show ") + id + "\n");
  }
}

TEST(FollowUp, RepeatsTheFlagsForTheMonitorWithoutSecrets) {
  const config::ParsedFlags given{.values = {{"server", "https://ann:secret@monitor/etcd"},
                                             {"token", "secret"},
                                             {"cluster", "a"},
                                             {"cacert", "my ca.pem"},
                                             {"api-port", "1"}},
                                  .arguments = {},
                                  .issues = {}};
  EXPECT_EQ(flags_to_reach_monitor(given),
            " --server=https://USER:PASSWORD@monitor/etcd --token=TOKEN --cacert='my ca.pem'"
            " --api-port=1");
}

TEST(FollowUp, WithoutAMonitorDependsOnTheMembers) {
  using model::Contact;
  using model::State;
  const model::MemberState serving{.kind = State::kServing, .contact = Contact::kFull};
  const struct {
    std::vector<model::MemberState> members;
    std::string command;
  } table[] = {{{serving}, "run --endpoints=e:1"},
               {{serving, {.kind = State::kOutOfReach}}, "run --endpoints=e:1"},
               {{serving, {.kind = State::kDown}}, "check --hosts --endpoints=e:1"},
               {{{.kind = State::kStarting}}, "check --hosts --endpoints=e:1"},
               {{{.kind = State::kUnknown}}, "help flags"}};
  for (const auto& [members, command] : table) {
    model::ClusterView view;
    view.cluster = "prod";
    for (const auto& state : members) view.assessment.members.emplace_back().state = state;
    const std::vector<const model::ClusterView*> views{&view};
    EXPECT_EQ(
        choose_follow_up(views, {.cluster = {.flags = {model::flag("endpoints", "e:1")}}}).command,
        "etcd-monitor " + command);
  }
}

}  // namespace
}  // namespace etcdmon::cli
