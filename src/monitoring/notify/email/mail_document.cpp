#include "notify/email/mail_document.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/base64.hpp"
#include "net/http_server_message.hpp"
#include "notify/email/mailbox.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

constexpr std::uint16_t kImplicitTlsPort = 465;
constexpr std::size_t kLongestSubject = 250;

// In lines of 76 characters, the longest that MIME allows.
std::string base64_lines(std::string_view text) {
  constexpr std::size_t kWidth = 76;
  const auto encoded = encode_base64(text, Base64::kPadded);
  std::string lines;
  for (std::size_t i = 0; i < encoded.size(); i += kWidth)
    lines += encoded.substr(i, kWidth) + "\r\n";
  return lines;
}

// Mail has the date of HTTP, with a numeric zone (RFC 5322).
std::string date_text(WallTime now) {
  auto date = net::to_http_date(now);
  return date.replace(date.rfind(' ') + 1, std::string::npos, "+0000");
}

net::SmtpSecurity security_of(EmailTls tls, std::uint16_t port) {
  switch (tls) {
    case EmailTls::kAuto:
      return port == kImplicitTlsPort ? net::SmtpSecurity::kImplicit : net::SmtpSecurity::kStartTls;
    case EmailTls::kStartTls:
      return net::SmtpSecurity::kStartTls;
    case EmailTls::kImplicit:
      return net::SmtpSecurity::kImplicit;
    case EmailTls::kNone:
      return net::SmtpSecurity::kNone;
  }
  return net::SmtpSecurity::kStartTls;
}

}  // namespace

std::optional<MailServer> parse_mail_server(std::string_view text, std::uint16_t port) {
  auto host = text;
  const auto colon = text.rfind(':');
  if (colon != std::string_view::npos &&
      (std::ranges::count(text, ':') == 1 || text.substr(0, colon).ends_with(']'))) {
    host = text.substr(0, colon);
    const auto* const end = text.data() + text.size();
    const auto [last, error] = std::from_chars(text.data() + colon + 1, end, port);
    if (error != std::errc{} || last != end || port == 0) return std::nullopt;
  }
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (host.empty() || host.find_first_of(" \t\r\n/@[]") != std::string_view::npos)
    return std::nullopt;
  return MailServer{std::string(host), port};
}

net::Mail mail_through(const EmailOptions& options) {
  const auto server =
      parse_mail_server(options.smtp_server, options.smtp_port).value_or(MailServer());
  constexpr std::array kAuth = {"", "PLAIN", "LOGIN"};
  net::Mail mail{.server = server.host,
                 .port = server.port,
                 .security = security_of(options.tls, server.port),
                 .user = options.username,
                 .password = options.password,
                 .auth = kAuth.at(static_cast<std::size_t>(options.auth)),
                 .hello = options.hello,
                 .from = checked_mailbox(options.from).address};
  mail.tls.ca_file = options.ca_file;
  mail.tls.insecure_skip_verify = options.insecure_skip_verify;
  return mail;
}

std::string mail_headers(const EmailOptions& options, const std::vector<std::string>& to,
                         const MailDocument& document, std::string_view more, WallTime now) {
  auto sender = checked_mailbox(options.from);
  if (sender.name.empty()) sender.name = "etcd-monitor";
  std::vector<std::string> recipients;
  for (const auto& recipient : to) recipients.push_back(to_header(checked_mailbox(recipient)));
  return fmt::format(
      "From: {}\r\nTo: {}\r\nSubject: {}\r\nDate: {}\r\nMessage-ID: <{}@etcd-monitor>\r\n{}",
      to_header(sender), fmt::join(recipients, ",\r\n "),
      header_text(truncated(document.subject, kLongestSubject)), date_text(now), document.id, more);
}

std::string mail_body(const MailDocument& document) {
  const auto boundary = fmt::format("=_{}", document.id);
  const auto part = [&boundary](std::string_view type, std::string_view text) {
    return fmt::format(
        "--{}\r\nContent-Type: {}; charset=UTF-8\r\nContent-Transfer-Encoding: base64\r\n\r\n{}",
        boundary, type, base64_lines(text));
  };
  return fmt::format(
      "MIME-Version: 1.0\r\nContent-Type: multipart/alternative; boundary=\"{0}\"\r\n\r\n"
      "{1}{2}--{0}--\r\n",
      boundary, part("text/plain", document.text), part("text/html", document.html));
}

net::Mail to_mail(const EmailOptions& options, const std::vector<std::string>& to,
                  const MailDocument& document, WallTime now) {
  auto mail = mail_through(options);
  for (const auto& recipient : to) mail.to.push_back(checked_mailbox(recipient).address);
  mail.message = mail_headers(options, to, document, "Auto-Submitted: auto-generated\r\n", now) +
                 mail_body(document);
  return mail;
}

}  // namespace etcdmon::notify
