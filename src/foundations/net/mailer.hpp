// net/mailer.hpp: outgoing mail by SMTP.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"
#include "net/outbound_transport.hpp"
#include "net/tls.hpp"
#include "net/transfer_trace.hpp"

namespace etcdmon::net {

enum class SmtpSecurity : std::uint8_t {
  kStartTls,  ///< required: an error if the server does not offer it
  kImplicit,  ///< TLS from the first byte
  kNone,
};

struct Mail {
  std::string server;
  std::uint16_t port = 587;
  SmtpSecurity security = SmtpSecurity::kStartTls;
  TlsOptions tls{};
  std::string user{};  ///< empty: no login
  Secret password{};
  Secret access_token{};  ///< of OAuth2, instead of the password
  std::string auth{};   ///< "PLAIN", "LOGIN", "XOAUTH2"; empty: the best one that the server offers
  std::string hello{};  ///< name in EHLO; empty: this host's
  std::string from{};
  std::vector<std::string> to{};
  std::string message{};  ///< header and body, with CRLF
};

struct MailReply {
  int code = 0;     ///< the server's last reply; 0: there was none
  bool ok = false;  ///< the server accepted the mail for all recipients
  Error error{};    ///< valid unless ok
};

/// Threads:  the loop only. Cancel: ends at once; the server may have accepted the mail.
class Mailer {
 public:
  /// `steps` as for HttpClient.
  explicit Mailer(OutboundTransport& outbound, TransferTrace* steps = nullptr)
      : outbound_(outbound), steps_(steps) {}

  /// If the server refuses one recipient, no recipient gets the mail.
  Task<MailReply> send(Mail mail, Deadline deadline);

 private:
  OutboundTransport& outbound_;
  TransferTrace* steps_;
};

}  // namespace etcdmon::net
