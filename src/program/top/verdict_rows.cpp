#include "top/verdict_rows.hpp"

#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/printable_text.hpp"
#include "ctl/text/table.hpp"
#include "top/paragraphs.hpp"
#include "top/values.hpp"

namespace etcdmon::top {

namespace {

constexpr int kMaxBlocks = 9;
constexpr std::size_t kSmallHeight = 20;  // below, the members and charts need the rows
constexpr std::size_t kClockMargin = 7;   // "live " before the clock, and a space on each side

Style style_of_band(const Scene& scene) {
  if (scene.age) return Style::kStaleBand;
  switch (scene.cluster.headline.tone) {
    case model::Tone::kWarning:
      return Style::kWarningBand;
    case model::Tone::kCritical:
      return Style::kCriticalBand;
    case model::Tone::kUnknown:
      return Style::kStaleBand;
    case model::Tone::kOk:
    case model::Tone::kNotice:
      break;
  }
  return Style::kPlain;
}

// Before the clock: the longest one that leaves room for the text before `used`.
std::string clock_label(const Quorum& quorum, const Size& size, std::size_t used,
                        std::size_t clock) {
  std::vector<std::string> labels{"live ", ""};
  if (size.is_wide() && quorum.voters > 0)
    labels.insert(labels.begin(),
                  fmt::format("{} of {} up, {} needed   live ", quorum.up + quorum.cut_off,
                              quorum.voters, quorum.voters / 2 + 1));
  const auto fits = [&](const std::string& label) {
    return used + 1 + label.size() + clock < size.width;
  };
  const auto found = std::ranges::find_if(labels, fits);
  // The text has no room in any case.
  return found == labels.end() ? labels.front() : *found;
}

// Returns the column where it begins. `used`: the end of the text before it.
std::size_t put_clock(Row& row, const Scene& scene, const Size& size, const Quorum& quorum,
                      std::size_t used) {
  const auto end = size.width - 1;
  if (scene.age) {
    const auto text = age_text(*scene.age) + " old";
    row.put_right(end, text);
    return end - std::min(end, text.size());
  }
  const auto clock = clock_text(scene.now);
  const auto label = clock_label(quorum, size, used, clock.size());
  row.put_right(end, clock);
  row.put_right(end - std::min(end, clock.size()), label, Style::kLabel);
  return end - std::min(end, clock.size() + label.size());
}

struct FirstRow {
  Row row;
  std::string left_out;  ///< what did not fit
};

FirstRow first_row(const Scene& scene, const Size& size) {
  const auto& cluster = scene.cluster;
  auto text = cluster.headline.text;
  auto impact = cluster.headline.impact;
  if (scene.age) {
    impact = fmt::format("{} ago: {}", age_text(*scene.age), text);
    text = "Status unknown.";
  }
  const bool is_notice = cluster.headline.tone == model::Tone::kNotice;
  const auto style = is_notice ? Style::kWarning : Style::kPlain;
  FirstRow out{.row = Row(size.width), .left_out = {}};
  auto& row = out.row;
  auto at = row.put(1, quorum_bar(cluster.quorum), is_notice ? style : Style::kGood) + 1;
  at = row.put(at, shorten(cluster.name, size.width / 4)) + (size.is_wide() ? 3 : 2);
  if (is_notice) at = row.put(at, sign_of(Tone::kWarning), style);
  // The headline is more important than the clock.
  const bool has_clock =
      at + ctl::display_width(text) + kClockMargin + clock_text(scene.now).size() < size.width;
  const auto used = at + ctl::display_width(text) + 1 + ctl::display_width(impact);
  const auto end = has_clock ? put_clock(row, scene, size, cluster.quorum, used) : size.width;
  const auto room = end > at + 1 ? end - at - 1 : 0;
  row.put(at, shorten(text, room), Style::kStrong);
  const auto after = ctl::display_width(text) + 1;
  if (after + ctl::display_width(impact) <= room)
    row.put(at + after, impact, style);
  else
    out.left_out = std::move(impact);
  if (const auto band = style_of_band(scene); band != Style::kPlain) row.restyle(band);
  return out;
}

void add_text(std::vector<Row>& rows, std::size_t width, std::string_view text, Style style) {
  rows.emplace_back(width).put(1, shorten(text, width - 2), style);
}

// On two rows, where otherwise the facts are: the reason is at the end of the text.
void add_problem(std::vector<Row>& rows, std::size_t width, const std::string& text) {
  const auto lines = wrap(text, width - 2);
  if (lines.size() <= 1) return add_text(rows, width, text, Style::kPlain);
  add_text(rows, width, lines[0], Style::kPlain);
  add_text(rows, width, text.substr(std::min(text.size(), text.find(lines[1]))), Style::kPlain);
}

std::string joined(std::initializer_list<std::string_view> facts) {
  std::vector<std::string_view> known;
  std::ranges::copy_if(facts, std::back_inserter(known),
                       [](std::string_view fact) { return !fact.empty(); });
  return fmt::format("{}", fmt::join(known, " · "));
}

void add_facts(std::vector<Row>& rows, const ClusterFacts& facts, const Size& size) {
  const auto add = [&](const std::string& text, Style style) {
    if (!text.empty()) add_text(rows, size.width, text, style);
  };
  if (size.is_tall() && size.is_wide()) {
    add(joined({facts.leader, facts.version, facts.alarms}), Style::kPlain);
    add(joined({"database " + facts.database, facts.backup, facts.certificates}), Style::kPlain);
    add(facts.read, Style::kLabel);
  } else {
    add(joined({facts.leader, facts.database, facts.backup, facts.certificates}), Style::kPlain);
    add(joined({facts.alarms, facts.read}), Style::kLabel);
  }
  if (size.height >= kSmallHeight) add(facts.monitors, Style::kLabel);
}

std::vector<std::string> lines_of(const std::string& command) {
  std::vector<std::string> out;
  std::string_view rest = command;
  while (!rest.empty()) {
    const auto end = std::min(rest.find('\n'), rest.size());
    out.push_back(printable_line(rest.substr(0, end)));
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return out;
}

// "Slack and PagerDuty were notified."
std::string notified_text(const std::set<std::string>& channels) {
  if (channels.empty()) return {};
  return fmt::format(" {} {} notified.", fmt::join(channels, ", "),
                     channels.size() == 1 ? "was" : "were");
}

// Who works on the problem, in the words of the dashboard; empty: no alert fires.
std::string people_text(const std::vector<const AlertRow*>& firing) {
  if (firing.empty()) return {};
  std::set<std::string> people;
  std::set<std::string> channels;
  std::string comment;
  for (const auto* alert : firing) {
    people.insert(alert->acknowledged_by);
    channels.insert(alert->notified.begin(), alert->notified.end());
    if (comment.empty()) comment = alert->comment;
  }
  if (people.contains("")) return "Not acknowledged." + notified_text(channels);
  return fmt::format("{} {} working on it{}", fmt::join(people, ", "),
                     people.size() == 1 ? "is" : "are",
                     comment.empty() ? "." : ": “" + comment + "”");
}

void add_people(std::vector<Row>& rows, const ClusterData& cluster, std::size_t width) {
  std::vector<const AlertRow*> firing;
  for (const auto& alert : cluster.alerts) {
    if (alert.tone == Tone::kWarning || alert.tone == Tone::kCritical) firing.push_back(&alert);
  }
  auto text = people_text(firing);
  const auto unsent = std::ranges::find_if(
      cluster.alerts, [](const AlertRow& alert) { return !alert.not_notified.empty(); });
  if (unsent != cluster.alerts.end()) text += (text.empty() ? "" : " ") + unsent->not_notified;
  if (!text.empty()) add_text(rows, width, text, Style::kPlain);
}

constexpr std::size_t kIndent = 7;  // below "next" and "cause"

// "on 10.20.3.14 · changes infra3 only"
std::string place_text(const model::Advice& next) {
  const auto host = next.host.empty() ? "" : "on " + next.host;
  return joined({host, effect_text(next)});
}

// The step, then its command, and where to run it: beside a short command, else below.
void add_next(std::vector<Row>& rows, const model::Advice& next, const Size& size) {
  const auto width = size.width;
  const auto lines = lines_of(next.command);
  const bool is_small = size.height < kSmallHeight && !lines.empty();
  // Never shortened: its last sentence often says what must not be done.
  const auto first = rows.size();
  add_lines(rows, size, kIndent, next.text, Style::kPlain);
  rows[first].put(1, "next", Style::kStrong);
  if (lines.empty()) return;
  if (!next.text.empty()) rows.emplace_back(width);
  std::vector<std::string> wrapped;
  for (const auto& line : lines) {
    for (auto& part : wrap(line, width - kIndent - 1)) wrapped.push_back(std::move(part));
  }
  const std::size_t most = size.is_tall() ? 4 : is_small ? 1 : 2;
  for (std::size_t i = 0; i < std::min(most, wrapped.size()); ++i) {
    const bool cut = i + 1 == most && wrapped.size() > most;
    if (i > 0) rows.emplace_back(width);
    rows.back().put(
        kIndent, cut ? shorten(wrapped[i] + " " + wrapped[i + 1], width - kIndent - 1) : wrapped[i],
        Style::kGood);
  }
  auto place = place_text(next);
  const auto end = kIndent + ctl::display_width(wrapped.front()) + 3;
  const auto fits = [&] { return end + ctl::display_width(place) < width; };
  if (is_small && !fits() && !next.host.empty()) place = "on " + next.host;
  if (wrapped.size() == 1 && fits())
    rows.back().put(end, place, Style::kLabel);
  else if (!place.empty())
    rows.emplace_back(width).put(kIndent, shorten(place, width - kIndent - 1), Style::kLabel);
}

void add_cause(std::vector<Row>& rows, const std::string& cause, std::size_t width) {
  auto& row = rows.emplace_back(width);
  row.put(1, "cause", Style::kStrong);
  row.put(kIndent, shorten(cause, width - kIndent - 1));
}

}  // namespace

std::string quorum_bar(const Quorum& quorum) {
  if (quorum.voters > kMaxBlocks) return fmt::format("{}/{}", quorum.up, quorum.voters);
  const int voters = quorum.voters == 0 ? 3 : quorum.voters;
  std::string out;
  for (int i = 0; i < voters; ++i) {
    if (i == voters / 2 + 1) out += "│";
    out += quorum.voters == 0               ? "◌"
           : i < quorum.up                  ? "█"
           : i < quorum.up + quorum.cut_off ? "▄"
                                            : "░";
  }
  return out;
}

std::string_view sign_of(Tone tone) {
  constexpr std::array<std::string_view, 5> kSigns = {"  ", "● ", "▲ ", "✗ ", "◌ "};
  return kSigns[static_cast<std::size_t>(tone)];
}

Style style_of(Tone tone) {
  constexpr std::array<Style, 5> kStyles = {Style::kPlain, Style::kGood, Style::kWarning,
                                            Style::kCritical, Style::kLabel};
  return kStyles[static_cast<std::size_t>(tone)];
}

Row fleet_row(const Scene& scene, const Size& size) {
  const auto& clusters = scene.clusters;
  std::vector<std::string> parts;
  const auto add = [&](Tone tone, std::string_view text) {
    const auto count = std::ranges::count(clusters, tone, &ClusterRow::tone);
    if (count > 0) parts.push_back(fmt::format("{} {}", count, text));
  };
  add(Tone::kCritical, "critical");
  add(Tone::kUnknown, "unknown");
  add(Tone::kWarning, "with warnings");
  add(Tone::kGood, "healthy");
  Row row(size.width);
  const auto end = put_clock(row, scene, size, {}, 0);
  const auto at = row.put(1, count_text(static_cast<double>(clusters.size()), "cluster")) + 2;
  const auto text =
      fmt::format("{}{}", scene.age ? "Status unknown. Last known: " : "", fmt::join(parts, ", "));
  row.put(at, shorten(text, end > at + 1 ? end - at - 1 : 0), Style::kStrong);
  const bool is_critical = !clusters.empty() && clusters.front().tone == Tone::kCritical;
  if (scene.age || is_critical) row.restyle(scene.age ? Style::kStaleBand : Style::kCriticalBand);
  return row;
}

std::vector<Row> verdict_rows(const Scene& scene, const Size& size) {
  const auto& cluster = scene.cluster;
  auto first = first_row(scene, size);
  std::vector<Row> rows;
  rows.push_back(std::move(first.row));
  if (scene.age) {
    add_problem(rows, size.width, scene.problem);
    return rows;
  }
  const bool advised = !cluster.next.text.empty() || !cluster.next.command.empty();
  if (!first.left_out.empty()) add_lines(rows, size, 1, first.left_out, Style::kPlain);
  if (!cluster.ended.empty()) add_text(rows, size.width, cluster.ended, Style::kLabel);
  if (size.height >= kSmallHeight) add_people(rows, cluster, size.width);
  if (advised) add_next(rows, cluster.next, size);
  if (!cluster.cause.empty()) add_cause(rows, cluster.cause, size.width);
  if (!advised) {
    if (cluster.headline.tone != model::Tone::kUnknown) add_facts(rows, cluster.facts, size);
  } else if (size.is_tall()) {
    const auto& facts = cluster.facts;
    add_text(rows, size.width,
             "status " + joined({facts.leader, facts.database, facts.backup, facts.certificates}),
             Style::kLabel);
  }
  if (!cluster.facts.rejected.empty() && size.height >= kSmallHeight)
    add_text(rows, size.width, cluster.facts.rejected, Style::kPlain);
  return rows;
}

}  // namespace etcdmon::top
