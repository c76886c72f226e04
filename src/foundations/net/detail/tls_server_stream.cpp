#include "net/detail/tls_server_stream.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <openssl/err.h>

#include "base/digits.hpp"
#include "net/detail/socket_error.hpp"
#include "os/socket.hpp"

namespace etcdmon::net {

Result<std::shared_ptr<TlsServerContext>> TlsServerContext::make(TlsServerOptions options) {
  ETCDMON_TRY(auto context, detail::OpensslServerContext::make(std::move(options)));
  return std::shared_ptr<TlsServerContext>(std::move(context));
}

namespace detail {

namespace {

// Longer than any client is waited for.
constexpr std::chrono::minutes kMaxWaitForTurn{1};

// The only supported protocol, which is also used if the client offers only others.
int choose_protocol(SSL* /*ssl*/, const unsigned char** chosen, unsigned char* size,
                    const unsigned char* offered, unsigned offered_size, void* /*unused*/) {
  static constexpr std::string_view kHttp = "\x08http/1.1";
  unsigned char* found = nullptr;
  const int outcome =
      SSL_select_next_proto(&found, size, reinterpret_cast<const unsigned char*>(kHttp.data()),
                            static_cast<unsigned>(kHttp.size()), offered, offered_size);
  if (outcome != OPENSSL_NPN_NEGOTIATED) return SSL_TLSEXT_ERR_NOACK;
  *chosen = found;
  return SSL_TLSEXT_ERR_OK;
}

// The name identifies the client, so it must be unambiguous: several names or control characters
// count as no name.
std::string common_name_of(const X509_NAME* name) {
  const int at = X509_NAME_get_index_by_NID(name, NID_commonName, -1);
  if (at < 0 || X509_NAME_get_index_by_NID(name, NID_commonName, at) >= 0) return {};
  unsigned char* text = nullptr;
  const int size =
      ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, at)));
  if (size < 0) return {};
  std::string common_name(reinterpret_cast<const char*>(text), static_cast<std::size_t>(size));
  OPENSSL_free(text);
  const bool sound = std::ranges::none_of(common_name, is_ascii_control);
  return sound ? common_name : std::string();
}

// For TLS 1.2: only forward secrecy, and no ciphers with padding oracles. All ciphers of TLS 1.3
// qualify.
constexpr const char* kCiphers = "ECDHE+AESGCM:ECDHE+CHACHA20";

// One for each loop.
async::Semaphore& turns() {
  thread_local async::Semaphore one(1);
  return one;
}

}  // namespace

OpensslServerContext::OpensslServerContext(TlsServerOptions options)
    : ReloadableFiles({options.cert_file, options.key_file, options.client_ca_file}),
      options_(std::move(options)) {}

Result<std::shared_ptr<OpensslServerContext>> OpensslServerContext::make(TlsServerOptions options) {
  std::shared_ptr<OpensslServerContext> context(new OpensslServerContext(std::move(options)));
  if (auto loaded = context->load_first(); !loaded) return std::move(loaded).error();
  return context;
}

Result<void> OpensslServerContext::load_again() {
  ERR_clear_error();
  SslContextPtr made(SSL_CTX_new(TLS_server_method()));
  SSL_CTX* context = made.get();
  if (context == nullptr || SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) != 1 ||
      SSL_CTX_set_cipher_list(context, kCiphers) != 1) {
    ERR_clear_error();
    return Error{ErrorCode::kInternal, "TLS cannot be set up", Cause::kLocal};
  }
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE |
                                SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION |
                                   SSL_OP_CIPHER_SERVER_PREFERENCE | SSL_OP_PRIORITIZE_CHACHA);
  SSL_CTX_set_read_ahead(context, 1);
  SSL_CTX_set_alpn_select_cb(context, choose_protocol, nullptr);
  // Sessions are stored by the clients, in tickets.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  ETCDMON_TRY(auto shown, use_identity(context, "server", options_.cert_file, options_.key_file));
  if (!options_.client_ca_file.empty()) {
    if (auto asked = ask_for_certificates(context); !asked) return asked;
  }
  context_ = std::move(made);
  certificate_ = std::move(shown);
  return {};
}

Result<void> OpensslServerContext::ask_for_certificates(SSL_CTX* context) const {
  ETCDMON_TRY(const auto authorities,
              read_certificates("certificate authorities", options_.client_ca_file));
  for (const auto& authority : authorities) {
    X509_STORE_add_cert(SSL_CTX_get_cert_store(context), authority.get());
    // Lets browsers offer matching certificates.
    SSL_CTX_add_client_CA(context, authority.get());
  }
  ERR_clear_error();
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
  SSL_CTX_set_verify(
      context,
      SSL_VERIFY_PEER | (options_.client_cert_required ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0),
      nullptr);
  // A resumed session would not verify the certificate again, which may have expired.
  SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
  SSL_CTX_set_num_tickets(context, 0);
  return {};
}

std::string_view client_name(const Stream& stream) {
  const auto* server = stream.is_tls() ? dynamic_cast<const TlsServerStream*>(&stream) : nullptr;
  return server != nullptr ? server->client_name() : std::string_view();
}

TlsServerStream::TlsServerStream(Socket socket, const asio::ip::tcp::endpoint& peer,
                                 std::shared_ptr<OpensslServerContext> context)
    : TlsStream(std::move(socket), peer, context->native()), context_(std::move(context)) {
  SSL_set_accept_state(ssl_.get());
}

IoResult TlsServerStream::try_read(std::span<std::byte> into) {
  auto result = TlsStream::try_read(into);
  if (!established_ && ssl_ != nullptr && !error_ && SSL_is_init_finished(ssl_.get()) == 1) {
    established_ = true;
    // Missing if none was requested; a handshake with an invalid one fails.
    const X509* shown = SSL_get0_peer_certificate(ssl_.get());
    if (shown != nullptr && SSL_get_verify_result(ssl_.get()) == X509_V_OK)
      client_name_ = common_name_of(X509_get_subject_name(shown));
  }
  turn_.release();
  return result;
}

Task<> TlsServerStream::wait_readable() {
  return established_ ? TlsStream::wait_readable() : wait_for_turn();
}

Task<> TlsServerStream::wait_for_turn() {
  co_await TlsStream::wait_readable();
  turn_ = co_await turns().acquire(std::chrono::steady_clock::now() + kMaxWaitForTurn);
}

Error TlsServerStream::explain_failure(std::string_view doing, int ssl_error) {
  if (ssl_error != SSL_ERROR_SSL) return socket_error(std::string(doing), wire_.error);
  const auto code = ERR_peek_error();
  if (ERR_GET_REASON(code) == SSL_R_HTTP_REQUEST) {
    constexpr std::string_view kSay =
        "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: 30\r\n"
        "Connection: close\r\n\r\nThis port speaks https only.\r\n";
    static_assert(kSay.size() - kSay.find("This") == 30);
    os::send(native_handle(), kSay.data(), kSay.size());
    // Newer OpenSSL reads only the first bytes. Closing with unread data resets the connection.
    std::array<char, 16U << 10U> request{};
    os::receive(native_handle(), request.data(), request.size());
  }
  const char* words = ERR_reason_error_string(code);
  return {ErrorCode::kUnavailable,
          fmt::format("{}: TLS: {}", doing, words == nullptr ? "failed" : words), Cause::kTls};
}

}  // namespace detail
}  // namespace etcdmon::net
