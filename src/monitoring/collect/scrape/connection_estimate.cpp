#include "collect/scrape/connection_estimate.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace etcdmon::collect {

namespace {

// Two streams and a probe in each direction, and usually a pipeline.
constexpr double kDescriptorsOfPeer = 7;
// More descriptors of an idle member are taken for clients that do not send anything.
constexpr double kLargestFirstBaseline = 23;

// Requests and streams that clients have started. NaN: the page does not say.
double started_calls(const Digest& digest, std::span<const double> row) {
  double calls = digest.value(row, Family::kGrpcStarted, Group::kStream);
  for (const auto& method : kMethodGroups) {
    const double count = digest.value(row, Family::kGrpcStarted, method.group);
    if (!std::isnan(count)) calls += count;
  }
  return calls;
}

}  // namespace

std::optional<double> ConnectionEstimate::add(const Digest& digest, std::span<const double> row) {
  double descriptors = digest.value(row, Family::kOpenFds);
  if (!std::isfinite(descriptors)) return std::nullopt;
  for (const auto peer : digest.peers()) {
    if (digest.value(row, Family::kPeerActive, Group::kAll, peer) > 0)
      descriptors -= kDescriptorsOfPeer;
  }
  const double calls = started_calls(digest, row);
  const double new_calls = calls - std::exchange(last_calls_, calls);
  const double open_streams = digest.value(row, Family::kGrpcStarted, Group::kStream) -
                              digest.value(row, Family::kGrpcHandled, Group::kStream);
  const bool is_idle = new_calls == 0 && open_streams == 0;
  // A single page may show a peer that is reconnecting.
  if (std::exchange(last_descriptors_, descriptors) == descriptors) {
    // Connections have goroutines, and files do not. So the baseline can rise with the log files.
    const double goroutines = digest.value(row, Family::kGoroutines);
    const bool has_no_clients =
        is_idle && (idle_goroutines_ ? goroutines <= *idle_goroutines_ + 1
                                     : descriptors <= kLargestFirstBaseline);
    if (has_no_clients)
      idle_goroutines_ = std::min(goroutines, idle_goroutines_.value_or(goroutines));
    if (has_no_clients || descriptors < baseline_) baseline_ = descriptors;
  }
  // A baseline that was not measured may hide the only client.
  const bool has_client = !idle_goroutines_ && (new_calls > 0 || open_streams > 0);
  return std::max(has_client ? 1.0 : 0.0, descriptors - baseline_);
}

std::string_view ConnectionEstimate::source() const {
  return idle_goroutines_ ? "estimate: process_open_fds above those of this member without clients"
                          : "estimate: process_open_fds without files, listeners and peers";
}

}  // namespace etcdmon::collect
