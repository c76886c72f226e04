// etcdlog/start/steps.hpp: the steps of which fixes are made, for each way to run etcd.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "etcdlog/start/situation.hpp"

namespace etcdmon::etcdlog {

using Steps = std::vector<FixStep>;
/// Names and new values. An empty value removes the setting.
using NewSettings = std::vector<std::pair<std::string, std::string>>;

bool is_container(const Subject& subject);
/// False for a pod, which its controller starts again at once.
bool can_be_stopped(const Subject& subject);

/// A step for the member's host. For a container, its command runs where this program ran.
FixStep step_for(const Subject& subject, std::string text, std::string command = {});

/// Adds nothing if the next start already has these values.
void add_settings(Steps& steps, const Subject& subject, const NewSettings& settings);
void add_stop(Steps& steps, const Subject& subject);
/// Renames `member` inside the data directory, after stopping the member if that is possible.
void add_set_aside(Steps& steps, const Subject& subject);
/// With its present settings, whether it runs or not. It does not wait for a quorum.
void add_start(Steps& steps, const Subject& subject);

/// The fix that changes settings and starts the member. Its data stays.
Fix change_settings(std::string summary, const Subject& subject, const NewSettings& settings);
/// The same for a change of its host, which `step` describes.
Fix change_host(std::string summary, const Subject& subject, FixStep step);

}  // namespace etcdmon::etcdlog
