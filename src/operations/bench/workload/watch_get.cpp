#include "bench/workload/factories.hpp"
#include "bench/workload/watches.hpp"

namespace etcdmon::bench {

namespace {

/// Watches one key from an old revision. An operation ends when the client has received the key's
/// `events` past events. Cancelling the watch afterwards is not part of it.
class WatchGet final : public Workload {
 public:
  explicit WatchGet(const RunSpec& spec) : events_(spec.workload_options.events), key_(spec) {}

  std::span<const OperationKind> operations() const override {
    static constexpr OperationKind kKinds[] = {{"watch-get"}};
    return kKinds;
  }

  Request begin(Client& client, ProtoWriter& message) override {
    constexpr auto kStream = Request::Kind::kStream;
    auto& state = client.state[kState];
    if (state == kReadingKey) {
      message.clear();
      message.text(1, key_(0));
      return {.path = path::kRange};
    }
    if (state == kOpen) {
      state = kCancelling;
      write_watch_cancel(message, client.number + 1);
      return {.path = path::kWatch, .kind = kStream};
    }
    state = kReceiving;
    client.state[kReceived] = 0;
    write_watch_create(message, key_(0), {}, client.state[kCreateRevision], client.number + 1);
    return {.path = path::kWatch, .kind = kStream};
  }

  NextStep on_response(Client& client, std::span<const std::byte> message) override {
    auto& state = client.state[kState];
    if (state == kReadingKey) {
      client.state[kCreateRevision] = create_revision(message);
      if (client.state[kCreateRevision] == 0)
        return NextStep::failed(ErrorCode::kNotFound, kNoPastEvents);
      state = kIdle;
      return NextStep::request_and_restart_timing();
    }
    const auto reply = read_watch(message, [](std::span<const std::byte>) {});
    if (reply.canceled) {
      const bool requested = state == kCancelling;
      state = kIdle;
      return requested ? NextStep::request_and_restart_timing()
                       : NextStep::failed(ErrorCode::kOutOfRange, kNoPastEvents);
    }
    if (state != kReceiving) return NextStep::wait();
    client.state[kReceived] += reply.events;
    if (client.state[kReceived] < events_) return NextStep::wait();
    state = kOpen;
    return NextStep::done();
  }

  void on_stream_closed(Client& client) override {
    if (client.state[kState] != kReadingKey) client.state[kState] = kIdle;
  }

 private:
  enum StateIndex : std::size_t { kState, kCreateRevision, kReceived };
  enum State : std::uint64_t { kReadingKey, kIdle, kReceiving, kOpen, kCancelling };
  static constexpr std::string_view kNoPastEvents =
      "the key's past events do not exist: was the cluster compacted?";

  static std::uint64_t create_revision(std::span<const std::byte> message) {
    ProtoReader fields(message);
    while (const auto field = fields.next()) {
      if (field->number != 2) continue;
      ProtoReader kv(field->bytes);
      while (const auto part = kv.next()) {
        if (part->number == 2) return part->value;
      }
    }
    return 0;
  }

  std::uint64_t events_;
  KeyFormatter key_;
};

}  // namespace

std::unique_ptr<Workload> make_watch_get(const RunSpec& spec, WorkerShare /*share*/) {
  return std::make_unique<WatchGet>(spec);
}

}  // namespace etcdmon::bench
