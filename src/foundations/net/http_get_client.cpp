#include "net/http_get_client.hpp"

#include <algorithm>
#include <optional>

#include <boost/asio/this_coro.hpp>
#include <fmt/format.h>

#include "base/url.hpp"
#include "net/detail/socket_error.hpp"
#include "net/detail/watchdog.hpp"
#include "net/http_response_parser.hpp"
#include "os/socket.hpp"

namespace etcdmon::net {

namespace {

constexpr std::size_t kScratch = 64U << 10U;
constexpr std::size_t kBuffersKept = 16;
constexpr std::size_t kLargestBufferKept = 4U << 20U;

// For SO_RCVLOWAT: the socket becomes readable when all but this much of the last page's size has
// arrived.
constexpr std::size_t kSlack = 2U << 10U;
// With TLS the kernel also counts record headers, and OpenSSL may hold one incomplete record. So
// the limit is lower by the largest record.
constexpr std::size_t kTlsSlack = kSlack + (17U << 10U);
// Below this size, waiting for more saves nothing.
constexpr std::size_t kLeastToWaitFor = 8U << 10U;
// A page that shrank by more than the slack is read after this time.
constexpr std::chrono::milliseconds kLongestWait{100};

// No other code runs between a receive and the parser, so one buffer serves all clients of a
// thread.
std::span<std::byte> scratch() {
  thread_local std::vector<std::byte> buffer(kScratch);
  return buffer;
}

std::vector<std::string>& free_buffers() {
  thread_local std::vector<std::string> buffers;
  return buffers;
}

// A buffer for a body of that size. It is taken when the first byte arrives, since a thousand
// members do not answer all at once.
std::string borrow_buffer(std::size_t size) {
  std::string buffer;
  if (auto& buffers = free_buffers(); !buffers.empty()) {
    buffer = std::move(buffers.back());
    buffers.pop_back();
  }
  buffer.clear();
  buffer.reserve(size);
  return buffer;
}

using Body = std::unique_ptr<std::string, HttpGetClient::ReturnBody>;

Error bad_url(std::string_view why) {
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("url: {}; use http://host:port/path or https://host:port/path", why)};
}

std::string request_for(const Endpoint& endpoint, std::string_view target) {
  std::string host = endpoint.authority();
  // The zone of a link-local address is only valid on this host.
  if (const auto zone = host.find('%'); zone != std::string::npos) {
    host.erase(zone, host.find(']') - zone);
  }
  return fmt::format(
      "GET {} HTTP/1.1\r\nHost: {}\r\nUser-Agent: etcd-monitor\r\n"
      "Accept: text/plain;version=0.0.4\r\nAccept-Encoding: identity\r\n\r\n",
      target, host);
}

void set_low_water(const Stream& stream, std::size_t bytes) {
  os::set_low_water(stream.native_handle(), bytes);
}

}  // namespace

void HttpGetClient::ReturnBody::operator()(std::string* body) const {
  const std::unique_ptr<std::string> owned(body);
  auto& buffers = free_buffers();
  // A response that never began has taken no buffer, so there is none to return.
  const bool borrowed = body->capacity() > std::string().capacity();
  if (borrowed && buffers.size() < kBuffersKept && body->capacity() <= kLargestBufferKept) {
    buffers.push_back(std::move(*body));
  }
}

Result<HttpUrl> parse_http_url(std::string_view text) {
  const auto parts = split_url(text);
  if (parts.scheme.empty()) return bad_url("the scheme is missing");
  text.remove_suffix(parts.target.size());
  auto endpoint = parse_endpoint(text, parts.scheme == "https" ? 443 : 80);
  if (!endpoint) return with_context(std::move(endpoint).error(), "url");

  HttpUrl url{.endpoint = *std::move(endpoint), .target = std::string(parts.target)};
  if (!url.target.starts_with('/')) url.target.insert(0, "/");
  if (url.target.find('#') != std::string::npos) return bad_url("a fragment is not allowed");
  if (std::ranges::any_of(url.target, [](char c) { return c <= ' ' || c > '~'; })) {
    return bad_url("the path has characters that must be percent-encoded");
  }
  return url;
}

class HttpGetClient::Connection {
 public:
  Connection(Resolver& resolver, HttpGetClientOptions options)
      : resolver_(resolver), options_(std::move(options)), response_(options_.max_body.value) {}

  Task<Result<Answer>> get(std::string target, Deadline deadline);
  const HttpUrl& url() const { return options_.url; }
  void close();
  const std::vector<Certificate>& certificates() const { return *certificates_; }

 private:
  Task<Result<void>> connect(Deadline deadline);
  Task<Result<void>> exchange();
  Result<void> take(std::size_t bytes);
  Result<void> ended();
  bool is_usable();
  void wait_for_most();
  void end_waiting_for_most();
  std::string doing() const;

  Resolver& resolver_;
  HttpGetClientOptions options_;
  std::string target_;  // of the last request
  HttpResponseParser response_;
  std::shared_ptr<std::vector<Certificate>> certificates_ =
      std::make_shared<std::vector<Certificate>>();
  std::unique_ptr<Stream> stream_;
  std::optional<detail::Watchdog> deadline_;
  std::optional<detail::Watchdog> longest_wait_;
  std::string* body_ = nullptr;    // of the current response
  std::size_t received_ = 0;       // bytes of it, including framing
  std::size_t last_received_ = 0;  // bytes of the last successful one
  bool in_exchange_ = false;       // a request was sent and its response is incomplete
  bool low_water_ = false;
};

Task<Result<HttpGetClient::Answer>> HttpGetClient::Connection::get(std::string target,
                                                                   Deadline deadline) {
  if (target != target_) last_received_ = 0;
  target_ = std::move(target);
  if (!deadline_) {
    const auto executor = co_await asio::this_coro::executor;
    deadline_.emplace(executor, [this] { close(); });
    longest_wait_.emplace(executor, [this] { end_waiting_for_most(); });
  }
  // A get() was cancelled: the rest of its response must not be read as the next one.
  if (in_exchange_ || !is_usable()) stream_.reset();
  bool kept = stream_ != nullptr;
  for (;;) {
    if (!stream_) {
      auto connected = co_await connect(deadline);
      if (!connected) co_return std::move(connected).error();
    }
    Body body(new std::string);
    body_ = body.get();
    response_.reset(*body);
    received_ = 0;
    in_exchange_ = true;
    deadline_->arm(deadline);
    auto exchanged = co_await exchange();
    deadline_->disarm();
    end_waiting_for_most();
    in_exchange_ = false;
    if (exchanged) {
      if (!response_.keep_alive()) stream_.reset();
      const std::string_view text = *body;
      co_return Answer{response_.status(), text, std::move(body)};
    }
    stream_.reset();
    if (deadline_->fired()) {
      co_return detail::timeout_error(
          doing(),
          fmt::format("timed out after receiving only {} bytes of the response", received_));
    }
    // The server may have closed an idle connection at the moment of its use.
    const bool stale = kept && !response_.begun() && exchanged.error().cause == Cause::kReset;
    if (!stale) co_return with_context(std::move(exchanged).error(), doing());
    kept = false;
  }
}

// During a get() the stream must exist, although closed.
void HttpGetClient::Connection::close() {
  if (stream_ && in_exchange_) stream_->close();
  if (!in_exchange_) stream_.reset();
}

Task<Result<void>> HttpGetClient::Connection::connect(Deadline deadline) {
  ConnectOptions options{.endpoint = options_.url.endpoint,
                         .tls = options_.tls,
                         .received_certificates = certificates_,
                         .resume = options_.resume};
  auto stream = co_await Stream::connect(resolver_, std::move(options), deadline);
  if (!stream) co_return std::move(stream).error();
  stream_ = *std::move(stream);
  co_return Result<void>{};
}

Task<Result<void>> HttpGetClient::Connection::exchange() {
  const auto request = request_for(options_.url.endpoint, target_);
  auto sent = co_await stream_->write_all(std::as_bytes(std::span(request)));
  if (!sent) co_return std::move(sent).error();
  bool drained = true;
  wait_for_most();
  for (;;) {
    if (drained) co_await stream_->wait_readable();
    auto result = stream_->try_read(scratch());
    if (deadline_->fired()) co_return Error{};
    switch (result.status) {
      case IoResult::Status::kWouldBlock:
        drained = true;
        wait_for_most();
        continue;
      case IoResult::Status::kError:
        co_return std::move(result.error);
      case IoResult::Status::kEnd:
        co_return ended();
      case IoResult::Status::kOk:
        break;
    }
    auto taken = take(result.bytes);
    if (!taken) co_return std::move(taken).error();
    if (response_.done()) break;
    // Without TLS, a short read means that the socket is empty.
    drained = !stream_->is_tls() && result.bytes < scratch().size();
    if (drained) wait_for_most();
  }
  last_received_ = response_.status() == 200 ? received_ : 0;
  co_return Result<void>{};
}

Result<void> HttpGetClient::Connection::take(std::size_t bytes) {
  if (received_ == 0) *body_ = borrow_buffer(last_received_);
  received_ += bytes;
  const std::string_view text(reinterpret_cast<const char*>(scratch().data()), bytes);
  ETCDMON_TRY(const auto taken, response_.feed(text));
  if (taken < bytes) {
    // Extra data: the next response on this connection could not be trusted.
    return Error{ErrorCode::kInternal, "the peer sent more than one response", Cause::kProtocol};
  }
  return {};
}

Result<void> HttpGetClient::Connection::ended() {
  auto result = response_.end();
  // etcd's TLS ports also do this when they receive plain text.
  if (!result && !response_.begun() && !stream_->is_tls()) {
    result.error().message += " (does it expect https?)";
  }
  return result;
}

// On an idle connection, only its end is expected.
bool HttpGetClient::Connection::is_usable() {
  return stream_ && stream_->try_read(scratch()).status == IoResult::Status::kWouldBlock;
}

// etcd writes its page in about fifty chunks over milliseconds. With SO_RCVLOWAT slightly below the
// last page's size, they cause one wake-up.
void HttpGetClient::Connection::wait_for_most() {
  end_waiting_for_most();
  if (response_.has_head() && response_.status() != 200) return;
  const auto slack = stream_->is_tls() ? kTlsSlack : kSlack;
  if (last_received_ < received_ + slack + kLeastToWaitFor) return;
  low_water_ = true;
  set_low_water(*stream_, last_received_ - received_ - slack);
  longest_wait_->arm(std::chrono::steady_clock::now() + kLongestWait);
}

void HttpGetClient::Connection::end_waiting_for_most() {
  if (!low_water_) return;
  low_water_ = false;
  longest_wait_->disarm();
  // Makes the socket readable with any data.
  if (stream_) set_low_water(*stream_, 1);
}

// Without the query, which may contain a secret.
std::string HttpGetClient::Connection::doing() const {
  return fmt::format("GET {}{}", options_.url.endpoint.url(), target_.substr(0, target_.find('?')));
}

HttpGetClient::HttpGetClient(Resolver& resolver, HttpGetClientOptions options)
    : connection_(std::make_unique<Connection>(resolver, std::move(options))) {}

HttpGetClient::~HttpGetClient() = default;

Task<Result<HttpGetClient::Answer>> HttpGetClient::get(Deadline deadline) {
  return get(connection_->url().target, deadline);
}
Task<Result<HttpGetClient::Answer>> HttpGetClient::get(std::string target, Deadline deadline) {
  return connection_->get(std::move(target), deadline);
}
void HttpGetClient::close() {
  connection_->close();
}
const std::vector<Certificate>& HttpGetClient::peer_certificates() const {
  return connection_->certificates();
}

}  // namespace etcdmon::net
