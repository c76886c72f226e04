// Watchers, leases or connections that clients keep adding and do not release.
//
// A number grows in steps: each count that is clearly above the last step is another one. A
// deployment is one or two steps, however large; a leak goes on. The series ends when the number
// falls, or when the next step is overdue.
#include <algorithm>

#include <fmt/format.h>

#include "base/units.hpp"
#include "collect/judge/checks.hpp"

namespace etcdmon::collect {

namespace {

struct ClientResource {
  std::string_view name;
  std::optional<double> model::MetricsFacts::* count;
  double step;
  bool is_replicated;  ///< each member reports those of the whole cluster
};
constexpr auto kClientResources = std::to_array<ClientResource>({
    {"watchers", &model::MetricsFacts::watchers, 200, false},
    {"leases", &model::MetricsFacts::leases, 200, true},
    {"client connections", &model::MetricsFacts::client_connections, 40, false},
});
static_assert(kClientResources.size() == std::tuple_size_v<decltype(LeakMemory::growth)>);

constexpr int kStepsOfLeak = 6;
// Of the number before: a large cluster may drift by many steps.
constexpr double kGrowthOfLeak = 1.5;
// Of the growth so far: a smaller drop does not end it.
constexpr double kDropWithinLeak = 0.2;
// The next step is overdue after this many times the average pause.
constexpr int kPausesUntilOverdue = 3;

// Of the whole cluster, since clients move between members. nullopt: a member that may have some
// has not reported them.
std::optional<double> count_resource(const CheckContext& context, const ClientResource& resource) {
  std::optional<double> total;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    if (!subject.listed || is_proven_dead(context.memory.members[i].reach)) continue;
    const auto& page = subject.facts->metrics;
    const bool is_current = page && context.input.now - page->at <= context.input.max_page_age();
    const auto count = is_current ? (*page).*resource.count : std::nullopt;
    if (resource.is_replicated)
      total = std::max(total, count);
    else if (count)
      total = total.value_or(0) + *count;
    else
      return std::nullopt;
  }
  return total;
}

bool is_step_overdue(const SteadyGrowth& growth, SteadyTime now) {
  if (growth.steps == 0) return false;
  // A single step shows no pace yet.
  const auto pause = growth.steps == 1 ? Duration(kLongestLeakPause)
                                       : (growth.stepped_at - growth.since) / (growth.steps - 1);
  return now - growth.stepped_at >
         std::clamp<Duration>(kPausesUntilOverdue * pause, kLeakPause, kLongestLeakPause);
}

void remember_growth(double count, double step, SteadyTime now, SteadyGrowth& growth) {
  const double from = growth.from.value_or(count);
  const double allowed_drop =
      growth.steps == 0 ? 0 : std::max(step, kDropWithinLeak * (growth.level - from));
  if (!growth.from || count < growth.level - allowed_drop || is_step_overdue(growth, now)) {
    growth = {.from = count, .since = now, .level = count, .stepped_at = now};
  } else if (count >= growth.level + step) {
    growth.level = count;
    growth.stepped_at = now;
    ++growth.steps;
  } else if (growth.steps == 0) {
    growth.since = now;
  }
}

void count_resources(const CheckContext& context, LeakMemory& leaks) {
  const auto now = context.input.now;
  leaks.summary.clear();
  for (std::size_t i = 0; i < kClientResources.size(); ++i) {
    const auto& resource = kClientResources.at(i);
    auto& growth = leaks.growth.at(i);
    if (const auto count = count_resource(context, resource))
      remember_growth(*count, resource.step, now, growth);
    const double from = growth.from.value_or(0);
    if (growth.steps < kStepsOfLeak || growth.level < kGrowthOfLeak * from ||
        is_step_overdue(growth, now))
      continue;
    leaks.summary +=
        fmt::format("{}The number of {} in {} has grown steadily from {:.0f} to {:.0f} in {}.",
                    leaks.summary.empty() ? "" : " ", resource.name, context.input.cluster(), from,
                    growth.level, human_duration(growth.stepped_at - growth.since));
  }
}

}  // namespace

void report_leaks(const CheckContext& context, VerdictCollector& verdicts) {
  auto& leaks = context.memory.leaks;
  if (context.input.now >= leaks.next_count) {
    leaks.next_count = context.input.now + kBetweenLeakCounts;
    count_resources(context, leaks);
  }
  if (leaks.summary.empty()) return;
  verdicts.add(model::Check::kPossibleLeak, model::Severity::kInfo, leaks.summary,
               "A client may not be releasing them. Each of them uses memory in etcd.");
}

}  // namespace etcdmon::collect
