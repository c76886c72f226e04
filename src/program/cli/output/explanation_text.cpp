#include "cli/output/explanation_text.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace etcdmon::cli {

namespace {

constexpr std::size_t kMostEffects = 2;
constexpr std::size_t kMostChanges = 5;
constexpr std::size_t kMostEarlier = 3;

class ExplanationPage {
 public:
  ExplanationPage(const openapi::Explanation& page, Detail detail)
      : page_(page),
        detail_(detail),
        times_((page.problems.empty() ? page.at : page.problems.front().since).value_or(WallTime()),
               zone_) {}

  std::string text() {
    if (page_.problems.empty()) out_ += prose(times_.stated() + ": ", page_.summary, 2);
    for (const auto& problem : page_.problems) {
      if (is_shown(problem)) add_problem(problem);
    }
    add_changes();
    // It finds the client of a rise of reads, which is one of the changes.
    out_ += next_step_lines(page_.next, detail_);
    add_earlier();
    const bool found_nothing = page_.problems.empty() && page_.earlier.empty();
    if (const auto& begins = page_.history_since; begins && (is_all() || found_nothing))
      out_ += fmt::format("\nThe history begins at {}.\n", times_.of(*begins));
    if (!page_.missing.empty())
      out_ += "\n" + prose("Only events were searched: ", page_.missing + ".", 2);
    if (is_cut_) out_ += "\nAdd --all for the other entries.\n";
    return std::move(out_);
  }

 private:
  using Rows = std::vector<std::pair<std::string, std::string>>;

  bool is_all() const { return detail_ == Detail::kAll; }
  bool is_shown(const openapi::ExplainedProblem& problem) const {
    return is_all() || problem.is_folded != true;
  }

  void add_problem(const openapi::ExplainedProblem& problem) {
    const bool is_first = out_.empty();
    const auto since = is_first ? times_.stated() : times_.of(problem.since.value_or(WallTime()));
    const auto period = !problem.until ? "Since " + since
                        : problem.until == problem.since
                            ? "At " + since
                            : fmt::format("From {} to {}", since, times_.of(*problem.until));
    // Like a headline, the first line stays whole.
    out_ += is_first ? fmt::format("{}: {}\n", period, problem.text)
                     : "\n" + prose(period + ": ", problem.text, 2);
    out_ += problem.cause ? cause_lines(problem.cause.certainty, problem.cause.text)
                          : "  The cause is not known.\n";
    for (const auto& observation : problem.observations)
      out_ += prose("  Meanwhile: ", observation.text, 4);
    for (std::size_t i = 0; !is_all() && i < std::min(problem.effects.size(), kMostEffects); ++i)
      out_ += prose("  Effect: ", problem.effects[i], 4);
  }

  void add_section(std::string_view title, const Rows& rows) {
    if (!rows.empty()) out_ += fmt::format("\n{}\n{}", title, timed_lines(rows));
  }

  // Of too many changes, the newest ones are shown.
  void add_changes() {
    Rows rows;
    for (const auto& finding : page_.findings) {
      if (finding.at && finding.of_problem != true && (is_all() || finding.is_minor != true))
        rows.emplace_back(times_.of(*finding.at, finding.is_to_the_minute == true), finding.text);
    }
    if (!is_all() && rows.size() > kMostChanges) {
      rows.erase(rows.begin(), rows.end() - static_cast<std::ptrdiff_t>(kMostChanges));
      is_cut_ = true;
    }
    add_section("What changed", rows);
  }

  // Of too many problems, the worst ones are shown. They stay in the order of time.
  std::vector<const openapi::ExplainedProblem*> shown_earlier() {
    std::vector<const openapi::ExplainedProblem*> shown;
    for (const auto& problem : page_.earlier) {
      if (is_shown(problem) && problem.since) shown.push_back(&problem);
    }
    while (!is_all() && shown.size() > kMostEarlier) {
      shown.erase(std::ranges::max_element(shown, {}, [](const auto* one) { return one->rank; }));
      is_cut_ = true;
    }
    return shown;
  }

  void add_earlier() {
    Rows rows;
    for (const auto* const shown : shown_earlier()) {
      const auto& problem = *shown;
      const bool has_past = !problem.past_text.empty() && !is_all();
      auto period = times_.of(*problem.since);
      if (!has_past && problem.until > problem.since) period += " to " + times_.of(*problem.until);
      rows.emplace_back(std::move(period), has_past ? problem.past_text : problem.text);
      if (const auto& cause = problem.cause; cause && is_all())
        rows.emplace_back("", fmt::format("{}: {}", cause_label(cause.certainty), cause.text));
    }
    add_section("Earlier", rows);
  }

  const openapi::Explanation& page_;
  Detail detail_;
  TimeZone zone_ = TimeZone::utc();
  ScreenTimes times_;
  std::string out_;
  bool is_cut_ = false;
};

}  // namespace

std::string explanation_text(const openapi::Explanation& page, Detail detail) {
  return ExplanationPage(page, detail).text();
}

}  // namespace etcdmon::cli
