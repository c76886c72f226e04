#include "backup/credential_request.hpp"

#include <chrono>
#include <fstream>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "backup/detail/xml.hpp"
#include "base/rfc3339.hpp"
#include "config/secret_text.hpp"
#include "net/percent_encoding.hpp"

namespace etcdmon::backup {

namespace {

using detail::element_of;
using net::percent_encoded;
using Kind = CredentialService::Kind;

constexpr std::chrono::seconds kTimeout{10};

Error refused(std::string message) {
  return {ErrorCode::kPermissionDenied, std::move(message)};
}

std::optional<WallTime> time_in(const std::string& text) {
  const auto time = parse_rfc3339(text);
  return time ? std::optional(*time) : std::nullopt;
}

Result<std::string> read_token(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  const auto token = config::decode_secret(std::string{std::istreambuf_iterator<char>(in), {}});
  if (!token.empty()) return token.reveal();
  return Error{ErrorCode::kNotFound, "no token in " + path, Cause::kLocal};
}

// The body of a successful answer.
Task<Result<std::string>> text_of(net::HttpClient& client, net::HttpRequest request) {
  const auto from = net::redacted_url(request.url);
  auto reply =
      co_await client.send(std::move(request), std::chrono::steady_clock::now() + kTimeout);
  if (!reply) co_return with_context(std::move(reply).error(), "requesting credentials");
  if (reply->status < 300) co_return std::move(reply->body);
  const auto message = element_of(reply->body, "Message");
  const auto text = fmt::format("{} did not issue credentials: HTTP {}{}{}", from, reply->status,
                                message.empty() ? "" : ": ", message);
  if (reply->status < 500 && reply->status != 429) co_return refused(text);
  co_return Error{ErrorCode::kUnavailable, text};
}

Task<Result<Credentials>> assume_role(net::HttpClient& client, CredentialService service) {
  const auto token = read_token(service.token_file);
  if (!token) co_return token.error();
  net::HttpRequest request{
      .url = Secret(service.url + "/"),
      .headers = {{"Content-Type", Secret("application/x-www-form-urlencoded")}},
      .body = fmt::format("Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn={}"
                          "&RoleSessionName={}&WebIdentityToken={}",
                          percent_encoded(service.role), percent_encoded(service.session_name),
                          percent_encoded(*token))};
  const auto answer = co_await text_of(client, std::move(request));
  if (!answer) co_return answer.error();
  co_return parse_role_credentials(*answer);
}

Task<Result<Credentials>> ask_container(net::HttpClient& client, CredentialService service) {
  net::HttpRequest request{.method = "GET", .url = Secret(service.url)};
  auto token = service.token;
  // The file is renewed while the container runs.
  if (!service.token_file.empty()) {
    auto text = read_token(service.token_file);
    if (!text) co_return text.error();
    token = Secret(*std::move(text));
  }
  if (!token.empty()) request.headers.emplace_back("Authorization", std::move(token));
  const auto answer = co_await text_of(client, std::move(request));
  if (!answer) co_return answer.error();
  co_return parse_json_credentials(*answer);
}

// Version 2 of the service: each request has a token of the session.
Task<Result<Credentials>> ask_instance(net::HttpClient& client, CredentialService service) {
  net::HttpRequest session{.method = "PUT",
                           .url = Secret(service.url + "/latest/api/token"),
                           .headers = {{"X-aws-ec2-metadata-token-ttl-seconds", Secret("300")}}};
  const auto token = co_await text_of(client, std::move(session));
  if (!token) co_return token.error();
  auto path = service.url + "/latest/meta-data/iam/security-credentials/";
  const net::HttpRequest with_token{.method = "GET",
                                    .headers = {{"X-aws-ec2-metadata-token", Secret(*token)}}};
  auto roles = with_token;
  roles.url = Secret(path);
  const auto role = co_await text_of(client, std::move(roles));
  if (!role) co_return role.error();
  path += role->substr(0, role->find('\n'));
  auto request = with_token;
  request.url = Secret(path);
  const auto answer = co_await text_of(client, std::move(request));
  if (!answer) co_return answer.error();
  co_return parse_json_credentials(*answer);
}

}  // namespace

Result<Credentials> parse_json_credentials(std::string_view text) {
  const auto json = nlohmann::json::parse(text, nullptr, false);
  const auto value = [&json](const char* name) {
    const auto found = json.is_object() ? json.find(name) : json.end();
    return found != json.end() && found->is_string() ? found->get<std::string>() : std::string();
  };
  Credentials credentials{.access_key = value("AccessKeyId"),
                          .secret_key = Secret(value("SecretAccessKey")),
                          .session_token = Secret(value("Token")),
                          .expires = time_in(value("Expiration"))};
  if (!credentials.access_key.empty() && !credentials.secret_key.empty()) return credentials;
  const auto reason = value("Message").empty() ? value("Code") : value("Message");
  return refused("the response contains no credentials" +
                 (reason.empty() ? reason : ": " + reason));
}

Result<Credentials> parse_role_credentials(std::string_view xml) {
  Credentials credentials{.access_key = element_of(xml, "AccessKeyId"),
                          .secret_key = Secret(element_of(xml, "SecretAccessKey")),
                          .session_token = Secret(element_of(xml, "SessionToken")),
                          .expires = time_in(element_of(xml, "Expiration"))};
  if (!credentials.access_key.empty() && !credentials.secret_key.empty()) return credentials;
  return refused("the response to AssumeRoleWithWebIdentity contains no credentials");
}

Task<Result<Credentials>> request_credentials(net::HttpClient& client, CredentialService service) {
  switch (service.kind) {
    case Kind::kWebIdentity:
      return assume_role(client, std::move(service));
    case Kind::kContainer:
      return ask_container(client, std::move(service));
    case Kind::kInstance:
      break;
  }
  return ask_instance(client, std::move(service));
}

}  // namespace etcdmon::backup
