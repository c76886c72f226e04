#include "recovery/notices/recovery.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::recovery {
namespace {

using namespace std::chrono_literals;
using backup::test::kNow;
using enum backup::Reason;

struct Accident {
  backup::BackupSettings settings{.directory = "/backups"};
  DeletionLog log{
      .deletions = {
          {.from = kNow - 130s, .until = kNow - 2min, .intact_revision = 100, .revision = 110}}};
  std::vector<backup::BackupRecord> records{
      {.name = "old.db", .taken_at = kNow - 3h, .revision = 50}};
  bool is_saving = false;
  bool has_failed = false;
  std::int64_t compacted = 0;
  std::vector<backup::CoveredTime> covered{};
  std::optional<std::int64_t> logged_since{};

  backup::CoveredTime& log_changes() {
    return covered.emplace_back(backup::CoveredTime{kNow - 3h, kNow, 50, 120});
  }
  void capture(std::int64_t since) {
    logged_since = since;
    log.deletions[0].until = kNow;
  }

  backup::BackupRecord& save(backup::Reason reason) {
    return *records.insert(records.begin(),
                           {.name = "new.db", .taken_at = kNow, .revision = 120, .reason = reason});
  }
  void compact(std::int64_t revision) {
    compacted = revision;
    log.deletions[0].is_compacted = true;
  }
  void fail(Duration ago) {
    has_failed = true;
    log.attempts = {{kNow - ago, true}};
  }
};

TEST(Recovery, SavesOnceAndSaysWhatIsLeft) {
  const struct {
    void (*change)(Accident&);
    backup::Reason due;
    const char* text;
  } table[] = {
      {[](Accident&) {}, kMassDeletion, "not in a backup yet"},
      {[](Accident& a) { a.log.deletions[0].target = "crd/a.b"; }, kDeletion, "not in a backup"},
      {[](Accident& a) { a.is_saving = true; }, kNone, "was started"},
      {[](Accident& a) { a.save(kMassDeletion); }, kNone, "saved in backup new.db"},
      {[](Accident& a) { a.save(kDeletion); }, kMassDeletion, "saved in backup new.db"},
      {[](Accident& a) { a.save(kMassDeletion).revision = 105; }, kMassDeletion, "not in a"},
      {[](Accident& a) { a.compact(a.save(kMassDeletion).compact_revision = 105); }, kNone,
       "may be lost"},
      {[](Accident& a) { a.compact(105); }, kMassDeletion, "may be lost"},
      {[](Accident& a) { a.compact(110); }, kNone, "lost. The newest earlier backup is old.db."},
      {[](Accident& a) { a.settings.directory.clear(); }, kNone, "Backups are off. etcd keeps"},
      {[](Accident& a) { a.settings.on_deletion.enabled = false; }, kNone, "enabled` is false"},
      {[](Accident& a) { a.log.attempts.assign(4, {kNow - 59min, true}); }, kNone,
       "(4) was reached"},
      {[](Accident& a) { a.log.attempts.assign(4, {kNow - 61min, true}); }, kMassDeletion, "yet"},
      {[](Accident& a) { a.log.attempts.assign(4, {kNow, false}); }, kMassDeletion, "yet"},
      {[](Accident& a) { a.fail(30s); }, kNone, "backup failed"},
      {[](Accident& a) { a.fail(90s); }, kMassDeletion, "backup failed"},
      {[](Accident& a) { a.log.deletions[0].was_saved = true; }, kNone, "has expired"},
      {[](Accident& a) { a.log_changes(); }, kNone, "are saved in the change log"},
      {[](Accident& a) { a.compact(a.log_changes().last_revision); }, kNone, "are saved in the"},
      {[](Accident& a) { a.log_changes().last_revision = 109; }, kMassDeletion, "not in a backup"},
      {[](Accident& a) { a.log_changes().first_revision = 101; }, kMassDeletion, "not in a backup"},
      {[](Accident& a) { a.log_changes().until = kNow - 1h; }, kMassDeletion, "not in a backup"},
      {[](Accident& a) { a.capture(50); }, kNone, "being saved in the change log"},
      {[](Accident& a) { a.capture(101); }, kMassDeletion, "not in a backup"},
      {[](Accident& a) { a.logged_since = 50; }, kMassDeletion, "not in a backup"},
      {[](Accident& a) {
         a.settings.on_deletion.enabled = true;
         a.log_changes();
       },
       kMassDeletion, "are saved in the change log"},
      {[](Accident& a) {
         a.settings.keep_count = 3;
         a.log_changes();
       },
       kMassDeletion, "are saved in the change log"},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(&row - table);
    Accident a;
    row.change(a);
    const BackupState backups{a.settings, a.records, a.is_saving,   a.has_failed,
                              true,       a.covered, a.logged_since};
    EXPECT_EQ(due_backup(a.log, backups, a.compacted, kNow), row.due);
    EXPECT_THAT(recovery_of(a.log.deletions[0], a.log, backups, kNow).text,
                testing::HasSubstr(row.text));
  }
}

TEST(Recovery, ANamespaceIsReportedFor15Minutes) {
  const NoticedDeletion deletion{.target = "namespace/shop", .until = kNow, .revision = 7};
  EXPECT_FALSE(alert_ends(deletion, kNow + 14min));
  EXPECT_TRUE(alert_ends(deletion, kNow + 16min));
  const auto finding = finding_of(deletion, "prod");
  EXPECT_EQ(finding.subject, "shop");
  EXPECT_EQ(finding.severity, model::Severity::kInfo);
  EXPECT_EQ(finding.summary, "The namespace shop was deleted from prod.");
}

TEST(Recovery, NamesStayText) {
  const NoticedDeletion deletion{.target = "namespace/a;b", .revision = 7};
  EXPECT_EQ(to_text(undo_command(deletion).arguments), " 'namespace/a;b' --deletion=7");
  auto bound = deletion;
  bound.cluster_id = "c1";
  EXPECT_EQ(to_text(undo_command(bound).arguments),
            " 'namespace/a;b' --deletion=7 --cluster-id=c1");
  EXPECT_EQ(summary_of(deletion, "prod", Names::kHidden), "A namespace was deleted from prod.");
  EXPECT_EQ(
      summary_of({.keys = 30, .keys_before = 40, .prefixes = {"/a\nb/"}}, "prod", Names::kShown),
      "30 of 40 keys were deleted from prod, under /a b/.");
}

}  // namespace
}  // namespace etcdmon::recovery
