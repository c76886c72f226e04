// etcd/watch.hpp: watches keys without losing or repeating events across reconnects.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "async/task.hpp"
#include "base/result.hpp"
#include "etcd/kv.hpp"
#include "rpc/connection.hpp"

namespace etcdmon::wire {
class WatchResponse;
}  // namespace etcdmon::wire

namespace etcdmon::etcd {

class ClusterConnection;
struct ClusterConnectionOptions;

struct WatchOptions {
  KeyRange range{};
  std::int64_t start_revision = 0;  ///< 0: only new events. Below 0: refused by newer members
  bool previous = false;            ///< events include the key-value pair before the change
  bool progress_notify = false;     ///< an empty response about every ten minutes without events
  bool fragment = false;            ///< split a large response; see needs_fragments()
  bool no_put = false;
  bool no_delete = false;
  bool reconnect = true;  ///< false: a broken stream is an error; an expired token is still renewed
};

/// Whether the user has limited the size of responses, so that a large one must be split. No other
/// watch should ask for that: etcd measures a fragment again for each event that it adds, which
/// takes minutes for the deletion of 100,000 keys, and continues after the watch was closed.
bool needs_fragments(const ClusterConnectionOptions& options);

/// A watch that starts further back costs too much, whatever its range: for each 1,000 revisions
/// that etcd sends, it reads all changes since the start while writes wait.
inline constexpr std::int64_t kMaxWatchBacklog = 10'000;

/// If the stream breaks, the watch continues at the next endpoint with the event after the last one
/// that next() returned.
///
/// Threads:  the loop only.
/// Lifetime: the connection must outlive it.
class Watch {
 public:
  Watch(ClusterConnection& connection, WatchOptions options);
  ~Watch();

  /// The next response. It has events, except for the first one, which confirms the watch, and for
  /// progress notifications. Waits without limit.
  /// Errors: kOutOfRange: the next revision was compacted, see compact_revision();
  ///         kResourceExhausted: the response is too large; errors with which the server cancelled
  ///         the watch. An unreachable cluster is not an error.
  /// Cancel: ends the watch.
  Task<Result<wire::WatchResponse>> next();

  /// Asks the server for a progress notification, which next() then returns. May be called while
  /// next() waits. There is no notification if the stream breaks. Since 3.5.8, etcd also sends none
  /// while the watch still receives past events.
  Task<> request_progress();

  /// Sets a function that is called when the stream broke, before the watch reconnects.
  void on_interrupted(std::function<void(const Error&)> callback) {
    on_interrupted_ = std::move(callback);
  }

  /// False while it reconnects.
  bool is_connected() const { return stream_ != nullptr; }
  /// The revision from which the watch continues.
  std::int64_t next_revision() const { return next_revision_; }
  /// The oldest revision that can be watched, after kOutOfRange.
  std::int64_t compact_revision() const { return compact_revision_; }
  /// The response with which the server cancelled the watch; nullptr: it did not.
  const wire::WatchResponse* cancel_response() const { return cancel_response_.get(); }

 private:
  Task<Result<void>> open();
  /// Removes what was returned before and updates the position. False: nothing new is left.
  bool accept(wire::WatchResponse& response);
  void drop_returned(wire::WatchResponse& response);
  Error on_cancelled(const wire::WatchResponse& response);

  ClusterConnection* connection_;
  WatchOptions options_;
  std::function<void(const Error&)> on_interrupted_;
  std::shared_ptr<rpc::MessageStream> stream_;  ///< shared with request_progress()
  std::int64_t next_revision_;
  std::int64_t stream_start_ = 0;  ///< the revision that was requested from the server
  std::int64_t compact_revision_ = 0;
  std::unique_ptr<wire::WatchResponse> cancel_response_;
  /// How many events of next_revision_ were returned, if that revision came in fragments.
  std::int64_t returned_ = 0;
  std::int64_t to_skip_ = 0;  ///< how many of them the server is going to repeat
  int failures_ = 0;
  int token_renewals_ = 0;  ///< since the last response
  bool confirmed_ = false;
};

}  // namespace etcdmon::etcd
