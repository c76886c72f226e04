#include "standby/standby.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "standby/isolation.hpp"
#include "standby/orphaned_alerts.hpp"
#include "store/history/spooled_history.hpp"
#include "store/open_state.hpp"

namespace etcdmon::standby {

namespace {

using std::chrono::steady_clock;
using store::LeaseTimes;
using store::TakenLease;

// The lease must be read in time while a large state.db is copied.
constexpr std::chrono::milliseconds kCopySlice{700};

bool has_state_file(const std::string& path) {
  std::error_code unknown;
  return std::filesystem::exists(path, unknown);
}

}  // namespace

Standby::Standby(Executor executor, Options options, const Logger& logger)
    : options_(std::move(options)),
      logger_(logger),
      holder_(store::new_holder(options_.facts.host)),
      resolver_(executor),
      api_(api_parts(executor), options_.api) {
  show({}, "this monitor is starting, and does not know yet which monitor is active");
}

Result<void> Standby::start() {
  ETCDMON_TRY(auto copy, store::StateCopy::open(options_.path));
  copy_.file = std::make_shared<store::StateCopy>(std::move(copy));
  if (auto origin = store::read_origin(options_.path)) {
    origin_ = *std::move(origin);
  } else {
    logger_.error("state.db is treated as one from outside the fleet",
                  {{"why", origin.error().message}});
    save_origin({});
  }
  // The holders of another fleet say nothing about this one.
  if (origin_.fleet != options_.fleet) origin_ = {};
  if (origin_.is_in_fleet()) drop_damaged_state();
  const bool is_older = !origin_.is_in_fleet() && has_state_file(options_.path);
  const bool yields = origin_.hands_over || origin_.short_runs >= LeaseTimes::kMaxShortRuns;
  watch_.emplace(holder_, store::OwnerWatch::LocalState{.holders = origin_.holders,
                                                        .is_older_than_fleet = is_older,
                                                        .is_fork = origin_.is_fork,
                                                        .yields = yields});
  table_ = std::make_unique<store::OwnerTable>(options_.postgres);
  ledger_ = std::make_unique<store::SharedLedger>(options_.path);
  if (const auto opened = ledger_->open(origin_.is_in_fleet()); !opened)
    logger_.warn("changes that only this monitor has may be missing",
                 {{"why", opened.error().message}});
  return api_.start();
}

// PostgreSQL has a copy, which this monitor reads like any other standby. If the file cannot be
// renamed, the monitor runs from memory when it becomes active.
void Standby::drop_damaged_state() {
  const auto aside = store::set_aside_damaged_state(options_.path, SystemClock{}.now().wall);
  if (!aside || aside->empty()) return;
  logger_.error("state.db is damaged, and will be replaced by the copy in PostgreSQL",
                {{"kept_as", *aside}});
  save_origin({.copied_from = options_.facts.host});
}

api::StandbyApiParts Standby::api_parts(Executor executor) {
  return {.executor = executor,
          .logger = logger_,
          .postgres = options_.postgres,
          .holder = holder_,
          .clusters = options_.clusters,
          .external_url = options_.external_url,
          .enter_container = options_.enter_container,
          .status = [this] {
            auto status = status_;
            if (watch_) status.owner_seen = watch_->changed_at();
            return status;
          }};
}

Task<> Standby::stop(Deadline deadline) {
  co_await api_.stop(deadline);
  if (table_) static_cast<void>(co_await table_->leave(holder_));
  if (table_) co_await table_->close(deadline);
  if (ledger_) co_await ledger_->close(deadline);
  co_await files_.close(deadline);
  copy_.file.reset();
}

Task<Result<TakenLease>> Standby::run() {
  while (true) {
    const auto asked = steady_clock::now();
    auto owner = co_await table_->read();
    std::optional<TakenLease> lease;
    if (owner) {
      if (auto checked = check_clusters(*owner); !checked) co_return std::move(checked).error();
      co_await exchange_ledger();
      lease = co_await handle(*owner, asked);
      if (!lease && asked >= reports_.next) co_await report(asked);
    } else {
      show({}, fmt::format(
                   "this monitor is a standby, and cannot determine which monitor is active: {}",
                   owner.error().message));
      reports_ = {};
    }
    // PostgreSQL may serve reads and fail all writes: with a full disk, or while it waits for a
    // synchronous replica. No monitor can take the lease then.
    const bool can_write = owner && (reports_.is_stored || watch_->changed_at() == asked);
    auto unconfirmed = watch_->without_database(can_write, asked, steady_clock::now());
    if (!lease && unconfirmed) lease = watch_without_database(*std::move(unconfirmed));
    if (lease) {
      co_await apply_ledger(*lease);
      co_return std::move(*lease);
    }
    co_await async::sleep_until(asked + LeaseTimes::kRenewEvery);
  }
}

// A failure does not prevent a take-over: the active monitor tries again.
Task<> Standby::exchange_ledger() {
  const auto exchanged = co_await ledger_->exchange(*table_);
  if (!exchanged && !reports_.is_ledger_failing)
    logger_.warn("cannot merge the changes of other monitors",
                 {{"why", exchanged.error().message}});
  reports_.is_ledger_failing = !exchanged;
}

Task<> Standby::apply_ledger(TakenLease& lease) {
  if (origin_.is_in_fleet()) {
    const auto changed = co_await ledger_->apply();
    if (!changed)
      logger_.error(
          "cannot write the changes of other monitors to state.db: tokens that were revoked there "
          "may be accepted until this monitor is restarted",
          {{"why", changed.error().message}});
    if (changed.value_or(false)) lease.copies_all = true;
  }
  lease.ledger = std::move(ledger_);
}

Result<void> Standby::check_clusters(const store::Owner& owner) const {
  const auto other = store::parse_monitor_facts(owner.about);
  const auto& own = watch_->local().holders;
  if (!store::watch_other_clusters(options_.facts, other) ||
      std::ranges::find(own, owner.row.holder) != own.end())
    return {};
  const auto& name = options_.fleet;
  return Error{
      ErrorCode::kFailedPrecondition,
      fmt::format("{} in this PostgreSQL schema watches other clusters, such as {} (monitor on "
                  "{}). Set {} fleet.name for the monitors of {}. To replace all clusters of a "
                  "fleet, add the new ones first, and remove the old ones later",
                  name.empty() ? "the default fleet" : "the fleet " + name, other.clusters.front(),
                  other.host, name.empty() ? "a" : "another", options_.facts.clusters.front())};
}

Task<> Standby::report(SteadyTime asked) {
  reports_.next = asked + store::FleetMember::kReportEvery;
  store::MemberReport own{.holder = holder_, .facts = options_.facts, .is_ready = status_.is_ready};
  if (!own.is_ready) own.detail = status_.detail;
  const auto members = co_await table_->report(std::move(own));
  reports_.is_stored = members.has_value();
  if (!members) co_return;
  co_await pass_on_orphans();
  bool has_standby = false;
  bool is_owner_isolated = false;
  for (const auto& member : *members) {
    if (!member.answers() || member.report.holder == holder_) continue;
    has_standby |= !member.is_owner && member.report.facts.format >= options_.facts.format;
    is_owner_isolated |= member.is_owner && member.report.facts.connectivity.has_value();
  }
  if (!has_standby) watch_->stop_yielding();
  options_.facts.connectivity.reset();
  if (is_owner_isolated)
    options_.facts.connectivity = co_await measure_connectivity(resolver_, options_.addresses);
}

Task<std::optional<TakenLease>> Standby::handle(store::Owner owner, SteadyTime asked) {
  const auto finding = watch_->add(owner.row, asked);
  if (finding == Finding::kResumes) co_return co_await take_with_own_state(std::move(owner));
  if (owner.row.beat == 0) {
    show({}, "no monitor is watching the clusters yet");
    co_return std::nullopt;
  }
  if (finding == Finding::kYields) {
    show({}, origin_.hands_over
                 ? "this monitor has handed over, and is waiting for a standby to take over"
                 : "this monitor has failed repeatedly after starting, and is waiting for a "
                   "standby to take over");
    co_return std::nullopt;
  }
  if (finding == Finding::kWentBack) {
    show(store::parse_monitor_facts(owner.about).host,
         "PostgreSQL has lost data: this monitor is waiting for the active one to store it again");
    co_return std::nullopt;
  }
  const bool is_copied = co_await copy(owner, asked + kCopySlice);
  if (finding == Finding::kWorks || !is_copied) co_return std::nullopt;
  co_return co_await take_with_copy(std::move(owner));
}

Task<std::optional<TakenLease>> Standby::take_with_copy(store::Owner owner) {
  const auto host = store::parse_monitor_facts(owner.about).host;
  auto asked = steady_clock::now();
  store::LeaseReply reply{.accepted = true, .row = owner.row};
  // Else the reply to the take-over was lost.
  if (owner.row.holder != holder_) {
    auto facts = options_.facts;
    facts.owner_since = SystemClock{}.now().wall;
    const auto taken = co_await table_->take(owner.row, holder_, to_json(facts));
    if (!taken || !taken->accepted) co_return std::nullopt;
    reply = *taken;
  }
  logger_.warn(owner.row.released ? "the active monitor has stopped: this one is taking over"
                                  : "the active monitor is not responding: this one is taking over",
               {{"monitor", host}});
  // The last rows of the former owner.
  while (true) {
    const bool is_copied = co_await copy(owner, steady_clock::now() + kCopySlice);
    if (is_copied) break;
    asked = steady_clock::now();
    const auto renewed = co_await table_->write(reply.row, {});
    if (renewed && !renewed->accepted) co_return std::nullopt;
    if (renewed) reply = *renewed;
  }
  save_origin({.holders = {holder_}, .short_runs = 1});
  auto lease = taken({reply.row, {holder_}, asked});
  lease.copies_all = store::parse_monitor_facts(owner.about).format != options_.facts.format;
  lease.owner_seen = SystemClock{}.now().wall - (steady_clock::now() - watch_->changed_at());
  co_return std::move(lease);
}

Task<std::optional<TakenLease>> Standby::take_with_own_state(store::Owner owner) {
  const bool is_first = owner.row.beat == 0 && !origin_.is_in_fleet();
  // Before the lease is taken, since the reply may be lost.
  watch_->claim();
  auto holders = watch_->local().holders;
  // Once for each process: on a slow disk, PostgreSQL may need several attempts.
  if (origin_.holders != holders)
    save_origin({.holders = holders, .short_runs = origin_.short_runs + 1});
  const auto asked = steady_clock::now();
  auto facts = options_.facts;
  facts.owner_since = store::parse_monitor_facts(owner.about).owner_since;
  const auto reply = co_await table_->take(std::move(owner.row), holder_, to_json(facts));
  if (!reply)
    show({}, fmt::format("this monitor cannot take the lease: {}", reply.error().message));
  if (!reply || !reply->accepted) co_return std::nullopt;
  auto lease = taken({reply->row, std::move(holders), asked});
  lease.copies_all = true;
  lease.is_first = is_first;
  co_return std::move(lease);
}

TakenLease Standby::watch_without_database(store::HeldLease lease) {
  const bool was_owner = !lease.holders().empty();
  logger_.warn(
      was_owner ? "PostgreSQL is unavailable: this monitor continues, since it was the active one"
                : "PostgreSQL is unavailable: this monitor is becoming active too, since the "
                  "active one may "
                  "have failed");
  // A state.db from before the fleet stays one.
  if (!was_owner && !watch_->local().is_older_than_fleet) save_origin(origin_.forked());
  origin_.hands_over = false;
  auto continued = taken(std::move(lease));
  continued.copies_all = true;
  return continued;
}

void Standby::save_origin(store::StateOrigin origin) {
  origin_ = std::move(origin);
  origin_.fleet = options_.fleet;
  const auto saved = store::save_origin(options_.path, origin_);
  if (!saved) logger_.warn("a restart may repeat notifications", {{"why", saved.error().message}});
}

TakenLease Standby::taken(store::HeldLease lease) {
  return {.table = std::move(table_),
          .ledger = nullptr,
          .lease = std::move(lease),
          .origin = origin_,
          .at = steady_clock::now()};
}

Task<bool> Standby::copy(store::Owner owner, SteadyTime until) {
  const bool was_ready = status_.is_ready;
  const auto copied = co_await copy_rows(owner, until);
  const auto host = store::parse_monitor_facts(owner.about).host;
  show(host, copied ? fmt::format("{} is watching the clusters; this monitor is a standby", host)
                    : fmt::format("{} is watching the clusters; this monitor cannot take over: {}",
                                  host, copied.error().message));
  status_.is_ready = copied.value_or(false);
  if (status_.is_ready && !was_ready) reports_.next = {};
  co_return status_.is_ready;
}

Task<Result<bool>> Standby::copy_rows(store::Owner owner, SteadyTime until) {
  if (watch_->is_copied()) co_return true;
  const auto facts = store::parse_monitor_facts(owner.about);
  if (copy_.generation != watch_->generation()) {
    api_.on_new_owner();
    auto begin = [file = copy_.file, format = facts.format] { return file->begin(format); };
    const auto begun = co_await files_.run(std::move(begin));
    if (!begun) co_return begun.error();
    copy_ = {.file = copy_.file, .generation = watch_->generation()};
  }
  while (steady_clock::now() < until) {
    auto next = co_await table_->rows_after(copy_.position);
    if (!next) co_return std::move(next).error();
    const bool is_last = next->rows.empty();
    if (!is_last) {
      copy_.has_new_accounts |= std::ranges::any_of(next->rows, &store::concerns_accounts);
      auto put = [file = copy_.file, rows = std::move(next->rows)] { return file->put(rows); };
      const auto written = co_await files_.run(std::move(put));
      if (!written) co_return written.error();
      copy_.position = std::move(next->position);
      continue;
    }
    if (!copy_.is_complete) {
      const auto completed = co_await complete_copy(facts);
      if (!completed) co_return completed.error();
    }
    const auto updated = co_await update_accounts();
    if (!updated) co_return updated.error();
    watch_->set_copied();
    co_return true;
  }
  co_return false;
}

Task<Result<void>> Standby::update_accounts() {
  // An earlier release does not write to the ledger.
  if (copy_.has_new_accounts) {
    const auto read = co_await ledger_->read_state();
    copy_.has_new_accounts = !read;
  }
  if (!ledger_->has_new_accounts()) co_return Result<void>();
  auto accounts = co_await ledger_->accounts();
  if (!accounts) co_return std::move(accounts).error();
  api_.set_accounts(*std::move(accounts));
  co_return Result<void>();
}

Task<Result<void>> Standby::complete_copy(store::MonitorFacts owner) {
  // The users and tokens of a state.db from outside the fleet must not become valid in it.
  if (origin_.is_in_fleet() && !watch_->local().is_older_than_fleet) {
    auto read = co_await ledger_->read_state();
    if (!read) co_return read;
  }
  const bool has_watched = !origin_.holders.empty() || origin_.is_fork;
  const auto since = has_watched ? owner.owner_since : std::nullopt;
  const auto spool =
      std::filesystem::path(options_.path).replace_filename(store::kSpoolFile).string();
  const store::StateOrigin origin{.copied_from = std::move(owner.host), .fleet = options_.fleet};
  // The alerts of another fleet concern other clusters.
  auto find = [file = copy_.file, path = options_.path,
               fleet = origin.fleet]() -> Result<store::UnsharedDeliveries> {
    ETCDMON_TRY(const auto before, store::read_origin(path));
    if (before.is_in_fleet() && before.fleet != fleet) return store::UnsharedDeliveries();
    return file->unshared_deliveries();
  };
  const auto unshared = co_await files_.run(std::move(find));
  auto complete = [file = copy_.file, origin, since, spool] {
    // The owner has recorded the events of that time, too.
    if (since) static_cast<void>(store::remove_spooled_events(spool, *since).has_value());
    return file->complete(origin);
  };
  const auto aside = co_await files_.run(std::move(complete));
  if (!aside) {
    // The next attempt begins a new copy.
    copy_.generation = 0;
    co_return aside.error();
  }
  if (!aside->empty()) {
    logger_.warn(
        origin_.is_in_fleet() && !watch_->local().is_older_than_fleet
            ? "state.db was replaced by a copy of the active monitor's, which lacks some entries "
              "of its audit log"
            : "state.db was not from this fleet, and was replaced by a copy of the active "
              "monitor's: its silences, users and tokens no longer apply",
        {{"kept_as", *aside}});
  }
  origin_ = origin;
  copy_.is_complete = true;
  copy_.has_new_accounts = true;
  if (unshared)
    std::ranges::move(orphans_of(*unshared, options_.routing, SystemClock{}.now()),
                      std::back_inserter(orphans_));
  co_await pass_on_orphans();
  co_return Result<void>();
}

Task<> Standby::pass_on_orphans() {
  if (orphans_.empty()) co_return;
  const auto added = co_await table_->add_orphans(orphans_);
  if (added)
    orphans_.clear();
  else
    logger_.warn("alerts that only this monitor has sent cannot be passed to the active one yet",
                 {{"why", added.error().message}});
}

void Standby::show(std::string owner, std::string detail) {
  if (status_.detail == detail) return;
  logger_.info(detail);
  status_ = {.owner = std::move(owner), .detail = std::move(detail), .is_ready = false};
}

}  // namespace etcdmon::standby
