#include <gmock/gmock.h>

#include "alert/words/runbooks/runbooks.hpp"
#include "base/testing/patterns.hpp"

namespace etcdmon::alert {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(RunbookCommands, NameNoUnitOfEtcdWhereThereIsNone) {
  for (const auto* const run_by : distribution::all()) {
    if (run_by->name == "systemd") continue;
    for (const auto& page : runbooks()) {
      EXPECT_THAT(runbook_for(page, *run_by),
                  Not(contains_pattern("(systemctl [a-zA-Z -]+|journalctl -u) etcd([^-a-z]|$)")))
          << page.name << " for " << run_by->name;
    }
  }
}

TEST(RunbookCommands, AreThoseOfTheDistribution) {
  const struct {
    const char* page;
    const char* distribution;
    const char* text;
  } cases[] = {
      {"QuorumLost", "systemd", "\nsystemctl start etcd\n"},
      {"QuorumLost", "kubeadm", "\nsystemctl start kubelet\n"},
      {"QuorumLost", "docker", "\ndocker compose start MEMBER\n"},
      {"QuorumLost", "", "are for a systemd service named etcd"},
      {"QuorumLost", "docker", "Replace MEMBER with"},
      {"StandbyMissing", "k3s", "systemctl status etcd-monitor"},
  };
  for (const auto& c : cases) {
    EXPECT_THAT(runbook_for(*find_runbook(c.page), distribution::find(c.distribution)),
                HasSubstr(c.text));
  }
}

TEST(RunbookCommands, ThatDoNotApplyAreLeftOut) {
  const struct {
    const char* distribution;
    const char* page;
    const char* adapted;
  } cases[] = {
      {"demo", "```\nsystemctl status etcd; uptime; df -h /var/lib/etcd  # why\n```\n",
       "```\nuptime  # why\n```\n"},
      {"kops",
       "1. Look.\n2. Restart:\n```\nsystemctl restart etcd\n```\n3. Wait.\n# Next\n1. Go.\n",
       "1. Look.\n2. Wait.\n# Next\n1. Go.\n"},
      {"kops", "1. Stop.\n   Run:\n```\nsystemctl stop etcd && mv a b\n```\n2. Wait.\n",
       "1. Stop.\n2. Wait.\n"},
      {"docker",
       "```\nsystemctl stop etcd && mv /var/lib/etcd/a b\nsystemctl stop etcd && mv WAL_DIR "
       "b\n```\n",
       "```\ndocker compose stop MEMBER\n```\n"},
      {"talos", "```\nsystemctl start etcd\nls /var/lib/etcd-monitor\n```\n",
       "```\nls /var/lib/etcd-monitor\n```\n"},
  };
  for (const auto& c : cases) {
    EXPECT_THAT(runbook_for({"Test", c.page}, distribution::find(c.distribution)),
                testing::StartsWith(std::string(c.adapted) + "The commands on this page"));
  }
}

// Their text refers to steps by number, and data must be set aside in every installation.
TEST(RunbookCommands, ProceduresKeepAllTheirSteps) {
  for (const auto* const run_by : distribution::all()) {
    SCOPED_TRACE(run_by->name);
    EXPECT_THAT(runbook_for(*find_runbook("ClusterIdMismatch"), *run_by),
                testing::AllOf(HasSubstr("\n5. Stop the members"), HasSubstr("b. On its host"),
                               HasSubstr("\n9. Take a backup")));
    EXPECT_THAT(runbook_for(*find_runbook("SplitBrain"), *run_by), HasSubstr("\n4. Stop etcd"));
  }
}

TEST(RunbookCommands, NameTheMemberIfItsNameIsPlain) {
  const struct {
    const char* distribution;
    const char* name;
    const char* command;
  } cases[] = {
      {"statefulset", "etcd-1.etcd.db.svc", "\nkubectl -n db delete pod etcd-1\n"},
      {"docker", "store", "\ndocker compose restart store\n"},
      {"docker", "a`b\n```", "\ndocker compose restart MEMBER\n"},
      {"docker", "--help", "\ndocker compose restart MEMBER\n"},
  };
  for (const auto& c : cases) {
    EXPECT_THAT(runbook_for(*find_runbook("NoLeader"), distribution::find(c.distribution),
                            {.name = c.name, .host = c.name}),
                HasSubstr(c.command));
  }
}

TEST(RunbookCommands, TheSettingsOfARuleAreCalledDefaults) {
  for (const auto* const run_by : distribution::all()) {
    EXPECT_THAT(runbook_for(*find_runbook("NoLeader"), *run_by),
                testing::StartsWith("# NoLeader\n\nDefaults: severity critical"))
        << run_by->name;
  }
}

}  // namespace
}  // namespace etcdmon::alert
