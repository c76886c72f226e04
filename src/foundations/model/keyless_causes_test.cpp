#include "model/keyless_causes.hpp"

#include <gtest/gtest.h>

namespace etcdmon::model {
namespace {

TEST(KeylessCauses, GetTheKeyOfTodaysDiagnosis) {
  const struct {
    const char* text;
    CauseKey today;
  } table[] = {
      {"The disk of m2 is slow.", {CauseKind::kDisk, {"m2"}}},
      {"The disks of a, b and c are slow.", {CauseKind::kDisk, {"a", "b", "c"}, "stall"}},
      {"The disk of m2 has stalled.", {CauseKind::kDisk, {"m2"}, "stall"}},
      {"m1 is not getting enough CPU.", {CauseKind::kCpu, {"m1"}}},
      {"The link between m2 and m1 is slow or losing packets.",
       {CauseKind::kNetwork, {"m1", "m2"}, "slow"}},
      {"Messages between members are not getting through.", {CauseKind::kNetwork, {"m3"}, "cut"}},
      {"Clients are reading large ranges from etcd.example. etcd does not report which.",
       {CauseKind::kLargeReads, {"etcd.example"}}},
      {"Clients are keeping etcd busy with more writes than usual./jobs/",
       {CauseKind::kLoad, {}, "writes /jobs/"}},
      {"etcd on m3 has stopped, and only its log can show why.",
       {CauseKind::kMemberDown, {"m3"}, "process"}},
      {"Live keys are filling the database.", {CauseKind::kDatabase, {}, "live keys /a/"}},
  };
  for (const auto& [text, today] : table) {
    Diagnosis stored{.kind = today.kind, .text = text};
    derive_key(stored);
    EXPECT_TRUE(stored.key().agrees_with(today)) << text;
    EXPECT_TRUE(stored.members == today.members || today.culprit == "cut") << text;
    EXPECT_TRUE(today.to_text().starts_with(basis_with_key(text))) << text;
    EXPECT_EQ(basis_with_key(today.to_text()), today.to_text());
  }
}

TEST(KeylessCauses, KeepTheirMemberIfTheSentenceIsUnknown) {
  Diagnosis stored{.kind = CauseKind::kCpu, .text = "It lacks CPU.", .member = "m1"};
  derive_key(stored);
  EXPECT_EQ(stored.key(), (CauseKey{CauseKind::kCpu, {"m1"}}));
  EXPECT_EQ(basis_with_key("keys /reports/"), "keys /reports/");
}

TEST(CauseKey, DiffersByKindMembersOrCulprit) {
  const CauseKey key{CauseKind::kNetwork, {"m1"}, "cut"};
  EXPECT_TRUE(key.agrees_with({CauseKind::kNetwork, {"m1", "m2"}}));
  EXPECT_FALSE(key.agrees_with({CauseKind::kDisk, {"m1"}}));
  EXPECT_FALSE(key.agrees_with({CauseKind::kNetwork, {"m2"}, "cut"}));
  EXPECT_FALSE(key.agrees_with({CauseKind::kNetwork, {"m1"}, "slow"}));
}

}  // namespace
}  // namespace etcdmon::model
