// recovery/undo/write_order.hpp: when each object can be written without Kubernetes undoing it.
#pragma once

#include "recovery/undo/undelete_plan.hpp"

namespace etcdmon::recovery {

/// Sorts the writes, and notes what Kubernetes may do with them.
/// `has_controllers`: false: nothing reacts to the writes, so the plan gets no pauses.
void order_writes(UndeletePlan& plan, bool has_controllers);

}  // namespace etcdmon::recovery
