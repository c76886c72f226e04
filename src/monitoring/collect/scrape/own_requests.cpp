#include "collect/scrape/own_requests.hpp"

#include <algorithm>
#include <cmath>

namespace etcdmon::collect {

namespace {

std::size_t index_of_group(std::span<const GroupMetric> groups, Group group) {
  return static_cast<std::size_t>(std::ranges::find(groups, group, &GroupMetric::group) -
                                  groups.begin());
}

std::string_view method_in_path(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

Group group_of_path(std::string_view path) {
  return group_of_method(method_in_path(path));
}

// As the dictionary groups the names of these codes.
Group group_of_error(ErrorCode code) {
  switch (code) {
    case ErrorCode::kCancelled:
    // The monitor resets the stream at its deadline.
    case ErrorCode::kDeadlineExceeded:
      return Group::kCancelled;
    case ErrorCode::kUnavailable:
      return Group::kUnavailable;
    case ErrorCode::kResourceExhausted:
      return Group::kResourceExhausted;
    case ErrorCode::kUnknown:
    case ErrorCode::kFailedPrecondition:
    case ErrorCode::kInternal:
    case ErrorCode::kDataLoss:
      return Group::kOtherError;
    default:
      return Group::kSucceeded;
  }
}

}  // namespace

void OwnRequests::count_open(Counts& counts, std::string_view path, std::uint32_t change) {
  const auto group = group_of_path(path);
  counts.at(index_of_group(kMethodGroups, group)) += change;
  counts[kSucceeded] += change;
  counts[kFailed] += change;
  if (group == Group::kRead) counts[kRanges] += change;
}

void OwnRequests::on_started(std::string_view path) {
  count_open(open_, path, 1);
}

void OwnRequests::on_ended(std::string_view path, bool sent, std::optional<ErrorCode> error) {
  count_open(open_, path, UINT32_MAX);  // minus one
  if (!sent) return;
  if (error && is_normal_answer(method_in_path(path), etcdmon::name_of(*error))) error.reset();
  if (error) rejections_.on_own_error(method_in_path(path), *error);
  const auto group = group_of_path(path);
  ++ended_.at(index_of_group(kMethodGroups, group));
  if (group == Group::kRead && !error) ++ended_[kRanges];
  const auto outcome = error ? group_of_error(*error) : Group::kSucceeded;
  ++ended_.at(outcome == Group::kSucceeded ? kSucceeded : kFailed);
  if (outcome != Group::kSucceeded) last_failure_ = index_of_group(kErrorGroups, outcome);
}

void OwnRequests::on_watch_started() {
  ++watches_.open;
  ++watches_.started.waiting;
  ++watches_.ended.waiting;
  watches_.overlaps_scrape = true;
  watches_.last_events = 0;
}

void OwnRequests::on_watch_response(std::size_t events, std::size_t bytes) {
  watches_.events.waiting += static_cast<double>(events);
  watches_.last_events += static_cast<double>(events);
  watches_.sent_bytes.waiting += static_cast<double>(bytes);
}

void OwnRequests::on_watch_ended() {
  --watches_.open;
}

void OwnRequests::on_scrape_start() {
  ended_before_scrape_ = ended_;
  watches_.overlaps_scrape = watches_.open > 0;
}

// What is missing on two pages has never arrived, and must not hide later watches of clients.
void OwnRequests::WatchCounter::remove_from(double& value) {
  waiting -= std::max(counter.split(value, waiting), overdue);
  overdue = waiting;
}

void OwnRequests::remove_watches(const Digest& digest, std::span<double> row, bool is_new_process) {
  const auto remove = [&](WatchCounter& own, Family family, Group group) {
    if (is_new_process) own.counter = {};
    if (const auto column = digest.column(family, group)) own.remove_from(row[*column]);
  };
  remove(watches_.started, Family::kGrpcStarted, Group::kStream);
  remove(watches_.ended, Family::kGrpcHandled, Group::kStream);
  remove(watches_.events, Family::kEvents, Group::kAll);
  remove(watches_.sent_bytes, Family::kClientSent, Group::kAll);
  constexpr std::array kWatchGauges{Family::kWatchers, Family::kWatchStreams, Family::kSlowWatchers,
                                    Family::kPendingEvents};
  for (std::size_t i = 0; i < kWatchGauges.size(); ++i) {
    const auto column = digest.column(kWatchGauges.at(i));
    if (!column || !std::isfinite(row[*column])) continue;
    double& value = row[*column];
    // The page may or may not include the watch. The value that is nearer to the last one is taken.
    const double own = kWatchGauges.at(i) == Family::kPendingEvents ? watches_.last_events : 1;
    if (watches_.overlaps_scrape) value = std::clamp(watches_.gauges.at(i), value - own, value);
    watches_.gauges.at(i) = value;
  }
}

double OwnRequests::Counter::split(double& value, double most) {
  if (!std::isfinite(value)) return 0;
  if (value < on_page) *this = {};
  const double taken = std::max(-own, std::min(most, std::max(0.0, value - on_page)));
  on_page = value;
  own += taken;
  value -= own;
  return taken;
}

double OwnRequests::not_removed(std::size_t kind) const {
  // The first page has the requests of the member's whole life, so it always has enough of them. A
  // request that was removed from it by mistake would be a client's on the next page.
  if (!has_page_)
    return static_cast<std::int32_t>(ended_before_scrape_.at(kind) - removed_.at(kind));
  // Many requests are open during a stall, but the answers of only a few can be on their way.
  constexpr std::uint32_t kMostAnswered = 2;
  const auto open = kind < kSucceeded ? open_.at(kind) : std::min(open_.at(kind), kMostAnswered);
  return static_cast<std::int32_t>(ended_.at(kind) + open - removed_.at(kind));
}

void OwnRequests::note_removed(std::size_t kind, double count) {
  removed_.at(kind) += static_cast<std::uint32_t>(std::llround(count));
}

// etcd may count another code than the monitor got, for example after a timeout. So only the sum
// is certain, and the search begins with the most likely code.
void OwnRequests::remove_failures(const Digest& digest, std::span<double> row) {
  const auto remove = [&](std::size_t code) {
    const auto column = digest.column(Family::kGrpcHandled, kErrorGroups.at(code).group);
    if (!column) return;
    const double taken = failures_.at(code).split(row[*column], not_removed(kFailed));
    note_removed(kFailed, taken);
    if (taken > 0) last_removed_ = code;
  };
  const auto first = not_removed(kFailed) < 0 ? last_removed_ : last_failure_;
  remove(first);
  for (std::size_t code = 0; code < kErrorGroups.size(); ++code) {
    if (code != first) remove(code);
  }
}

void OwnRequests::remove_from(const Digest& digest, std::span<double> row, bool is_new_process) {
  if (is_new_process) {
    counters_ = {};
    failures_ = {};
    ended_before_last_page_ = ended_before_scrape_;
  }
  const auto remove = [&](std::size_t kind, Family family, Group group) {
    if (const auto column = digest.column(family, group))
      note_removed(kind, counters_.at(kind).split(row[*column], not_removed(kind)));
  };
  for (std::size_t i = 0; i < kMethodGroups.size(); ++i)
    remove(i, Family::kGrpcStarted, kMethodGroups.at(i).group);
  remove(kSucceeded, Family::kGrpcHandled, Group::kSucceeded);
  remove(kRanges, Family::kRanges, Group::kAll);
  remove_failures(digest, row);
  remove_watches(digest, row, is_new_process);

  // A member that hung counts requests after the monitor has given up. What is missing on two pages
  // has never arrived, and must not hide later requests of clients.
  for (std::size_t kind = 0; kind < kKinds; ++kind) {
    if (static_cast<std::int32_t>(ended_before_last_page_.at(kind) - removed_.at(kind)) > 0)
      removed_.at(kind) = ended_before_last_page_.at(kind);
  }
  ended_before_last_page_ = ended_before_scrape_;
  has_page_ = true;
}

}  // namespace etcdmon::collect
