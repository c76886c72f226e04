// notify/markup.hpp: lays out the parts of a message as text, with the markup of a service: pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "notify/text.hpp"

namespace etcdmon::notify {

struct Markup {
  using Function = std::string (*)(std::string_view text);

  Function text;  ///< escapes what users and servers wrote
  Function bold;  ///< of escaped text
  Function code;  ///< a command on lines of its own; empty: it cannot be shown
  std::string (*link)(std::string_view name, std::string_view url);
  Function detail = text;
  std::string_view between_links = " · ";
};

/// Headline, next step, further alerts and detail, without the small print, in at most `max_size`
/// bytes.
std::string marked_text(MessagePart part, const Markup& markup, std::size_t max_size);

/// Writes `before` and `after` around each of the `special` characters, so that a service shows
/// names as they are. An underscore inside a word, as in names of metrics, formats nothing.
std::string without_formatting(std::string_view text, std::string_view special,
                               std::string_view before, std::string_view after = {});

/// A command between ```, which Slack, Mattermost and Discord show as code. Empty if it contains
/// such a mark itself.
std::string fenced(std::string_view command);

/// "[Runbook](https://…)".
std::string markdown_link(std::string_view name, std::string_view url);
/// "Runbook: https://…".
std::string plain_link(std::string_view name, std::string_view url);
/// False for a URL such as http://monitor:8080. Discord refuses a link to it, and Telegram drops
/// it.
bool has_dotted_host(std::string_view url);

/// The parts as text, without the title.
std::string plain_text(const std::vector<MessagePart>& parts);
/// Title and parts, for mail and services without markup.
std::string plain_text(const model::Notification& notification, std::string_view external_url);

}  // namespace etcdmon::notify
