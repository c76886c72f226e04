#include "notify/text.hpp"

#include <algorithm>
#include <cctype>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/words/runbooks/runbooks.hpp"
#include "base/units.hpp"
#include "base/url.hpp"
#include "model/texts.hpp"
#include "net/percent_encoding.hpp"
#include "notify/registry.hpp"

namespace etcdmon::notify {

namespace {

using model::Notification;
using model::NotificationKind;
using model::NotifiedAlert;

constexpr std::size_t kMaxSummary = 500;
constexpr std::size_t kMaxStep = 400;
constexpr std::size_t kMaxCommand = 1'500;
constexpr std::size_t kMaxName = 100;
constexpr std::size_t kMaxLink = 500;
constexpr std::size_t kMaxDetail = 600;
constexpr std::size_t kMaxListed = 5;
constexpr std::size_t kMaxListedText = 200;
constexpr std::size_t kMaxDigestList = 20;  // for each cluster
constexpr std::size_t kMaxRules = 4;
constexpr std::size_t kMaxRulesText = 200;
constexpr std::size_t kMaxTitle = 1'000;
constexpr std::size_t kMaxParts = 9;  // Discord takes ten; the last one is "And 5 more."

std::string upper(std::string_view text) {
  std::string out(text);
  std::ranges::transform(out, out.begin(),
                         [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  return out;
}

// "a", "a and b", "a, b and 3 more".
std::string joined(const std::vector<std::string>& names, std::size_t max_names) {
  if (names.size() > max_names) {
    return fmt::format("{} and {} more",
                       fmt::join(names.begin(), names.begin() + static_cast<long>(max_names), ", "),
                       names.size() - max_names);
  }
  if (names.size() < 2) return names.empty() ? std::string() : names.front();
  return fmt::format("{} and {}", fmt::join(names.begin(), names.end() - 1, ", "), names.back());
}

void append_sentence(std::string& text, std::string sentence) {
  if (sentence.empty()) return;
  sentence.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(sentence.front())));
  if (!sentence.ends_with('.')) sentence += '.';
  if (!text.empty() && !text.ends_with('.') && !text.ends_with("…")) text += '.';
  text += (text.empty() ? "" : " ") + sentence;
}

void limit_list(std::vector<std::string>& list, std::size_t max_entries) {
  if (list.size() <= max_entries) return;
  const auto more = list.size() - max_entries;
  list.resize(max_entries);
  list.push_back(fmt::format("and {} more", more));
}

Tone tone_of(model::Severity severity) {
  switch (severity) {
    case model::Severity::kInfo:
      return Tone::kInfo;
    case model::Severity::kWarning:
      return Tone::kWarning;
    case model::Severity::kCritical:
      return Tone::kCritical;
  }
  return Tone::kCritical;
}

std::string state_of(const NotifiedIncident& incident) {
  if (incident.resolved() || incident.begins_with_end()) return "Resolved";
  const auto users = incident.acknowledged_by();
  return users.empty() ? std::string(label_of(incident.severity()))
                       : "Acknowledged by " + joined(users, 3);
}

// What is new about the incident: its state, unless the message has another reason.
std::string news_of(const Notification& notification, const NotifiedIncident& incident) {
  if (incident.resolved() || !incident.acknowledged_by().empty()) return state_of(incident);
  switch (notification.kind) {
    case NotificationKind::kRepeat:
      return fmt::format("Reminder ({})",
                         coarse_duration(notification.created_at - incident.started_at()));
    case NotificationKind::kEscalated:
      return "Escalated";
    default:
      break;
  }
  return state_of(incident);
}

std::string digest_title(const Notification& notification) {
  std::set<std::string> clusters;
  for (const auto& alert : notification.alerts) clusters.insert(alert.cluster);
  const auto count = notification.alerts.size();
  return fmt::format("Daily summary: {} {} about {}.", count, count == 1 ? "note" : "notes",
                     joined({clusters.begin(), clusters.end()}, 3));
}

std::string url_below(std::string_view external_url, std::string_view path) {
  if (external_url.empty()) return {};
  return fmt::format("{}{}{}", external_url, external_url.ends_with('/') ? "" : "/", path);
}

std::vector<MessagePart> digest_parts(const Notification& notification,
                                      std::string_view external_url) {
  std::map<std::string, MessagePart> clusters;
  for (const auto& alert : notification.alerts) {
    auto& part = clusters[alert.cluster];
    part.list_title = alert.cluster;
    part.list.push_back(truncated(alert.summary, kMaxListedText));
  }
  std::vector<MessagePart> parts;
  for (auto& [name, part] : clusters) {
    limit_list(part.list, kMaxDigestList);
    parts.push_back(std::move(part));
  }
  if (!parts.empty()) parts.front().dashboard = url_below(external_url, "ui/alerts");
  return parts;
}

bool has_own_title(const NotifiedAlert& alert) {
  return !alert.resolved && !alert.next.title.empty();
}

std::string headline_of(std::string_view state, const NotifiedIncident& incident) {
  auto sentence =
      title_of(incident.begins_with_end() ? *incident.alerts.front() : incident.cause());
  // "Resolved after 3 min: …" of a user's rule.
  if (sentence.starts_with(state)) return sentence;
  if (sentence.starts_with("The ")) sentence.front() = 't';
  return fmt::format("{}: {}", state, sentence);
}

// Each sentence once. A message about an end lists only what has ended.
std::vector<std::string> further_alerts(const NotifiedIncident& incident) {
  const auto& first = *incident.alerts.front();
  std::set<std::string> known{sentence_of(first)};
  std::vector<std::string> texts;
  for (const auto* alert : incident.alerts) {
    if (alert->is_implied || alert->resolved != first.resolved) continue;
    if (auto text = sentence_of(*alert); known.insert(text).second)
      texts.push_back(truncated(std::move(text), kMaxListedText));
  }
  limit_list(texts, kMaxListed);
  return texts;
}

std::string rules_of(const NotifiedIncident& incident) {
  std::vector<std::string> rules;
  for (const auto* alert : incident.alerts) {
    if (std::ranges::find(rules, alert->rule) == rules.end()) rules.push_back(alert->rule);
  }
  return joined(rules, kMaxRules);
}

model::Advice shortened(model::Advice next) {
  next.text = truncated(std::move(next.text), kMaxStep);
  next.host = truncated(std::move(next.host), kMaxName);
  next.touches = truncated(std::move(next.touches), kMaxStep);
  // Part of a command could do something else.
  if (next.command.size() > kMaxCommand) next.command.clear();
  next.where = truncated(std::move(next.where), kMaxStep);
  next.then = truncated(std::move(next.then), kMaxStep);
  if (next.then_command.size() > kMaxCommand) drop_then(next);
  return next;
}

std::size_t size_of(const MessagePart& part) {
  const auto& next = part.next;
  std::size_t size = 0;
  for (const auto* text : {&part.headline, &next.text, &next.host, &next.command, &next.touches,
                           &next.where, &next.then, &next.then_command, &part.dashboard,
                           &part.runbook, &part.list_title, &part.detail, &part.rules})
    size += text->size();
  for (const auto& text : part.list) size += text.size();
  return size;
}

// Removes the last parts until the others fit, and says how many are missing.
void fit(std::vector<MessagePart>& parts, std::size_t max_size) {
  std::size_t kept = 0;
  for (; kept < std::min(parts.size(), kMaxParts); ++kept) {
    while (size_of(parts[kept]) > max_size && shorten(parts[kept])) {
    }
    const auto size = size_of(parts[kept]);
    if (size > max_size && kept > 0) break;
    max_size -= std::min(max_size, size);
  }
  if (kept == parts.size()) return;
  const auto missing = parts.size() - kept;
  parts.resize(kept);
  parts.push_back({.headline = fmt::format("And {} more.", missing)});
}

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    lines.push_back(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(lines.back().size() + 1, text.size()));
  }
  return lines;
}

std::string changed_lines(std::string_view text, TextChange change) {
  std::string out;
  for (const auto line : lines_of(text)) {
    if (line.data() != text.data()) out += '\n';
    out += change(line);
  }
  return out;
}

}  // namespace

std::string location_of(const NotifiedAlert& alert) {
  return alert.subject.empty() ? alert.cluster : fmt::format("{}/{}", alert.cluster, alert.subject);
}

std::string_view label_of(model::Severity severity) {
  switch (severity) {
    case model::Severity::kInfo:
      return "Info";
    case model::Severity::kWarning:
      return "Warning";
    case model::Severity::kCritical:
      return "CRITICAL";
  }
  return "CRITICAL";
}

std::string_view html_colour(Tone tone) {
  switch (tone) {
    case Tone::kGood:
      return "#13733a";
    case Tone::kInfo:
      return "#0a57c2";
    case Tone::kWarning:
      return "#ffcf4a";
    case Tone::kCritical:
      return "#b4200e";
  }
  return "#b4200e";
}

std::string sentence_of(const NotifiedAlert& alert) {
  auto text = truncated(alert.summary.empty() ? alert.rule : alert.summary, kMaxSummary);
  if (alert.cluster.empty() || model::find_word(text, alert.cluster) != std::string_view::npos)
    return text;
  const bool has_full_stop = text.ends_with('.');
  if (has_full_stop) text.pop_back();
  return fmt::format("{} ({}){}", text, truncated(location_of(alert), kMaxName),
                     has_full_stop ? "." : "");
}

std::string title_of(const NotifiedAlert& alert) {
  return has_own_title(alert) ? truncated(alert.next.title, kMaxSummary) : sentence_of(alert);
}

std::string title(const Notification& notification) {
  if (notification.alerts.empty()) return std::string(model::name_of(notification.status));
  if (notification.kind == NotificationKind::kDigest) return digest_title(notification);
  if (notification.kind == NotificationKind::kTest)
    return "Test: " + truncated(notification.alerts.front().summary, kMaxSummary);
  const auto incidents = incidents_of(notification);
  const auto& first = incidents.front();
  const auto similar = std::ranges::count(incidents, first.resolved(), &NotifiedIncident::resolved);
  auto state = news_of(notification, first);
  if (similar > 1) state += fmt::format(" ({} problems)", similar);
  const auto& remains = notification.remains;
  const auto known =
      remains.begin() + static_cast<long>(std::min(notification.leading_remains, remains.size()));
  std::vector<std::string> sentences(remains.begin(), known);
  sentences.push_back(headline_of(state, first));
  sentences.insert(sentences.end(), known, remains.end());
  auto text = fmt::format("{}", fmt::join(sentences, " "));
  const bool is_acknowledgement = notification.status == model::NotificationStatus::kAcknowledged;
  if (!is_acknowledgement) append_sentence(text, notification.reason);
  return truncated(std::move(text), kMaxTitle);
}

bool is_silent(const Notification& notification) {
  return notification.status == model::NotificationStatus::kAcknowledged ||
         severity_of(notification) == model::Severity::kInfo;
}

MessagePart part_of(const NotifiedIncident& incident, std::string_view external_url) {
  const auto& cause = incident.cause();
  MessagePart part{.rules = fmt::format("{} · {}", truncated(rules_of(incident), kMaxRulesText),
                                        truncated(location_of(cause), kMaxName)),
                   .started_at = incident.started_at()};
  part.dashboard = dashboard_link(cause, external_url);
  if (part.dashboard.size() > kMaxLink) part.dashboard.clear();
  part.list = further_alerts(incident);
  if (!part.list.empty())
    part.list_title = incident.alerts.front()->resolved ? "Also resolved:" : "Also:";
  if (incident.resolved()) {
    part.tone = Tone::kGood;
    return part;
  }
  part.tone = tone_of(incident.severity());
  part.next = shortened(cause.next);
  part.runbook = alert::runbook_reference(runbook_link(cause, external_url));
  if (part.runbook.size() > kMaxLink) part.runbook.clear();
  // The measurement is not in such a title.
  auto detail = has_own_title(cause) ? cause.summary : std::string();
  if (!detail.empty() && !cause.detail.empty()) detail += ' ';
  part.detail = truncated(detail + cause.detail, kMaxDetail);
  return part;
}

std::vector<Link> links_of(const MessagePart& part) {
  std::vector<Link> links;
  if (is_url(part.dashboard)) links.push_back({"Dashboard", part.dashboard});
  if (is_url(part.runbook)) links.push_back({"Runbook", part.runbook});
  return links;
}

void drop_then(model::Advice& next) {
  next.then.clear();
  next.then_command.clear();
}

bool shorten(MessagePart& part) {
  if (!part.detail.empty()) {
    part.detail.clear();
  } else if (!part.list.empty()) {
    part.list.clear();
    part.list_title.clear();
  } else if (!part.next.then.empty()) {
    drop_then(part.next);
  } else if (!part.next.command.empty()) {
    part.next.command.clear();
  } else {
    return false;
  }
  return true;
}

std::vector<MessagePart> parts_of(const Notification& notification, std::string_view external_url,
                                  std::size_t max_size) {
  std::vector<MessagePart> parts;
  if (notification.kind == NotificationKind::kDigest) {
    parts = digest_parts(notification, external_url);
  } else {
    for (const auto& incident : incidents_of(notification)) {
      auto& part = parts.emplace_back(part_of(incident, external_url));
      if (parts.size() > 1) part.headline = headline_of(state_of(incident), incident);
      if (incident.begins_with_end() && incident.cause().is_implied) {
        part.next = {};
        part.runbook.clear();
        part.detail.clear();
      }
    }
  }
  fit(parts, max_size);
  return parts;
}

std::string utc_text(WallTime time) {
  const auto text = to_rfc3339(std::chrono::floor<std::chrono::minutes>(time));
  return fmt::format("{} {} UTC", text.substr(0, 10), text.substr(11, 5));
}

std::string small_print(const MessagePart& part, TimeText time_text) {
  if (!part.started_at) return part.rules;
  return fmt::format("{} · {} {}", part.rules, part.tone == Tone::kGood ? "began" : "since",
                     time_text(*part.started_at));
}

bool is_url(std::string_view link) {
  // Not "javascript://", which a mail program would run.
  const auto scheme = upper(split_url(link).scheme);
  return scheme == "HTTPS" || scheme == "HTTP";
}

std::string runbook_link(const NotifiedAlert& alert, std::string_view external_url) {
  const auto& runbook = alert.runbook;
  const bool is_path = !runbook.empty() && split_url(runbook).scheme.empty();
  if (!is_path || external_url.empty()) return runbook;
  auto link = url_below(external_url, runbook);
  // The page of a built-in runbook fills these into its commands.
  if (!runbook.starts_with("docs/runbooks/") || !runbook.ends_with(".md")) return link;
  char separator = '?';
  for (const auto& [name, key] :
       {std::pair("cluster", "cluster"), std::pair("member", "member_id")}) {
    const auto label = alert.labels.find(key);
    if (label == alert.labels.end()) break;
    const auto parameter =
        fmt::format("{}{}={}", separator, name, net::percent_encoded(label->second));
    if (link.size() + parameter.size() > kMaxLink) break;
    link += parameter;
    separator = '&';
  }
  return link;
}

std::string dashboard_link(const NotifiedAlert& alert, std::string_view external_url) {
  // Test messages have no page; the settings show the channels.
  const bool has_page = alert.labels.contains("cluster") && alert.rule != kTestRule;
  if (!has_page) return url_below(external_url, "ui/settings");
  return url_below(external_url, alert.incident_id.empty() ? "ui/alerts/" + alert.id
                                                           : "ui/incidents/" + alert.incident_id);
}

std::map<std::string, std::string> annotations_of(const NotifiedAlert& alert,
                                                  std::string_view external_url) {
  auto annotations = alert.annotations;
  const auto add = [&](const char* name, const std::string& text) {
    if (!text.empty()) annotations.try_emplace(name, text);
  };
  annotations.try_emplace("summary", alert.summary);
  add("description", alert.detail);
  add("runbook_url", runbook_link(alert, external_url));
  const auto& next = alert.next;
  auto step = next.text;
  if (!next.command.empty())
    step += fmt::format("{}{}: {}", step.empty() ? "" : " ", next.lead_in(), next.command);
  if (!next.then.empty()) step += "\n" + next.then;
  if (!next.then_command.empty()) step += " " + next.then_command;
  add("next_step", step);
  return annotations;
}

NotifiedAlert with_texts(NotifiedAlert alert, TextChange change) {
  auto& next = alert.next;
  for (auto* text :
       {&alert.cluster, &alert.rule, &alert.subject, &alert.summary, &alert.acknowledged_by,
        &next.text, &next.host, &next.touches, &next.title, &next.where, &next.then})
    *text = change(*text);
  for (auto& [name, text] : alert.labels) text = change(text);
  for (auto* text : {&alert.detail, &next.command, &next.then_command})
    *text = changed_lines(*text, change);
  for (auto& [name, text] : alert.annotations) text = changed_lines(text, change);
  return alert;
}

Notification with_texts(Notification notification, TextChange change) {
  notification.reason = change(notification.reason);
  for (auto& remaining : notification.remains) remaining = change(remaining);
  for (auto& [name, text] : notification.group_labels) text = change(text);
  for (auto& alert : notification.alerts) alert = with_texts(std::move(alert), change);
  return notification;
}

std::string without_mentions(std::string_view text) {
  constexpr std::string_view kInvisible = "\xE2\x80\x8B";  // U+200B, a zero-width space
  const auto is_letter = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    plain += text[i];
    if (i + 1 == text.size()) break;
    const char next = text[i + 1];
    const bool mention = text[i] == '@' && (i == 0 || !is_letter(text[i - 1]));
    const bool command = text[i] == '<' && (is_letter(next) || next == '!' || next == '@');
    const bool link = text[i] == ']' && (next == '(' || next == '[');
    if (mention || command || link) plain += kInvisible;
  }
  return plain;
}

std::string truncated(std::string text, std::size_t limit) {
  constexpr std::string_view kEllipsis = "…";
  if (text.size() <= limit) return text;
  auto keep = limit > kEllipsis.size() ? limit - kEllipsis.size() : 0;
  while (keep > 0 && (static_cast<unsigned char>(text[keep]) & 0xC0U) == 0x80U) --keep;
  text.resize(keep);
  if (limit >= kEllipsis.size()) text += kEllipsis;
  return text;
}

std::pair<std::string, std::string> split_sentences(const std::string& text, std::size_t limit) {
  if (text.size() <= limit) return {text, {}};
  const auto end = text.rfind(". ", limit - 1);
  if (end == std::string::npos) return {truncated(text, limit), text};
  return {text.substr(0, end + 1), text.substr(end + 2)};
}

}  // namespace etcdmon::notify
