// notify/text.hpp: what a notification says, in the words that all channels share: pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/notification.hpp"
#include "notify/notified_incident.hpp"

namespace etcdmon::notify {

/// What a phone shows on its lock screen: "CRITICAL: s3 of shop is down. …", "Resolved: s3 of shop
/// is responding again. It was down for 3 min 40 s.", "Worse: …", "Acknowledged by ann: …".
std::string title(const model::Notification& notification);

/// No user has to act on acknowledgements and info alerts, so they make no sound.
bool is_silent(const model::Notification& notification);

/// Decides the colour of a part.
enum class Tone : std::uint8_t { kGood, kInfo, kWarning, kCritical };
/// "#b4200e".
std::string_view html_colour(Tone tone);

/// The rule of test messages.
inline constexpr std::string_view kTestRule = "TestAlert";

struct Link {
  std::string_view name;
  std::string url;
};

/// One incident, or one cluster of a digest. Empty texts are left out.
struct MessagePart {
  std::string headline;           ///< empty in the first part, which the title describes
  model::Advice next;             ///< what to do
  std::string dashboard;          ///< URL of its page in the dashboard
  std::string runbook;            ///< URL, or the command that prints it
  std::string list_title;         ///< "Also:", or the name of a cluster
  std::vector<std::string> list;  ///< further alerts
  std::string detail;
  std::string rules;  ///< names of the rules, and the place: "MemberUnreachable · shop/s3"
  std::optional<WallTime> started_at{};
  Tone tone = Tone::kInfo;
};

/// The parts below the title, with at most about `max_size` bytes. What matters least is left out
/// first. A command is complete or missing.
std::vector<MessagePart> parts_of(const model::Notification& notification,
                                  std::string_view external_url, std::size_t max_size);
MessagePart part_of(const NotifiedIncident& incident, std::string_view external_url);
/// The dashboard and the runbook, if they have URLs.
std::vector<Link> links_of(const MessagePart& part);
/// Removes the text that matters least: the detail, the list, what follows the command, and then
/// the command. False: none of them is left.
bool shorten(MessagePart& part);
/// Removes what follows the command: its sentence means nothing without its own command.
void drop_then(model::Advice& next);

/// "MemberUnreachable · shop/s3 · since 2026-11-25 11:55 UTC"; "began …" once it is resolved.
using TimeText = std::string (*)(WallTime);
std::string utc_text(WallTime time);
std::string small_print(const MessagePart& part, TimeText time_text = &utc_text);

/// "s3 of shop is down. …"; with the place if the summary does not name the cluster.
std::string sentence_of(const model::NotifiedAlert& alert);
/// The same as the title of a message, which must not name another member than the text blames.
std::string title_of(const model::NotifiedAlert& alert);
/// "CRITICAL", "Warning", "Info".
std::string_view label_of(model::Severity severity);

/// The runbook's URL: a path is taken as one below `external_url`, and stays a path without that.
std::string runbook_link(const model::NotifiedAlert& alert, std::string_view external_url);
/// The URL of the page of its incident in the dashboard; empty without `external_url`.
std::string dashboard_link(const model::NotifiedAlert& alert, std::string_view external_url);
bool is_url(std::string_view link);

/// "prod-a/infra1", or the cluster alone.
std::string location_of(const model::NotifiedAlert& alert);

/// The annotations that Alertmanager and its receivers expect: summary, description, runbook_url;
/// and next_step.
std::map<std::string, std::string> annotations_of(const model::NotifiedAlert& alert,
                                                  std::string_view external_url);

/// Applies `change` to all texts that users and servers wrote: names, summaries, comments, labels.
/// Details, commands and annotations may have several lines, which are changed one by one.
using TextChange = std::string (*)(std::string_view text);
model::NotifiedAlert with_texts(model::NotifiedAlert alert, TextChange change);
model::Notification with_texts(model::Notification notification, TextChange change);

/// For services that look for mentions and links in every text: an invisible character prevents
/// "@channel", "<!here>" and "[text](url)".
std::string without_mentions(std::string_view text);

/// At most `limit` bytes, cut between UTF-8 characters; "…" marks the cut.
std::string truncated(std::string text, std::size_t limit);
/// The sentences of `text` that fit into `limit` bytes, and the rest. If the first one does not
/// fit: its truncated form, and the whole text.
std::pair<std::string, std::string> split_sentences(const std::string& text, std::size_t limit);

}  // namespace etcdmon::notify
