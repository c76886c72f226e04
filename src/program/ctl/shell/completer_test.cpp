#include "ctl/shell/completer.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "ctl/text/words.hpp"

namespace etcdmon::ctl {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using Words = std::vector<std::string>;

Words complete(std::string_view line, const std::string& word) {
  line.remove_suffix(word.size());
  return completions(*split_words(line), word,
                     [](const std::string&) { return Words{"/a/2", "/a/1", "/b"}; });
}

TEST(CtlCompletion, CompletesCommandsFlagsAndKeys) {
  EXPECT_THAT(complete("le", "le"), ElementsAre("lease"));
  EXPECT_THAT(complete("lease g", "g"), ElementsAre("grant"));
  EXPECT_THAT(complete("etcdctl mem", "mem"), ElementsAre("member"));
  EXPECT_THAT(complete("get /a", "/a"), ElementsAre("/a/1", "/a/2"));
  EXPECT_THAT(complete("get --prefix /b", "/b"), ElementsAre("/b"));
  EXPECT_THAT(complete("get --pre", "--pre"), ElementsAre("--prefix"));
  EXPECT_THAT(complete("get --write", "--write"), ElementsAre("--write-out="));
  EXPECT_THAT(complete("get a -w ta", "ta"), ElementsAre("table"));
  EXPECT_THAT(complete("get a --write-out=js", "--write-out=js"), ElementsAre("--write-out=json"));
  EXPECT_THAT(complete("", ""), Contains("watch"));
  EXPECT_THAT(complete("lease grant 1", "1"), IsEmpty());
}

}  // namespace
}  // namespace etcdmon::ctl
