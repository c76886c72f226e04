#include "backup/restore/current_members.hpp"

#include <gtest/gtest.h>

namespace etcdmon::backup {
namespace {

TEST(CurrentMembers, PreferWhatTheMembersReport) {
  const model::KnownCluster known{.members = {{.name = "remembered"}}, .revision = 50};
  const struct {
    std::vector<std::pair<std::string, std::int64_t>> statuses;
    std::vector<std::string> peer_urls;
    std::string member, version;
    std::int64_t revision;
  } table[] = {
      {{{"3.5.16", 60}, {"3.5.9", 70}, {"3.6.0", 65}}, {"http://a:2380"}, "reported", "3.5.9", 70},
      {{{"unknown", 1}}, {"http://a:2380"}, "reported", "", 50},
      {{}, {}, "remembered", "", 50},
  };
  for (const auto& row : table) {
    model::ClusterView view;
    view.observation.membership.members = {{.name = "reported", .peer_urls = row.peer_urls}};
    view.observation.members.emplace_back();
    for (const auto& [version, revision] : row.statuses)
      view.observation.members.push_back(
          {.status = model::StatusSample{.version = version, .revision = revision}});
    const auto current = current_members(&view, known, "");
    EXPECT_EQ(current.members.at(0).name, row.member);
    EXPECT_EQ(current.etcd_version, row.version);
    EXPECT_EQ(current.revision, row.revision);
    EXPECT_EQ(current.has_answer, !row.statuses.empty());
  }
}

TEST(CurrentMembers, HaveTheConfiguredDistributionOrOneWithContainers) {
  const struct {
    std::string found, configured, chosen;
  } table[] = {
      {"docker", "", "docker"},
      {"docker", "auto", "docker"},
      {"docker", "k3s", "k3s"},
      {"kubeadm", "", ""},
  };
  for (const auto& [found, configured, chosen] : table) {
    model::ClusterView view;
    view.observation.distribution = found;
    EXPECT_EQ(current_members(&view, {.distribution = "statefulset"}, configured).distribution,
              chosen);
    EXPECT_EQ(current_members(nullptr, {.distribution = found}, configured).distribution, chosen);
  }
}

TEST(Survivor, IsARespondingVoterWithoutAQuorum) {
  using model::Contact;
  const model::MemberAssessment up{.name = "up", .state = {.contact = Contact::kFull}};
  const model::MemberAssessment learner{.name = "learner", .state = up.state, .voter = false};
  const model::MemberAssessment unnamed{.state = up.state};
  const model::MemberAssessment late{.name = "late", .state = {.contact = Contact::kPartial}};
  const model::MemberAssessment locked{.name = "locked",
                                       .state = {.contact = Contact::kPartial, .settled = true}};
  const model::MemberAssessment down{.name = "down",
                                     .state = {.contact = Contact::kLost, .settled = true}};
  const struct {
    std::vector<model::MemberAssessment> members;
    model::QuorumAssessment quorum;
    bool is_lost;
    std::string responding;
  } table[] = {
      {{locked, up}, {.quorum_size = 2}, false, "locked"},
      {{learner, late, down, up}, {.quorum_size = 2}, true, "up"},
      {{unnamed, up}, {.quorum_size = 2, .has_quorum = false}, true, "up"},
      {{down}, {.quorum_size = 2, .has_quorum = true}, false, ""},
      {{}, {}, true, ""},
  };
  for (const auto& row : table) {
    model::ClusterView view;
    view.assessment.members = row.members;
    view.assessment.quorum = row.quorum;
    EXPECT_EQ(lacks_quorum(view.assessment), row.is_lost);
    EXPECT_EQ(responding_survivor(view).value_or(Survivor{}).name, row.responding);
  }
}

TEST(Survivor, IsTheMemberWithTheNewestData) {
  model::ClusterView view;
  for (const std::uint64_t index : {1U, 3U, 2U}) {
    const MemberId id{index};
    view.assessment.members.push_back(
        {.id = id, .name = std::to_string(index), .state = {.contact = model::Contact::kFull}});
    view.observation.members.push_back(
        {.entry = {.id = id}, .status = model::StatusSample{.raft_applied_index = index}});
  }
  const auto survivor = responding_survivor(view);
  ASSERT_TRUE(survivor && survivor->source);
  EXPECT_EQ(survivor->name, "3");
}

}  // namespace
}  // namespace etcdmon::backup
