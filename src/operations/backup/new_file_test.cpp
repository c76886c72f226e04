#include "backup/new_file.hpp"

#include <string_view>

#include "os/testing/folder.hpp"

namespace etcdmon::backup {
namespace {

using NewFile = os::InFolder;

TEST_F(NewFile, DoesNotReplaceOneThatHasAppearedMeanwhile) {
  for (const auto* const text : {"first", "second"}) {
    auto draft = os::TemporaryFile::create((folder_ / "draft-").string()).value();
    ASSERT_FALSE(draft.file().write(text));
    const auto saved = commit_as_new_file(draft, path_.string());
    EXPECT_EQ(saved.has_value(), std::string_view(text) == "first");
    if (saved) continue;
    EXPECT_EQ(saved.error().code, ErrorCode::kAlreadyExists);
  }
  EXPECT_EQ(text_of(path_), "first");
  EXPECT_EQ(entries(), 1);
}

}  // namespace
}  // namespace etcdmon::backup
