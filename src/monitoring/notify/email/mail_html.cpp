#include "notify/email/mail_html.hpp"

#include <fmt/format.h>

#include "base/html_text.hpp"
#include "notify/markup.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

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
