// net/event_sink.hpp: sends server-sent events as the body of a response.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "async/event.hpp"

namespace etcdmon::net {

/// A handler creates a sink, keeps it and returns it as Response::events. Texts are sent after the
/// response's head until either side ends the stream; then the connection is closed.
///
/// Threads:  the loop only. Lifetime: shared; the handler's side and the connection may end in any
/// order.
class EventSink {
 public:
  using Text = std::shared_ptr<const std::string>;

  /// `max_pending`: bytes that the client may leave unread.
  explicit EventSink(std::size_t max_pending) : max_pending_(max_pending) {}

  /// Texts that precede all others. `next` returns one whenever the client has read the one before,
  /// and null after the last. Neither they nor what is sent meanwhile count as unread.
  void begin_with(std::function<Text()> next) { beginning_ = std::move(next); }

  /// Several sinks can share one text. False: not sent, because the stream has ended or the client
  /// is too slow; then call end() with the reason.
  bool send(std::shared_ptr<const std::string> text);
  /// Discards pending texts, sends `last_text` and ends the stream. Has no effect after the end.
  void end(std::string last_text = {});
  /// Also true if the client has disconnected.
  bool ended() const { return ended_; }

  /// For the server: what to send next; null: nothing. Small texts come together.
  std::shared_ptr<const std::string> take();
  /// For the server: waits for the next text or the end.
  async::Event& changed() { return changed_; }

 private:
  std::function<Text()> beginning_;
  std::size_t max_pending_;
  std::size_t pending_bytes_ = 0;  ///< without the first `uncounted_` texts
  std::size_t uncounted_ = 0;
  std::deque<std::shared_ptr<const std::string>> pending_;
  async::Event changed_;
  bool ended_ = false;
};

}  // namespace etcdmon::net
