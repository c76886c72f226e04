// async/with_cleanup.hpp: cleanup that has to wait, and so cannot be a destructor.
#pragma once

#include "async/task.hpp"

namespace etcdmon::async {

/// Runs `task`, and then `cleanup` to its end, also if `task` throws or the caller is cancelled.
/// A coroutine that owns a connection or a TaskScope closes it this way.
Task<> with_cleanup(Task<> task, Task<> cleanup);

}  // namespace etcdmon::async
