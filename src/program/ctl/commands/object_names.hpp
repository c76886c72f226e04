// ctl/commands/object_names.hpp: what the arguments of commands stand for: keys, prefixes, or
// Kubernetes objects named as in kubectl.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ctl/commands/arguments.hpp"
#include "recovery/history/key_scope.hpp"
#include "recovery/history/key_target.hpp"

namespace etcdmon::ctl {

/// Whether -n or -A is set: then the arguments name Kubernetes objects, not keys.
bool has_object_names(const FlagValues& flags);

/// Replaces the names of Kubernetes objects by their keys: `get pods/web -n shop` becomes
/// `get /registry/pods/shop/web`. `du` and `top-keys` accept a resource without -n and -A, too, if
/// no key begins with its name. With --file, names are looked up in that file. Returns the exit for
/// wrong arguments.
///
/// Cost: a request for a single key for each place where API servers may store the resource.
Task<std::optional<Exit>> replace_object_names(CommandContext& context, std::string command,
                                               Request& request);

/// The keys that find_target() may return for these arguments, and no fewer.
recovery::KeyScope scope_of_arguments(const Request& request);

/// Where names are looked up. In a file, deleted keys count too.
struct KeyPlaces {
  std::vector<recovery::SharedDatabase> files{};
  bool has_cluster = false;

  static KeyPlaces of(const recovery::KeyHistory& history);
};

/// The one resolver of `history`, `diff`, `revert`, `deletions` and `undelete`. Without -n, -A and
/// --prefix, the argument is the first of these that matches a key: "namespace/NAME", a key, a
/// prefix, "RESOURCE/NAME". A namespace or a definition then includes its objects. Without an
/// argument, it is all keys.
Task<Parsed<recovery::KeyTarget>> find_target(CommandContext& context, std::string command,
                                              const Request& request, KeyPlaces places);

}  // namespace etcdmon::ctl
