// store/run_marks.hpp: times that the monitor saves while it runs, for its next start.
#pragma once

#include <optional>

#include "base/clock.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

struct RunMarks {
  std::optional<WallTime> running_until;   ///< the monitor ran until about this time
  std::optional<WallTime> retention_time;  ///< RetentionClock::at()
};

Change to_change(const RunMarks& marks);
/// Blocks. Without saved marks, `retention_time` is that of the newest entry in state.db.
Result<RunMarks> load_run_marks(StateStore& store);

}  // namespace etcdmon::store
