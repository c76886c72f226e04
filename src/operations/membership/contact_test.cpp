#include "membership/contact.hpp"

#include <functional>
#include <ostream>

#include <gtest/gtest.h>

namespace etcdmon::membership {
namespace {

using namespace std::chrono_literals;

constexpr MemberId kLeader{0xa1};
constexpr MemberId kFollower{0xa2};
constexpr MemberId kSilent{0xa3};

// As etcd 3.4 to 3.7 write it.
constexpr std::string_view kPage =
    "# TYPE etcd_network_active_peers gauge\n"
    "etcd_network_active_peers{Local=\"a1\",Remote=\"a2\"} 1\n"
    "etcd_network_active_peers{Local=\"a1\",Remote=\"a3\"} 1\n"
    "etcd_network_peer_received_bytes_total{From=\"0\"} 360\n"
    "etcd_network_peer_received_bytes_total{From=\"a2\"} 3136\n"
    "etcd_network_peer_received_bytes_total{From=\"a3\"} 1.234567e+06\n"
    "etcd_server_id{server_id=\"a1\"} 1\n"
    "etcd_server_is_leader 1\n";

TEST(PeerReport, IsReadFromMetrics) {
  const auto report = parse_peer_report(kPage, kLeader, kSilent);
  ASSERT_TRUE(report);
  EXPECT_EQ(*report, (PeerReport{.from = kLeader,
                                 .leads = true,
                                 .connected = true,
                                 .received = 1'234'567,
                                 .received_from_others = 3136}));
}

TEST(PeerReport, IsNotReadFromThePageOfAnotherMember) {
  EXPECT_FALSE(parse_peer_report(kPage, kFollower, kSilent));
  EXPECT_FALSE(parse_peer_report("<html>etcd_server_id</html>", kLeader, kSilent));
  EXPECT_FALSE(parse_peer_report("", kLeader, kSilent));
}

// The reports of both members `seconds` after the first ones. Each member receives 100 bytes a
// second from each peer that sends messages to it.
using Scene = std::function<std::vector<PeerReport>(double seconds)>;

PeerReport leader(double seconds, double received, bool connected) {
  return {.from = kLeader,
          .leads = true,
          .connected = connected,
          .received = received,
          .received_from_others = 100 * seconds};
}
PeerReport follower(double received, bool connected) {
  return {.from = kFollower, .connected = connected, .received = received};
}

struct ContactCase {
  const char* name;
  Scene reports;
  Contact expected;
  double decided_after;  ///< seconds
  friend std::ostream& operator<<(std::ostream& os, const ContactCase& c) { return os << c.name; }
};

class ContactOf : public testing::TestWithParam<ContactCase> {};

TEST_P(ContactOf, IsDecidedByTheReportsOfTheOthers) {
  ContactHistory history(2);
  const SteadyTime begin{1h};
  double decided_after = 30;
  for (int i = 0; i <= 60 && history.contact() == Contact::kUndecided; ++i) {
    const double seconds = i * 0.5;
    history.add(GetParam().reports(seconds), begin + i * 500ms);
    decided_after = seconds;
  }
  EXPECT_EQ(history.contact(), GetParam().expected);
  EXPECT_EQ(decided_after, GetParam().decided_after);
}

INSTANTIATE_TEST_SUITE_P(
    Table, ContactOf,
    testing::Values(
        ContactCase{
            "AnswersTheLeader",
            [](double s) { return std::vector{leader(s, 100 * s, true), follower(0, true)}; },
            Contact::kWorks, 2},
        ContactCase{"IsTheLeader", [](double s) { return std::vector{follower(100 * s, true)}; },
                    Contact::kWorks, 2},
        ContactCase{"SendsVotesToAFollowerOnly",
                    [](double s) {
                      return std::vector{leader(s, 0, false), follower(s < 1.5 ? 0 : 30 * s, true)};
                    },
                    Contact::kWorks, 2},
        ContactCase{"HasEnded",
                    [](double s) { return std::vector{leader(s, 900, false), follower(0, false)}; },
                    Contact::kDown, 2},
        ContactCase{"HasEndedAMomentAgo",
                    [](double s) {
                      return std::vector{leader(s, s < 1 ? 900 : 950, s < 1), follower(0, s < 1)};
                    },
                    Contact::kDown, 3},
        ContactCase{"HasLostItsPower",
                    [](double s) { return std::vector{leader(s, 900, true), follower(0, true)}; },
                    Contact::kDown, 10},
        ContactCase{"WasTheLeader",
                    [](double s) {
                      auto next = leader(s, 900, false);
                      next.leads = s >= 4;
                      return std::vector{next, follower(800, false)};
                    },
                    Contact::kDown, 6},
        ContactCase{"HeartbeatsAreRare",
                    [](double s) {
                      return std::vector{leader(static_cast<int>(s / 4), 900, false),
                                         follower(0, false)};
                    },
                    Contact::kDown, 12},
        ContactCase{"LeaderDoesNotReport",
                    [](double /*s*/) { return std::vector{follower(0, false)}; },
                    Contact::kUndecided, 30},
        ContactCase{"LeaderStopsReporting",
                    [](double s) {
                      return s < 1 ? std::vector{leader(s, 900, false), follower(0, false)}
                                   : std::vector{follower(0, false)};
                    },
                    Contact::kUndecided, 30},
        ContactCase{"NoReports", [](double /*s*/) { return std::vector<PeerReport>{}; },
                    Contact::kUndecided, 30}),
    testing::PrintToStringParamName());

}  // namespace
}  // namespace etcdmon::membership
