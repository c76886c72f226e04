// Problems of the clients of a cluster.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"
#include "collect/judge/checks.hpp"
#include "distribution/distribution.hpp"
#include "etcd/address_book.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Severity;

namespace {

// Settings of the members with which some clients cannot work, although the cluster is healthy.

// Null: the address is no longer that of a member.
const Subject* member_at(const JudgeInput& input, const std::string& address) {
  const auto found = std::ranges::find_if(input.subjects, [&address](const Subject& subject) {
    return subject.listed && etcd::same_authority(subject.facts->endpoint, address);
  });
  return found == input.subjects.end() ? nullptr : &*found;
}

void report_token_keys(const JudgeInput& input, VerdictCollector& verdicts) {
  std::string detail;
  for (const auto& rejection : input.observation.token_rejections) {
    const auto* const member = member_at(input, rejection.member);
    const auto* const issuer = member_at(input, rejection.issuer);
    if (member != nullptr && issuer != nullptr)
      detail += fmt::format("{} rejects the tokens of {}. ", member->label, issuer->label);
  }
  if (detail.empty()) return;
  verdicts.add(Check::kTokenKeysDiffer, Severity::kWarning,
               fmt::format("The members of {} reject each other's JWT tokens, so requests fail "
                           "when a client switches to another member.",
                           input.cluster()),
               detail + "Their signing keys differ, or their clocks are out of sync.");
}

void report_gateway(const JudgeInput& input, VerdictCollector& verdicts) {
  // API servers use gRPC, and several distributions turn the gateway off.
  if (distribution::find(input.observation.distribution).is_kubernetes) return;
  std::vector<std::string> names;
  for (const auto& subject : input.subjects) {
    if (subject.listed && subject.facts->has_gateway == false) names.push_back(subject.label);
  }
  if (names.empty()) return;
  verdicts.add(
      Check::kGatewayOff, Severity::kInfo,
      fmt::format("The gRPC gateway is disabled on {} of {}, so clients that use HTTP, such as "
                  "Patroni and APISIX, cannot work there.",
                  join_names(names), input.cluster()),
      "Requests to /v3/ return 404. Clients that use gRPC are not affected.");
}

// Clients that watched the cluster and have all gone: in Kubernetes, its API servers.

// A single API server has more than 50 watches, a client of its own library rarely more than some.
constexpr double kMany = 20;
// Other clients may remain, such as a network plugin or `top-keys`.
constexpr double kHardlyAny = 0.05;

// Whether the newest metrics show that clients write. The revision does not, since it also grows
// when leases expire.
bool remember_puts(const JudgeInput& input, WatchMemory& watches) {
  std::optional<double> bytes;
  SteadyTime newest;
  for (const auto& subject : input.subjects) {
    const auto& page = subject.facts->metrics;
    if (!subject.listed || !page || !page->put_bytes) continue;
    bytes = std::max(bytes, page->put_bytes);
    newest = std::max(newest, page->at);
  }
  if (watches.put_bytes && bytes > watches.put_bytes) watches.put_at = newest;
  watches.put_bytes = bytes;
  // The puts of the write probe cannot be told from those of clients.
  return bytes && watches.put_at && newest - *watches.put_at < kLeasesRenewedWithin &&
         !input.options.write_probe;
}

// Leaves out the watches that have only just appeared. The age of the first ones is unknown.
double count_lasting_watches(double count, SteadyTime now, WatchMemory& watches) {
  if (!std::exchange(watches.was_counted, true) || count <= watches.usual) {
    watches.risen_since.reset();
    return count;
  }
  watches.risen_to = watches.risen_since ? std::min(watches.risen_to, count) : count;
  watches.risen_since = watches.risen_since.value_or(now);
  if (now - *watches.risen_since < kWatchesUsualAfter) return watches.usual;
  watches.risen_since.reset();
  return watches.risen_to;
}

void remember_watches(double count, bool has_puts, SteadyTime now, WatchMemory& watches) {
  const double lasting = count_lasting_watches(count, now, watches);
  // If clients still watch and write, the watches that ended may have been those of another client.
  // A single put does not end a loss that was reported.
  const bool has_working_client = count > 0 && has_puts && watches.summary.empty();
  const bool is_gone =
      watches.usual >= kMany && count <= kHardlyAny * watches.usual && !has_working_client;
  const bool is_accepted = watches.gone_since && now - *watches.gone_since >= kAcceptedAfter;
  if (is_gone && !is_accepted) {
    watches.gone_since = watches.gone_since.value_or(now);
    return;
  }
  watches.gone_since.reset();
  watches.summary.clear();
  if (lasting < watches.usual && now - watches.usual_at < kWatchesUsualFor && !is_accepted) return;
  watches.usual = lasting;
  watches.usual_at = now;
}

// Watchers, leases or connections that clients keep adding and do not release.
//
// A number grows in steps: each count that is clearly above the last step is another one. A
// deployment is one or two steps, however large; a leak goes on. The series ends when the number
// falls, or when the next step is overdue.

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

void report_clients(const CheckContext& context, VerdictCollector& verdicts) {
  report_token_keys(context.input, verdicts);
  report_gateway(context.input, verdicts);
}

std::optional<double> count_watches(const CheckContext& context) {
  double count = 0;
  bool is_known = false;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    if (!subject.listed || is_proven_dead(context.memory.members[i].reach)) continue;
    const auto& page = subject.facts->metrics;
    if (!page || !page->watchers || context.input.now - page->at > context.input.max_page_age())
      return std::nullopt;
    count += *page->watchers;
    is_known = true;
  }
  return is_known ? std::optional(count) : std::nullopt;
}

void report_watches(const CheckContext& context, VerdictCollector& verdicts) {
  auto& watches = context.memory.watches;
  const auto now = context.input.now;
  const bool works = context.quorum.has_quorum == true && !context.electing();
  const bool has_puts = remember_puts(context.input, watches);
  if (const auto count = works ? count_watches(context) : std::nullopt)
    remember_watches(*count, has_puts, now, watches);
  // Clients need some time to return after etcd itself has failed.
  if (!works && watches.summary.empty()) watches.gone_since.reset();
  if (!watches.gone_since || now - *watches.gone_since < kWatchesGoneFor) return;
  if (watches.summary.empty())
    watches.summary = fmt::format(
        "Clients are no longer watching {}: their {:.0f} watches ended. If it backs Kubernetes, no "
        "API server is working.",
        context.input.cluster(), watches.usual);
  verdicts.add(Check::kWatchesLost, Severity::kWarning, watches.summary,
               "etcd itself works. Without API servers, kubectl fails, and nothing is scheduled, "
               "repaired or scaled. Running pods keep running.",
               *watches.gone_since);
}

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
