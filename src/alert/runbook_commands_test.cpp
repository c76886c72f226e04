#include <gmock/gmock.h>

#include "alert/runbooks.hpp"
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
      {"QuorumLost", "", "does not know how this cluster is run"},
      {"ClusterIdMismatch", "statefulset", "for statefulset.' >&2; false; } && mv"},
      {"StandbyMissing", "k3s", "systemctl status etcd-monitor"},
  };
  for (const auto& c : cases) {
    EXPECT_THAT(runbook_for(*find_runbook(c.page), distribution::find(c.distribution)),
                HasSubstr(c.text));
  }
}

}  // namespace
}  // namespace etcdmon::alert
