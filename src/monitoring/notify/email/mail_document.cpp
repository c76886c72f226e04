#include "notify/email/mail_document.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/base64.hpp"
#include "base/html_text.hpp"
#include "net/http_server_message.hpp"
#include "notify/email/mailbox.hpp"
#include "notify/markup.hpp"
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

constexpr std::size_t kMaxPart = 50'000;

constexpr std::string_view kHead = R"(<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta name="viewport" content="width=device-width,initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="supported-color-schemes" content="light dark">
<style>
:root{color-scheme:light dark}
@media (prefers-color-scheme:dark){
.page{background:#0f1317!important;color:#e9ecef!important}
.critical{background:#a32212!important}
.warning{background:#4f3800!important;color:#ffe3a3!important}
.code{background:#181d22!important;color:#e9ecef!important}
.small{color:#8f99a3!important}
.link{color:#7db3ff!important}
}
</style></head>
<body class="page" style="margin:0;background:#ffffff;color:#14181c;font:16px/24px system-ui,-apple-system,'Segoe UI',Roboto,sans-serif">
)";

struct Band {
  std::string_view name;
  std::string_view text_colour;
};

Band band_of(Tone tone) {
  switch (tone) {
    case Tone::kGood:
      return {"good", "#ffffff"};
    case Tone::kInfo:
      return {"info", "#ffffff"};
    case Tone::kWarning:
      return {"warning", "#2a1d00"};
    case Tone::kCritical:
      return {"critical", "#ffffff"};
  }
  return {"critical", "#ffffff"};
}

constexpr Markup kHtmlMarkup{
    .text = &html_escaped,
    .bold = [](std::string_view text) { return fmt::format("<b>{}</b>", text); },
    .code =
        [](std::string_view command) {
          return fmt::format(
              "<div class=\"code\" style=\"margin:4px 0;padding:8px 12px;background:#f4f5f6;"
              "color:#14181c;font:14px/20px ui-monospace,Menlo,Consolas,monospace;"
              "overflow-wrap:anywhere;word-break:break-word\">{}</div>",
              html_escaped(command));
        },
    .link =
        [](std::string_view name, std::string_view url) {
          return fmt::format("<a class=\"link\" style=\"color:#0a57c2\" href=\"{}\">{}</a>",
                             html_escaped(url), name);
        }};

void replace_all(std::string& text, std::string_view from, std::string_view to) {
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
}

// A block has line breaks of its own before and after it.
std::string with_line_breaks(std::string text) {
  replace_all(text, "\n<div", "<div");
  replace_all(text, "</div>\n", "</div>");
  replace_all(text, "\n", "<br>\n");
  return text;
}

// A table, because some mail programs ignore the padding of other elements.
std::string section_of(std::string_view heading, std::string_view size, const MessagePart& part) {
  const auto [name, text_colour] = band_of(part.tone);
  const auto text = with_line_breaks(marked_text(part, kHtmlMarkup, kMaxPart));
  auto band = heading.empty()
                  ? std::string()
                  : fmt::format(
                        "<tr><td class=\"{}\" style=\"background:{};color:{};"
                        "font-size:{};font-weight:bold\">{}</td></tr>\n",
                        name, html_colour(part.tone), text_colour, size, html_escaped(heading));
  auto small = html_escaped(small_print(part));
  if (!small.empty()) {
    small = fmt::format(
        "{}<div class=\"small\" style=\"color:#626c76;font-size:13px;line-height:20px\">{}</div>",
        text.empty() ? "" : "<br><br>\n", small);
  }
  return fmt::format(
      "<table role=\"presentation\" cellpadding=\"16\" cellspacing=\"0\" width=\"100%\" "
      "style=\"max-width:640px\">\n{}<tr><td>{}{}</td></tr></table>\n",
      band, text, small);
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

std::string mail_html(const model::Notification& notification, std::string_view external_url) {
  std::string html(kHead);
  auto parts = parts_of(notification, external_url, kMaxPart);
  // Lists of mails show it behind the subject, which is the title.
  if (!parts.empty() && !parts.front().next.text.empty())
    html += fmt::format("<div style=\"display:none;max-height:0;overflow:hidden\">{}</div>\n",
                        html_escaped(parts.front().next.text));
  std::string heading = title(notification);
  std::string_view size = "20px";
  for (auto& part : parts) {
    if (heading.empty()) std::swap(heading, part.headline);
    html += section_of(heading, size, part);
    heading.clear();
    size = "16px";
  }
  return html + "</body></html>\n";
}

}  // namespace etcdmon::notify
