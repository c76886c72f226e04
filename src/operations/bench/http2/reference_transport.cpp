#include <deque>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "bench/http2/transport.hpp"
#include "bench/protobuf.hpp"
#include "rpc/http2_session.hpp"

namespace etcdmon::bench {

namespace {

rpc::Http2SessionOptions session_options(const TransportOptions& options) {
  rpc::Http2SessionOptions result;
  result.authority = options.authority;
  result.tls = options.tls;
  result.user_agent = options.user_agent;
  result.max_message = options.max_message;
  result.keepalive = std::chrono::milliseconds(0);
  return result;
}

/// Adapts rpc::Http2Session to the interface Transport, as a reference for the results of
/// RawTransport. Unary calls reuse their memory, so that the cost of the two can be compared too.
class ReferenceTransport final : public Transport {
 public:
  ReferenceTransport(TransportOptions options, CallEvents& events)
      : events_(events), session_(session_options(options)) {
    if (!options.token.empty()) metadata_.emplace_back("token", std::move(options.token));
    session_.open(now_, SteadyTime::max());
  }
  ~ReferenceTransport() override {
    for (const auto& unary : unaries_) {
      if (unary->call != nullptr) cancel(*unary->call);
    }
    while (!streams_.empty()) cancel(*streams_.begin()->first);
  }

  void receive(std::span<const std::byte> bytes, SteadyTime now) override {
    now_ = now;
    session_.receive(bytes, now);
    dispatch();
  }

  void start(Call& call, std::string_view path, std::span<const std::byte> message,
             HalfClose half_close) override {
    ETCDMON_ASSERT(call.idle());
    call.state = Call::State::kHeaders;
    if (call.kind == Call::Kind::kUnary) {
      auto& unary = add_unary(call);
      set_headers(unary, path);
      unary.request = unary.message.assign(as_text(message));
      session_.submit(unary, now_);
    } else {
      auto& stream = streams_.try_emplace(&call, *this, call).first->second;
      set_headers(stream, path);
      session_.submit(stream, std::string(as_text(message)),
                      half_close == HalfClose::kYes ? rpc::Http2Session::HalfClose::kYes
                                                    : rpc::Http2Session::HalfClose::kNo,
                      now_);
    }
    dispatch();
  }

  void send(Call& call, std::span<const std::byte> message) override {
    auto* stream = stream_of(call);
    if (stream == nullptr) return;
    stream->outgoing.emplace_back(as_text(message));
    send_next(*stream);
  }

  void cancel(Call& call) override {
    if (auto* unary = unary_of(call)) {
      session_.cancel(*unary);
      remove(*unary);
    } else if (auto* stream = stream_of(call)) {
      session_.cancel(*stream);
      remove(*stream);
    }
  }

  void close(const Error& why) override {
    session_.end(why);
    dispatch();
  }

  ByteQueue& output() override {
    constexpr std::size_t kAll = 1U << 30U;
    produced_.clear();
    session_.produce(produced_, kAll, now_);
    output_.append(std::as_bytes(std::span(produced_)));
    dispatch();
    return output_;
  }

  State state() const override {
    switch (session_.state()) {
      case rpc::Http2Session::State::kNew:
      case rpc::Http2Session::State::kHandshake:
        return State::kHandshake;
      case rpc::Http2Session::State::kUp:
        return State::kUp;
      case rpc::Http2Session::State::kDraining:
        return State::kDraining;
      case rpc::Http2Session::State::kEnded:
        return State::kEnded;
    }
    return State::kEnded;
  }
  const Error& error() const override { return session_.error(); }
  std::size_t active_calls() const override {
    return unaries_.size() - unused_.size() + streams_.size();
  }
  TransportCounts counts() const override { return {}; }

 private:
  struct Unary final : rpc::UnaryExchange {
    Unary(ReferenceTransport& owner, std::size_t position) : transport(owner), index(position) {}
    void ready() override { transport.finish_unary(*this); }

    ReferenceTransport& transport;
    std::size_t index;     ///< in unaries_
    Call* call = nullptr;  ///< nullptr: unused
    std::string message;
  };
  struct Stream final : rpc::StreamExchange {
    Stream(ReferenceTransport& owner, Call& started) : transport(owner), call(started) {}
    void ready() override { transport.process_stream(*this); }

    ReferenceTransport& transport;
    Call& call;
    std::deque<std::string> outgoing;
  };

  void set_headers(rpc::Exchange& exchange, std::string_view path) const {
    exchange.path = path;
    if (!metadata_.empty()) exchange.metadata = &metadata_;
  }

  Unary& add_unary(Call& call) {
    if (unused_.empty()) {
      unaries_.push_back(std::make_unique<Unary>(*this, unaries_.size()));
      unused_.push_back(unaries_.back().get());
    }
    auto& unary = *unused_.back();
    unused_.pop_back();
    unary.call = &call;
    // The session keeps the id of the stream, so the call has room for this index.
    call.id = static_cast<std::int32_t>(unary.index);
    return unary;
  }

  Unary* unary_of(const Call& call) {
    const auto index = static_cast<std::size_t>(call.id);
    return index < unaries_.size() && unaries_[index]->call == &call ? unaries_[index].get()
                                                                     : nullptr;
  }
  Stream* stream_of(Call& call) {
    const auto found = streams_.find(&call);
    return found == streams_.end() ? nullptr : &found->second;
  }

  void remove(Unary& unary) {
    std::exchange(unary.call, nullptr)->state = Call::State::kIdle;
    unused_.push_back(&unary);
  }
  void remove(Stream& stream) {
    stream.call.state = Call::State::kIdle;
    streams_.erase(&stream.call);
  }

  void send_next(Stream& stream) {
    if (stream.outgoing.empty() || stream.sending() || stream.done()) return;
    session_.send(stream, std::move(stream.outgoing.front()));
    stream.outgoing.pop_front();
  }

  // Events may start calls and so call dispatch() again: the outer loop then handles their results.
  void dispatch() {
    if (std::exchange(dispatching_, true)) return;
    while (auto* exchange = session_.next_ready()) exchange->ready();
    dispatching_ = false;
  }

  void finish_unary(Unary& unary) {
    auto& call = *unary.call;
    const auto error = unary.error();
    // An event may start the next call in `unary`.
    response_.swap(unary.response);
    remove(unary);
    if (!error) {
      call.state = Call::State::kBody;
      events_.on_message(call, std::as_bytes(std::span(response_)));
      call.state = Call::State::kIdle;
    }
    events_.on_end(call, error ? &*error : nullptr);
  }

  void process_stream(Stream& stream) {
    auto& call = stream.call;
    while (auto message = session_.take_message(stream)) {
      events_.on_message(call, std::as_bytes(std::span(*message)));
      if (stream_of(call) != &stream) return;  // cancelled
    }
    if (!stream.done()) {
      send_next(stream);
      return;
    }
    const auto error = stream.error();
    remove(stream);
    events_.on_end(call, error ? &*error : nullptr);
  }

  CallEvents& events_;
  SteadyTime now_;
  rpc::Http2Session session_;
  rpc::Metadata metadata_;
  std::vector<std::unique_ptr<Unary>> unaries_;  // as many as were ever open at once
  std::vector<Unary*> unused_;
  std::unordered_map<Call*, Stream> streams_;
  std::string response_;  // of the unary call that is being reported
  std::string produced_;
  ByteQueue output_;
  bool dispatching_ = false;
};

}  // namespace

std::unique_ptr<Transport> make_reference_transport(TransportOptions options, CallEvents& events) {
  return std::make_unique<ReferenceTransport>(std::move(options), events);
}

}  // namespace etcdmon::bench
