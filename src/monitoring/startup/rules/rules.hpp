// startup/rules/rules.hpp: the causes, grouped by the evidence that they need.
#pragma once

#include <optional>
#include <vector>

#include "etcdlog/start/pattern.hpp"
#include "startup/situation.hpp"

namespace etcdmon::startup {

using etcdlog::contains;
using etcdlog::Pattern;

using MaybeFinding = std::optional<StartFinding>;

/// With the member's failure as its first evidence, if it has one.
StartFinding finding_for(const Subject& subject, std::string_view cause, std::string headline,
                         std::string particulars = {});

/// The cluster that serves would overwrite its data, so no other cause may lead to its start.
MaybeFinding find_only_copy(const Situation& situation, const Subject& subject);
/// The monitor reports that the cluster has lost its data, and this member has none either.
MaybeFinding is_empty_like_others(const Situation& situation, const Subject& subject);
/// What kept etcd from running on its host or in its container: ports, files, memory, the
/// supervisor. The data is fine.
MaybeFinding find_host_cause(const Situation& situation, const Subject& subject);
/// What etcd has rejected in its own settings or version.
MaybeFinding find_settings_cause(const Situation& situation, const Subject& subject);
/// The member's data is lost or damaged, or does not fit the member list.
MaybeFinding find_data_cause(const Situation& situation, const Subject& subject);
/// It is down without an error of its own.
MaybeFinding find_idle_cause(const Situation& situation, const Subject& subject);
/// It serves, but differs from the other members or from its own past.
MaybeFinding find_serving_cause(const Situation& situation, const Subject& subject);
/// Whether members that serve from a new volume have their data in one that could not be read.
std::optional<OpenQuestion> ask_about_volumes(const Situation& situation);
/// A sentence, which also names what is different in the cluster of `subject` now.
std::string describe_earlier(const EarlierState& state, const Subject& subject);

// These hold for members that serve, and for those that do not.

MaybeFinding volume_not_mounted(const Situation& situation, const Subject& subject);
MaybeFinding restarted_repeatedly(const Situation& situation, const Subject& subject);
MaybeFinding disk_full(const Situation& situation, const Subject& subject);
/// Whether it has started empty, although its host has its data in another directory or volume.
/// That data does not count if a member that has kept its own is serving.
bool uses_wrong_directory(const Situation& situation, const Subject& subject);
/// For a subject that has other data.
StartFinding wrong_data_dir(const Situation& situation, const Subject& subject);
/// For a subject that had data, and has none now.
StartFinding without_data(const Situation& situation, const Subject& subject);

/// Causes that only the comparison of members shows. They remove whom they explain from `open`.
std::vector<StartFinding> find_cluster_causes(const Situation& situation, Subjects& open);
/// Why members in `open` cannot reach others, or be reached. Those in `explained` have a finding.
std::vector<StartFinding> find_link_causes(const Situation& situation, Subjects& open,
                                           const Subjects& explained);

}  // namespace etcdmon::startup
