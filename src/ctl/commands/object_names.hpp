// ctl/commands/object_names.hpp: Kubernetes objects in the arguments of commands, named as in
// kubectl.
#pragma once

#include <optional>
#include <string_view>

#include "ctl/command.hpp"

namespace etcdmon::ctl {

/// Whether -n or -A is set: then the arguments name Kubernetes objects, not keys.
bool has_object_names(const FlagValues& flags);

/// Replaces the names of Kubernetes objects by their keys: `get pods/web -n shop` becomes
/// `get /registry/pods/shop/web`. `du` and `top-keys` accept a resource without -n and -A, too, if
/// no key begins with its name. With --file, names are looked up in that file. Returns the exit for
/// wrong arguments.
///
/// Cost: a request for a single key for each place where API servers may store the resource.
Task<std::optional<Exit>> replace_object_names(CommandContext& context, std::string_view command,
                                               Request& request);

}  // namespace etcdmon::ctl
