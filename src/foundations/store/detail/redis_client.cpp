#include "store/detail/redis_client.hpp"

#include <array>
#include <charconv>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <hiredis/hiredis.h>

#include "async/timeout.hpp"
#include "base/function_deleter.hpp"

namespace etcdmon::store::detail {

namespace {

using ReaderPtr = std::unique_ptr<redisReader, FunctionDeleter<redisReaderFree>>;
using ReplyPtr = std::unique_ptr<void, FunctionDeleter<freeReplyObject>>;

RedisReply to_reply(const redisReply& from) {
  RedisReply reply;
  switch (from.type) {
    case REDIS_REPLY_INTEGER:
      reply.kind = RedisReply::Kind::kNumber;
      reply.number = from.integer;
      break;
    case REDIS_REPLY_ERROR:
      reply.kind = RedisReply::Kind::kError;
      reply.text.assign(from.str, static_cast<std::size_t>(from.len));
      break;
    case REDIS_REPLY_STRING:
    case REDIS_REPLY_STATUS:
      reply.kind = RedisReply::Kind::kText;
      reply.text.assign(from.str, static_cast<std::size_t>(from.len));
      break;
    case REDIS_REPLY_ARRAY:
      reply.kind = RedisReply::Kind::kList;
      for (std::size_t i = 0; i < from.elements; ++i)
        reply.list.push_back(to_reply(*from.element[i]));
      break;
    default:
      break;
  }
  return reply;
}

std::string encode_command(const std::vector<std::string>& command) {
  std::vector<const char*> words;
  std::vector<std::size_t> lengths;
  for (const auto& word : command) {
    words.push_back(word.data());
    lengths.push_back(word.size());
  }
  char* bytes = nullptr;
  const auto length =
      redisFormatCommandArgv(&bytes, static_cast<int>(words.size()), words.data(), lengths.data());
  std::string text(bytes, static_cast<std::size_t>(length));
  redisFreeCommand(bytes);
  return text;
}

}  // namespace

Error redis_error(std::string_view message) {
  // Redis quotes the arguments of an unknown command. If AUTH is renamed, they are the password.
  message = message.substr(0, message.find(", with args beginning with"));
  const auto word = message.substr(0, message.find(' '));
  const auto make = [&](ErrorCode code) {
    return Error{code, fmt::format("Redis says {}", message)};
  };
  if (word == "WRONGPASS" || word == "NOAUTH") return make(ErrorCode::kUnauthenticated);
  if (word == "NOPERM") return make(ErrorCode::kPermissionDenied);
  if (word == "OOM") return make(ErrorCode::kResourceExhausted);
  // Temporary: a replica, a server that is loading its data or cannot save it, one that is blocked
  // by a script, or a slot that is being moved.
  for (const std::string_view temporary :
       {"READONLY", "LOADING", "BUSY", "MASTERDOWN", "CLUSTERDOWN", "MISCONF", "NOREPLICAS",
        "TRYAGAIN", "MOVED", "ASK"}) {
    if (word == temporary) return make(ErrorCode::kUnavailable);
  }
  // Redis before 7 puts the error of a command into that of its script.
  if (message.find("READONLY") != std::string_view::npos) return make(ErrorCode::kUnavailable);
  if (word == "NOSCRIPT") return make(ErrorCode::kNotFound);
  return make(ErrorCode::kInternal);
}

std::optional<RedisRedirect> redirect_in(std::string_view message) {
  const bool is_moved = message.starts_with("MOVED ");
  if (!is_moved && !message.starts_with("ASK ")) return std::nullopt;
  const auto address = message.substr(message.rfind(' ') + 1);
  const auto colon = address.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  RedisRedirect redirect{.host = std::string(address.substr(0, colon)), .only_once = !is_moved};
  const auto port = address.substr(colon + 1);
  const auto parsed = std::from_chars(port.data(), port.data() + port.size(), redirect.port);
  if (parsed.ec != std::errc{} || redirect.port == 0) return std::nullopt;
  return redirect;
}

struct RedisClient::Connection {
  std::unique_ptr<net::Stream> stream;
  ReaderPtr reader{redisReaderCreate()};
};

// The exclusive use of the connection.
class RedisClient::ConnectionLock {
 public:
  explicit ConnectionLock(RedisClient& client) : client_(client) { client_.busy_ = true; }
  ~ConnectionLock() {
    client_.busy_ = false;
    // The reply may still arrive, and would be taken for that of the next command.
    if (!has_reply_) client_.connection_.reset();
    client_.free_.set();
  }
  ConnectionLock(const ConnectionLock&) = delete;
  ConnectionLock& operator=(const ConnectionLock&) = delete;
  void set_has_reply() { has_reply_ = true; }

 private:
  RedisClient& client_;
  bool has_reply_ = false;
};

RedisClient::RedisClient(net::Resolver& resolver, RedisClientOptions options)
    : resolver_(resolver), options_(std::move(options)) {}

RedisClient::~RedisClient() = default;

Task<Result<RedisReply>> RedisClient::run(std::vector<std::string> command) {
  while (busy_) {
    free_.reset();
    co_await free_.wait();
  }
  ConnectionLock lock(*this);
  const auto deadline = std::chrono::steady_clock::now() + options_.timeout;
  constexpr int kMostAttempts = 4;
  auto attempt = co_await try_once(command, deadline);
  for (int i = 1; i < kMostAttempts && attempt.again; ++i)
    attempt = co_await try_once(command, deadline);
  // An error without a cause is an error reply: the connection can still be used.
  const auto& reply = attempt.reply;
  if (reply || reply.error().cause == Cause::kNone) lock.set_has_reply();
  co_return std::move(attempt.reply);
}

Task<RedisClient::Attempt> RedisClient::try_once(const std::vector<std::string>& command,
                                                 Deadline deadline) {
  if (connection_ == nullptr) {
    const auto connected = co_await connect(deadline);
    if (!connected) {
      // The configured server knows where the keys are now.
      redirect_.reset();
      co_return Attempt{with_context(connected.error(), "Redis")};
    }
  }
  const bool once = redirect_ && redirect_->only_once;
  auto reply = co_await exchange(command, deadline);
  const bool is_error = reply && reply->kind == RedisReply::Kind::kError;
  const bool again = is_error && must_reconnect(reply->text);
  if (once && !again) redirect_.reset();
  if (once || again) connection_.reset();
  if (is_error) co_return Attempt{redis_error(reply->text), again};
  co_return Attempt{std::move(reply)};
}

bool RedisClient::must_reconnect(const std::string& message) {
  if (auto redirect = redirect_in(message)) {
    if (redirect->host.empty()) redirect->host = endpoint().host;
    redirect_ = std::move(redirect);
    return true;
  }
  // After a failover, the name leads to the new primary server.
  const bool is_replica =
      message.find("READONLY") != std::string::npos || message.starts_with("MASTERDOWN");
  if (is_replica) redirect_.reset();
  return is_replica;
}

net::Endpoint RedisClient::endpoint() const {
  auto endpoint = options_.endpoint;
  if (redirect_) {
    endpoint.host = redirect_->host;
    endpoint.port = redirect_->port;
  }
  return endpoint;
}

Task<Result<void>> RedisClient::prepare(std::vector<std::string> command, Deadline deadline) {
  const auto reply = co_await exchange(std::move(command), deadline);
  if (!reply) co_return reply.error();
  if (reply->kind == RedisReply::Kind::kError) co_return redis_error(reply->text);
  co_return Result<void>();
}

Task<Result<void>> RedisClient::connect(Deadline deadline) {
  net::ConnectOptions options{.endpoint = endpoint(), .tls = options_.tls};
  auto stream = co_await net::Stream::connect(resolver_, std::move(options), deadline);
  if (!stream) co_return std::move(stream).error();
  connection_ = std::make_unique<Connection>();
  connection_->stream = *std::move(stream);
  std::vector<std::vector<std::string>> commands;
  if (!options_.password.empty()) {
    auto& login = commands.emplace_back(std::vector<std::string>{"AUTH"});
    if (!options_.user.empty()) login.push_back(options_.user);
    login.push_back(options_.password.reveal());
  }
  if (options_.database != 0) commands.push_back({"SELECT", std::to_string(options_.database)});
  if (redirect_ && redirect_->only_once) commands.push_back({"ASKING"});
  for (auto& command : commands) {
    const auto prepared = co_await prepare(std::move(command), deadline);
    if (prepared) continue;
    connection_.reset();
    co_return prepared;
  }
  co_return Result<void>{};
}

namespace {

Task<Result<std::size_t>> send_and_receive(net::Stream& stream, std::string out,
                                           redisReader& reader, void** reply) {
  const auto written = co_await stream.write_all(std::as_bytes(std::span(out)));
  if (!written) co_return written.error();
  std::array<char, 16'384> bytes{};
  while (true) {
    if (redisReaderGetReply(&reader, reply) != REDIS_OK) {
      co_return Error{ErrorCode::kUnavailable, "the server is not Redis", Cause::kProtocol};
    }
    if (*reply != nullptr) co_return std::size_t{1};
    const auto read = co_await stream.read_some(std::as_writable_bytes(std::span(bytes)));
    if (!read) co_return read.error();
    if (*read == 0)
      co_return Error{ErrorCode::kUnavailable, "the connection was closed", Cause::kReset};
    redisReaderFeed(&reader, bytes.data(), *read);
  }
}

}  // namespace

Task<Result<RedisReply>> RedisClient::exchange(std::vector<std::string> command,
                                               Deadline deadline) {
  void* raw = nullptr;
  auto sending =
      send_and_receive(*connection_->stream, encode_command(command), *connection_->reader, &raw);
  const auto received = co_await async::with_deadline(std::move(sending), deadline);
  const ReplyPtr owner(raw);
  if (!received) {
    co_return Error{ErrorCode::kDeadlineExceeded, "Redis is not responding", Cause::kTimeout};
  }
  if (!*received) co_return with_context(received->error(), "Redis");
  co_return to_reply(*static_cast<const redisReply*>(raw));
}

}  // namespace etcdmon::store::detail
