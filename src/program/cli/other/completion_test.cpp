#include "cli/other/completion.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::cli {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;

TEST(Completion, KnowsEveryCommandWithItsWordsAndFlags) {
  EXPECT_THAT(completions_of("etcd-monitor be"), ElementsAre("bench"));
  EXPECT_THAT(completions_of("/usr/bin/etcd-monitor "), Contains("check"));
  EXPECT_THAT(completions_of("etcd-monitor "), Not(Contains("complete"))) << "it is for shells";
  EXPECT_THAT(completions_of("etcd-monitor --endp"), ElementsAre("--endpoints="));
  EXPECT_THAT(completions_of("etcd-monitor config "),
              ElementsAre("check", "docs", "grafana-dashboard", "init", "prometheus-rules",
                          "schema", "show"));
  EXPECT_THAT(completions_of("etcd-monitor check --time"), ElementsAre("--timeout="));
  EXPECT_THAT(completions_of("etcd-monitor top --endp"), ElementsAre("--endpoints="));
  EXPECT_THAT(completions_of("etcd-monitor alerts sil"), ElementsAre("silence"));
  EXPECT_THAT(completions_of("etcd-monitor alerts --cluster=x silence ad"), ElementsAre("add"));
  EXPECT_THAT(completions_of("etcd-monitor bench wri"), ElementsAre("write"));
  EXPECT_THAT(completions_of("etcd-monitor nonsense "), IsEmpty());
  EXPECT_THAT(completions_of("etcd-mon"), IsEmpty());
}

TEST(Completion, ContinuesInsideCtl) {
  EXPECT_THAT(completions_of("etcd-monitor ctl lease g"), ElementsAre("grant"));
  EXPECT_THAT(completions_of("etcd-monitor ctl get --pref"), ElementsAre("--prefix"));
  EXPECT_THAT(completions_of("etcd-monitor ctl get a --write-out=js"),
              ElementsAre("--write-out=json"));
  EXPECT_THAT(completions_of("etcd-monitor ctl get a -w ta"), ElementsAre("table"));
  EXPECT_THAT(completions_of("etcd-monitor ctl snapshot status "), IsEmpty()) << "a file";
}

}  // namespace
}  // namespace etcdmon::cli
