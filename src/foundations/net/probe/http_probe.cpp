#include "net/probe/http_probe.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <boost/asio/ip/address.hpp>
#include <boost/asio/this_coro.hpp>
#include <fmt/format.h>

#include "base/ascii_case.hpp"
#include "base/digest.hpp"
#include "base/trim.hpp"
#include "net/detail/address_race.hpp"
#include "net/detail/certificate.hpp"
#include "net/detail/socket_error.hpp"
#include "net/detail/tls_client_stream.hpp"
#include "net/detail/watchdog.hpp"
#include "net/http_response_parser.hpp"

namespace etcdmon::net {

namespace {

using StoreContextPtr = std::unique_ptr<X509_STORE_CTX, FunctionDeleter<X509_STORE_CTX_free>>;

// What OpenSSL's callbacks learn during the handshake.
struct ProbedHandshake {
  bool has_authorities = false;
  bool requests_client_certificate = false;
  std::optional<ServerCertificate> certificate{};
};

std::optional<asio::ip::address> address_in(std::string_view host) {
  boost::system::error_code no_address;
  const auto address = asio::ip::make_address(host.substr(0, host.find('%')), no_address);
  return no_address ? std::nullopt : std::optional(address);
}

bool is_signed_by_authority(X509_STORE_CTX* received) {
  const StoreContextPtr check(X509_STORE_CTX_new());
  if (!check || X509_STORE_CTX_init(check.get(), X509_STORE_CTX_get0_store(received),
                                    X509_STORE_CTX_get0_cert(received),
                                    X509_STORE_CTX_get0_untrusted(received)) != 1)
    return false;
  X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_NO_CHECK_TIME | X509_V_FLAG_PARTIAL_CHAIN);
  return X509_verify_cert(check.get()) == 1;
}

ServerCertificate describe_leaf(X509* leaf) {
  ServerCertificate out{.certificate = detail::to_certificate(leaf)};
  for (const auto& name : out.certificate.names) {
    const bool is_ip = address_in(name) && X509_check_ip_asc(leaf, name.c_str(), 0) == 1;
    (is_ip ? out.ip_addresses : out.dns_names).push_back(name);
  }
  const auto usage = X509_get_extended_key_usage(leaf);  // all bits without the extension
  out.server_auth = (usage & (XKU_SSL_SERVER | XKU_ANYEKU)) != 0;
  out.client_auth = (usage & (XKU_SSL_CLIENT | XKU_ANYEKU)) != 0;
  EVP_PKEY* key = X509_get0_pubkey(leaf);
  out.self_signed = key != nullptr && X509_verify(leaf, key) == 1;
  if (const ASN1_OCTET_STRING* id = X509_get0_authority_key_id(leaf); id != nullptr) {
    out.authority_key = hex_digits({reinterpret_cast<const char*>(ASN1_STRING_get0_data(id)),
                                    static_cast<std::size_t>(ASN1_STRING_length(id))});
  }
  return out;
}

int record_certificate(X509_STORE_CTX* received, void* argument) {
  auto& handshake = *static_cast<ProbedHandshake*>(argument);
  handshake.certificate = describe_leaf(X509_STORE_CTX_get0_cert(received));
  if (handshake.has_authorities) handshake.certificate->trusted = is_signed_by_authority(received);
  ERR_clear_error();
  return 1;
}

int record_certificate_request(SSL*, void* argument) {
  static_cast<ProbedHandshake*>(argument)->requests_client_certificate = true;
  return 1;
}

// Each probe has a context of its own, so that no other connection can resume its unverified
// session.
Result<std::shared_ptr<TlsContext>> recording_context(TlsOptions options,
                                                      ProbedHandshake& handshake) {
  if (options.ca_file.empty()) options.insecure_skip_verify = true;
  options.server_name.clear();
  handshake.has_authorities = !options.insecure_skip_verify;
  ETCDMON_TRY(auto context, detail::OpensslClientContext::make(std::move(options)));
  SSL_CTX_set_verify(context->native(), SSL_VERIFY_NONE, nullptr);
  SSL_CTX_set_cert_verify_callback(context->native(), &record_certificate, &handshake);
  SSL_CTX_set_cert_cb(context->native(), &record_certificate_request, &handshake);
  return std::shared_ptr<TlsContext>(std::move(context));
}

Task<Result<ProbedPage>> read_page(Stream& stream, std::string request, std::uint64_t max_body) {
  auto sent = co_await stream.write_all(std::as_bytes(std::span(request)));
  if (!sent) co_return std::move(sent).error();
  ProbedPage page;
  HttpResponseParser response(max_body);
  response.reset(page.body);
  std::string buffer(std::size_t{16} << 10U, '\0');
  while (!response.done()) {
    auto size = co_await stream.read_some(std::as_writable_bytes(std::span(buffer)));
    if (!size) co_return std::move(size).error();
    if (*size == 0) {
      if (auto ended = response.end(); !ended) co_return std::move(ended).error();
      break;
    }
    const std::string_view bytes(buffer.data(), *size);
    if (!response.has_head()) page.head += bytes;
    if (auto taken = response.feed(bytes); !taken) co_return std::move(taken).error();
  }
  page.head.resize(std::min(page.head.find("\r\n\r\n"), page.head.size()));
  page.status = response.status();
  co_return page;
}

Task<Result<void>> read_pages(Stream& stream, const HttpProbeOptions& options, Deadline deadline,
                              HttpProbe& probe) {
  const Executor executor = co_await asio::this_coro::executor;
  detail::Watchdog watchdog(executor, [&stream] { stream.close(); });
  watchdog.arm(deadline);
  Endpoint server = options.endpoint;
  server.host.resize(std::min(server.host.find('%'), server.host.size()));
  for (const auto& path : options.paths) {
    auto request = fmt::format("GET {} HTTP/1.1\r\nHost: {}\r\nUser-Agent: etcd-monitor\r\n\r\n",
                               path, server.authority());
    auto page = co_await read_page(stream, std::move(request), options.max_body);
    const auto doing = fmt::format("GET {}{}", options.endpoint.url(), path);
    if (watchdog.fired()) co_return detail::timeout_error(doing, "no response in time");
    if (!page) co_return with_context(std::move(page).error(), doing);
    probe.pages.push_back(*std::move(page));
  }
  co_return Result<void>{};
}

Task<Result<void>> run_probe(Resolver& resolver, const HttpProbeOptions& options, Deadline deadline,
                             ProbedHandshake& handshake, HttpProbe& probe) {
  const Endpoint& endpoint = options.endpoint;
  auto addresses = co_await resolver.resolve(endpoint.host, endpoint.port, deadline);
  if (!addresses) co_return std::move(addresses).error();
  auto connected = co_await detail::race_addresses(endpoint, *std::move(addresses), deadline);
  if (!connected) co_return std::move(connected).error();
  probe.connected = true;
  if (!endpoint.tls) {
    detail::TcpStream plain(std::move(connected->socket), connected->address);
    co_return co_await read_pages(plain, options, deadline, probe);
  }
  auto context = recording_context(options.tls, handshake);
  if (!context) co_return Error{context.error().code, context.error().message, Cause::kLocal};
  ConnectOptions connect{.endpoint = endpoint, .tls = *std::move(context)};
  auto stream = co_await detail::start_tls(std::move(connected->socket), connected->address,
                                           std::move(connect), connected->doing, deadline);
  if (!stream) co_return std::move(stream).error();
  co_return co_await read_pages(**stream, options, deadline, probe);
}

}  // namespace

bool ServerCertificate::covers(std::string_view host) const {
  if (const auto address = address_in(host)) {
    return std::ranges::any_of(ip_addresses,
                               [&](const std::string& ip) { return address_in(ip) == address; });
  }
  if (host.ends_with('.')) host.remove_suffix(1);
  const auto domain = host.substr(std::min(host.find('.'), host.size()));
  return std::ranges::any_of(dns_names, [&](std::string_view name) {
    return name.starts_with("*.") ? equal_ignoring_case(name.substr(1), domain)
                                  : equal_ignoring_case(name, host);
  });
}

std::string_view ProbedPage::header(std::string_view name) const {
  std::string_view rest = head;
  while (!rest.empty()) {
    const auto line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    const auto colon = line.find(':');
    if (colon != std::string_view::npos && equal_ignoring_case(line.substr(0, colon), name))
      return trim(line.substr(colon + 1));
  }
  return {};
}

Task<HttpProbe> probe_http(Resolver& resolver, HttpProbeOptions options, Deadline deadline) {
  HttpProbe probe;
  ProbedHandshake handshake;
  auto result = co_await run_probe(resolver, options, deadline, handshake, probe);
  if (!result) probe.error = std::move(result).error();
  probe.certificate = std::move(handshake.certificate);
  if (probe.certificate)
    probe.certificate->requests_client_certificate = handshake.requests_client_certificate;
  co_return probe;
}

}  // namespace etcdmon::net
