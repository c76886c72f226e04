#include "backup/signature.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <string>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "base/ascii_case.hpp"
#include "base/digest.hpp"
#include "base/url.hpp"

namespace etcdmon::backup {

namespace {

struct SignedUrl {
  std::string_view host;  // with the port, unless that is the default of the scheme
  std::string_view path;
  std::string_view query;
};

SignedUrl split_signed_url(std::string_view url) {
  const auto parts = split_url(url);
  const std::string_view default_port = parts.scheme == "https" ? ":443" : ":80";
  auto host = parts.address;
  if (host.ends_with(default_port)) host.remove_suffix(default_port.size());
  return {host, parts.path,
          parts.target.substr(std::min(parts.path.size() + 1, parts.target.size()))};
}

}  // namespace

void sign_request(net::HttpRequest& request, const Credentials& credentials,
                  std::string_view region, WallTime now) {
  const auto url = split_signed_url(request.url.reveal());
  const auto seconds = std::chrono::system_clock::to_time_t(
      std::chrono::time_point_cast<std::chrono::system_clock::duration>(now));
  const auto time = fmt::format("{:%Y%m%dT%H%M%SZ}", fmt::gmtime(seconds));
  const auto date = time.substr(0, time.find('T'));
  const auto body_hash = sha256_hex(request.body);
  request.headers.emplace_back("Host", Secret(std::string(url.host)));
  request.headers.emplace_back("x-amz-date", Secret(time));
  request.headers.emplace_back("x-amz-content-sha256", Secret(body_hash));
  if (!credentials.session_token.empty())
    request.headers.emplace_back("x-amz-security-token", credentials.session_token);

  std::map<std::string, std::string_view> sorted;
  for (const auto& [name, value] : request.headers) sorted[to_lower(name)] = value.reveal();
  std::string lines;
  std::string names;
  for (const auto& [name, value] : sorted) {
    lines += fmt::format("{}:{}\n", name, value);
    names += (names.empty() ? "" : ";") + name;
  }
  const auto canonical = fmt::format("{}\n{}\n{}\n{}\n{}\n{}", request.method, url.path, url.query,
                                     lines, names, body_hash);
  const auto scope = fmt::format("{}/{}/s3/aws4_request", date, region);
  const auto text = fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", time, scope, sha256_hex(canonical));
  auto key = "AWS4" + credentials.secret_key.reveal();
  for (const auto part :
       std::initializer_list<std::string_view>{date, region, "s3", "aws4_request"})
    key = hmac_sha256(key, part);
  request.headers.emplace_back(
      "Authorization",
      Secret(fmt::format("AWS4-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, Signature={}",
                         credentials.access_key, scope, names,
                         hex_digits(hmac_sha256(key, text)))));
}

}  // namespace etcdmon::backup
