#include <gtest/gtest.h>

#include "alert/headline/headline.hpp"
#include "alert/testing/cluster_state.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

TEST(OverloadedMember, FailsRequestsOnlyIfAReadHasFailedOrItIsDown) {
  using model::Presence;
  const struct {
    Presence presence;
    bool has_failed_read;
    std::string_view impact;
  } table[] = {
      {Presence::kWorks, false, "Requests to infra2 have been slow or failing since {since}."},
      {Presence::kWorks, true, "Requests to infra2 have failed since {since}."},
      {Presence::kDown, false, "Requests to infra2 have failed since {since}."}};
  for (const auto& row : table) {
    ClusterState cluster;
    cluster.finds(model::Check::kMemberHung, model::Severity::kWarning, "infra2");
    cluster.view.assessment.members[1].presence = row.presence;
    auto& read = cluster.view.observation.members[1].linearizable_read.emplace();
    if (row.has_failed_read) read.error = Error{};
    EXPECT_EQ(headline_of(cluster.view).impact, row.impact);
  }
}

TEST(OverloadedMember, StaysSlowWhateverItsLastAnswerWas) {
  using model::Presence;
  using model::Reach;
  const struct {
    Reach reach;
    Presence presence;
    bool is_slow;
  } table[] = {{Reach::kReachable, Presence::kWorks, true},
               {Reach::kHung, Presence::kUnknown, true},
               {Reach::kUnreachable, Presence::kDown, false}};
  for (const auto& row : table) {
    auto view = ClusterState().view;
    for (auto& member : view.members) member.values.set(model::Metric::kProbeStatusP50, 0.002);
    view.observation.members[1].linearizable_read.emplace();
    auto& judged = view.assessment.members[1];
    judged.reach = row.reach;
    judged.presence = row.presence;
    judged.is_often_slow = true;
    EXPECT_EQ(headline_of(view).text == "A member is slow.", row.is_slow) << name_of(row.reach);
  }
}

TEST(OverloadedMember, IsNotHealthyBetweenTwoTimeouts) {
  const struct {
    const char* name;
    double status;  ///< median seconds
    double status_of_others;
    Duration last_read;
    std::string_view text;
    Duration last_pulse = 2ms;
    std::optional<Duration> handshake{};
    Duration back_after_read{0};
  } table[] = {{"one read is fast", 0.2, 0.002, 3ms, "A member is slow.", 400ms},
               {"it has just begun", 0.002, 0.002, 600ms, "A member is slow.", 400ms},
               {"its path has just recovered", 0.002, 0.002, 600ms, "Healthy.", 400ms, {}, 90s},
               {"in another region", 0.15, 0.002, 300ms, "Healthy.", 150ms, 148ms},
               {"starved", 0.5, 0.002, 600ms, "A member is slow."},
               {"fast again", 0.5, 0.002, 3ms, "Healthy."},
               {"a distant monitor", 0.4, 0.4, 400ms, "Healthy."},
               {"a single slow read", 0.002, 0.002, 600ms, "Healthy."}};
  for (const auto& row : table) {
    auto view = ClusterState().view;
    for (auto& member : view.members)
      member.values.set(model::Metric::kProbeStatusP50, row.status_of_others);
    view.members[1].values.set(model::Metric::kProbeStatusP50, row.status);
    view.observation.members[1].linearizable_read.emplace().finished += row.last_read;
    view.observation.members[1].pulse.emplace().finished += row.last_pulse;
    view.observation.members[1].path.round_trip = row.handshake;
    view.assessment.members[1].since = SteadyTime(row.back_after_read);
    EXPECT_EQ(headline_of(view).text, row.text) << row.name;
  }
}

// The monitor gives up on a read before applications do.
TEST(OverloadedMember, MayStillServeApplicationsDuringAStall) {
  const struct {
    Duration silent_for;
    bool is_often_slow;
    bool is_hedged;
  } table[] = {{2s, false, true}, {12s, true, true}, {12s, false, false}};
  for (const auto& row : table) {
    ClusterState cluster;
    cluster.finds(model::Check::kMemberHung, model::Severity::kWarning, "infra2");
    auto& member = cluster.view.assessment.members[1];
    member.reach = model::Reach::kHung;
    member.since = cluster.view.assessment.at.steady - row.silent_for;
    member.presence = model::Presence::kWorks;
    member.is_often_slow = row.is_often_slow;
    cluster.view.observation.members[1].linearizable_read.emplace().error = Error{};
    EXPECT_EQ(headline_of(cluster.view).impact,
              row.is_hedged ? "Requests to infra2 have been slow or failing since {since}."
                            : "Requests to infra2 have failed since {since}.");
  }
}

}  // namespace
}  // namespace etcdmon::alert
