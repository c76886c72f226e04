// app/distribution_defaults.hpp: the settings that follow from how etcd is run.
#pragma once

#include "app/settings.hpp"
#include "config/loader.hpp"

namespace etcdmon::app {

// Neither function changes a value that `loader` has set.

/// For the only cluster of `settings`, if it is on this host: takes the certificates, the
/// distribution and the election timeout from the files of its installer.
void use_local_member(const config::ReadFile& read_file, const config::Loader& loader,
                      Settings& settings);

/// Applies the preset of each cluster's `distribution`.
void use_presets(const config::Loader& loader, Settings& settings);

}  // namespace etcdmon::app
