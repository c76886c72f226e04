// distribution/detail/known.hpp: one function for each distribution, and commands that several
// share.
#pragma once

#include <string>
#include <string_view>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "distribution/container_access.hpp"
#include "distribution/distribution.hpp"

namespace etcdmon::distribution::detail {

const Distribution& demo();
const Distribution& docker();
const Distribution& k3s();
const Distribution& kops();
const Distribution& kubeadm();
const Distribution& openshift();
const Distribution& rke2();
const Distribution& statefulset();
const Distribution& systemd();
const Distribution& talos();

const ContainerAccess& docker_access();
const ContainerAccess& statefulset_access();

/// The log of a static pod's newest container. Reads the kubelet's files, because the API server
/// may be down and nodes often lack crictl. `pod`: "kube-system_etcd".
std::string static_pod_log(std::string_view pod, std::string_view container, int lines);
/// Ends the process with this command line, by force after 20 s. The kubelet starts it again.
std::string end_process(std::string_view pattern);

}  // namespace etcdmon::distribution::detail
