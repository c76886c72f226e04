// startup/fixes/steps.hpp: the steps of which fixes are made. Each declares its Action.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "startup/situation.hpp"

namespace etcdmon::startup {

using Steps = std::vector<FixStep>;
/// Names and new values. An empty value removes the setting.
using NewSettings = std::vector<std::pair<std::string, std::string>>;

bool is_container(const Subject& subject);
/// False for a pod, which its controller starts again at once.
bool can_be_stopped(const Subject& subject);

/// A step for the member's host. For a container, its command runs where this program ran.
FixStep step_for(const Subject& subject, std::string text, std::string command = {});
FixStep declare(Action action, const Subject& subject, FixStep step);
/// For a change that the user makes without a command of ours. It keeps an `undo` that the step
/// has.
FixStep by_hand(FixStep step);
/// Lets `--fix` run the step, if it has a command.
FixStep automatic(FixStep step);
/// Saves the keys that a member serves in a new file, whose name begins with `stem`.
FixStep save_keys(const Situation& situation, const Subject& subject, std::string text,
                  std::string_view stem);
/// The name of the file that add_copy() creates, as a word for the shell.
std::string copy_name(const Situation& situation, const Subject& subject);
/// Stops the member, and copies its database to this machine. It never overwrites a file.
void add_copy(Steps& steps, const Situation& situation, const Subject& subject);
/// A line for this machine that runs `command` on the member's host.
std::string as_root_on_host(const Situation& situation, const Subject& subject,
                            const std::string& command);

/// Adds nothing if the next start already has these values.
void add_settings(Steps& steps, const Subject& subject, const NewSettings& settings);
void add_stop(Steps& steps, const Subject& subject);
/// Renames `member` inside the data directory, after stopping the member if that is possible.
void add_set_aside(Steps& steps, const Subject& subject);
/// With its present settings and its data, whether it runs or not. The data of a container without
/// a volume is copied first. Like all starts, it does not wait for a quorum.
void add_restart(Steps& steps, const Subject& subject);
/// The same for a member whose data is not needed.
void add_empty_start(Steps& steps, const Subject& subject);

/// The fix for a stopped member that needs no change.
Fix start_as_it_is(const Subject& subject);
/// The fix that changes settings and starts the member. Its data stays.
Fix change_settings(std::string summary, const Subject& subject, const NewSettings& settings);
/// The same for a change of its host, which `step` describes.
Fix change_host(std::string summary, const Subject& subject, FixStep step);

}  // namespace etcdmon::startup
