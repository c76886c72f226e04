#include "prefixes/writes/sample_reader.hpp"

#include <chrono>
#include <utility>

#include "etcd/errors.hpp"

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

// Includes connecting and logging in.
constexpr auto kSampleTimeout = 4s;
constexpr auto kSlowSample = 1s;
constexpr auto kPauseAfterSlowSample = 1min;
// Until the next scrape shows how large the revisions are, or another member is chosen.
constexpr auto kPauseAfterError = 15s;
// Each attempt costs etcd a login.
constexpr auto kPauseAfterDenial = 10min;
constexpr auto kUnusedAfter = 3min;

}  // namespace

SampleReader::SampleReader(std::string cluster, const SamplerParts& parts)
    : cluster_(std::move(cluster)), parts_(parts) {}

Result<void> SampleReader::connect(MemberId member, const std::string& endpoint) {
  ETCDMON_TRY(auto options, parts_.connections.connection_options(cluster_));
  ETCDMON_TRY(auto address, net::parse_endpoint(endpoint));
  if (!address.scheme_given) address.tls = options.endpoints.front().tls;
  if (address.tls && !options.tls)
    return Error{ErrorCode::kInvalidArgument,
                 endpoint + " uses TLS, but no configured endpoint does"};
  observer_ = parts_.observer(cluster_, member);
  options.endpoints = {std::move(address)};
  options.max_message = kMaxSampleMessage;
  options.observer = observer_;
  connection_ = std::make_unique<etcd::ClusterConnection>(parts_.executor, parts_.resolver, options,
                                                          parts_.logger);
  member_ = member;
  endpoint_ = endpoint;
  return {};
}

Task<std::optional<WriteEstimate>> SampleReader::read(ReadPlan plan, MemberId member,
                                                      std::string endpoint) {
  const auto events = co_await read_events(plan, member, std::move(endpoint));
  if (!events) co_return std::nullopt;
  co_return estimate_writes(plan, *events, writers_);
}

Task<std::shared_ptr<const wire::WatchResponse>> SampleReader::read_events(ReadPlan plan,
                                                                           MemberId member,
                                                                           std::string endpoint) {
  used_at_ = steady_clock::now();
  if (member != member_ || endpoint != endpoint_) {
    co_await close();
    if (const auto connected = connect(member, endpoint); !connected) {
      on_failure(connected.error());
      co_return nullptr;
    }
  }
  const auto read =
      co_await read_revisions(*connection_, plan, observer_.get(), used_at_ + kSampleTimeout);
  if (!read) {
    on_failure(read.error());
    co_return nullptr;
  }
  if (read->took >= kSlowSample) {
    pause(kPauseAfterSlowSample,
          "the last sample took over a second, so sampling pauses for a minute");
  } else if (!std::exchange(problem_, {}).empty()) {
    parts_.logger.info("writes are being sampled again", {{"cluster", cluster_}});
  }
  co_return read->events;
}

void SampleReader::on_failure(const Error& error) {
  if (error.code == ErrorCode::kOutOfRange) return;
  // The files of the certificates may have changed.
  endpoint_.clear();
  if (etcd::is_not_authorised(error)) {
    pause(kPauseAfterDenial,
          "the monitor is not allowed to read all keys: grant its etcd user permission to read the "
          "prefix \"\", or set key_usage.writes to false");
  } else {
    const bool is_slow = error.code == ErrorCode::kDeadlineExceeded;
    pause(is_slow ? Duration(kPauseAfterSlowSample) : kPauseAfterError,
          "the last sample failed: " + error.message);
  }
}

void SampleReader::pause(Duration duration, std::string problem) {
  paused_until_ = steady_clock::now() + duration;
  if (problem == problem_) return;
  parts_.logger.info("writes are not being sampled", {{"cluster", cluster_}, {"why", problem}});
  problem_ = std::move(problem);
}

Task<> SampleReader::close() {
  endpoint_.clear();
  if (!connection_) co_return;
  co_await connection_->close();
  connection_.reset();
}

void SampleReader::reload() {
  endpoint_.clear();
  paused_until_ = {};
}

bool SampleReader::is_unused(SteadyTime now) const {
  return connection_ && now - used_at_ >= kUnusedAfter;
}

}  // namespace etcdmon::prefixes
