#include "backup/distribution/distribution.hpp"

#include <algorithm>
#include <array>

#include "backup/distribution/demo.hpp"

namespace etcdmon::backup {

namespace {

constexpr std::array kDistributions{
    Distribution{
        .name = "openshift",
        .documentation = "https://docs.redhat.com/en/documentation/openshift_container_platform/"
                         "4.22/html/backup_and_restore/control-plane-backup-and-restore",
        .is_rehearsed = false,
        .lacks =
            "OpenShift also needs static_kuberesources_*.tar.gz from the same point in time, which "
            "/usr/local/bin/cluster-backup.sh saves on a control-plane node, and must run the same "
            "release as when the backup was taken. The steps are for OpenShift 4.18 or newer.",
        .takes_database = false,
        .steps = &openshift_steps},
    Distribution{.name = "rke2",
                 .documentation = "https://docs.rke2.io/datastore/backup_restore",
                 .is_rehearsed = false,
                 .lacks = "A new machine also needs the token of the old cluster, "
                          "/var/lib/rancher/rke2/server/token. This backup does not appear in "
                          "Rancher's own list of snapshots and their metadata.",
                 .keep_stopped = "On each host, run `systemctl disable --now rke2-server && "
                                 "rke2-killall.sh` before it rejoins the network.",
                 .takes_database = false,
                 .steps = &rke2_steps},
    Distribution{
        .name = "k3s",
        .documentation = "https://docs.k3s.io/cli/etcd-snapshot",
        .is_rehearsed = false,
        .lacks = "A new machine also needs the token of the old cluster, "
                 "/var/lib/rancher/k3s/server/token.",
        .keep_stopped =
            "On each host, run `systemctl disable --now k3s` before it rejoins the network.",
        .takes_database = false,
        .steps = &k3s_steps},
    Distribution{.name = "talos",
                 .documentation = "https://docs.siderolabs.com/talos/v1.13/build-and-extend-talos/"
                                  "cluster-operations-and-maintenance/disaster-recovery",
                 .is_rehearsed = false,
                 .lacks = "A new machine also needs the machine configuration of the old one.",
                 .steps = &talos_steps},
    Distribution{
        .name = "kops",
        .documentation = "https://kops.sigs.k8s.io/operations/etcd_backup_restore_encryption/",
        .is_rehearsed = false,
        .lacks = "kOps runs several clusters, at least `main` and `events`. Restore all of them to "
                 "the same point in time.",
        .takes_database = false,
        .steps = &kops_steps},
    Distribution{.name = "kubeadm",
                 .documentation = "https://kubernetes.io/docs/tasks/administer-cluster/"
                                  "configure-upgrade-etcd/#restoring-an-etcd-cluster",
                 .is_rehearsed = true,
                 .lacks = "A new machine also needs /etc/kubernetes from the old one, with the "
                          "certificates and manifests.",
                 .keep_stopped = "On each host, run `mv /etc/kubernetes/manifests/etcd.yaml "
                                 "/root/` before it rejoins the network.",
                 .steps = &kubeadm_steps,
                 .rollback = &kubeadm_rollback},
    Distribution{
        .name = "docker",
        .documentation = "https://etcd.io/docs/latest/op-guide/recovery/",
        .is_rehearsed = true,
        .lacks = "Run the commands in the directory of the Compose file. The services must "
                 "have the host names of the members; for a single member, ETCD_SERVICE can name "
                 "its service. Pause programs that would start the containers.",
        .keep_stopped =
            "Run `docker compose rm --stop SERVICE` for each, and remove it from the Compose file.",
        .steps = &container_steps,
        .rollback = &container_rollback},
    Distribution{
        .name = "statefulset",
        .documentation = "https://etcd.io/docs/latest/op-guide/recovery/",
        .is_rehearsed = false,
        .lacks = "All pods must exist, even if etcd does not start in them. Pause "
                 "Argo CD, Flux, operators and other programs that would scale the StatefulSet.",
        .keep_stopped = "Do not scale the StatefulSet up while their volumes have the old data.",
        .steps = &container_steps,
        .rollback = &container_rollback},
    Distribution{
        .name = "systemd",
        .documentation = "https://etcd.io/docs/latest/op-guide/recovery/",
        .is_rehearsed = true,
        .lacks = "",
        .keep_stopped =
            "On each host, run `systemctl disable --now etcd` before it rejoins the network.",
        .steps = &systemd_steps,
        .rollback = &systemd_rollback},
    Distribution{.name = "demo",
                 .documentation = "https://etcd.io/docs/latest/op-guide/recovery/",
                 .is_rehearsed = true,
                 .lacks = "",
                 .steps = &demo_steps,
                 .rollback = &demo_rollback}};

}  // namespace

std::span<const Distribution> distributions() {
  return kDistributions;
}

const Distribution* find_distribution(std::string_view name) {
  const auto* const found = std::ranges::find(kDistributions, name, &Distribution::name);
  return found == kDistributions.end() ? nullptr : found;
}

void DistributionFinder::add(std::string_view key) {
  if (!key.starts_with('/')) return;
  has_namespaces_ = has_namespaces_ || key.ends_with("/namespaces/kube-system") ||
                    key.ends_with("/namespaces/default");
  for (std::size_t row = 0; row < row_; ++row) {
    const auto prefix = distribution::all()[row]->key_prefix;
    if (!prefix.empty() && key.starts_with(prefix)) row_ = row;
  }
}

std::string_view DistributionFinder::name() const {
  return row_ == distribution::all().size() ? std::string_view() : distribution::all()[row_]->name;
}

}  // namespace etcdmon::backup
