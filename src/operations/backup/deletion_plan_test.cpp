#include "backup/deletion_plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

// The log has the revisions 11 to 20, one for each hour. 30h.db is from before it.
StoredFiles files_to_delete_from() {
  using std::chrono::hours;
  const Chain chain{.number = 1, .began = test::kNow - hours(10), .cluster = ClusterId{7}};
  StoredFiles files;
  for (int age = 9; age >= 0; --age)
    files.segments.push_back({{chain, 20 - age, 20 - age, test::kNow - hours(age), "ab12"}, 1});
  for (const int age : {1, 4, 7, 9, 30}) {
    auto& backup = files.backups.emplace_back(test::record(
        age, age == 1 ? Verification::State::kPending : Verification::State::kRestored));
    backup.revision = age == 30 ? 2 : 20 - age;
    backup.cluster_id = chain.cluster;
  }
  return files;
}

TEST(DeletionPlan, NamesWhatIsLostAndProtectsWhatARestoreNeeds) {
  const struct {
    const char* name;
    const char* text;
    void (*change)(StoredFiles&) = [](StoredFiles&) {};
  } table[] = {
      {"2h.db", "no backup is named 2h.db"},
      {"4h.db", "not deleted, because it is the last verified backup"},
      {"1h.db", "can still be restored from 4h.db and the change log"},
      {"7h.db", "can still be restored from 9h.db and the change log"},
      {"9h.db", "(revisions 11 to 12) can no longer be restored."},
      {"30h.db", "(revision 2) can no longer be restored"},
      {"9h.db", "`ctl undelete` and `ctl history` lose them too",
       [](StoredFiles& files) { files.backups.pop_back(); }},
      {"7h.db", "(revisions 13 to 15) can no longer be restored.",
       [](StoredFiles& files) {
         files.backups[2].verification.changes.state = ChangeProof::State::kFailed;
       }},
      {"1h.db", "not deleted, because the newest part of the change log begins with it",
       [](StoredFiles& files) { files.segments.erase(files.segments.begin() + 7); }},
      {"1h.db", "not deleted, because it is the newest usable backup",
       [](StoredFiles& files) { files.backups.resize(1); }},
      {"30h.db", "the last backup before a loss of data: all keys were lost",
       [](StoredFiles& files) { files.backups.back().loss_after = "all keys were lost"; }},
      {"1h.db", "It is damaged",
       [](StoredFiles& files) {
         files.backups[0].verification.state = Verification::State::kFailed;
       }},
  };
  for (const auto& row : table) {
    auto files = files_to_delete_from();
    row.change(files);
    const auto plan = plan_deletion(files, row.name);
    EXPECT_THAT(plan ? fmt::format("{}", fmt::join(plan->effects, " ")) : plan.error().message,
                testing::HasSubstr(row.text));
  }
}

}  // namespace
}  // namespace etcdmon::backup
