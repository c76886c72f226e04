#include "backup/restore_choice.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

using State = Verification::State;

TEST(RestoreChoice, IsTheNewestThatCanBeRestored) {
  const struct {
    std::vector<State> states;  // the newest first: "1h.db", "2h.db", …
    std::string name;           // given
    std::string chosen;         // empty: an error
    std::string text;           // in a note or the error; empty: none
  } table[] = {
      {{State::kRestored, State::kRestored}, "", "1h.db", ""},
      {{State::kNotVerified, State::kRestored}, "", "1h.db", ""},
      {{State::kPending, State::kRestored}, "", "2h.db", "1h.db is newer, but not verified yet"},
      {{State::kFailed, State::kRestored}, "", "2h.db", "1h.db is newer, but damaged"},
      {{State::kFailed, State::kPending}, "", "2h.db", "1h.db is newer, but damaged"},
      {{State::kPending, State::kRestored}, "1h.db", "1h.db", ""},
      {{State::kFailed, State::kRestored}, "1h.db", "", "The newest good backup is 2h.db"},
      {{State::kFailed, State::kFailed}, "", "", "1h.db is damaged"},
      {{State::kFailed, State::kFailed}, "2h.db", "", "There is no other good backup"},
      {{State::kDoubtful, State::kRestored}, "", "2h.db", "1h.db is newer, but doubtful"},
      {{State::kDoubtful}, "", "", "To use it anyway, specify its name"},
      {{State::kDoubtful, State::kRestored}, "1h.db", "1h.db", "1h.db is doubtful"},
      {{State::kRestored}, "9h.db", "", "there is no backup 9h.db"},
      {{}, "", "", "there is no backup"},
  };
  for (const auto& [states, name, chosen, text] : table) {
    std::vector<BackupRecord> backups;
    for (const auto state : states)
      backups.push_back(test::record(static_cast<int>(backups.size()) + 1, state));
    const auto choice = choose_for_restore(backups, name);
    EXPECT_EQ(choice ? choice->backup.name : "", chosen);
    if (!choice) {
      EXPECT_THAT(choice.error().message, testing::HasSubstr(text));
    } else if (text.empty()) {
      EXPECT_THAT(choice->notes, testing::IsEmpty());
    } else {
      EXPECT_THAT(choice->notes, testing::ElementsAre(testing::HasSubstr(text)));
    }
  }
}

TEST(RestoreChoice, DoesNotSilentlyUseTheBackupOfADeletion) {
  std::vector backups{test::record(1, State::kRestored), test::record(2, State::kRestored)};
  backups[0].reason = Reason::kMassDeletion;
  backups[1].keys = 5000;
  const auto usual = choose_for_restore(backups, "");
  ASSERT_TRUE(usual);
  EXPECT_EQ(usual->backup.name, "2h.db");
  EXPECT_THAT(usual->notes, testing::ElementsAre(testing::HasSubstr("is newer, but was taken")));
  backups[1].verification.state = State::kFailed;
  const auto only = choose_for_restore(backups, "");
  ASSERT_TRUE(only);
  EXPECT_THAT(only->notes, testing::ElementsAre(testing::StartsWith("1h.db was taken after")));
}

}  // namespace
}  // namespace etcdmon::backup
