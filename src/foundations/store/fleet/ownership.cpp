#include "store/fleet/ownership.hpp"

#include <random>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "async/timeout.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

namespace {

using std::chrono::steady_clock;

// The lease must be renewed while the disk is slow or state.db is copied for the day.
constexpr std::chrono::milliseconds kCollectWithin{300};
constexpr std::chrono::milliseconds kRetryAfter{200};
constexpr std::int64_t kForgetEvery = 3'600;  // beats

}  // namespace

std::string new_holder(const std::string& host) {
  return fmt::format("{}-{:08x}", host, std::random_device{}());
}

Ownership::Ownership(Executor executor, TakenLease taken, Options options, const Logger& logger)
    : taken_(std::move(taken)),
      options_(std::move(options)),
      logger_(logger),
      repairs_from_(taken_.is_first ? SteadyTime()
                                    : steady_clock::now() + LeaseTimes::kRepairPause),
      scope_(executor, logger) {
  options_.facts.owner_since = SystemClock{}.now().wall;
  taken_.table->renew_while_busy();
}

Result<void> Ownership::start(StateStore& store) {
  if (auto ready = store.record_changes([this] { wake(); }); !ready) return ready;
  store_ = &store;
  scope_.spawn("lease of the fleet", renew());
  scope_.spawn("report to the fleet", report());
  scope_.spawn("ledger of the fleet", follow_ledger());
  return {};
}

void Ownership::reload(MonitorFacts facts, Secret password) {
  options_.facts.configuration = std::move(facts.configuration);
  options_.facts.clusters = std::move(facts.clusters);
  options_.password = password;
  taken_.table->use_password(std::move(password));
}

void Ownership::hand_over(std::string_view why) {
  if (scope_.stopping() || std::exchange(taken_.origin.hands_over, true)) return;
  logger_.warn("this monitor is handing over; restarting as a standby", {{"why", why}});
  options_.restart();
}

Task<> Ownership::renew() {
  while (true) {
    changed_.reset();
    const auto next = steady_clock::now() + LeaseTimes::kRenewEvery;
    const bool accepted = co_await write(false);
    if (accepted && std::exchange(taken_.copies_all, false)) co_await copy_all();
    if (!failure_.empty())
      co_await async::sleep_for(kRetryAfter);
    else if (row().beat % kForgetEvery == 0)
      static_cast<void>(co_await taken_.table->forget_deleted(row().beat - kKeptBeats));
    if (!has_more_) co_await changed_.wait_until(next);
  }
}

MemberReport Ownership::own_report() const {
  return {.holder = row().holder, .facts = options_.facts, .is_ready = true};
}

Task<> Ownership::report() {
  while (true) {
    auto members = co_await taken_.table->report(own_report());
    if (members)
      members_ = *std::move(members);
    else
      members_.clear();
    if (steady_clock::now() - taken_.at >= LeaseTimes::kStableAfter) taken_.origin.short_runs = 0;
    co_await update_origin();
    co_await async::sleep_for(FleetMember::kReportEvery);
  }
}

// Silences, incidents and maintenances are read from state.db only at the start.
Task<> Ownership::follow_ledger() {
  bool is_failing = false;
  while (true) {
    co_await async::sleep_for(LeaseTimes::kRenewEvery);
    // A monitor that has lost the lease exchanges its ledger as a standby.
    if (!failure_.empty() ||
        !taken_.lease.is_confirmed(steady_clock::now(), LeaseTimes::kMessageAge))
      continue;
    auto exchanged = co_await taken_.ledger->exchange(*taken_.table);
    const auto is_outdated = co_await taken_.ledger->is_state_outdated();
    if (is_outdated.value_or(false)) break;
    if (!is_outdated) exchanged = is_outdated.error();
    if (!exchanged && !is_failing)
      logger_.warn("cannot merge the changes of other monitors",
                   {{"why", exchanged.error().message}});
    is_failing = !exchanged;
  }
  logger_.warn("another monitor had changes that this one lacks; restarting to apply them");
  keeps_lease_ = !taken_.origin.hands_over;
  options_.restart();
}

Task<bool> Ownership::write(bool release) {
  const auto asked = steady_clock::now();
  auto collecting = store_->changed_rows(stored_.number);
  auto collected = co_await async::with_deadline(std::move(collecting), asked + kCollectWithin);
  ChangedState changed{.is_complete = false, .lacks_only_logs = false};
  if (collected && collected->has_value()) changed = std::move(**collected);
  OwnerWrite change{.rows = std::move(changed.rows), .release = release};
  if (changed.lacks_only_logs) change.remove_before = stored_.remove_before;
  // Without holders, the file may not be from this fleet.
  if (!taken_.lease.holders().empty()) change.ledger = versions_in(change.rows);
  auto clusters = options_.facts.clusters;
  if (clusters != stored_.clusters)
    change.about = nlohmann::json{{"clusters", clusters}}.dump(
        -1, ' ', false, nlohmann::json::error_handler_t::replace);
  auto reply = co_await taken_.table->write(row(), std::move(change));
  if (reply && !reply->accepted) {
    // A refusal writes nothing. If PostgreSQL serves only reads, the holder in it may be dead, and
    // no monitor can replace it.
    auto written = co_await taken_.table->report(own_report());
    if (!written) reply = std::move(written).error();
  }
  note_answer(reply ? std::string() : reply.error().message, asked);
  has_more_ = reply && changed.number > 0 && !changed.is_complete;
  const bool accepted = reply && reply->accepted;
  if (accepted) {
    taken_.lease.on_accepted(reply->row, asked);
    if (changed.number > 0) stored_.number = changed.number;
    if (changed.lacks_only_logs) {
      stored_.until = asked;
      stored_.remove_before = 0;
    }
    stored_.clusters = std::move(clusters);
    if (reply->is_hand_over_requested) hand_over("requested by `fleet hand-over`");
  } else if (reply) {
    co_await on_refused(reply->row);
  }
  attempted_.set();
  co_return accepted;
}

void Ownership::note_answer(std::string failure, SteadyTime asked) {
  if (!failure.empty()) taken_.lease.on_failed(asked, steady_clock::now());
  if (failure.empty() != failure_.empty()) {
    if (failure.empty())
      logger_.info("PostgreSQL is responding again");
    else
      logger_.error("cannot renew the fleet's lease: a standby may take over", {{"why", failure}});
  }
  failure_ = std::move(failure);
}

Task<> Ownership::on_refused(OwnerRow found) {
  has_more_ = true;
  const auto refusal = taken_.lease.on_refused(found);
  if (refusal == HeldLease::Refusal::kWritesLost) co_await take_again(std::move(found));
  if (refusal != HeldLease::Refusal::kReplaced || scope_.stopping()) co_return;
  const auto owner = co_await taken_.table->read();
  options_.on_replaced(owner ? *owner : Owner{});
}

// Under a new name, so that standbys copy all rows again.
Task<> Ownership::take_again(OwnerRow found) {
  logger_.warn("PostgreSQL has lost the latest writes of this monitor: storing them again");
  // The event log accepts names that continue the first one.
  const auto holder = row().holder + ".1";
  if (!taken_.lease.was_holder(found.holder))
    repairs_from_ = steady_clock::now() + LeaseTimes::kRepairPause;
  taken_.lease.add_holder(holder);
  stored_.remove_before = 0;
  co_await update_origin();
  const auto asked = steady_clock::now();
  const auto taken =
      co_await taken_.table->take(std::move(found), holder, to_json(options_.facts), row().beat);
  if (!taken || !taken->accepted) co_return;
  taken_.lease.on_accepted(taken->row, asked);
  taken_.copies_all = true;
}

Task<bool> Ownership::update_origin() {
  if (taken_.lease.holders().empty()) co_return true;
  auto origin = taken_.origin;
  origin.holders = taken_.lease.holders();
  if (origin == origin_.saved) co_return true;
  auto save = [path = options_.state_path, origin] { return save_origin(path, origin); };
  const auto saved = co_await origin_.writer.run(std::move(save));
  // Once for each name: a full disk would otherwise fill the log.
  if (!saved && origin.holders != origin_.saved.holders)
    logger_.warn("a restart may repeat notifications", {{"why", saved.error().message}});
  origin_.saved = origin;
  co_return saved.has_value();
}

Task<> Ownership::copy_all() {
  auto logs = co_await taken_.table->newest_logs();
  if (!logs) logs.emplace();
  const auto counted = co_await store_->count_all_changed(*std::move(logs));
  if (!counted)
    logger_.error("cannot read state.db: standbys may be missing its latest rows",
                  {{"why", counted.error().message}});
  stored_.remove_before = row().beat;
  has_more_ = true;
}

Task<> Ownership::release(Deadline deadline) {
  co_await scope_.close();
  bool is_last = false;
  while (store_ != nullptr && steady_clock::now() < deadline) {
    const bool accepted = co_await write(is_last && !keeps_lease_);
    if (accepted && is_last) {
      taken_.origin.short_runs = 0;
      break;
    }
    is_last = accepted && !has_more_;
    if (!accepted) co_await async::sleep_for(kRetryAfter);
  }
  if (failure_.empty()) static_cast<void>(co_await taken_.table->leave(row().holder));
  auto saving = update_origin();
  static_cast<void>(co_await async::with_deadline(std::move(saving), deadline));
  co_await origin_.writer.close(deadline);
  co_await taken_.ledger->close(deadline);
  co_await taken_.table->close(deadline);
}

bool Ownership::is_unavailable() const {
  return taken_.lease.is_unavailable(steady_clock::now());
}

Task<> Ownership::confirm_for_message() {
  const auto until = steady_clock::now() + LeaseTimes::kAnswerWithin;
  while (!taken_.lease.is_confirmed(steady_clock::now(), LeaseTimes::kMessageAge) &&
         !is_unavailable() && steady_clock::now() < until) {
    wake();
    attempted_.reset();
    static_cast<void>(co_await attempted_.wait_until(until));
  }
}

Task<Result<void>> Ownership::stored(Deadline deadline) {
  const auto asked = steady_clock::now();
  while (stored_.until < asked) {
    if (is_unavailable() || steady_clock::now() >= deadline)
      co_return Error{ErrorCode::kUnavailable,
                      "PostgreSQL has not confirmed it. The change is provisional: only this "
                      "monitor has it until it reaches PostgreSQL again"};
    wake();
    attempted_.reset();
    static_cast<void>(co_await attempted_.wait_until(deadline));
  }
  co_return Result<void>();
}

std::string Ownership::repair_obstacle() const {
  const auto now = steady_clock::now();
  if (now < repairs_from_)
    return "this monitor has just taken over, and steps started by the previous one may still be "
           "running";
  if (!taken_.lease.is_confirmed(now, LeaseTimes::kRepairAge))
    return "PostgreSQL has not confirmed that this monitor is the owner";
  return {};
}

}  // namespace etcdmon::store
