// repair/stop_switch.hpp: stops the repairs of all clusters, also those of other monitors.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "async/event.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "repair/plan.hpp"
#include "repair/repair_lock.hpp"

namespace etcdmon::repair {

/// Whether an operator has stopped all repairs.
struct StopState {
  std::uint64_t version = 0;  ///< grows with each change: monitors keep the newest one
  bool is_stopped = false;
  Decided last{};  ///< the last change

  /// Why no repair begins: "ann has stopped all repairs: maintenance". Empty: it may.
  std::string obstacle() const;
  bool operator==(const StopState&) const = default;
};
std::string to_json(const StopState& state);
/// Errors: kDataLoss.
Result<StopState> parse_stop_state(std::string_view json);

/// Monitors that share a Redis exchange the state every two seconds.
///
/// Threads:  the loop only.
/// Lifetime: the arguments of the constructor outlive it; share() must have ended before
///           destruction.
class StopSwitch {
 public:
  /// `lock`: nullptr: this monitor shares no queue with others. `on_change`: called after a change
  /// by an operator or by another monitor.
  StopSwitch(const Clock& clock, SharedLock* lock, std::function<void(const StopState&)> on_change)
      : clock_(clock), lock_(lock), on_change_(std::move(on_change)) {}

  /// Before share(). An unreadable text stops the repairs.
  void restore(std::string_view saved);
  const StopState& state() const { return state_; }
  /// False: it was so before.
  bool set(bool is_stopped, std::string by, std::string reason);

  /// Exchanges the state until it is cancelled. Only if there is a lock.
  Task<> share();
  Task<> synchronize();

 private:
  const Clock& clock_;
  SharedLock* lock_;
  std::function<void(const StopState&)> on_change_;
  StopState state_{};
  bool is_shared_ = false;  ///< the others can read the present state
  async::Event changed_{};
};

}  // namespace etcdmon::repair
