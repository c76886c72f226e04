#include "api/fleet/forwarded_requests.hpp"

#include <utility>

#include <fmt/format.h>

#include "api/fleet/messages.hpp"

namespace etcdmon::api {

namespace {

// PostgreSQL must not be busy for long with one response.
constexpr std::size_t kMaxForwarded = 16U << 20U;
// Events of so long are sent together.
constexpr std::chrono::milliseconds kCollectEvents{100};
constexpr std::size_t kMaxEventPart = 256U << 10U;
// A standby that has failed does not cancel its streams. Clients connect again, and continue.
constexpr std::chrono::minutes kMaxStream{1};

net::Response too_large(const net::Request& request, std::size_t size) {
  return net::problem(
      503, net::reason_phrase(503),
      fmt::format(
          "the response is too large to forward ({} MiB): request it from the active monitor",
          size >> 20U),
      request.path);
}

}  // namespace

ForwardedRequests::ForwardedRequests(Parts parts)
    : parts_(std::move(parts)),
      server_(
          parts_.executor, parts_.postgres, parts_.fleet,
          [this](std::string message, store::FleetServer::Writer& reply) {
            return answer(std::move(message), reply);
          },
          parts_.logger) {}

Task<> ForwardedRequests::answer(std::string message, store::FleetServer::Writer& reply) {
  auto parsed = parse_fleet_message(message);
  if (!parsed) co_return reply.write(to_text(net::problem(503, parsed.error().message)), true);
  for (auto& entry : parsed->audit) parts_.record(std::move(entry));
  if (parsed->session) {
    const auto session =
        co_await parts_.sessions.answer(*std::move(parsed->session), parsed->request.deadline);
    co_return reply.write(to_text(session.value_or(SessionReply())), true);
  }
  if (parsed->request.method.empty()) co_return reply.write(to_text(net::Response()), true);
  auto response = co_await parts_.handle(parsed->request, std::move(parsed->who));
  if (response.events) {
    reply.write(to_text(response), false);
    co_return co_await send_events(std::move(response.events), reply);
  }
  response = co_await gzip_.compress(std::move(response));
  if (response.bytes().size() > kMaxForwarded)
    response = too_large(parsed->request, response.bytes().size());
  reply.write(to_text(response), true);
}

Task<> ForwardedRequests::send_events(std::shared_ptr<net::EventSink> events,
                                      store::FleetServer::Writer& reply) {
  struct End {
    net::EventSink& events;
    ~End() { events.end(); }
  };
  const End end{*events};
  reply.on_cancel([events] { events->end(); });
  const auto until = std::chrono::steady_clock::now() + kMaxStream;
  while (std::chrono::steady_clock::now() < until) {
    events->changed().reset();
    const bool has_ended = events->ended();
    std::string part;
    while (part.size() < kMaxEventPart) {
      const auto text = events->take();
      if (!text) break;
      part += *text;
    }
    if (part.empty() && has_ended) break;
    if (part.empty()) {
      static_cast<void>(co_await events->changed().wait_until(until));
      continue;
    }
    reply.write(std::move(part), false);
    const bool is_read = co_await reply.flush();
    if (!is_read) co_return;
    co_await async::sleep_for(kCollectEvents);
  }
  reply.write({}, true);
}

}  // namespace etcdmon::api
