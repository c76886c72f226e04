#include "net/detail/tls_client_stream.hpp"

#include <algorithm>

#include <boost/asio/ip/address.hpp>
#include <boost/asio/this_coro.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/err.h>

#include "async/semaphore.hpp"
#include "base/assert.hpp"
#include "net/detail/certificate.hpp"
#include "net/detail/socket_error.hpp"
#include "net/detail/watchdog.hpp"
#include "net/handshakes.hpp"

namespace etcdmon::net::detail {

namespace {

// Releases the semaphore, so that a hung server does not delay other handshakes.
constexpr std::chrono::milliseconds kPatience{250};

// A handshake costs milliseconds of CPU on both sides. A thousand at once, after a network failure,
// would block the loop and load etcd. The limit is per loop.
async::Semaphore& handshakes() {
  thread_local async::Semaphore eight(8);
  return eight;
}

// OpenSSL's index of the stream in the SSL object.
int stream_index() {
  static const int kIndex = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return kIndex;
}

// The name for SNI and verification: without the final dot of a full name and the zone of an
// address.
std::string plain_name(std::string name) {
  if (name.ends_with('.')) name.pop_back();
  return name.substr(0, name.find('%'));
}

bool is_address(const std::string& name) {
  boost::system::error_code no_address;
  asio::ip::make_address(name, no_address);
  return !no_address;
}

WallTime wall_now() {
  return std::chrono::system_clock::now();
}

}  // namespace

struct TlsClientStream::Callbacks {
  static TlsClientStream* stream_of(const SSL* ssl) {
    return static_cast<TlsClientStream*>(SSL_get_ex_data(ssl, stream_index()));
  }

  // Stores the session. With TLS 1.3 this happens while reading, after the handshake.
  static int new_session(SSL* ssl, SSL_SESSION* session) {
    TlsClientStream* stream = stream_of(ssl);
    stream->context_->keep_session(stream->server_, {SslSessionPtr(session), stream->authority_},
                                   stream->generation_);
    return 1;
  }

  static int verify(int accepted, X509_STORE_CTX* store) {
    const auto* ssl = static_cast<const SSL*>(
        X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
    TlsClientStream* stream = stream_of(ssl);
    // The server's own certificate is checked last, and the dates only in a complete chain.
    const int error = X509_STORE_CTX_get_error(store);
    const bool has_chain = accepted == 1 ? X509_STORE_CTX_get_error_depth(store) == 0
                                         : error == X509_V_ERR_CERT_HAS_EXPIRED ||
                                               error == X509_V_ERR_CERT_NOT_YET_VALID;
    stream->authority_ = has_chain ? first_expiring_authority(store) : nullptr;
    if (accepted == 1) return 1;
    stream->set_certificates(X509_STORE_CTX_get0_untrusted(store));
    if (X509* refused = X509_STORE_CTX_get_current_cert(store); refused != nullptr) {
      stream->refused_ = std::make_unique<Refused>(error, X509_STORE_CTX_get_error_depth(store),
                                                   to_certificate(refused));
    }
    return 0;
  }
};

void TlsClientStream::install_callbacks(SSL_CTX* context, bool verify) {
  SSL_CTX_sess_set_new_cb(context, &Callbacks::new_session);
  SSL_CTX_set_verify(context, verify ? SSL_VERIFY_PEER : SSL_VERIFY_NONE,
                     verify ? &Callbacks::verify : nullptr);
}

TlsClientStream::TlsClientStream(Socket socket, const asio::ip::tcp::endpoint& peer,
                                 std::shared_ptr<OpensslClientContext> context,
                                 const ConnectOptions& options)
    : TlsStream(std::move(socket), peer, context->native()),
      context_(std::move(context)),
      generation_(context_->generation()),
      server_(options.endpoint.authority()) {
  SSL_set_ex_data(ssl_.get(), stream_index(), this);
  SSL_set_connect_state(ssl_.get());
  set_server_name(options);
  if (!options.alpn.empty()) offer(options.alpn);
  if (!options.resume) context_->forget_session(server_);
  if (const auto* const session = context_->session(server_); session != nullptr) {
    SSL_set_session(ssl_.get(), session->native.get());
    authority_ = session->authority;
  }
}

void TlsClientStream::set_certificates(const STACK_OF(X509) * chain) {
  certificates_ = to_certificates(chain);
  if (!certificates_.empty()) certificates_.front().authority = authority_;
}

void TlsClientStream::set_server_name(const ConnectOptions& options) {
  const auto& given = context_->options().server_name;
  server_name_ = plain_name(given.empty() ? options.endpoint.host : given);
  X509_VERIFY_PARAM* checks = SSL_get0_param(ssl_.get());
  X509_VERIFY_PARAM_set_hostflags(
      checks, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS | X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
  if (is_address(server_name_)) {
    X509_VERIFY_PARAM_set1_ip_asc(checks, server_name_.c_str());
    return;
  }
  X509_VERIFY_PARAM_set1_host(checks, server_name_.c_str(), server_name_.size());
  SSL_set_tlsext_host_name(ssl_.get(), server_name_.c_str());
}

void TlsClientStream::offer(const std::vector<std::string>& protocols) {
  std::string wire;
  for (const auto& protocol : protocols) {
    ETCDMON_ASSERT(!protocol.empty() && protocol.size() < 256);
    wire += static_cast<char>(protocol.size());
    wire += protocol;
  }
  SSL_set_alpn_protos(ssl_.get(), reinterpret_cast<const unsigned char*>(wire.data()),
                      static_cast<unsigned>(wire.size()));
}

TlsClientStream::Step TlsClientStream::shake_hands(std::string_view doing) {
  ERR_clear_error();
  const int result = SSL_do_handshake(ssl_.get());
  if (result == 1) {
    established_ = true;
    set_certificates(SSL_get_peer_cert_chain(ssl_.get()));
    return Step::kDone;
  }
  const int error = SSL_get_error(ssl_.get(), result);
  if (error == SSL_ERROR_WANT_READ) return Step::kWantsRead;
  if (error == SSL_ERROR_WANT_WRITE) return Step::kWantsWrite;
  fail(doing, error);
  context_->forget_session(server_);
  return Step::kFailed;
}

std::string_view TlsClientStream::protocol() const {
  const unsigned char* name = nullptr;
  unsigned size = 0;
  SSL_get0_alpn_selected(ssl_.get(), &name, &size);
  return {reinterpret_cast<const char*>(name), size};
}

// Reads OpenSSL's error queue, whose oldest entry is the cause.
TlsFailure TlsClientStream::diagnose(int ssl_error) const {
  TlsFailure failure;
  failure.server_name = server_name_;
  failure.options = &context_->options();
  failure.own = context_->own_certificate();
  if (refused_) {
    failure.verify_error = refused_->error;
    failure.depth = refused_->depth;
    failure.refused = refused_->certificate;
  }
  failure.first_bytes = {wire_.first_bytes.data(), wire_.count};
  failure.socket_error = wire_.error;
  failure.ended = wire_.ended || ssl_error == SSL_ERROR_ZERO_RETURN;
  failure.in_handshake = !established_;
  if (ssl_error != SSL_ERROR_SSL) return failure;
  const auto code = ERR_peek_error();
  const int reason = ERR_GET_REASON(code);
  if (ERR_GET_LIB(code) == ERR_LIB_SSL && reason >= SSL_AD_REASON_OFFSET &&
      reason < SSL_AD_REASON_OFFSET + 256) {
    failure.alert = reason - SSL_AD_REASON_OFFSET;
  }
  if (const char* words = ERR_reason_error_string(code); words != nullptr) failure.reason = words;
  return failure;
}

Error TlsClientStream::explain_failure(std::string_view doing, int ssl_error) {
  return explain(doing, diagnose(ssl_error), wall_now());
}

// With TLS 1.3 a server checks our certificate after our side of the handshake. Its alert, which
// has the reason, is then still unread when the connection is reset.
bool TlsClientStream::closed_with_tls_alert() {
  ERR_clear_error();
  char ignored = 0;
  const int result = SSL_peek(ssl_.get(), &ignored, 1);
  return result <= 0 && SSL_get_error(ssl_.get(), result) == SSL_ERROR_SSL &&
         diagnose(SSL_ERROR_SSL).alert >= 0;
}

Task<Result<std::unique_ptr<Stream>>> start_tls(Socket socket, asio::ip::tcp::endpoint peer,
                                                ConnectOptions options, std::string doing,
                                                Deadline deadline) {
  auto permit = co_await handshakes().acquire(deadline);
  if (!permit) {
    co_return Error{ErrorCode::kDeadlineExceeded,
                    doing + ": TLS: timed out waiting for other handshakes", Cause::kLocal};
  }
  const auto executor = socket.get_executor();
  auto context = std::static_pointer_cast<OpensslClientContext>(options.tls);
  const auto now = std::chrono::steady_clock::now();
  context->refresh(now);
  auto stream =
      std::make_unique<TlsClientStream>(std::move(socket), peer, std::move(context), options);

  Watchdog patience(executor, [&permit] { permit.release(); });
  patience.arm(now + kPatience);
  Watchdog watchdog(executor, [&stream] { stream->close(); });
  watchdog.arm(deadline);
  auto step = stream->shake_hands(doing);
  while (step == TlsClientStream::Step::kWantsRead || step == TlsClientStream::Step::kWantsWrite) {
    if (step == TlsClientStream::Step::kWantsRead) {
      co_await stream->wait_readable();
    } else {
      co_await stream->wait_writable();
    }
    if (watchdog.fired()) co_return timeout_error(doing, "TLS: the handshake timed out");
    step = stream->shake_hands(doing);
  }
  if (options.received_certificates) *options.received_certificates = stream->peer_certificates();
  if (step == TlsClientStream::Step::kFailed) co_return stream->error();
  const auto agreed = stream->protocol();
  if (options.alpn_required && std::ranges::find(options.alpn, agreed) == options.alpn.end()) {
    co_return Error{
        ErrorCode::kUnavailable,
        fmt::format("{}: TLS: the peer does not speak {}", doing, fmt::join(options.alpn, " or ")),
        Cause::kTls};
  }
  co_return std::unique_ptr<Stream>(std::move(stream));
}

}  // namespace etcdmon::net::detail

bool etcdmon::net::are_handshakes_busy() {
  return detail::handshakes().available() == 0;
}
