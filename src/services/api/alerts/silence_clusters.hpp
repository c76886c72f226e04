// api/alerts/silence_clusters.hpp: the clusters that a silence can mute, and who may know of them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "alert/routing/silence.hpp"
#include "api/http/caller.hpp"

namespace etcdmon::api {

/// All values that the pattern (RE2) matches, as names in which `*` stands for any characters, such
/// as "payments-*" for `payments-.*`. They may cover more than the pattern does, never less.
std::vector<std::string> names_matched_by(const std::string& pattern);

/// The caller has the permission on every cluster that the silence can mute, also on those that are
/// configured later.
bool may_on_all(const Caller& caller, auth::Action action, const alert::Silence& silence);

/// nullopt: it mutes no cluster that the caller may see. `clusters` are all configured ones. The
/// names of clusters that the caller may not see are left out of its matchers.
std::optional<alert::Silence> visible_part(const Caller& caller, alert::Silence silence,
                                           const std::vector<std::string>& clusters);

/// A matcher for these clusters: `cluster=~"a|b"`.
promql::LabelMatcher cluster_matcher(const std::vector<std::string>& names);

}  // namespace etcdmon::api
