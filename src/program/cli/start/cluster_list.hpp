// cli/start/cluster_list.hpp: reads and extends the list of clusters in a configuration's text.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/node.hpp"

namespace etcdmon::cli {

/// The names in `clusters` or `etcd`. Empty: there is none, or the text is not YAML.
std::vector<std::string> cluster_names_in(std::string_view file);

/// The text with `cluster` at the end of `clusters`, and with its comments and its layout. An
/// `etcd` section becomes the first entry of that list. UTF-16 and UTF-32 become UTF-8. nullopt: no
/// insertion gives exactly the old settings and the new cluster.
std::optional<std::string> with_added_cluster(std::string_view file, const config::Node& cluster);

/// The same for one more key in the entry of the cluster `name`. `setting` has that key.
std::optional<std::string> with_cluster_setting(std::string_view file, std::string_view name,
                                                const config::Node& setting);

}  // namespace etcdmon::cli
