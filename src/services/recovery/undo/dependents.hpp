// recovery/undo/dependents.hpp: finds the objects that Kubernetes deletes along with their owners.
#pragma once

#include <span>
#include <vector>

#include "recovery/undo/selection.hpp"

namespace etcdmon::recovery {

/// Both lists are sorted, and have no key of the selection. Lifetime: has views of the files.
struct Dependents {
  /// Directly or through other dependents, as they were just before the deletion of the owner.
  std::vector<Candidate> owned{};
  /// They may be dependents, but they or their owners are encrypted.
  std::vector<Candidate> undetermined{};
};

/// `owners`: some keys of `selection`. Reads the history once for each level of ownership.
Result<Dependents> find_dependents(const KeyHistory& history, const Selection& selection,
                                   std::span<const Candidate> owners);

}  // namespace etcdmon::recovery
