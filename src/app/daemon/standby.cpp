#include "app/daemon/standby.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "app/state_directory.hpp"
#include "async/timeout.hpp"
#include "base/host_name.hpp"
#include "base/version.hpp"
#include "config/describe.hpp"
#include "store/history/spooled_history.hpp"

namespace etcdmon::app {

namespace {

using std::chrono::steady_clock;
using store::LeaseTimes;
using store::TakenLease;

// The lease must be read in time while a large state.db is copied.
constexpr std::chrono::milliseconds kCopySlice{700};
// Without PostgreSQL, a restarted owner continues if it was stopped for a shorter time.
constexpr std::chrono::seconds kContinueAfter{10};
constexpr std::chrono::seconds kMaxStopped{75};  // with the interval in which state.db is written

// FNV-1a, since std::hash differs between builds.
std::string hash_of(const std::string& text) {
  std::uint64_t hash = 14695981039346656037U;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211U;
  return fmt::format("{:016x}", hash);
}

// How long ago a monitor has last written state.db; nullopt: never.
std::optional<Duration> age_of(const std::string& path) {
  std::optional<Duration> age;
  for (const auto* suffix : {"", "-wal"}) {
    std::error_code none;
    const auto written = std::filesystem::last_write_time(path + suffix, none);
    if (none) continue;
    const Duration since = std::filesystem::file_time_type::clock::now() - written;
    age = age ? std::min(*age, since) : since;
  }
  return age;
}

}  // namespace

store::MonitorFacts monitor_facts(const Settings& settings) {
  auto shared = settings;
  // These may differ between the machines.
  shared.storage.directory.clear();
  shared.api.host.clear();
  shared.api.port = 0;
  shared.logging = {};
  return {.host = host_name(),
          .version = std::string(version()),
          .format = store::state_format(),
          .configuration = hash_of(config::to_yaml(config::dump(shared))),
          .directory = state_path(settings).value_or(std::string())};
}

Standby::Standby(Executor executor, const Settings& settings, const Logger& logger)
    : settings_(settings),
      logger_(logger),
      facts_(monitor_facts(settings)),
      holder_(store::new_holder(facts_.host)),
      started_(steady_clock::now()),
      api_(api_parts(executor), settings.api) {
  show({}, "this monitor starts, and has not read yet which one watches the clusters");
}

Result<void> Standby::start() {
  ETCDMON_TRY(path_, state_path(settings_));
  ETCDMON_TRY(auto copy, store::StateCopy::open(path_));
  copy_.file = std::make_shared<store::StateCopy>(std::move(copy));
  ETCDMON_TRY(origin_, store::read_origin(path_));
  const bool is_older = !origin_.is_in_fleet() && age_of(path_).has_value();
  watch_.emplace(holder_, store::OwnerWatch::LocalState{.holders = origin_.holders,
                                                        .is_older_than_fleet = is_older,
                                                        .beat = origin_.beat});
  table_ = std::make_unique<store::OwnerTable>(store::postgres_options(settings_.storage.postgres));
  return api_.start();
}

api::StandbyApiParts Standby::api_parts(Executor executor) {
  std::vector<std::string> clusters;
  for (const auto& cluster : settings_.clusters) clusters.push_back(cluster.name);
  return {.executor = executor,
          .logger = logger_,
          .postgres = store::postgres_options(settings_.storage.postgres),
          .holder = holder_,
          .clusters = std::move(clusters),
          .external_url = settings_.alerts.external_url,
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
  co_await files_.close(deadline);
  copy_.file.reset();
}

Task<TakenLease> Standby::run() {
  while (true) {
    const auto asked = steady_clock::now();
    auto owner = co_await table_->read();
    std::optional<TakenLease> lease;
    if (owner) {
      lease = co_await handle(*std::move(owner), asked);
    } else {
      show({}, fmt::format("this monitor is a standby, and cannot read which one watches the "
                           "clusters: {}",
                           owner.error().message));
      lease = continue_without_database();
    }
    if (lease) co_return std::move(*lease);
    if (asked >= next_report_) co_await report(asked);
    co_await async::sleep_until(asked + LeaseTimes::kRenewEvery);
  }
}

Task<> Standby::report(SteadyTime asked) {
  next_report_ = asked + store::FleetMember::kReportEvery;
  if (origin_.holders.empty() && origin_.beat < watch_->local().beat) {
    origin_.beat = watch_->local().beat;
    auto save = [path = path_, origin = origin_] { return store::save_origin(path, origin); };
    // A full disk also fails the copy, which reports it.
    static_cast<void>(co_await files_.run(std::move(save)));
  }
  store::MemberReport own{.holder = holder_, .facts = facts_, .is_ready = status_.is_ready};
  if (!own.is_ready) own.detail = status_.detail;
  static_cast<void>(co_await table_->report(std::move(own)));
}

Task<std::optional<TakenLease>> Standby::handle(store::Owner owner, SteadyTime asked) {
  const auto finding = watch_->add(owner.row, asked);
  if (finding == Finding::kIsNewest) co_return co_await take_with_own_state(std::move(owner));
  if (owner.row.beat == 0) {
    show({}, "no monitor watches the clusters yet");
    co_return std::nullopt;
  }
  if (finding == Finding::kIsBehind) {
    show(store::parse_monitor_facts(owner.about).host,
         "PostgreSQL lacks the newest changes: this monitor keeps its state.db until they are "
         "stored again, or takes over with it");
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
    auto facts = facts_;
    facts.owner_since = SystemClock{}.now().wall;
    const auto taken = co_await table_->take(owner.row, holder_, to_json(facts));
    if (!taken || !taken->accepted) co_return std::nullopt;
    reply = *taken;
  }
  logger_.warn(owner.row.released ? "the active monitor has stopped: this one takes over"
                                  : "the active monitor does not answer: this one takes over",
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
  const auto saved = store::save_origin(path_, {.holders = {holder_}, .beat = reply.row.beat});
  if (!saved) logger_.warn("a restart may lose new silences", {{"why", saved.error().message}});
  auto lease = taken({reply.row, {holder_}, asked});
  lease.copies_all = store::parse_monitor_facts(owner.about).format != facts_.format;
  lease.owner_seen = SystemClock{}.now().wall - (steady_clock::now() - watch_->changed_at());
  co_return std::move(lease);
}

Task<std::optional<TakenLease>> Standby::take_with_own_state(store::Owner owner) {
  // Before the lease is taken, since the reply may be lost.
  watch_->claim();
  auto holders = watch_->local().holders;
  const auto changed = watch_->local().beat;
  origin_ = {.holders = holders, .beat = changed};
  const auto saved = store::save_origin(path_, origin_);
  if (!saved) logger_.warn("a restart may lose new silences", {{"why", saved.error().message}});
  const auto asked = steady_clock::now();
  auto facts = facts_;
  const bool is_of_other =
      owner.row.beat > 0 && std::ranges::find(holders, owner.row.holder) == holders.end();
  facts.owner_since =
      is_of_other ? SystemClock{}.now().wall : store::parse_monitor_facts(owner.about).owner_since;
  const auto reply = co_await table_->take(std::move(owner.row), holder_, to_json(facts), changed);
  if (!reply || !reply->accepted) co_return std::nullopt;
  auto lease = taken({reply->row, std::move(holders), asked});
  lease.copies_all = true;
  if (is_of_other) {
    logger_.warn("PostgreSQL lacks the newest changes: this monitor takes over with its state.db");
    lease.owner_seen = SystemClock{}.now().wall - (steady_clock::now() - watch_->changed_at());
  }
  co_return std::move(lease);
}

std::optional<TakenLease> Standby::continue_without_database() {
  const auto now = steady_clock::now();
  const auto age = age_of(path_);
  if (watch_->seen() || origin_.holders.empty() || now - started_ < kContinueAfter || !age ||
      *age - (now - started_) > kMaxStopped)
    return std::nullopt;
  logger_.warn("PostgreSQL is unavailable: this monitor continues, since it was the active one");
  store::HeldLease lease({.holder = origin_.holders.back()}, origin_.holders, SteadyTime{},
                         origin_.beat);
  lease.on_failed(started_, now);
  auto continued = taken(std::move(lease));
  continued.copies_all = true;
  return continued;
}

TakenLease Standby::taken(store::HeldLease lease) {
  return {.table = std::move(table_), .lease = std::move(lease)};
}

Task<bool> Standby::copy(store::Owner owner, SteadyTime until) {
  const auto copied = co_await copy_rows(owner, until);
  const auto host = store::parse_monitor_facts(owner.about).host;
  show(host, copied ? fmt::format("{} watches the clusters; this monitor is a standby", host)
                    : fmt::format("{} watches the clusters; this monitor cannot take over: {}",
                                  host, copied.error().message));
  status_.is_ready = copied.value_or(false);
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
      copy_.has_new_records |= std::ranges::any_of(
          next->rows, [](const store::StateRow& row) { return row.table == "record"; });
      auto put = [file = copy_.file, rows = std::move(next->rows)] { return file->put(rows); };
      const auto written = co_await files_.run(std::move(put));
      if (!written) co_return written.error();
      copy_.position = std::move(next->position);
      continue;
    }
    if (!std::exchange(copy_.is_complete, true)) {
      const auto since = origin_.holders.empty() ? std::nullopt : facts.owner_since;
      const auto spool = std::filesystem::path(path_).replace_filename(store::kSpoolFile).string();
      const store::StateOrigin origin{.copied_from = facts.host, .beat = copy_.position.beat};
      auto complete = [file = copy_.file, origin, since, spool] {
        // This monitor was the owner, and may have recorded events after it was replaced.
        if (since) static_cast<void>(store::remove_spooled_events(spool, *since).has_value());
        return file->complete(origin);
      };
      const auto aside = co_await files_.run(std::move(complete));
      if (!aside) co_return aside.error();
      if (!aside->empty())
        logger_.warn("state.db was replaced by a copy of the active monitor's",
                     {{"kept_as", *aside}});
      origin_ = origin;
    }
    if (std::exchange(copy_.has_new_records, false)) {
      auto read = [file = copy_.file] { return file->accounts(); };
      auto accounts = co_await files_.run(std::move(read));
      if (!accounts) co_return std::move(accounts).error();
      api_.set_accounts(*std::move(accounts));
    }
    watch_->set_copied(copy_.position.beat);
    co_return true;
  }
  co_return false;
}

void Standby::show(std::string owner, std::string detail) {
  if (status_.detail == detail) return;
  logger_.info(detail);
  status_ = {.owner = std::move(owner), .detail = std::move(detail), .is_ready = false};
}

}  // namespace etcdmon::app
