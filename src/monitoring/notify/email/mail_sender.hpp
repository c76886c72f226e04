// notify/email/mail_sender.hpp: sends mail, with an OAuth2 access token if one is needed.
#pragma once

#include <utility>

#include "net/http_client.hpp"
#include "net/mailer.hpp"
#include "notify/email/email.hpp"

namespace etcdmon::notify {

struct AccessToken {
  Secret value{};
  Duration lifetime{0};  ///< 0: the issuer did not say
};
/// Reads the answer of a token endpoint (RFC 6749, section 5). Errors: kUnauthenticated, with the
/// issuer's reason unless that quotes `client_secret`.
Result<AccessToken> parse_access_token(const net::HttpReply& reply, const Secret& client_secret);

/// Uses a token until shortly before it expires, or until the server refuses it.
///
/// Threads:  the loop only.
/// Lifetime: must outlive its coroutines; the references outlive it.
class MailSender {
 public:
  MailSender(EmailOAuth2Options oauth2, net::HttpClient& http, net::Mailer& mailer,
             const Clock& clock)
      : oauth2_(std::move(oauth2)), http_(http), mailer_(mailer), clock_(clock) {}

  /// Without a token, the reply has no code, and the error says why.
  Task<net::MailReply> send(net::Mail mail, Deadline deadline);

 private:
  Task<Result<void>> renew_token(Deadline deadline);

  EmailOAuth2Options oauth2_;
  net::HttpClient& http_;
  net::Mailer& mailer_;
  const Clock& clock_;
  Secret token_;
  SteadyTime renew_at_{};
};

}  // namespace etcdmon::notify
