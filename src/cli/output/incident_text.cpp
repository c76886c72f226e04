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
#include "base/calendar.hpp"
#include "base/printable_text.hpp"
#include "base/rfc3339.hpp"
#include "base/units.hpp"
#include "cli/output/style.hpp"
#include "model/diagnosis.hpp"
#include "model/headline.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

// Empty if the member is missing or null.
std::string text_member(const json& object, const char* name) {
  const auto found = object.find(name);
  return found == object.end() || !found->is_string() ? std::string()
                                                      : printable_line(found->get<std::string>());
}

std::optional<double> number_member(const json& object, const char* name) {
  const auto found = object.find(name);
  return found == object.end() || !found->is_number() ? std::nullopt
                                                      : std::optional(found->get<double>());
}

std::optional<WallTime> time_member(const json& object, const char* name) {
  const auto time = parse_rfc3339(text_member(object, name));
  return time ? std::optional(*time) : std::nullopt;
}

const json& object_in(const json& object, const char* name) {
  static const json kNone = json::object();
  const auto found = object.find(name);
  return found == object.end() || found->is_null() ? kNone : *found;
}

std::string local_text(WallTime time, const TimeZone& zone, const char* format) {
  return calendar_text(zone.to_local(time), format);
}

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
  IncidentPage(const json& story, WallTime now, const TimeZone& zone)
      : story_(story),
        now_(now),
        zone_(zone),
        started_(time_member(story, "began_at")
                     .value_or(time_member(story, "started_at").value_or(now))),
        ended_(time_member(story, "ended_at")) {}

  std::string text() {
    line("{}: {}", text_member(story_, "cluster"), headline_text(story_, now_));
    if (ended_) {
      line("Incident {}, {} to {}.", text_member(story_, "id"), moment(started_, true),
           moment(*ended_));
      add_times();
    } else {
      add_handling();
      line("Incident {}, since {}.", text_member(story_, "id"), moment(started_, true));
      add_next();
    }
    add_cause();
    if (const auto end = text_member(story_, "ended_by"); !end.empty())
      line("\nResolution\n  {}", end);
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
  // With the date if it is another day than the start.
  std::string moment(WallTime time, bool with_date = false) const {
    const auto date = local_text(time, zone_, "%Y-%m-%d ");
    const bool is_same_day = date == local_text(started_, zone_, "%Y-%m-%d ");
    return (is_same_day && !with_date ? std::string() : date) + local_text(time, zone_, "%H:%M:%S");
  }
  std::string names(const char* list) const {
    return fmt::format("{}", fmt::join(story_.value(list, std::vector<std::string>()), ", "));
  }

  void add_handling() {
    const auto& acknowledgement = object_in(story_, "acknowledgement");
    if (const auto by = text_member(acknowledgement, "by"); !by.empty()) {
      const auto comment = text_member(acknowledgement, "comment");
      line("{} is working on it{}", by, comment.empty() ? "." : fmt::format(": {}", comment));
    } else if (const auto notified = time_member(story_, "notified_at")) {
      line("Not acknowledged. Notified at {}: {}.", moment(*notified), names("notified"));
    } else {
      line("Not acknowledged. No channel was notified.");
    }
  }

  void add_next() {
    const auto& next = object_in(story_, "next");
    const auto text = text_member(next, "text");
    if (text.empty()) return;
    line("\nNext step\n  {}", text);
    const auto command = object_in(next, "command");
    if (command.is_string()) {
      const auto host = text_member(next, "host");
      line("  {}", host.empty() ? "Run:" : fmt::format("Run on {}:", host));
      for (const auto& each : lines_of(command.get<std::string>())) line("    {}", each);
      if (const auto touches = text_member(next, "touches"); !touches.empty())
        line("  Changes: {}", touches);
    }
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
    const auto add = [&](const char* what, const char* field, std::string by = {}) {
      // Monitors up to 0.3.0 do not send these fields.
      if (story_.contains(field))
        rows.push_back({what, text_after(number_member(story_, field)), std::move(by)});
    };
    add("alert sent", "notified_after_seconds", names("notified"));
    add("acknowledged", "acknowledged_after_seconds",
        text_member(object_in(story_, "acknowledgement"), "by"));
    if (number_member(story_, "impact_after_seconds")) {
      add("impact began", "impact_after_seconds");
      add("impact ended", "recovered_after_seconds");
    } else if (number_member(story_, "recovered_after_seconds")) {
      add("problem ended", "recovered_after_seconds");
    }
    add("all alerts resolved", "resolved_after_seconds");
    const auto left = number_member(story_, "budget_left_seconds");
    const auto budget = number_member(story_, "budget_seconds");
    if (left && budget)
      rows.push_back({"error budget left",
                      fmt::format("{:.0f} of {:.0f} min", std::max(0.0, *left) / 60, *budget / 60),
                      {}});
    out_ += "\n";
    add_rows(std::move(rows));
  }

  void add_cause() {
    const auto& cause = object_in(story_, "likely_cause");
    const auto text = text_member(cause, "text");
    const auto certainty = model::parse_certainty(text_member(cause, "certainty"));
    const auto ended = time_member(cause, "ended_at");
    const bool has_changes = !object_in(story_, "changes").empty();
    if (text.empty())
      line("\nCause\n  No cause {}.{}", ended_ ? "was diagnosed" : "has been diagnosed yet",
           has_changes ? " What changed most:" : "");
    else
      line("\n{}{}\n  {}", model::label_of(certainty),
           ended ? fmt::format(" (ended {})", moment(*ended)) : "", text);
    Rows rows;
    for (const auto& evidence :
         text.empty() ? object_in(story_, "changes") : object_in(cause, "evidence")) {
      const auto unit = text_member(evidence, "unit");
      const auto before = number_member(evidence, "before");
      const auto now = number_member(evidence, "now");
      const auto at = time_member(evidence, "at");
      std::string value;
      if (before && now)
        value = fmt::format("{} -> {}", text_of_number(*before, unit), text_of_number(*now, unit));
      rows.push_back({text_member(evidence, "text"), value, at ? "since " + moment(*at) : ""});
    }
    add_rows(std::move(rows));
  }

  void add_timeline() {
    Rows rows;
    for (const auto& entry : story_.value("timeline", json::array())) {
      const auto by = text_member(entry, "by");
      auto text = text_member(entry, "text");
      if (text_member(entry, "kind") == "acknowledgement")
        text = text.empty() ? fmt::format("{} acknowledged it", by)
                            : fmt::format("{} acknowledged it: {}", by, text);
      else if (!by.empty())
        text = fmt::format("{}: {}", by, text);
      rows.push_back({moment(time_member(entry, "at").value_or(started_)), std::move(text)});
    }
    out_ += "\nTimeline\n";
    add_rows(std::move(rows));
  }

  const json& story_;
  WallTime now_;
  const TimeZone& zone_;
  WallTime started_;
  std::optional<WallTime> ended_;
  std::string out_;
};

}  // namespace

std::string headline_text(const json& object, WallTime now) {
  const auto& found = object_in(object, "headline");
  const model::Headline headline{.text = text_member(found, "text"),
                                 .impact = text_member(found, "impact"),
                                 .since = time_member(found, "since"),
                                 .until = time_member(found, "until")};
  return model::with_times(fmt::format("{} {}", headline.text, headline.impact), headline, now);
}

std::string incident_text(const json& story, WallTime now, const TimeZone& zone) {
  return IncidentPage(story, now, zone).text();
}

}  // namespace etcdmon::cli
