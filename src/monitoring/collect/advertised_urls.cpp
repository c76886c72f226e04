#include "collect/advertised_urls.hpp"

#include <chrono>

#include <fmt/format.h>

#include "collect/membership.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::collect {

namespace {

// An advertised URL that did not work is tried again after this time.
constexpr std::chrono::minutes kAdvertisedAgain{10};

}  // namespace

void AdvertisedUrls::forget() {
  facts_.fallback = false;
  facts_.fallback_reason.clear();
  checked_.clear();
}

Task<> AdvertisedUrls::check() {
  if (facts_.entry.client_urls.empty() || !connection_.current()) co_return;
  const auto now = std::chrono::steady_clock::now();
  std::vector<std::string> urls = facts_.entry.client_urls;
  if (!own_addresses_.empty()) urls = own_addresses_;
  const bool again = facts_.fallback && now - checked_at_ > kAdvertisedAgain;
  if (checked_ == urls && !again) co_return;
  checked_ = urls;
  checked_at_ = now;
  const auto used = checked_for_ = facts_.endpoint;
  std::string problem;
  for (const auto& advertised : urls) {
    problem.clear();
    if (same_authority(advertised, used)) break;
    problem = co_await problem_with(advertised);
    if (problem.empty()) break;
  }
  if (!connection_.current() || facts_.endpoint != used) co_return;
  facts_.fallback = !problem.empty();
  facts_.fallback_reason = std::move(problem);
  context_.changed(Urgency::kSoon);
}

// Empty: the member answers there.
Task<std::string> AdvertisedUrls::problem_with(std::string advertised) {
  if (!net::parse_endpoint(advertised))
    co_return "advertised client URL " + advertised + " is not a usable URL";
  const auto stopwatch = context_.schedule.time_request(context_.options.dial_timeout);
  const auto status =
      co_await connection_.status_on_new_connection(advertised, stopwatch.deadline());
  if (!status && status.error().cause != Cause::kNone)
    co_return fmt::format("advertised client URL {}: {}", advertised, status.error().message);
  // Otherwise the other cluster would be taken for this member as soon as it stops.
  if (status && facts_.status && status->cluster_id != facts_.status->cluster_id)
    context_.answered(advertised, *status);
  if (status && status->member_id != facts_.entry.id) {
    co_return fmt::format("advertised client URL {} leads to another member ({})", advertised,
                          to_hex(status->member_id));
  }
  if (status && context_.seen) context_.seen(advertised, status->member_id);
  co_return std::string();
}

}  // namespace etcdmon::collect
