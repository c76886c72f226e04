#include "notify/teams/teams.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "notify/detail/json_text.hpp"
#include "notify/http_channel.hpp"
#include "notify/markup.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using detail::Json;

// Teams takes messages of 28 KB; users were refused from 21 KB on.
constexpr std::size_t kMaxCard = 20'000;
constexpr std::size_t kMaxTeamsText = 8'000;  // without JSON

std::string_view style_of(Tone tone) {
  switch (tone) {
    case Tone::kGood:
      return "good";
    case Tone::kInfo:
      return "accent";
    case Tone::kWarning:
      return "warning";
    case Tone::kCritical:
      return "attention";
  }
  return "attention";
}

// A TextBlock would format Markdown, and remove underscores from names.
Json text_block(std::string_view text, Json looks = Json::object()) {
  looks["type"] = "TextRun";
  looks["text"] = text;
  return Json{{"type", "RichTextBlock"}, {"inlines", Json::array({std::move(looks)})}};
}

// Collects the elements of a card. Each line of a text is an element of its own.
class Elements {
 public:
  void add_text(std::string_view text, const Json& looks = Json::object()) {
    while (!text.empty()) {
      const auto line = text.substr(0, text.find('\n'));
      auto block = text_block(line, looks);
      if (!starts_paragraph_) block["spacing"] = "None";
      all_.push_back(std::move(block));
      starts_paragraph_ = false;
      text.remove_prefix(std::min(line.size() + 1, text.size()));
    }
  }
  void add_element(Json element) { all_.push_back(std::move(element)); }
  void start_paragraph() { starts_paragraph_ = true; }
  Json take() { return std::move(all_); }

 private:
  Json all_ = Json::array();
  bool starts_paragraph_ = true;
};

Json container(std::string_view style, Json items) {
  return Json{{"type", "Container"}, {"style", style}, {"items", std::move(items)}};
}

void add_step(Elements& elements, const MessagePart& part) {
  const auto& next = part.next;
  const auto add_command = [&elements](const std::string& text) {
    Elements command;
    command.add_text(text, Json{{"fontType", "Monospace"}});
    elements.add_element(container("emphasis", command.take()));
  };
  elements.add_text(next.text);
  if (!next.command.empty()) {
    elements.add_text(next.lead_in() + ":");
    add_command(next.command);
    if (!next.touches.empty()) elements.add_text(fmt::format("This changes {}.", next.touches));
  }
  elements.add_text(next.then);
  if (!next.then_command.empty()) add_command(next.then_command);
  std::string links;
  for (const auto& [name, url] : links_of(part))
    links += (links.empty() ? "" : " · ") + markdown_link(name, url);
  if (!links.empty()) elements.add_element(Json{{"type", "TextBlock"}, {"text", links}});
  if (!part.runbook.empty() && !is_url(part.runbook))
    elements.add_text(plain_link("Runbook", part.runbook));
}

Json elements_of(const MessagePart& part) {
  Elements elements;
  add_step(elements, part);
  elements.start_paragraph();
  elements.add_text(part.list_title);
  for (const auto& entry : part.list) elements.add_text("• " + entry);
  elements.start_paragraph();
  elements.add_text(part.detail);
  elements.start_paragraph();
  elements.add_text(small_print(part), Json{{"isSubtle", true}, {"size", "Small"}});
  return elements.take();
}

// The title, or the headline of a further part, on its colour.
Json band(std::string_view text, Tone tone) {
  auto element =
      container(style_of(tone), Json::array({text_block(text, Json{{"weight", "Bolder"}})}));
  element["bleed"] = true;
  return element;
}

Json card_body(const model::Notification& notification, std::string_view external_url) {
  Json body = Json::array();
  std::size_t size = 0;
  for (const auto& part : parts_of(notification, external_url, kMaxTeamsText)) {
    Json elements = Json::array();
    if (body.empty()) elements.push_back(band(title(notification), part.tone));
    if (!part.headline.empty()) elements.push_back(band(part.headline, part.tone));
    for (auto& element : elements_of(part)) elements.push_back(std::move(element));
    size += detail::text_of(elements).size();
    if (size > kMaxCard) break;
    for (auto& element : elements) body.push_back(std::move(element));
  }
  return body;
}

}  // namespace

const config::Schema& TeamsOptions::schema() {
  static const auto kSchema = channel_schema<TeamsOptions>(
      "Send alerts to Microsoft Teams.",
      {webhook_url_field<TeamsOptions>("URL of the workflow \"Send webhook alerts to a channel\".",
                                       "TEAMS_WEBHOOK_URL")});
  return kSchema;
}

std::string teams_body(const model::Notification& notification, std::string_view external_url) {
  const Json card{{"$schema", "http://adaptivecards.io/schemas/adaptive-card.json"},
                  {"type", "AdaptiveCard"},
                  {"version", "1.4"},
                  {"msteams", {{"width", "Full"}}},
                  {"body", card_body(notification, external_url)}};
  const Json attachment{{"contentType", "application/vnd.microsoft.card.adaptive"},
                        {"contentUrl", nullptr},
                        {"content", card}};
  return detail::text_of(Json{{"type", "message"}, {"attachments", Json::array({attachment})}});
}

std::unique_ptr<Channel> make_teams(const TeamsOptions& options,
                                    const ChannelDependencies& dependencies) {
  return std::make_unique<HttpChannel>(dependencies, post_json(options.webhook_url, &teams_body));
}

}  // namespace etcdmon::notify
