#include "net/detail/tls_context.hpp"

#include <utility>

#include <fmt/format.h>

#include "base/assert.hpp"
#include "net/detail/system_trust.hpp"
#include "net/detail/tls_client_stream.hpp"

namespace etcdmon::net {

Result<std::shared_ptr<TlsContext>> TlsContext::client(TlsOptions options) {
  ETCDMON_TRY(auto context, detail::OpensslClientContext::make(std::move(options)));
  return std::shared_ptr<TlsContext>(std::move(context));
}

namespace detail {

namespace {

// Far more than the servers of one process; a limit in case a server name changes all the time.
constexpr std::size_t kMaxSessions = 10'000;
// Lets one receive read several records of a scrape. Released while it is empty.
constexpr std::size_t kReadBuffer = 32U << 10U;

}  // namespace

Result<std::shared_ptr<OpensslClientContext>> OpensslClientContext::make(TlsOptions options) {
  if (options.cert_file.empty() != options.key_file.empty()) {
    return Error{
        ErrorCode::kInvalidArgument,
        options.cert_file.empty()
            ? fmt::format("key {}: the matching certificate is not set", options.key_file)
            : fmt::format("certificate {}: the matching key is not set", options.cert_file)};
  }
  std::shared_ptr<OpensslClientContext> context(new OpensslClientContext(std::move(options)));
  if (context->has_files()) {
    if (auto loaded = context->load_first(); !loaded) return std::move(loaded).error();
  }
  return context;
}

SSL_CTX* OpensslClientContext::native() {
  if (!loaded_.context) {
    auto loaded = load();
    ETCDMON_ASSERT(loaded);  // there is no file that could be invalid
    loaded_ = *std::move(loaded);
  }
  return loaded_.context.get();
}

Result<void> OpensslClientContext::load_again() {
  ETCDMON_TRY(loaded_, load());
  sessions_.clear();
  ++generation_;
  return {};
}

Result<OpensslClientContext::Loaded> OpensslClientContext::load() const {
  ERR_clear_error();
  Loaded loaded;
  loaded.context.reset(SSL_CTX_new(TLS_client_method()));
  SSL_CTX* context = loaded.context.get();
  if (context == nullptr || SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) != 1) {
    ERR_clear_error();
    return Error{ErrorCode::kInternal, "TLS cannot be set up", Cause::kLocal};
  }
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE |
                                SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
  SSL_CTX_set_read_ahead(context, 1);
  SSL_CTX_set_default_read_buffer_len(context, kReadBuffer);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_CLIENT | SSL_SESS_CACHE_NO_INTERNAL);
  TlsClientStream::install_callbacks(context, !options_.insecure_skip_verify);
  if (!options_.insecure_skip_verify) {
    if (auto known = load_authorities(context); !known) return std::move(known).error();
  }
  if (!options_.cert_file.empty()) {
    ETCDMON_TRY(loaded.own, use_identity(context, "client", options_.cert_file, options_.key_file));
  }
  return loaded;
}

Result<void> OpensslClientContext::load_authorities(SSL_CTX* context) const {
  // Like etcdctl, accepts an intermediate authority in the file as a trust anchor.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
  ETCDMON_TRY(const auto authorities, shared_authorities(options_.ca_file));
  SSL_CTX_set1_cert_store(context, authorities.get());
  if (options_.ca_file.empty()) trust_what_the_system_trusts(context);
  return {};
}

const OpensslClientContext::Session* OpensslClientContext::session(
    const std::string& server) const {
  const auto found = sessions_.find(server);
  return found == sessions_.end() ? nullptr : &found->second;
}

void OpensslClientContext::keep_session(const std::string& server, Session session,
                                        std::uint64_t generation) {
  if (generation != generation_) return;
  if (sessions_.size() >= kMaxSessions && !sessions_.contains(server)) sessions_.clear();
  sessions_.insert_or_assign(server, std::move(session));
}

}  // namespace detail
}  // namespace etcdmon::net
