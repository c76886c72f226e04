// notify/email/email.hpp: sends alerts as mail, by SMTP.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/secret.hpp"
#include "net/mailer.hpp"
#include "notify/channel.hpp"
#include "notify/common_options.hpp"

namespace etcdmon::notify {

enum class EmailTls : std::uint8_t { kAuto, kStartTls, kImplicit, kNone };
enum class EmailAuth : std::uint8_t { kAuto, kPlain, kLogin };

/// The client credentials grant of OAuth2, for a login with XOAUTH2.
struct EmailOAuth2Options {
  std::string token_url;
  std::string client_id;
  Secret client_secret;
  std::string scope;
  std::string ca_file;

  bool is_set() const { return !token_url.empty(); }
  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

struct EmailOptions : CommonOptions {
  std::string smtp_server;
  std::uint16_t smtp_port = 587;
  EmailTls tls = EmailTls::kAuto;
  std::string ca_file;
  bool insecure_skip_verify = false;
  EmailAuth auth = EmailAuth::kAuto;
  std::string username;
  Secret password;
  EmailOAuth2Options oauth2;
  std::string hello;
  std::string from;  ///< see parse_mailbox()
  std::vector<std::string> to;

  EmailOptions() { timeout = std::chrono::seconds(30); }
  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

/// What works today but is about to stop working; empty: nothing.
std::string email_warning(const EmailOptions& options);

/// If the server refuses some recipients, the others receive the mail once, temporary refusals are
/// tried again, and permanent ones are reported.
std::unique_ptr<Channel> make_email(const EmailOptions& options,
                                    const ChannelDependencies& dependencies);

/// The whole message (RFC 5322 with MIME), as text and as HTML. Its headers let mail programs show
/// all messages of a group as one thread.
std::string mail_message(const EmailOptions& options, const model::Notification& notification,
                         std::string_view external_url, WallTime now);

/// 4xx replies and a refused login are tried again, other 5xx replies are final.
Outcome outcome_of_mail(const net::MailReply& reply);

}  // namespace etcdmon::notify
