#include "cli/output/incident_text.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/headline/problem.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/output/style.hpp"
#include "model/diagnosis.hpp"
#include "model/headline.hpp"
#include "openapi/incident_facts.hpp"

namespace etcdmon::cli {

namespace {

std::string text_of_number(double value, std::string_view unit) {
  if (unit == "bytes") return human_bytes(static_cast<std::uint64_t>(std::max(0.0, value)));
  if (unit == "bytes_per_second")
    return human_bytes(static_cast<std::uint64_t>(std::max(0.0, value))) + " per second";
  if (unit == "seconds") return human_duration(std::chrono::duration<double>(value));
  if (unit == "per_second") return human_rate(value);
  return unit == "ratio" ? human_percent(100 * value) : human_number(value);
}

std::string text_after(std::optional<double> seconds) {
  if (!seconds) return "never";
  if (*seconds < 1) return "within 1 s";
  const std::chrono::duration<double> time(*seconds);
  return "after " + exact_duration(std::chrono::duration_cast<Duration>(time));
}

class IncidentPage {
 public:
  IncidentPage(const openapi::IncidentStory& story, WallTime now, const TimeZone& zone)
      : story_(story),
        now_(now),
        zone_(zone),
        started_(story.began_at.value_or(story.started_at.value_or(now))),
        ended_(story.ended_at) {}

  std::string text() {
    line("{}: {}", story_.cluster, headline_text(story_.headline, now_));
    if (ended_) {
      line("Incident {}, {} to {}.", story_.id, moment(started_), moment(*ended_));
      add_times();
    } else {
      add_handling();
      line("Incident {}, since {}.", story_.id, moment(started_));
      add_next();
    }
    add_cause();
    if (!story_.ended_by.empty()) line("\nResolution\n  {}", story_.ended_by);
    add_timeline();
    return std::move(out_);
  }

 private:
  using Rows = std::vector<std::vector<std::string>>;

  template <class... Values>
  void line(fmt::format_string<Values...> format, Values&&... values) {
    out_ += fmt::format(format, std::forward<Values>(values)...) + "\n";
  }
  void add_rows(Rows rows) {
    for (auto& row : rows) row.front().insert(0, "  ");
    out_ += columns(std::move(rows));
  }
  std::string moment(WallTime time) const { return timeline_time(time, zone_); }
  std::string notified_channels() const { return fmt::to_string(fmt::join(story_.notified, ", ")); }

  void add_handling() {
    const auto& acknowledgement = story_.acknowledgement;
    if (const auto& by = acknowledgement.by; !by.empty()) {
      const auto& comment = acknowledgement.comment;
      line("{} is working on it{}", by, comment.empty() ? "." : fmt::format(": {}", comment));
    } else if (const auto notified = story_.notified_at) {
      line("Not acknowledged. Notified at {}: {}.", moment(*notified), notified_channels());
    } else {
      line("Not acknowledged. No channel was notified.");
    }
  }

  void add_next() {
    const auto& next = story_.next;
    if (next.text.empty()) return;
    line("\nNext step\n  {}", next.text);
    if (next.command.empty()) return;
    line("  {}", next.host.empty() ? "Run:" : fmt::format("Run on {}:", next.host));
    for (const auto& each : lines_of(next.command)) line("    {}", each);
    if (!next.touches.empty()) line("  Changes: {}", next.touches);
  }
  static std::vector<std::string> lines_of(const std::string& text) {
    std::vector<std::string> lines;
    for (std::size_t begin = 0; begin < text.size();) {
      const auto end = std::min(text.find('\n', begin), text.size());
      lines.push_back(printable_line(text.substr(begin, end - begin)));
      begin = end + 1;
    }
    return lines;
  }

  void add_times() {
    Rows rows;
    const auto add = [&](const char* what, const openapi::Nullable<double>& seconds,
                         std::string by = {}) {
      if (seconds.is_known) rows.push_back({what, text_after(seconds.value), std::move(by)});
    };
    add("alert sent", story_.notified_after_seconds, notified_channels());
    add("acknowledged", story_.acknowledged_after_seconds, story_.acknowledgement.by);
    if (story_.impact_after_seconds.value) add("impact began", story_.impact_after_seconds);
    if (story_.recovered_after_seconds.value) add("problem ended", story_.recovered_after_seconds);
    add("all alerts resolved", story_.resolved_after_seconds);
    const auto& left = story_.budget_left_seconds;
    const auto& budget = story_.budget_seconds;
    if (left && budget)
      rows.push_back({"error budget left",
                      fmt::format("{:.0f} of {:.0f} min", std::max(0.0, *left) / 60, *budget / 60),
                      {}});
    out_ += "\n";
    add_rows(std::move(rows));
  }

  void add_cause() {
    const auto& cause = story_.likely_cause;
    const auto& text = cause.text;
    const auto certainty = model::parse_certainty(cause.certainty);
    const auto& ended = cause.ended_at;
    const bool has_changes = !story_.changes.empty();
    if (text.empty())
      line("\nCause\n  No cause {}.{}", ended_ ? "was diagnosed" : "has been diagnosed yet",
           has_changes ? " What changed most:" : "");
    else
      line("\n{}{}\n  {}", model::label_of(certainty),
           ended ? fmt::format(" (ended {})", moment(*ended)) : "", text);
    Rows rows;
    for (const auto& evidence : text.empty() ? story_.changes : cause.evidence) {
      std::string value;
      if (evidence.before && evidence.now)
        value = fmt::format("{} -> {}", text_of_number(*evidence.before, evidence.unit),
                            text_of_number(*evidence.now, evidence.unit));
      rows.push_back({evidence.text, value, evidence.at ? "since " + moment(*evidence.at) : ""});
    }
    add_rows(std::move(rows));
  }

  // "03:12:44" on the day on which the incident began, else with its date.
  std::string fact_time(WallTime time, bool is_to_the_minute) const {
    auto text = is_to_the_minute ? timeline_minute(time, zone_) : moment(time);
    const auto began = moment(started_);
    const auto zone = began.substr(began.rfind(' '));
    if (text.ends_with(zone)) text.resize(text.size() - zone.size());
    const auto day = began.substr(0, began.find(' ') + 1);
    return text.starts_with(day) ? text.substr(day.size()) : text;
  }

  std::string fact_period(const openapi::IncidentFact& fact) const {
    const bool is_rough = fact.is_to_the_minute.value_or(false);
    auto since = fact_time(fact.since.value_or(started_), is_rough);
    if (fact.end == "ongoing") return since + " to now";
    if (fact.end == "unknown") return since + " to unknown";
    const auto until = fact.until ? fact_time(*fact.until, is_rough) : since;
    return until == since ? since : fmt::format("{} to {}", since, until);
  }

  void add_timeline() {
    Rows rows;
    for (const auto& fact : openapi::facts_in(story_)) {
      const auto& by = fact.by;
      auto text = fact.text;
      if (fact.kind == "acknowledgement")
        text = text.empty() ? fmt::format("{} acknowledged it", by)
                            : fmt::format("{} acknowledged it: {}", by, text);
      else if (!by.empty())
        text = fmt::format("{}: {}", by, text);
      rows.push_back({fact_period(fact), std::move(text)});
    }
    const auto began = moment(started_);
    line("\nTimeline ({},{})", began.substr(0, began.find(' ')), began.substr(began.rfind(' ')));
    add_rows(std::move(rows));
  }

  const openapi::IncidentStory& story_;
  WallTime now_;
  const TimeZone& zone_;
  WallTime started_;
  std::optional<WallTime> ended_;
  std::string out_;
};

}  // namespace

std::string headline_text(const openapi::Headline& sent, WallTime now) {
  const model::Headline headline{
      .text = sent.text, .impact = sent.impact, .since = sent.since, .until = sent.until};
  return model::with_times(fmt::format("{} {}", headline.text, headline.impact), headline, now);
}

std::string incident_text(const openapi::IncidentStory& story, WallTime now, const TimeZone& zone) {
  return IncidentPage(story, now, zone).text();
}

}  // namespace etcdmon::cli
