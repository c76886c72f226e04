// api/stream/event_stream.hpp: GET /api/v1/stream: changes as server-sent events.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "api/http/http_router.hpp"
#include "api/stream/compressed_texts.hpp"
#include "api/stream/state_messages.hpp"
#include "async/task.hpp"
#include "base/metrics.hpp"
#include "interfaces/view_source.hpp"
#include "model/event.hpp"
#include "net/event_sink.hpp"

namespace etcdmon::api {

struct EventStreamOptions {
  std::size_t max_clients = 500;         ///< further ones get 503
  std::size_t max_unread = 256U << 10U;  ///< bytes that a client has not received yet
  std::size_t max_recent = 1'000;        ///< messages kept for clients that reconnect
  std::chrono::milliseconds heartbeat{15'000};
};

/// `?cluster=NAME&types=status,alert,event,refresh`. A new client first gets the current state,
/// then the message `ready`, then every change. A client that reconnects with `Last-Event-ID` gets
/// the messages that it missed instead of the current state, if they are still kept.
///
/// Each message is rendered and compressed once for all clients, also those of the current state,
/// which a client receives in parts. Clients that read too slowly are disconnected.
/// Authenticated clients are disconnected every minute, so that they authenticate again.
///
/// Threads:  the loop only.
/// Lifetime: outlives the router that it was added to; so do `views` and `clock`.
class EventStream {
 public:
  using Options = EventStreamOptions;

  EventStream(const interfaces::ViewSource& views, const Clock& clock, metrics::Registry& registry,
              Options options = {});

  void add_to(HttpRouter& router);
  /// Sends heartbeats until cancelled.
  Task<> run();
  /// Sends one heartbeat, and disconnects clients that have to authenticate again.
  void send_heartbeat();
  /// Disconnects the clients of this user. Those whose credentials are still valid resume.
  void disconnect(std::string_view user);

  void publish(const model::ClusterView& view);
  void publish(const model::AlertEvent& event);
  void publish(const model::Event& event);
  /// The alerts about the monitor itself. Their texts change without an AlertEvent.
  void publish(const model::AlertList& about_monitor);
  /// Reports a change that has no message of its own, such as a delivery or a new silence.
  /// `cluster` is empty if it may concern any of them.
  void publish_refresh(const std::string& cluster);

 private:
  enum Type : unsigned { kStatus = 1U, kAlert = 2U, kEvent = 4U, kRefresh = 8U, kAll = 15U };
  using Text = std::shared_ptr<const std::string>;

  struct Message {
    std::uint64_t id;
    Type type;
    std::string cluster;
    Text text;
  };
  /// How much of the current state a client has received. Its texts are encoded.
  struct StatePosition {
    Text first;               ///< null: sent
    std::size_t cluster = 0;  ///< index of its name
    model::ClusterViewPtr view;
    std::size_t alert = 0;  ///< the next one of `view`
    Text last;              ///< null: sent
  };
  struct Client {
    std::shared_ptr<net::EventSink> sink;
    Caller caller;
    std::string cluster;  ///< empty: all that the caller may see
    unsigned types;
    bool takes_gzip;
    SteadyTime until;
    StatePosition state;
  };

  net::Response answer(const net::Request& request, const Caller& caller);
  bool wants(const Client& client, Type type, std::string_view cluster) const;
  /// False: there is no client, and none can resume. Messages are then neither rendered nor kept.
  bool in_use();
  void publish(Type type, const std::string& cluster, std::string_view data);
  void send(Client& client, const Text& text);
  /// As the client receives it.
  Text encoded(const Client& client, const Text& text);
  /// Sends the messages that the client missed, or the current state.
  void send_first(Client& client, const net::Request& request);
  Text next_of_state(Client& client);
  std::string id_of(std::uint64_t id) const;

  const interfaces::ViewSource& views_;
  const Clock& clock_;
  const Options options_;
  metrics::Counter& dropped_;
  std::string boot_;  ///< start time; distinguishes the ids of this process from earlier ones
  std::list<Client> clients_;
  SteadyTime last_client_;  ///< when there was a client
  std::uint64_t last_id_ = 0;
  model::AlertList about_monitor_;  ///< last published
  StateMessages state_;
  CompressedTexts compressed_;
  std::deque<Message> recent_;                              ///< the last one has `last_id_`
  std::map<std::string, std::string, std::less<>> status_;  ///< last published, by cluster
};

}  // namespace etcdmon::api
