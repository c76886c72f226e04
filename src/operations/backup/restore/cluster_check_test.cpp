#include "backup/restore/cluster_check.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::backup {
namespace {

using Outcome = RestoreVerdict::Outcome;

std::string shown(const RestoreVerdict& verdict) {
  if (verdict.outcome == Outcome::kUnknown) return "unknown: " + verdict.text;
  return (verdict.has_failed() ? "failed: " : "passed: ") + verdict.text;
}
std::string shown(const std::optional<RestoreVerdict>& verdict) {
  return verdict ? shown(*verdict) : "continues";
}
std::string shown(const Result<RestoreVerdict>& verdict) {
  return verdict ? shown(*verdict) : "waits: " + verdict.error().message;
}

TEST(RestoredCluster, IsComparedWithTheBackup) {
  const ExpectedCluster exact{9, 5, ClusterId{1}}, any{9, 5};
  const KeyCount same{ClusterId{1}, 9, 5}, grown{ClusterId{1}, 12, 7}, other{ClusterId{2}, 9, 5};
  const Error compacted{ErrorCode::kOutOfRange, "why"}, down{ErrorCode::kUnavailable, "why"};
  const struct {
    std::string verdict, outcome, text;
  } table[] = {
      {shown(judge_identity(exact, same)), "continues", ""},
      {shown(judge_identity(exact, grown)), "continues", ""},
      {shown(judge_identity(any, other)), "continues", ""},
      {shown(judge_identity(exact, other)), "failed", "is not the restored one"},
      {shown(judge_identity(any, {.revision = 8})), "failed", "has revision 8 and 0 keys"},
      {shown(judge_key_count(exact, grown, same)), "passed", "the 5 keys of the backup"},
      {shown(judge_key_count(exact, same, grown)), "failed", "has 7 keys at revision 9"},
      {shown(judge_key_count(exact, grown, compacted)), "passed", "This is the restored cluster"},
      {shown(judge_key_count(any, grown, compacted)), "unknown", "7 now, and the backup has 5"},
      {shown(judge_key_count(exact, same, down)), "waits", "why"},
      {shown(judge_hash_revision(9, 9)), "continues", ""},
      {shown(judge_hash_revision(9, 1009)), "passed", "after a revision bump"},
      {shown(judge_hash_error(compacted)), "passed", "has been compacted"},
      {shown(judge_hash_error(down)), "waits", "why"},
      {shown(judge_member_hash({}, 1, 1U)), "continues", ""},
      {shown(judge_member_hash({}, 1, 2U)), "failed", "the backup has hash 00000002"},
      {shown(judge_member_hash({}, 1, down)), "passed", "not compared: why."},
      {shown(judge_quota({}, true)), "passed", "were disarmed"},
      {shown(judge_quota(down, true)), "waits", "why"},
      {shown(judge_quota(Error{ErrorCode::kResourceExhausted}, true)), "failed", "is full"},
      {shown(judge_last_error(down)), "failed", "why. Do not start the clients."},
      {shown(judge_last_error({ErrorCode::kPermissionDenied})), "unknown", "root role"},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(&row - table);
    EXPECT_THAT(row.verdict, testing::StartsWith(row.outcome));
    EXPECT_THAT(row.verdict, testing::HasSubstr(row.text));
  }
}

TEST(RestoredCluster, DoesNotPassBecauseOfALaterStep) {
  const std::pair<RestoreVerdict, std::string> table[] = {
      {*judge_quota({}, false), "unknown: A."},
      {{Outcome::kPassed, "B."}, "unknown: A. B."},
      {{Outcome::kFailed, "B."}, "failed: A. B."},
  };
  for (const auto& [step, text] : table) {
    RestoreVerdict verdict{Outcome::kUnknown, "A."};
    verdict.add(step);
    EXPECT_EQ(shown(verdict), text);
  }
}

TEST(RestoredCluster, WaitsForVotersButNotForLearnersOrPermissions) {
  EXPECT_TRUE(require_all_voters({.members = {{.up = true}, {.learner = true}}}));
  const auto partial = require_all_voters({.members = {{.up = true}, {.up = false}}});
  ASSERT_FALSE(partial);
  EXPECT_TRUE(is_worth_waiting(partial.error()));
  EXPECT_FALSE(is_worth_waiting({ErrorCode::kPermissionDenied}));
  EXPECT_FALSE(is_worth_waiting({ErrorCode::kUnavailable, "certificate required", Cause::kTls,
                                 ErrorReason::kNoClientCertificate}));
  EXPECT_TRUE(is_worth_waiting({ErrorCode::kUnavailable, "stream truncated", Cause::kTls}));
}

TEST(RestoredCluster, KeepsTheAlarmsOfItsOwnMembers) {
  const auto alarms = alarms_from_backup({.members = {{.id = MemberId{1}}},
                                          .alarms = {{MemberId{1}, model::AlarmType::kCorrupt},
                                                     {MemberId{2}, model::AlarmType::kCorrupt}}});
  ASSERT_EQ(alarms.size(), 1U);
  EXPECT_EQ(alarms[0].member, MemberId{2});
}

}  // namespace
}  // namespace etcdmon::backup
