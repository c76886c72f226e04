#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::Observation;
using Alarms = std::vector<model::AlarmEntry>;

const Alarms kNospaceOfB{{.member = MemberId{2}, .type = model::AlarmType::kNospace}};

void miss_all_pulses(Observation& seen) {
  for (auto& member : seen.members) member.missed = 1;
}
void refuse_status(Observation& seen) {
  for (auto& member : seen.members) member.pulse->error = Error{ErrorCode::kPermissionDenied, ""};
}
void list_alarms(Observation& seen, Alarms alarms, Duration ago = 0s) {
  seen.alarms = std::move(alarms);
  seen.alarms_at = seen.at.steady - ago;
}
void name_alarm(model::MemberFacts& member) {
  member.status->errors = {"etcdserver: no leader", "memberID:2 alarm:NOSPACE "};
}

TEST(KnownAlarms, UseTheNewestResponses) {
  const struct {
    const char* name;
    void (*change)(Observation&);
    std::optional<Alarms> alarms;
  } table[] = {{"none in Status", [](Observation&) {}, Alarms()},
               {"never reported",
                [](Observation& seen) {
                  for (auto& member : seen.members) member.status.reset();
                },
                std::nullopt},
               {"a stale Status", miss_all_pulses, std::nullopt},
               {"the RPC without other responses",
                [](Observation& seen) {
                  miss_all_pulses(seen);
                  list_alarms(seen, kNospaceOfB);
                },
                kNospaceOfB},
               {"no responses",
                [](Observation& seen) {
                  miss_all_pulses(seen);
                  list_alarms(seen, {});
                },
                std::nullopt},
               {"Status is refused", refuse_status, std::nullopt},
               {"none in the RPC while Status is refused",
                [](Observation& seen) {
                  refuse_status(seen);
                  list_alarms(seen, {});
                },
                Alarms()},
               {"both are refused",
                [](Observation& seen) {
                  refuse_status(seen);
                  list_alarms(seen, {});
                  seen.alarms_not_authorised = true;
                },
                std::nullopt},
               {"once for all members",
                [](Observation& seen) {
                  for (auto& member : seen.members) name_alarm(member);
                },
                kNospaceOfB},
               {"only a minority names it", [](Observation& seen) { name_alarm(seen.members[2]); },
                Alarms()},
               {"Status clears an older RPC",
                [](Observation& seen) { list_alarms(seen, kNospaceOfB, 1min); }, Alarms()},
               {"the RPC after the last Status",
                [](Observation& seen) { list_alarms(seen, kNospaceOfB); }, kNospaceOfB}};
  for (const auto& row : table) {
    test::TestCluster cluster(3);
    cluster.run(3);
    auto seen = cluster.observation;
    seen.alarms.reset();
    seen.alarms_at.reset();
    row.change(seen);
    EXPECT_EQ(judge(make_judge_state(), seen, cluster.options).assessment.alarms, row.alarms)
        << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::collect
