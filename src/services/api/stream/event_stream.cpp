#include "api/stream/event_stream.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/about_monitor.hpp"
#include "api/http/cluster_parameter.hpp"
#include "api/http/gzip.hpp"
#include "api/http/parameters.hpp"
#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

using namespace std::chrono_literals;

// Bounds the time for which a client keeps a permission that was withdrawn.
constexpr auto kMaxConnectionTime = 1min;
// Messages are kept for so long after the last client has disconnected.
constexpr auto kResumeTime = 5min;

constexpr std::array<std::string_view, 4> kTypeNames{"status", "alert", "event", "refresh"};

std::string_view name_of_type(unsigned type) {
  return kTypeNames.at(static_cast<std::size_t>(std::countr_zero(type)));
}

std::string event_data(const model::Event& event, std::string_view member) {
  JsonWriter json;
  json.begin_object();
  rest::write_time(json, "at", event.at);
  json.member("type", name_of(event.kind)).member("severity", name_of(event.severity));
  json.member("cluster", event.cluster);
  rest::write_id(json, "member_id", event.member);
  json.member_or_null("member", member);
  json.member("subject", event.subject).member("text", event.text).end_object();
  return json.take();
}

Result<unsigned> types_of(const net::Request& request) {
  ETCDMON_TRY(const auto words, list_parameter(request, "types"));
  unsigned types = 0;
  for (const auto& word : words) {
    const auto found = std::ranges::find(kTypeNames, word);
    if (found == kTypeNames.end()) {
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("types: \"{}\" is not one of status, alert, event, refresh", word)};
    }
    types |= 1U << static_cast<unsigned>(found - kTypeNames.begin());
  }
  return types;
}

}  // namespace

EventStream::EventStream(const interfaces::ViewSource& views, const Clock& clock,
                         metrics::Registry& registry, Options options)
    : views_(views),
      clock_(clock),
      options_(options),
      dropped_(registry.counter(
          "etcdmon_stream_dropped_clients_total",
          "Event stream clients that were disconnected because they read too slowly.")),
      boot_(fmt::format("{:x}", views.monitor().started_at.time_since_epoch().count())) {
  registry.gauge("etcdmon_stream_clients", "Connected clients of the event stream.", {},
                 [this] { return static_cast<double>(clients_.size()); });
}

void EventStream::add_to(HttpRouter& router) {
  router.add({"GET", "/api/v1/stream", Access::optional_cluster(auth::Action::kRead),
              "changes as server-sent events"},
             this, &EventStream::answer);
}

Task<> EventStream::run() {
  for (;;) {
    co_await async::sleep_for(options_.heartbeat);
    send_heartbeat();
  }
}

void EventStream::send_heartbeat() {
  static const auto kHeartbeat = std::make_shared<const std::string>(":\n\n");
  const auto now = clock_.now().steady;
  for (auto& client : clients_) {
    if (now >= client.until) client.sink->end();
    send(client, kHeartbeat);
  }
  if (!clients_.empty()) last_client_ = now;
  state_.clear();
  compressed_.clean_up();
  std::erase_if(clients_, [](const Client& client) { return client.sink->ended(); });
}

void EventStream::disconnect(std::string_view user) {
  for (auto& client : clients_) {
    const auto* const who = client.caller.identity();
    if (who != nullptr && who->subject == user) client.sink->end();
  }
}

net::Response EventStream::answer(const net::Request& request, const Caller& caller) {
  std::string cluster;
  if (request.parameter("cluster")) {
    if (auto refused = choose_cluster(request, views_, caller, cluster)) return *std::move(refused);
  }
  const auto types = types_of(request);
  if (!types) return refusal(request, types.error());
  std::erase_if(clients_, [](const Client& client) { return client.sink->ended(); });
  if (clients_.size() >= options_.max_clients) {
    auto full = net::problem(503, net::reason_phrase(503),
                             fmt::format("{} clients are already connected", clients_.size()),
                             request.path);
    full.headers.push_back({"Retry-After", "10"});
    return full;
  }
  const auto now = clock_.now();
  auto until = SteadyTime::max();
  if (const auto* who = caller.identity()) {
    until = now.steady + kMaxConnectionTime;
    if (who->expires) until = std::min(until, now.steady + (*who->expires - now.wall));
  }
  net::Response response;
  response.content_type = "text/event-stream";
  // X-Accel-Buffering: nginx must forward each message immediately.
  response.headers = {{"Cache-Control", "no-store"}, {"X-Accel-Buffering", "no"}};
  const bool gzip = takes_gzip(request);
  if (gzip) response.headers.push_back({"Content-Encoding", "gzip"});
  response.headers.push_back({"Vary", "Accept-Encoding"});
  response.events = std::make_shared<net::EventSink>(options_.max_unread);
  if (!in_use()) {
    for (const auto& name : views_.clusters()) {
      if (const auto view = views_.view(name)) status_[name] = rest::summary_state(name, *view);
    }
  }
  last_client_ = now.steady;
  const auto types_or_all = *types != 0 ? *types : unsigned{kAll};
  clients_.push_back({response.events, caller, std::move(cluster), types_or_all, gzip, until, {}});
  send_first(clients_.back(), request);
  return response;
}

bool EventStream::wants(const Client& client, Type type, std::string_view cluster) const {
  if ((client.types & type) == 0) return false;
  // This message has no content that a client could be forbidden to see.
  if (type == kRefresh && cluster.empty()) return true;
  return (client.cluster.empty() || client.cluster == cluster) && client.caller.may_see(cluster);
}

void EventStream::send_first(Client& client, const net::Request& request) {
  static const auto kRetry = std::make_shared<const std::string>("retry: 2000\n\n");
  std::string text = *kRetry;
  bool resumed = false;
  auto last = request.header("last-event-id").value_or("");
  if (last.starts_with(boot_ + "-")) {
    last.remove_prefix(boot_.size() + 1);
    std::uint64_t id = 0;
    const auto [end, error] = std::from_chars(last.data(), last.data() + last.size(), id);
    resumed = error == std::errc() && end == last.data() + last.size() && id <= last_id_ &&
              id + recent_.size() >= last_id_;
    for (const auto& each : recent_) {
      if (resumed && each.id > id && wants(client, each.type, each.cluster)) text += *each.text;
    }
    // More than a client may leave unread: send the current state instead.
    if (text.size() > options_.max_unread) resumed = false;
  }
  auto ready = stream_message("ready", id_of(last_id_),
                              resumed ? R"({"resumed":true})" : R"({"resumed":false})");
  const auto header = client.takes_gzip ? std::string(CompressedTexts::kHeader) : std::string();
  if (resumed) {
    const auto missed = encoded(client, std::make_shared<const std::string>(text + ready));
    client.sink->send(std::make_shared<const std::string>(header + *missed));
    return;
  }
  client.state.first = client.takes_gzip
                           ? std::make_shared<const std::string>(header + *encoded(client, kRetry))
                           : kRetry;
  client.state.last = encoded(client, std::make_shared<const std::string>(std::move(ready)));
  // The client is removed after its sink has ended, which discards this function.
  client.sink->begin_with([this, &client] { return next_of_state(client); });
}

// Without ids, so that a client that disconnects before `ready` starts again. A change that is
// published meanwhile follows after `ready`, even if the state contains it.
EventStream::Text EventStream::next_of_state(Client& client) {
  static const auto kNoView = std::make_shared<const model::ClusterView>();
  auto& at = client.state;
  if (at.first) return std::exchange(at.first, nullptr);
  const auto& names = views_.clusters();
  for (; at.cluster < names.size(); ++at.cluster, at.view = nullptr) {
    const auto& name = names[at.cluster];
    if (!at.view) {
      at.view = views_.view(name);
      if (!at.view) at.view = kNoView;
      at.alert = 0;
      if (wants(client, kStatus, name)) return encoded(client, state_.status(name, at.view));
    }
    if (at.alert < at.view->alerts->size() && wants(client, kAlert, name)) {
      const auto first = std::exchange(at.alert, at.alert + state_.kMaxAlerts);
      return encoded(client, state_.alerts(name, at.view, first));
    }
  }
  if (at.cluster++ == names.size() && wants(client, kAlert, alert::kThisMonitor)) {
    if (auto text = monitor_alert_messages(views_.monitor().alerts); !text.empty())
      return encoded(client, std::make_shared<const std::string>(std::move(text)));
  }
  return std::exchange(at.last, nullptr);
}

std::string EventStream::id_of(std::uint64_t id) const {
  return fmt::format("{}-{}", boot_, id);
}

bool EventStream::in_use() {
  if (!clients_.empty()) return true;
  if (last_client_ != SteadyTime{} && clock_.now().steady < last_client_ + kResumeTime) return true;
  if (status_.empty() && recent_.empty()) return false;
  status_.clear();
  recent_.clear();
  ++last_id_;  // A client that reconnects with an older id has missed messages.
  return false;
}

void EventStream::publish(const model::ClusterView& view) {
  if (!in_use()) return;
  auto status = rest::summary_state(view.cluster, view);
  auto& published = status_[view.cluster];
  if (status == published) return;
  published = std::move(status);
  publish(kStatus, view.cluster, status_data(view.cluster, view));
}

void EventStream::publish(const model::AlertEvent& event) {
  if (!in_use()) return;
  const auto view = views_.view(event.alert.cluster);
  publish(kAlert, event.alert.cluster, alert_data(event.what, event.at, event.alert, view.get()));
}

void EventStream::publish(const model::Event& event) {
  if (!in_use()) return;
  const auto view = views_.view(event.cluster);
  publish(kEvent, event.cluster,
          event_data(event, view ? rest::name_in(*view, event.member) : std::string()));
}

void EventStream::publish(const model::AlertList& about_monitor) {
  if (*about_monitor == *about_monitor_) return;
  about_monitor_ = about_monitor;
  publish_refresh(std::string(alert::kThisMonitor));
}

void EventStream::publish_refresh(const std::string& cluster) {
  if (!in_use()) return;
  JsonWriter json;
  json.begin_object().member_or_null("cluster", cluster).end_object();
  publish(kRefresh, cluster, json.take());
}

void EventStream::publish(Type type, const std::string& cluster, std::string_view data) {
  const auto id = ++last_id_;
  const auto text =
      std::make_shared<const std::string>(stream_message(name_of_type(type), id_of(id), data));
  recent_.push_back({id, type, cluster, text});
  if (recent_.size() > options_.max_recent) recent_.pop_front();
  for (auto& client : clients_) {
    if (wants(client, type, cluster)) send(client, text);
  }
}

EventStream::Text EventStream::encoded(const Client& client, const Text& text) {
  return client.takes_gzip ? compressed_.of(text) : text;
}

void EventStream::send(Client& client, const Text& text) {
  static const auto kDropped = std::make_shared<const std::string>(stream_message(
      "dropped", {}, R"({"reason":"the client reads too slowly; reconnect to get the rest"})"));
  if (client.sink->send(encoded(client, text)) || client.sink->ended()) return;
  dropped_.add();
  client.sink->end(*encoded(client, kDropped));
}

}  // namespace etcdmon::api
