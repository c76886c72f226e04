#include "alert/rules/prefix_growth.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"
#include "base/key_prefix.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

namespace {

double percent_of_quota(const PrefixGrowth& growth) {
  return growth.quota > 0 ? 100 * growth.bytes_per_day / growth.quota : 0;
}

std::string size_text(double bytes) {
  return human_bytes(static_cast<std::uint64_t>(std::max(0.0, bytes)));
}

// "pods", or "keys under /users/".
std::string content_of(std::string_view prefix) {
  const auto title = group_title(prefix);
  return (title == prefix ? "keys under " : "") + printable_line(title);
}

void growing_prefixes(const RuleInput& input, std::vector<Finding>& findings) {
  for (const auto& finding : input.reported_for(kPrefixGrowth)) {
    findings.push_back(finding);
    // The report is some seconds old, and may still have a forecast.
    if (input.assessment.has_verdict(model::Check::kAlarmNospace))
      findings.back().detail = "The database is full now.";
  }
}

}  // namespace

std::string group_title(std::string_view prefix) {
  if (prefix.empty()) return "keys without a slash";
  auto resource = kubernetes_resource(prefix);
  return resource.empty() ? std::string(prefix) : resource;
}

bool is_unusual_growth(const PrefixGrowth& growth) {
  return percent_of_quota(growth) > kPrefixGrowthLimit &&
         growth.bytes_per_day > kUnusualFactor * growth.usual_bytes_per_day.value_or(0);
}

Finding describe_growth(const PrefixGrowth& growth, std::string_view cluster) {
  Finding finding{
      .subject = growth.prefix,
      .severity = model::Severity::kWarning,
      .value = percent_of_quota(growth),
      .threshold = kPrefixGrowthLimit,
      .culprit = fmt::format("{} {}", model::culprits::kWrites, group_title(growth.prefix))};
  const auto growth_text =
      fmt::format("{} more within a day, {} of the quota", size_text(growth.bytes_per_day),
                  human_percent(*finding.value));
  finding.summary = fmt::format("The database of {} is filling up with {}: {}.", cluster,
                                content_of(growth.prefix), growth_text);
  finding.figures = "They use " + growth_text;
  finding.detail = fmt::format("They use {} now.", size_text(growth.bytes));
  if (growth.usual_bytes_per_day)
    finding.detail += fmt::format(" In the previous two weeks, they grew by at most {} a day.",
                                  size_text(*growth.usual_bytes_per_day));
  return finding;
}

Finding describe_growth(const RapidGrowth& growth, std::string_view cluster) {
  const double percent = growth.quota > 0 ? 100 * growth.bytes / growth.quota : 0;
  Finding finding{.subject = growth.prefix,
                  .severity = model::Severity::kWarning,
                  .value = percent,
                  .threshold = kRapidGrowthLimit};
  const auto place = growth.name_space.empty()
                         ? std::string()
                         : fmt::format(" in the namespace {}", printable_line(growth.name_space));
  const auto writer = growth.writer.empty()
                          ? std::string()
                          : fmt::format(", probably written by {}", printable_line(growth.writer));
  finding.culprit = fmt::format(
      "{} {}{}{}", growth.is_rewritten ? model::culprits::kOldRevisions : model::culprits::kWrites,
      group_title(growth.prefix), place, writer);
  const auto grew = fmt::format("grew by {} within {}, {} of the quota", size_text(growth.bytes),
                                human_duration(growth.within), human_percent(percent));
  finding.summary = fmt::format("The database of {} is filling up with {}{}{}{}: it {}.", cluster,
                                growth.is_rewritten ? "old revisions of " : "writes to ",
                                content_of(growth.prefix), place, writer, grew);
  finding.figures = fmt::format("It {}{}{}", grew, place.empty() ? "" : ", mostly" + place, writer);
  finding.detail =
      fmt::format("They made up about {} of the written data, as estimated from samples.",
                  human_percent(100 * growth.share));
  const auto rest = growth.quota - growth.in_use;
  if (rest > 0 && growth.bytes > 0) {
    std::chrono::duration<double> left = growth.within * (rest / growth.bytes);
    if (growth.bytes_per_second > 0)
      left = std::chrono::duration<double>(rest / growth.bytes_per_second);
    finding.detail += fmt::format(" At this rate, the database will be full in {}.",
                                  human_duration(std::chrono::duration_cast<Duration>(left)));
  }
  return finding;
}

std::vector<Rule> prefix_growth_rules() {
  return {
      {.name = kPrefixGrowth,
       .help = "The keys of one prefix or Kubernetes resource are growing much faster than before.",
       .tuning = after(0s, 60s),
       .find = &growing_prefixes,
       .problem = ProblemKind::kGrowth,
       .meaning = {.headline = "The database is growing very fast.",
                   .past = {"The database grew very fast."}},
       .ended = {Condition::kWritesWork,
                 "The database of {cluster} is no longer filling up with {subject}. It grew too "
                 "fast for {duration}.",
                 &content_of},
       .next = {Procedure::kEndGrowth},
       .relations = {.cause = CauseKind::kDatabase},
       .gap = Gap::kTrends}};
}

}  // namespace etcdmon::alert
