// kit/installed_etcd.hpp: finds the versions of etcd that tests can start.
#pragma once

#include <optional>
#include <vector>

#include "kit/etcd_cluster.hpp"

namespace etcdmon::kit {

/// One etcd of each minor version, oldest first. They come from the subfolders of
/// $ETCDMON_ETCD_DIR, then from /usr/bin, .deps/etcd-3.5 and /opt/etcd-3.5. Unlike
/// etcd_versions(), it ignores $ETCDMON_ETCD_ONLY.
///
/// Errors: throws std::runtime_error if $ETCDMON_ETCD_DIR has no subfolder, or one without etcd.
const std::vector<EtcdVersion>& installed_etcd();

/// That minor version, if it is installed.
std::optional<EtcdVersion> etcd_of(int major, int minor);

/// The minor version before `version`, if it is installed. etcd cannot skip one in an upgrade.
std::optional<EtcdVersion> etcd_before(const EtcdVersion& version);

}  // namespace etcdmon::kit
