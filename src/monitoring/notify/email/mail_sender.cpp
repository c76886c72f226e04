#include "notify/email/mail_sender.hpp"

#include <algorithm>
#include <chrono>
#include <string>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"
#include "net/percent_encoding.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

std::string token_answer_text(const nlohmann::json& answer, const char* key) {
  const auto found = answer.find(key);
  return found != answer.end() && found->is_string() ? found->get<std::string>() : std::string();
}

// Microsoft's older endpoint sends the number as a string.
Duration token_lifetime(const nlohmann::json& answer) {
  constexpr double kLongestSeconds = 24 * 3'600;
  auto seconds = answer.value("expires_in", nlohmann::json());
  if (seconds.is_string())
    seconds = nlohmann::json::parse(seconds.get<std::string>(), nullptr, false);
  if (!seconds.is_number()) return Duration(0);
  return std::chrono::seconds(
      static_cast<std::int64_t>(std::clamp(seconds.get<double>(), 0.0, kLongestSeconds)));
}

// Empty: the failure has nothing to do with TLS.
std::string_view tls_fix(const net::Mail& mail, const net::MailReply& reply) {
  using enum net::SmtpSecurity;
  constexpr int kMustUseTls = 530;
  constexpr int kPortWithImplicitTls = 465;
  if (is_certificate_error(reply.error))
    return "set the channel's `ca_file` to the CA that signed the server's certificate, and "
           "`smtp_server` to a name in that certificate";
  if (reply.error.reason == ErrorReason::kNoStartTls)
    return "to send without encryption, set the channel's `tls: none`";
  if (mail.security == kImplicit && reply.error.cause == Cause::kTls)
    return "if this port uses STARTTLS, set the channel's `tls: starttls`";
  if (mail.security == kNone && reply.code == kMustUseTls)
    return "if the server requires encryption, set the channel's `tls: starttls`";
  if (mail.security != kImplicit && mail.port == kPortWithImplicitTls && reply.code == 0)
    return "port 465 usually needs `tls: implicit`";
  return reply.error.cause == Cause::kTls ? "check the channel's `tls` and port" : "";
}

}  // namespace

Result<AccessToken> parse_access_token(const net::HttpReply& reply, const Secret& client_secret) {
  auto answer = nlohmann::json::parse(reply.body, nullptr, false);
  if (!answer.is_object()) answer = nlohmann::json::object();
  auto token = token_answer_text(answer, "access_token");
  if (reply.status == 200 && !token.empty())
    return AccessToken{.value = Secret(std::move(token)), .lifetime = token_lifetime(answer)};
  auto message =
      fmt::format("the token endpoint did not issue an access token (HTTP {})", reply.status);
  constexpr std::size_t kMaxReason = 300;
  const auto& secret = client_secret.reveal();
  for (const auto* const key : {"error", "error_description"}) {
    auto text = token_answer_text(answer, key);
    const bool quotes_secret = text.find(secret) != std::string::npos ||
                               text.find(net::percent_encoded(secret)) != std::string::npos;
    // Further lines have ids for the issuer's support.
    text.resize(std::min(text.find_first_of("\r\n"), text.size()));
    if (!text.empty() && !quotes_secret)
      message += ": " + printable_line(truncated(std::move(text), kMaxReason));
  }
  return Error{ErrorCode::kUnauthenticated, std::move(message)};
}

Task<Result<void>> MailSender::renew_token(Deadline deadline) {
  // The token must still be valid when the mail server checks it.
  constexpr std::chrono::minutes kRenewTokenBefore{5};
  net::HttpRequest request{
      .url = Secret(oauth2_.token_url),
      .headers = {{"Content-Type", Secret("application/x-www-form-urlencoded")},
                  {"Accept", Secret("application/json")}},
      .body = fmt::format("grant_type=client_credentials&client_id={}&client_secret={}",
                          net::percent_encoded(oauth2_.client_id),
                          net::percent_encoded(oauth2_.client_secret.reveal()))};
  if (!oauth2_.scope.empty()) request.body += "&scope=" + net::percent_encoded(oauth2_.scope);
  request.tls.ca_file = oauth2_.ca_file;
  const auto requested = clock_.now().steady;
  const auto reply = co_await http_.send(std::move(request), deadline);
  if (!reply) co_return reply.error();
  auto token = parse_access_token(*reply, oauth2_.client_secret);
  if (!token) co_return std::move(token).error();
  token_ = std::move(token->value);
  renew_at_ = requested + token->lifetime - kRenewTokenBefore;
  co_return Result<void>{};
}

Task<net::MailReply> MailSender::send(net::Mail mail, Deadline deadline) {
  if (oauth2_.is_set()) {
    if (token_.empty() || clock_.now().steady >= renew_at_) {
      auto renewed = co_await renew_token(deadline);
      if (!renewed)
        co_return net::MailReply{.error = with_context(std::move(renewed).error(), "OAuth2")};
    }
    mail.auth = "XOAUTH2";
    mail.access_token = token_;
  }
  auto reply = co_await mailer_.send(mail, deadline);
  if (const auto fix = tls_fix(mail, reply); !reply.ok && !fix.empty())
    reply.error.message += fmt::format("; {}", fix);
  // It may have been revoked, or lack a permission that has been granted since.
  if (!reply.ok && reply.error.code == ErrorCode::kUnauthenticated) token_ = {};
  co_return reply;
}

}  // namespace etcdmon::notify
