#include "notify/markup.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "base/url.hpp"

namespace etcdmon::notify {

namespace {

// Of a detail too, so that none of its lines looks like another alert.
std::string indented(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto line = text.substr(0, text.find('\n'));
    out += fmt::format("{}  {}", out.empty() ? "" : "\n", line);
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return out;
}

constexpr Markup kPlain{.text = [](std::string_view text) { return std::string(text); },
                        .bold = [](std::string_view text) { return std::string(text); },
                        .code = &indented,
                        .link = &plain_link,
                        .detail = &indented,
                        .between_links = "\n"};

void add_line(std::string& text, std::string_view line) {
  if (!line.empty()) text += fmt::format("{}{}", text.empty() ? "" : "\n", line);
}

std::string step_text(const MessagePart& part, const Markup& markup) {
  const auto& next = part.next;
  auto text = markup.text(next.text);
  if (const auto code = markup.code(next.command); !next.command.empty() && !code.empty()) {
    add_line(text, markup.text(next.lead_in()) + ":");
    add_line(text, code);
    if (!next.touches.empty())
      add_line(text, fmt::format("This changes {}.", markup.text(next.touches)));
  }
  add_line(text, markup.text(next.then));
  if (!next.then_command.empty()) add_line(text, markup.code(next.then_command));
  std::string links;
  for (const auto& [name, url] : links_of(part))
    links += fmt::format("{}{}", links.empty() ? "" : markup.between_links, markup.link(name, url));
  add_line(text, links);
  if (!part.runbook.empty() && !is_url(part.runbook))
    add_line(text, plain_link("Runbook", markup.text(part.runbook)));
  return text;
}

std::string laid_out(const MessagePart& part, const Markup& markup) {
  auto list = markup.text(part.list_title);
  for (const auto& entry : part.list) add_line(list, fmt::format("• {}", markup.text(entry)));
  std::string text;
  for (const auto& paragraph :
       {part.headline.empty() ? std::string() : markup.bold(markup.text(part.headline)),
        step_text(part, markup), list, markup.detail(part.detail)}) {
    if (!paragraph.empty()) text += (text.empty() ? "" : "\n\n") + paragraph;
  }
  return text;
}

}  // namespace

std::string marked_text(MessagePart part, const Markup& markup, std::size_t max_size) {
  auto text = laid_out(part, markup);
  while (text.size() > max_size && shorten(part)) text = laid_out(part, markup);
  return truncated(std::move(text), max_size);
}

std::string without_formatting(std::string_view text, std::string_view special,
                               std::string_view before, std::string_view after) {
  const auto is_letter = [&](std::size_t i) {
    return i < text.size() && std::isalnum(static_cast<unsigned char>(text[i])) != 0;
  };
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_in_word = i > 0 && is_letter(i - 1) && is_letter(i + 1);
    const bool formats =
        text[i] == '_' ? !is_in_word : special.find(text[i]) != std::string_view::npos;
    if (formats) plain += before;
    plain += text[i];
    if (formats) plain += after;
  }
  return plain;
}

std::string fenced(std::string_view command) {
  constexpr std::string_view kFence = "```";
  if (command.find(kFence) != std::string_view::npos) return {};
  return fmt::format("{0}\n{1}\n{0}", kFence, command);
}

std::string plain_link(std::string_view name, std::string_view url) {
  return fmt::format("{}: {}", name, url);
}

bool has_dotted_host(std::string_view url) {
  return split_url(url).host.find('.') != std::string_view::npos;
}

std::string markdown_link(std::string_view name, std::string_view url) {
  std::string target;
  for (const char c : url) {
    const bool ends_link = c == '(' || c == ')' || c == ' ';
    target += ends_link ? fmt::format("%{:02X}", c) : std::string(1, c);
  }
  return fmt::format("[{}]({})", name, target);
}

std::string plain_text(const std::vector<MessagePart>& parts) {
  std::string text;
  for (const auto& part : parts) {
    for (const auto& paragraph : {laid_out(part, kPlain), small_print(part)}) {
      if (!paragraph.empty()) text += fmt::format("{}{}\n", text.empty() ? "" : "\n", paragraph);
    }
  }
  return text;
}

std::string plain_text(const model::Notification& notification, std::string_view external_url) {
  constexpr std::size_t kMaxSize = 50'000;
  const auto body = plain_text(parts_of(notification, external_url, kMaxSize));
  return fmt::format("{}\n{}{}", title(notification), body.empty() ? "" : "\n", body);
}

}  // namespace etcdmon::notify
