#include "etcd/watch.hpp"

#include <algorithm>
#include <utility>

#include "async/retry.hpp"
#include "base/etcd_error.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcd/detail/paths.hpp"
#include "wire/watch.pb.h"

namespace etcdmon::etcd {

namespace {

constexpr async::RetryPolicy kBackoff{.base = std::chrono::milliseconds(50),
                                      .cap = std::chrono::milliseconds(2'000),
                                      .floor = std::chrono::milliseconds(10)};

bool may_reconnect_after(const Error& error) {
  // Each member would send the same response again.
  if (error.code == ErrorCode::kResourceExhausted && error.cause == Cause::kLocal) return false;
  return error.cause != Cause::kNone || is_temporary(error) || is_not_authorised(error);
}

}  // namespace

bool needs_fragments(const ClusterConnectionOptions& options) {
  return options.max_message < ClusterConnectionOptions().max_message;
}

Watch::Watch(ClusterConnection& connection, WatchOptions options)
    : connection_(&connection),
      options_(std::move(options)),
      next_revision_(options_.start_revision) {}

Watch::~Watch() = default;

Task<Result<void>> Watch::open() {
  wire::WatchRequest request;
  auto& create = *request.mutable_create_request();
  create.set_key(options_.range.key);
  create.set_range_end(options_.range.end);
  create.set_start_revision(next_revision_);
  create.set_progress_notify(options_.progress_notify);
  create.set_prev_kv(options_.previous);
  create.set_fragment(options_.fragment);
  if (options_.no_put) create.add_filters(wire::WatchCreateRequest::NO_PUT);
  if (options_.no_delete) create.add_filters(wire::WatchCreateRequest::NO_DELETE);
  stream_start_ = next_revision_;
  to_skip_ = returned_;
  ClusterConnection::StreamOptions options(path::kWatch, request.SerializeAsString(),
                                           rpc::Connection::HalfClose::kNo);
  options.require_leader = true;
  auto stream = co_await connection_->open(std::move(options));
  if (!stream) co_return std::move(stream).error();
  stream_ = *std::move(stream);
  co_return Result<void>{};
}

Error Watch::on_cancelled(const wire::WatchResponse& response) {
  cancel_response_ = std::make_unique<wire::WatchResponse>(response);
  if (response.compact_revision() > 0) {
    compact_revision_ = response.compact_revision();
    return etcd_error(ErrorCode::kOutOfRange,
                      "etcdserver: mvcc: required revision has been compacted");
  }
  const auto& reason = response.cancel_reason();
  if (reason.find("permission denied") != std::string::npos)
    return etcd_error(ErrorCode::kPermissionDenied, "etcdserver: permission denied");
  if (reason.find("invalid auth token") != std::string::npos)
    return etcd_error(ErrorCode::kUnauthenticated, "etcdserver: invalid auth token");
  if (reason.empty()) return {ErrorCode::kCancelled, "watch is canceled by the server"};
  return etcd_error(ErrorCode::kCancelled, reason);
}

void Watch::drop_returned(wire::WatchResponse& response) {
  auto& events = *response.mutable_events();
  int drop = 0;
  for (; drop < events.size(); ++drop) {
    const auto revision = events.Get(drop).kv().mod_revision();
    // A member that lags behind may send events from before the requested revision.
    if (revision < stream_start_) continue;
    if (to_skip_ == 0 || revision != next_revision_) break;
    --to_skip_;
  }
  // Events of later revisions were not returned yet.
  if (drop < events.size()) to_skip_ = 0;
  events.DeleteSubrange(0, drop);
}

bool Watch::accept(wire::WatchResponse& response) {
  if (response.created()) {
    // Since 3.5.22 and 3.6.2, etcd reads this revision after the watch has begun: its event may
    // still follow. Repeating the last event before the watch is better than losing the first one.
    if (next_revision_ == 0) next_revision_ = response.header().revision();
    return !std::exchange(confirmed_, true);
  }
  const bool is_progress = response.events().empty();
  drop_returned(response);
  if (is_progress) {
    // A progress notification means that all events up to its revision were sent. Before 3.4.25 and
    // 3.5.8 that is wrong for the response to request_progress().
    const bool was_requested = response.watch_id() < 0;
    if (returned_ == 0 && !was_requested)
      next_revision_ = std::max(next_revision_, response.header().revision() + 1);
    return true;
  }
  if (response.events().empty()) return false;
  const auto last = response.events(response.events_size() - 1).kv().mod_revision();
  if (!response.fragment()) {
    next_revision_ = last + 1;
    returned_ = 0;
    return true;
  }
  const auto of_last = std::ranges::count_if(response.events(), [last](const wire::Event& event) {
    return event.kv().mod_revision() == last;
  });
  returned_ = of_last + (last == next_revision_ ? returned_ : 0);
  next_revision_ = last;
  return true;
}

Task<> Watch::request_progress() {
  const auto stream = stream_;
  if (!stream) co_return;
  wire::WatchRequest request;
  request.mutable_progress_request();
  (void)co_await stream->send(request.SerializeAsString());
}

Task<Result<wire::WatchResponse>> Watch::next() {
  async::Random random{std::random_device{}()};
  for (;;) {
    Error broken;
    if (!stream_) {
      auto opened = co_await open();
      if (!opened) broken = std::move(opened).error();
    }
    if (stream_) {
      auto message = co_await stream_->next();
      if (message && *message) {
        wire::WatchResponse response;
        if (!response.ParseFromString(**message)) {
          co_return Error{ErrorCode::kInternal, "Watch: the response cannot be parsed",
                          Cause::kProtocol};
        }
        if (!response.canceled()) {
          // A member or proxy may confirm every watch and end it at once.
          if (!response.created()) failures_ = 0;
          token_renewals_ = 0;
          if (accept(response)) co_return std::move(response);
          continue;
        }
        broken = on_cancelled(response);
      } else if (message) {
        broken = Error{ErrorCode::kUnavailable, "the server has ended the watch", Cause::kReset};
      } else {
        broken = std::move(message).error();
      }
    }
    stream_.reset();
    if (is_not_authorised(broken) && token_renewals_ > 2) co_return broken;
    // Old servers also report "permission denied" for an expired token.
    const bool is_denied = broken.code == ErrorCode::kPermissionDenied && token_renewals_ > 0;
    const bool reconnect =
        may_reconnect_after(broken) || connection_->other_endpoint_may_succeed(broken);
    if (!reconnect || is_denied) co_return broken;
    if (!options_.reconnect && !is_not_authorised(broken)) co_return broken;
    if (is_not_authorised(broken)) {
      connection_->discard_token();
      ++token_renewals_;
    } else {
      connection_->use_next_endpoint();
    }
    ++failures_;
    if (on_interrupted_) on_interrupted_(broken);
    if (failures_ > 1) co_await async::sleep_for(*kBackoff.next(failures_ - 1, random));
  }
}

}  // namespace etcdmon::etcd
