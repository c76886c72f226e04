#include "repair/stop_switch.hpp"

#include <chrono>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"

namespace etcdmon::repair {

namespace {

using namespace std::chrono_literals;

constexpr auto kExchangeEvery = 2s;
// Another monitor has the lock for some milliseconds.
constexpr auto kTryAgain = 100ms;

struct StopStateFormat {
  using Json = nlohmann::json;

  static constexpr stored::Codec<WallTime, std::string> kTimeIfValid{
      stored::kRfc3339.encode,
      [](const std::string& text) { return parse_rfc3339(text).value_or(WallTime()); }};

  static void fields(StopState& state, auto& field) {
    field("version", state.version);
    field("stopped", state.is_stopped);
    field("at", state.last.at, kTimeIfValid);
    field("by", state.last.by);
    field("reason", state.last.reason);
  }
};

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
  return stored::to_text<StopStateFormat>(state);
}

Result<StopState> parse_stop_state(std::string_view json) {
  return stored::parse<StopStateFormat, StopState>(
      json, {ErrorCode::kDataLoss, "parsing the saved stop-all state: "});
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
