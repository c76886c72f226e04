#include "notify/email/email.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/ascii_case.hpp"
#include "base/stable_hash.hpp"
#include "net/endpoint.hpp"
#include "notify/email/mail_document.hpp"
#include "notify/email/mail_sender.hpp"
#include "notify/email/mailbox.hpp"
#include "notify/markup.hpp"
#include "notify/text.hpp"

template <>
struct etcdmon::config::EnumNames<etcdmon::notify::EmailTls> {
  using Tls = etcdmon::notify::EmailTls;
  static constexpr std::array kNames{std::pair<std::string_view, Tls>{"auto", Tls::kAuto},
                                     std::pair<std::string_view, Tls>{"starttls", Tls::kStartTls},
                                     std::pair<std::string_view, Tls>{"implicit", Tls::kImplicit},
                                     std::pair<std::string_view, Tls>{"none", Tls::kNone}};
};

template <>
struct etcdmon::config::EnumNames<etcdmon::notify::EmailAuth> {
  using Auth = etcdmon::notify::EmailAuth;
  static constexpr std::array kNames{std::pair<std::string_view, Auth>{"auto", Auth::kAuto},
                                     std::pair<std::string_view, Auth>{"plain", Auth::kPlain},
                                     std::pair<std::string_view, Auth>{"login", Auth::kLogin}};
};

namespace etcdmon::notify {

namespace {

using config::ValueError;
using model::Notification;

ValueError address_error(const std::string& address) {
  if (address.empty() || parse_mailbox(address)) return std::nullopt;
  return fmt::format(
      "\"{}\" is not an email address; use user@example.com or Name <user@example.com>", address);
}

ValueError recipient_error(const std::string& address) {
  return address.empty() ? ValueError("must not be empty") : address_error(address);
}

ValueError host_error(const std::string& text) {
  return text.find_first_of(" \t\r\n/") == std::string::npos
             ? std::nullopt
             : ValueError("is not a valid host name");
}

ValueError server_error(const std::string& text) {
  if (text.empty() || parse_mail_server(text, 1)) return std::nullopt;
  return "is not a valid host name; use smtp.example.com or smtp.example.com:25";
}

ValueError token_url_error(const std::string& url) {
  if (url.empty()) return std::nullopt;
  constexpr std::string_view kHttp = "http://";
  const auto endpoint = net::parse_endpoint(url.substr(0, url.find('/', kHttp.size())));
  const bool is_local = url.starts_with(kHttp) && endpoint && net::is_loopback(endpoint->host);
  if (url.starts_with("https://") || is_local) return http_url_error(Secret(url));
  return "must begin with https://, since the request contains the client secret";
}

// A hash, because the group key may contain characters that are not allowed in a message id.
std::string thread_id(const Notification& notification) {
  return fmt::format("<group-{}@etcd-monitor>", stable_hash(notification.group_key));
}

bool is_login_error(const net::MailReply& reply) {
  constexpr std::array kLoginErrors = {530, 534, 535, 538};
  return std::ranges::find(kLoginErrors, reply.code) != kLoginErrors.end() ||
         reply.error.code == ErrorCode::kUnauthenticated;
}

// The recipients who have not received a mail.
class Recipients {
 public:
  // Recipients that were removed from the configuration are no longer tried. If the server refused
  // all of them for good, an operator retries the mail.
  Recipients(const std::map<std::string, std::string>& undelivered,
             const std::vector<std::string>& configured) {
    for (const auto& recipient : configured) {
      const auto known = undelivered.find(recipient);
      if (undelivered.empty() || known != undelivered.end())
        left_[recipient] = undelivered.empty() ? "" : known->second;
    }
    if (waiting().empty()) {
      for (auto& [recipient, reason] : left_) reason.clear();
    }
    count_ = configured.size();
  }

  std::vector<std::string> waiting() const {
    std::vector<std::string> all;
    for (const auto& [recipient, reason] : left_) {
      if (reason.empty()) all.push_back(recipient);
    }
    return all;
  }

  void record(const std::string& recipient, const Outcome& outcome) {
    if (outcome.delivered()) {
      left_.erase(recipient);
      return;
    }
    status_ = outcome.status;
    if (outcome.kind == Outcome::Kind::kRejected)
      left_[recipient] = outcome.why;
    else
      add(recipient, outcome.why);
  }

  Outcome outcome(int status) {
    constexpr std::size_t kMaxWhy = 1'000;
    if (left_.empty()) return {.status = status};
    const bool is_temporary = !waiting().empty();
    for (const auto& [recipient, reason] : left_) {
      if (!reason.empty()) add(recipient, reason);
    }
    Outcome result{.kind = is_temporary ? Outcome::Kind::kRetry : Outcome::Kind::kRejected,
                   .status = status_,
                   .why = truncated(std::move(why_), kMaxWhy)};
    if (left_.size() < count_) {
      for (const auto& [recipient, reason] : left_) result.refused.push_back(recipient);
      result.why += " (the other recipients received it)";
    }
    if (waiting().size() < count_) result.undelivered = std::move(left_);
    return result;
  }

 private:
  void add(const std::string& recipient, const std::string& reason) {
    why_ += fmt::format("{}{}: {}", why_.empty() ? "" : "; ", recipient, reason);
  }

  std::map<std::string, std::string> left_;  ///< as Notification::undelivered
  std::size_t count_ = 0;
  std::string why_;
  int status_ = 0;
};

class Email final : public Channel {
 public:
  Email(EmailOptions options, const ChannelDependencies& dependencies)
      : options_(std::move(options)),
        dependencies_(dependencies),
        sender_(options_.oauth2, dependencies.http, dependencies.mail, dependencies.clock) {}

  // One mail for all. If the server refuses it, one for each recipient, because the server does not
  // say which recipients it refuses.
  Task<Outcome> send(Notification notification, Deadline deadline) override {
    auto mail = mail_of(notification);
    Recipients recipients(notification.undelivered, mail.to);
    mail.to = recipients.waiting();
    if (mail.to.empty()) co_return Outcome{};
    const auto reply = co_await sender_.send(mail, deadline);
    const auto outcome = outcome_of_mail(reply);
    if (!outcome.delivered() && (reply.code < 400 || is_login_error(reply))) co_return outcome;
    const auto tried = mail.to;
    for (const auto& recipient : tried) {
      if (outcome.delivered() || tried.size() == 1) {
        recipients.record(recipient, outcome);
        continue;
      }
      mail.to = {recipient};
      const auto single = co_await sender_.send(mail, deadline);
      recipients.record(recipient, outcome_of_mail(single));
    }
    co_return recipients.outcome(outcome.status);
  }

 private:
  net::Mail mail_of(const Notification& notification) const {
    auto mail = mail_through(options_);
    for (const auto& recipient : options_.to) mail.to.push_back(checked_mailbox(recipient).address);
    mail.message = mail_message(options_, notification, dependencies_.external_url,
                                dependencies_.clock.now().wall);
    return mail;
  }

  EmailOptions options_;
  ChannelDependencies dependencies_;
  MailSender sender_;
};

}  // namespace

const config::Schema& EmailOAuth2Options::schema() {
  using T = EmailOAuth2Options;
  using config::field;
  static const auto kSchema = config::Schema::of<T>(
      "Alerts",
      {field("token_url", &T::token_url, "Token endpoint of the issuer. Empty: OAuth2 is not used.")
           .rule(token_url_error),
       field("client_id", &T::client_id, "ID of the application that is registered there."),
       field("client_secret", &T::client_secret, "Secret of that application.")
           .env_named("SMTP_OAUTH2_CLIENT_SECRET"),
       field("scope", &T::scope,
             "Scope of the token. For Exchange Online: https://outlook.office365.com/.default."),
       field("ca_file", &T::ca_file,
             "CA certificates for verifying the issuer (PEM). Empty: the system's CAs.")});
  return kSchema;
}

std::vector<config::ValidationError> EmailOAuth2Options::check() const {
  std::vector<config::ValidationError> errors;
  if (token_url.empty() && client_id.empty() && client_secret.empty() && scope.empty())
    return errors;
  if (token_url.empty()) errors.push_back({"token_url", "is required for OAuth2"});
  if (client_id.empty()) errors.push_back({"client_id", "is required for OAuth2"});
  if (client_secret.empty()) errors.push_back({"client_secret", "is required for OAuth2"});
  return errors;
}

const config::Schema& EmailOptions::schema() {
  using T = EmailOptions;
  using config::field;
  static const auto kSchema = channel_schema<T>(
      "Send alerts by email.",
      {field("smtp_server", &T::smtp_server, "Mail server: `host` or `host:port`.")
           .rule(server_error),
       field("smtp_port", &T::smtp_port, "Port of the mail server, unless `smtp_server` has one.")
           .min(1),
       field("tls", &T::tls,
             "auto: implicit TLS on port 465, STARTTLS on other ports; the server must support it. "
             "none: no encryption."),
       field("ca_file", &T::ca_file,
             "CA certificates for verifying the server (PEM). Empty: the system's CAs."),
       field("insecure_skip_verify", &T::insecure_skip_verify,
             "Accept any certificate. Only for tests."),
       field("auth", &T::auth, "Login mechanism; auto: the best one that the server supports."),
       field("username", &T::username, "User name for the mail server. Empty: no login."),
       field("password", &T::password, "Password of that user.").env_named("SMTP_PASSWORD"),
       field("oauth2", &T::oauth2,
             "Log in as `username` with an OAuth2 access token (XOAUTH2) instead of a password."),
       field("hello", &T::hello, "Host name to send in EHLO. Empty: this host's full name.")
           .rule(host_error),
       field("from", &T::from,
             "Address of the sender: `etcd-monitor@example.com`, or `etcd monitor "
             "<etcd-monitor@example.com>`.")
           .rule(address_error),
       field("to", &T::to, "Addresses of the recipients.").rule(recipient_error)});
  return kSchema;
}

std::vector<config::ValidationError> EmailOptions::check() const {
  auto errors = check_required(
      enabled, {{"smtp_server", smtp_server.empty()}, {"from", from.empty()}, {"to", to.empty()}});
  if (username.empty() && !password.empty()) errors.push_back({"password", "needs `username`"});
  if (!username.empty() && tls == EmailTls::kNone)
    errors.push_back({"tls", "a password is never sent unencrypted: use starttls or implicit"});
  if (!oauth2.is_set()) return errors;
  if (username.empty()) errors.push_back({"username", "is required with `oauth2`: the mailbox"});
  if (!password.empty()) errors.push_back({"password", "set either `password` or `oauth2`"});
  if (auth != EmailAuth::kAuto) errors.push_back({"auth", "must be auto with `oauth2`"});
  return errors;
}

std::string email_warning(const EmailOptions& options) {
  const auto server = parse_mail_server(options.smtp_server, options.smtp_port);
  if (options.password.empty() || !server || to_lower(server->host) != "smtp.office365.com")
    return {};
  return "Exchange Online is turning off password authentication: use `oauth2` instead";
}

std::string mail_message(const EmailOptions& options, const Notification& notification,
                         std::string_view external_url, WallTime now) {
  const MailDocument document{.id = message_id(notification),
                              .subject = title(notification),
                              .text = plain_text(notification, external_url),
                              .html = mail_html(notification, external_url)};
  const auto more = fmt::format(
      "In-Reply-To: {0}\r\nReferences: {0}\r\nAuto-Submitted: auto-generated\r\n"
      "X-Etcd-Monitor-Dedup-Key: {1}\r\n",
      thread_id(notification), notification.dedup_key);
  return mail_headers(options, options.to, document, more, now) + mail_body(document);
}

Outcome outcome_of_mail(const net::MailReply& reply) {
  if (reply.ok) return {.status = reply.code};
  const bool final = reply.code >= 500 && !is_login_error(reply);
  return {.kind = final ? Outcome::Kind::kRejected : Outcome::Kind::kRetry,
          .status = reply.code,
          .why = reply.error.message};
}

std::unique_ptr<Channel> make_email(const EmailOptions& options,
                                    const ChannelDependencies& dependencies) {
  return std::make_unique<Email>(options, dependencies);
}

}  // namespace etcdmon::notify
