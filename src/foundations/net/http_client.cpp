#include "net/http_client.hpp"

#include <algorithm>
#include <memory>

#include <fmt/format.h>

#include "base/service_copy.hpp"
#include "base/url.hpp"
#include "net/detail/curl_thread.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::net {

namespace {

void set_text(CURL* handle, CURLoption option, const std::string& text) {
  if (!text.empty()) detail::set_option(handle, option, text.c_str());
}

// curl verifies the name in the URL, so the URL gets the expected name and the original host is set
// as the address to connect to.
void check_other_name(const HttpRequest& request, detail::Transfer& transfer, CURL* handle) {
  const auto parts = split_url(request.url.reveal());
  const auto& name = request.tls.server_name;
  const bool is_v6 = name.find(':') != std::string::npos;
  auto url = request.url.reveal();
  const auto begin = url.size() - parts.target.size() - parts.address.size();
  url.replace(begin, parts.port.empty() ? parts.address.size() : parts.address.rfind(':'),
              is_v6 ? "[" + name + "]" : name);
  detail::set_option(handle, CURLOPT_URL, url.c_str());
  transfer.connect_to = detail::curl().slist_append(
      nullptr, fmt::format("::{}{}", parts.address, parts.port.empty() ? ":" : "").c_str());
  detail::set_option(handle, CURLOPT_CONNECT_TO, transfer.connect_to);
}

// A proxy cannot reach it, and should not see the request.
bool is_on_this_machine(std::string_view url) {
  const auto endpoint = parse_endpoint(split_url(url).address);
  // The metadata services of cloud machines and containers are at link-local addresses.
  return endpoint && (is_loopback(endpoint->host) || endpoint->host.starts_with("169.254."));
}

// Runs on the curl thread; the closure owns the data that it refers to.
void prepare(const HttpRequest& request, detail::Transfer& transfer, CURL* handle) {
  detail::set_option(handle, CURLOPT_URL, request.url.reveal().c_str());
  detail::set_option(handle, CURLOPT_PROTOCOLS_STR, "http,https");
  if (request.bypasses_proxy || is_on_this_machine(request.url.reveal()))
    detail::set_option(handle, CURLOPT_NOPROXY, "*");
  detail::set_option(handle, CURLOPT_CUSTOMREQUEST, request.method.c_str());
  if (request.method == "GET") {
    detail::set_option(handle, CURLOPT_HTTPGET, 1L);
  } else {
    detail::set_option(handle, CURLOPT_POSTFIELDS, request.body.data());
    detail::set_option(handle, CURLOPT_POSTFIELDSIZE_LARGE,
                       static_cast<curl_off_t>(request.body.size()));
  }
  for (const auto& [name, value] : request.headers) {
    const auto line = fmt::format("{}: {}", name, value.reveal());
    transfer.headers = detail::curl().slist_append(transfer.headers, line.c_str());
  }
  // Many receivers never send "100 Continue".
  if (!request.waits_for_continue)
    transfer.headers = detail::curl().slist_append(transfer.headers, "Expect:");
  detail::set_option(handle, CURLOPT_HTTPHEADER, transfer.headers);
  detail::set_option(handle, CURLOPT_USERAGENT, "etcd-monitor");
  if (!request.tls.server_name.empty()) check_other_name(request, transfer, handle);
  detail::set_authorities(handle, request.tls.ca_file);
  set_text(handle, CURLOPT_SSLCERT, readable_path(request.tls.cert_file));
  set_text(handle, CURLOPT_SSLKEY, readable_path(request.tls.key_file));
  if (request.tls.insecure_skip_verify) {
    detail::set_option(handle, CURLOPT_SSL_VERIFYPEER, 0L);
    detail::set_option(handle, CURLOPT_SSL_VERIFYHOST, 0L);
  }
  if (!request.user.empty() || !request.password.empty()) {
    detail::set_option(handle, CURLOPT_USERNAME, request.user.c_str());
    detail::set_option(handle, CURLOPT_PASSWORD, request.password.reveal().c_str());
  }
}

}  // namespace

std::string_view HttpReply::header(std::string_view name) const {
  for (const auto& [known, value] : headers) {
    if (known == name) return value;
  }
  return {};
}

std::string redacted_url(const Secret& url) {
  const auto parts = split_url(url.reveal());
  return parts.scheme.empty() ? "<no URL>" : fmt::format("{}://{}", parts.scheme, parts.address);
}

Task<Result<HttpReply>> HttpClient::send(HttpRequest request, Deadline deadline) {
  const auto doing = fmt::format("{} {}", request.method, redacted_url(request.url));
  const auto transfer = std::make_shared<detail::Transfer>();
  transfer->deadline = deadline;
  transfer->max_response_body = request.max_response_body;
  transfer->prepare = [held = std::make_shared<const HttpRequest>(std::move(request)),
                       fresh_connection = steps_ != nullptr](detail::Transfer& self, CURL* handle) {
    prepare(*held, self, handle);
    if (fresh_connection) detail::set_option(handle, CURLOPT_FRESH_CONNECT, 1L);
  };
  co_await outbound_.thread().run(transfer);
  const bool answered = transfer->code == CURLE_OK || (transfer->too_long && transfer->status != 0);
  detail::TransferSummary summary{.doing = doing,
                                  .answer = fmt::format("HTTP {}", transfer->status)};
  Error error;
  if (!answered) {
    error = detail::curl_error(*transfer, doing);
    summary.failure = error.message;
  }
  if (steps_ != nullptr) detail::append_steps(*steps_, *transfer, summary);
  if (!answered) co_return error;
  co_return HttpReply{.status = static_cast<int>(transfer->status),
                      .headers = std::move(transfer->answer_headers),
                      .body = std::move(transfer->answer)};
}

}  // namespace etcdmon::net
