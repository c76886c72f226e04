// notify/email/mail_document.hpp: a mail with a text and an HTML part.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "model/notification.hpp"
#include "net/mailer.hpp"
#include "notify/email/email.hpp"

namespace etcdmon::notify {

struct MailDocument {
  std::string id;  ///< the same for each attempt to send it
  std::string subject;
  std::string text;
  std::string html;
};

struct MailServer {
  std::string host;
  std::uint16_t port = 0;
};
/// Reads "host", "host:25", "::1" or "[::1]:25". `port` applies if the text has none.
/// nullopt: the text is none of these.
std::optional<MailServer> parse_mail_server(std::string_view text, std::uint16_t port);

/// Server, login and sender of the options, without recipients and message.
net::Mail mail_through(const EmailOptions& options);

/// The headers that all mails have, up to `MIME-Version`, with `more` in front of it. `more` has
/// complete lines.
std::string mail_headers(const EmailOptions& options, const std::vector<std::string>& to,
                         const MailDocument& document, std::string_view more, WallTime now);
/// `Content-Type` and the parts.
std::string mail_body(const MailDocument& document);

/// A mail that is no notification.
net::Mail to_mail(const EmailOptions& options, const std::vector<std::string>& to,
                  const MailDocument& document, WallTime now);

/// A notification as the HTML part of a mail. Pure.
/// For phones and wide windows, in light and dark mode. Colours and sizes are also in the elements
/// themselves, for mail programs that ignore style sheets.
std::string mail_html(const model::Notification& notification, std::string_view external_url);

}  // namespace etcdmon::notify
