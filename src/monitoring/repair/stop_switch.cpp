#include "repair/stop_switch.hpp"

#include <chrono>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/rfc3339.hpp"

namespace etcdmon::repair {

namespace {

using namespace std::chrono_literals;

constexpr auto kExchangeEvery = 2s;
// Another monitor has the lock for some milliseconds.
constexpr auto kTryAgain = 100ms;

// If two monitors have changed the same version, the repairs are stopped.
bool is_newer(const StopState& one, const StopState& other) {
  return std::tuple(one.version, one.is_stopped, to_json(one)) >
         std::tuple(other.version, other.is_stopped, to_json(other));
}

}  // namespace

std::string StopState::obstacle() const {
  if (!is_stopped) return {};
  return fmt::format("{} has stopped all repairs{}{}", last.by, last.reason.empty() ? "" : ": ",
                     last.reason);
}

std::string to_json(const StopState& state) {
  const nlohmann::json document{{"version", state.version},
                                {"stopped", state.is_stopped},
                                {"at", to_rfc3339(state.last.at)},
                                {"by", state.last.by},
                                {"reason", state.last.reason}};
  return document.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Result<StopState> parse_stop_state(std::string_view json) {
  try {
    const auto document = nlohmann::json::parse(json);
    const auto at = parse_rfc3339(document.at("at").get<std::string>());
    return StopState{.version = document.at("version").get<std::uint64_t>(),
                     .is_stopped = document.at("stopped").get<bool>(),
                     .last = {.at = at.value_or(WallTime()),
                              .by = document.at("by").get<std::string>(),
                              .reason = document.at("reason").get<std::string>()}};
  } catch (const std::exception& error) {
    return Error{ErrorCode::kDataLoss,
                 fmt::format("parsing the saved stop-all state: {}", error.what())};
  }
}

void StopSwitch::restore(std::string_view saved) {
  auto state = parse_stop_state(saved);
  if (!state)
    state = StopState{.version = 1,
                      .is_stopped = true,
                      .last = {.at = clock_.now().wall,
                               .by = "the monitor",
                               .reason = "it cannot tell whether an operator had stopped them"}};
  state_ = *std::move(state);
}

bool StopSwitch::set(bool is_stopped, std::string by, std::string reason) {
  if (state_.is_stopped == is_stopped) return false;
  state_ = {.version = state_.version + 1,
            .is_stopped = is_stopped,
            .last = {.at = clock_.now().wall, .by = std::move(by), .reason = std::move(reason)}};
  is_shared_ = false;
  changed_.set();
  on_change_(state_);
  return true;
}

Task<> StopSwitch::share() {
  while (true) {
    changed_.reset();
    co_await synchronize();
    const Duration pause = is_shared_ ? Duration(kExchangeEvery) : Duration(kTryAgain);
    static_cast<void>(co_await changed_.wait_until(std::chrono::steady_clock::now() + pause));
  }
}

Task<> StopSwitch::synchronize() {
  const auto lock = co_await lock_->take();
  // Without Redis, monitors that share it begin no step.
  is_shared_ = !lock;
  if (!lock) co_return;
  auto other = parse_stop_state(lock->record);
  if (other && is_newer(*other, state_)) {
    state_ = *std::move(other);
    on_change_(state_);
  }
  const auto record = to_json(state_);
  is_shared_ = state_.version == 0 || lock->record == record;
  if (!lock->is_held) co_return;
  if (!is_shared_) {
    const auto written = co_await lock_->write(record);
    is_shared_ = written && written->is_held && record == to_json(state_);
  }
  static_cast<void>(co_await lock_->release());
}

}  // namespace etcdmon::repair
