#include "cli/output/incident_text.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/units.hpp"
#include "cli/output/style.hpp"
#include "model/headline.hpp"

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
  IncidentPage(const openapi::IncidentStory& story, WallTime now, const TimeZone& zone,
               Detail detail)
      : story_(story),
        now_(now),
        started_(story.began_at.value_or(story.started_at.value_or(now))),
        times_(started_, zone),
        detail_(detail) {}

  std::string text() {
    line("{}: {}", story_.cluster, headline_text(story_.headline, now_));
    add_cause();
    out_ += prose("  Resolution: ", story_.ended_by, 4);
    const auto* const earlier = story_.is_start_unobserved == true ? " or earlier" : "";
    if (const auto& ended = story_.ended_at) {
      // Its alerts resolve minutes after the problem has ended.
      line("\nIncident {}, {}{} to {}{}.", story_.id, times_.stated(), earlier,
           times_.of(story_.problem_ended_at.value_or(*ended)),
           story_.is_end_unobserved == true ? " or later" : "");
      if (detail_ == Detail::kAll) add_times();
    } else {
      out_ += next_step_lines(story_.next, detail_);
      line("\nIncident {}, since {}{}.", story_.id, times_.stated(), earlier);
      add_handling();
    }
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
  std::string notified_channels() const { return fmt::to_string(fmt::join(story_.notified, ", ")); }

  void add_handling() {
    const auto& acknowledgement = story_.acknowledgement;
    if (const auto& by = acknowledgement.by; !by.empty()) {
      const auto& comment = acknowledgement.comment;
      line("{} is working on it{}", by, comment.empty() ? "." : fmt::format(": {}", comment));
    } else if (const auto notified = story_.notified_at) {
      const auto first = times_.of(*notified);
      const auto last = times_.of(story_.last_notified_at.value_or(*notified));
      line("Not acknowledged. Notified at {}{}: {}.", first,
           last == first ? "" : ", last at " + last, notified_channels());
    } else {
      line("Not acknowledged.{}", story_.not_notified.empty() ? " No channel was notified." : "");
    }
    out_ += prose("", story_.not_notified, 2);
  }

  void add_times() {
    Rows rows;
    const auto add = [&](const char* what, openapi::Number seconds, std::string by = {}) {
      rows.push_back({what, text_after(seconds), std::move(by)});
    };
    add("alert sent", story_.notified_after_seconds, notified_channels());
    add("acknowledged", story_.acknowledged_after_seconds, story_.acknowledgement.by);
    if (story_.impact_after_seconds) add("impact began", story_.impact_after_seconds);
    if (story_.recovered_after_seconds) {
      add("problem ended", story_.recovered_after_seconds,
          story_.is_end_unobserved == true ? "or later, while the monitor was stopped" : "");
    }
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

  std::string evidence_text(const auto& evidence) const {
    auto text = evidence.text;
    if (evidence.before && evidence.now)
      text += fmt::format(": {} -> {}", text_of_number(*evidence.before, evidence.unit),
                          text_of_number(*evidence.now, evidence.unit));
    if (evidence.at) text += fmt::format(", since {}", times_.of(*evidence.at));
    return text + ".";
  }

  void add_outages() {
    for (const auto& outage : story_.outages) {
      const auto start = times_.of(outage.since.value_or(started_));
      const std::chrono::duration<double> length(outage.seconds.value_or(0));
      const auto when =
          outage.seconds ? fmt::format("at {}, for {}", start,
                                       exact_duration(std::chrono::duration_cast<Duration>(length)))
                         : "since " + start;
      out_ += prose(fmt::format("  Outage {}. ", when),
                    outage.cause.empty()
                        ? "The cause is not known."
                        : fmt::format("{}: {}", cause_label(outage.certainty), outage.cause),
                    4);
    }
  }

  void add_cause() {
    const auto& cause = story_.likely_cause;
    if (story_.outages.size() > 1) {
      add_outages();
      if (cause.text.empty() || cause.ended_at) return;
    }
    if (cause.text.empty()) {
      line("  The cause is not known.");
      for (const auto& change : story_.changes)
        out_ += prose("  Meanwhile: ", evidence_text(change), 4);
      return;
    }
    const auto label = cause_label(cause.certainty);
    // The text of a cause is in the present tense, so one that has ended is quoted.
    if (cause.ended_at) {
      out_ += prose(fmt::format("  {} (until {}) was: ", label, times_.of(*cause.ended_at)),
                    fmt::format("\"{}\"", cause.text), 4);
    } else {
      out_ += prose(fmt::format("  {}: ", label), cause.text, 4);
    }
    if (detail_ == Detail::kBrief) return;
    for (const auto& evidence : cause.evidence) out_ += prose("    ", evidence_text(evidence), 4);
  }

  std::string fact_period(const openapi::IncidentFact& fact) const {
    const bool is_rough = fact.is_to_the_minute.value_or(false);
    auto since = times_.of(fact.since.value_or(started_), is_rough);
    if (fact.is_start_unobserved == true) since += " or earlier";
    if (fact.end == "ongoing") return since + " to now";
    if (fact.end == "unknown") return since + " to unknown";
    const auto until = fact.until ? times_.of(*fact.until, is_rough) : since;
    return until == since ? since : fmt::format("{} to {}", since, until);
  }

  // What ended before the incident began only helps to find an unknown cause.
  bool is_covered_by_cause(const openapi::IncidentFact& fact) const {
    const auto& cause = story_.likely_cause;
    if (!cause || fact.kind != "event") return cause && fact.kind == "cause";
    const auto ended = fact.end == "none" ? fact.since : fact.until;
    return ended && *ended < started_;
  }

  void add_timeline() {
    std::vector<std::pair<std::string, std::string>> rows;
    for (const auto& fact : story_.facts) {
      if (detail_ == Detail::kBrief && is_covered_by_cause(fact)) continue;
      const auto& by = fact.by;
      auto text = fact.text;
      if (fact.kind == "acknowledgement")
        text = text.empty() ? fmt::format("{} acknowledged it", by)
                            : fmt::format("{} acknowledged it: {}", by, text);
      else if (!by.empty())
        text = fmt::format("{}: {}", by, text);
      rows.emplace_back(fact_period(fact), std::move(text));
    }
    out_ += "\nTimeline\n" + timed_lines(rows);
  }

  const openapi::IncidentStory& story_;
  WallTime now_;
  WallTime started_;
  ScreenTimes times_;
  Detail detail_;
  std::string out_;
};

}  // namespace

std::string headline_text(const openapi::Headline& sent, WallTime now) {
  const model::Headline headline{
      .text = sent.text, .impact = sent.impact, .since = sent.since, .until = sent.until};
  return model::with_times(fmt::format("{} {}", headline.text, headline.impact), headline, now);
}

std::string incident_text(const openapi::IncidentStory& story, WallTime now, const TimeZone& zone,
                          Detail detail) {
  return IncidentPage(story, now, zone, detail).text();
}

}  // namespace etcdmon::cli
