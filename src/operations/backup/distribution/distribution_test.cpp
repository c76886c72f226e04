#include "backup/distribution/distribution.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::backup {
namespace {

TEST(DistributionFinder, KnowsClustersByTheirKeys) {
  const std::string kubeadm_config = "/registry/configmaps/kube-system/kubeadm-config";
  const std::string addons = "/registry/k3s.cattle.io/addons/kube-system/ccm";
  const struct {
    std::vector<std::string> keys;
    std::string_view name;
  } table[] = {{{"/registry/pods/kube-system/etcd-cp1", kubeadm_config}, "kubeadm"},
               {{kubeadm_config, "/registry/pods/kube-system/kube-apiserver-cp1"}, "systemd"},
               {{addons}, "k3s"},
               {{addons, "/registry/pods/kube-system/etcd-cp1",
                 "/registry/helm.cattle.io/helmcharts/kube-system/rke2-coredns"},
                "rke2"},
               {{"/registry/configmaps/kube-system/kubeconfig-in-cluster"}, "talos"},
               {{"/kubernetes.io/namespaces/default"}, "openshift"},
               {{"/registry/pods/kube-system/etcd-manager-main-i-0a1b"}, "kops"},
               {{"/registry/namespaces/default"}, ""},
               {{"", "shop"}, ""}};
  for (const auto& [keys, name] : table) {
    DistributionFinder forwards;
    DistributionFinder backwards;
    for (auto key = keys.begin(); key != keys.end(); ++key) forwards.add(*key);
    for (auto key = keys.rbegin(); key != keys.rend(); ++key) backwards.add(*key);
    EXPECT_EQ(forwards.name(), name);
    EXPECT_EQ(backwards.name(), name);
  }
}

TEST(DistributionFinder, KnowsTheMainEtcdByItsNamespaces) {
  for (const auto& [key, is_main] : {std::pair("/registry/namespaces/kube-system", true),
                                     std::pair("/own-prefix/namespaces/default", true),
                                     std::pair("/registry/events/kube-system/etcd.17", false)}) {
    DistributionFinder finder;
    finder.add(key);
    EXPECT_EQ(finder.has_namespaces(), is_main) << key;
  }
}

// All commands in their order: "infra1: systemctl stop etcd".
std::string commands_of(const std::vector<PlanStep>& steps) {
  std::string text;
  for (const auto& step : steps) {
    EXPECT_FALSE(step.commands.empty()) << step.title;
    for (const auto& commands : step.commands)
      for (const auto& line : typed_lines(commands))
        text += fmt::format("{}: {}\n", commands.member, line);
  }
  return text;
}

// The decisive commands of each documented procedure, in their order.
TEST(Distributions, FollowTheirDocumentation) {
  const struct {
    std::string_view name;
    std::vector<std::string> commands;
  } table[] = {
      {"openshift",
       {"infra1: mkdir -p /var/tmp/restore\n",
        ": scp /b/prod.db core@10.0.0.1:/var/tmp/restore/snapshot_restore.db\n",
        "infra1: sudo -E /usr/local/bin/disable-etcd.sh\n",
        "infra2: sudo -E /usr/local/bin/disable-etcd.sh\n",
        "infra1: sudo -E /usr/local/bin/cluster-restore.sh /var/tmp/restore\n",
        ": oc patch etcd/cluster --type=merge -p '{\"spec\": {\"unsupportedConfigOverrides\": ",
        "{\"useUnsupportedUnsafeNonHANonProductionUnstableEtcd\": true}}}'\n",
        ": oc adm wait-for-stable-cluster\n",
        ": oc patch etcd/cluster --type=merge -p '{\"spec\": {\"unsupportedConfigOverrides\": ",
        "null}}'\n"}},
      {"rke2",
       {" /var/lib/rancher/rke2 /etc/rancher/rke2/config.yaml rke2-server RKE2\n",
        "infra1: systemctl stop rke2-server\n", "infra2: systemctl stop rke2-server\n",
        "infra1: rke2 server --cluster-reset --cluster-reset-restore-path=/var/tmp/prod.db ",
        "--data-dir=", "infra1: systemctl start rke2-server\n",
        "infra2: [ ! -e /var/lib/etcd-restores/", "/data/server/db ] || mv -T --backup=numbered ",
        "infra2: systemctl start rke2-server\n"}},
      {"k3s",
       {"infra2: systemctl stop k3s\n",
        "infra1: k3s server --cluster-reset --cluster-reset-restore-path=/var/tmp/prod.db ",
        "--data-dir=", "infra1: systemctl start k3s\n", "infra2: systemctl start k3s\n"}},
      {"talos",
       {": talosctl -n 10.0.0.1,10.0.0.2,10.0.0.3 get machinetype\n",
        ": talosctl -n 10.0.0.1 reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL",
        ": talosctl -n 10.0.0.2 reset ", ": talosctl -n 10.0.0.1,10.0.0.2,10.0.0.3 service etcd\n",
        ": talosctl -n 10.0.0.1 bootstrap --recover-from=/b/prod.db\n"}},
      {"kops",
       {": gzip --stdout /b/prod.db | aws s3 cp - ",
        "\"${KOPS_STATE_STORE:?}/${KOPS_CLUSTER_NAME:?}/backups/etcd/main/",
        "2026-12-22T10:00:00Z-000000/etcd.backup.gz\"\n",
        ": echo '{\"etcdVersion\": \"3.5.16\"}' | aws s3 cp - ", "/_etcd_backup.meta\"\n",
        " restore-backup 2026-12-22T10:00:00Z-000000\n", "infra2: pkill -f "}},
      {"kubeadm",
       {"infra1: command -v etcdctl >/dev/null || { cp ", " ctr -n k8s.io images mount ",
        "infra3: log=$(ETCDCTL_API=3 etcdctl snapshot restore ",
        "-name etcd.yaml -o -name kube-apiserver.yaml ", "infra2: pkill -f ",
        "infra1: find /etc/kubernetes/stopped ", "infra1: systemctl restart kubelet\n"}},
      {"docker",
       {": docker compose create ", "docker run -d --name ",
        ": log=$(etcdutl snapshot restore /b/prod.db --name=infra1 ", "--name=infra3 ",
        "docker compose stop ", "work/member.before-", ": docker compose start "}},
      {"statefulset",
       {".whenScaled", ".preStop", " --copy-to=",
        ": log=$(etcdutl snapshot restore /b/prod.db --name=infra1 ", "--name=infra3 ",
        " --replicas=0 ", " wait --for=delete ", "work/member.before-", " --replicas=3\n"}},
      {"systemd",
       {"infra3: log=$(etcdutl snapshot restore ", "infra1: systemctl stop ",
        "infra1: systemctl start --no-block "}},
      {"demo",
       {"(etcd-monitor ctl snapshot restore /b/prod.db --name=infra3 ",
        ": etcd-monitor demo kill infra3\n", "mv -T /var/lib/etcd/infra1/member ",
        ": etcd-monitor demo start infra1\n"}}};
  PlanFacts facts{.backup = "prod.db",
                  .taken_at = WallTime(std::chrono::seconds(1'797'933'600)),
                  .snapshot = "/b/prod.db",
                  .data_dir = "/var/lib/etcd",
                  .etcd_version = "3.5.16",
                  .is_main_etcd = true};
  for (const auto* const number : {"1", "2", "3"}) {
    facts.voters.push_back({.name = fmt::format("infra{}", number),
                            .peer_urls = {fmt::format("https://10.0.0.{}:2380", number)}});
  }
  ASSERT_EQ(std::size(table), distributions().size());
  for (std::size_t i = 0; i < distributions().size(); ++i) {
    const auto& distribution = distributions()[i];
    ASSERT_EQ(distribution.name, table[i].name);
    facts.run_by = &etcdmon::distribution::find(distribution.name);
    const auto all = commands_of(distribution.steps(facts).value());
    std::size_t at = 0;
    for (const auto& command : table[i].commands) {
      const auto found = all.find(command, at);
      ASSERT_NE(found, std::string::npos) << command << "is missing or too early in\n" << all;
      at = found;
    }
    EXPECT_NE(all.find(": etcd-monitor check restore ", at), std::string::npos)
        << distribution.name;
  }
}

}  // namespace
}  // namespace etcdmon::backup
