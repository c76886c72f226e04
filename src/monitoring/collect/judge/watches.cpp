// Clients that watched the cluster and have all gone: in Kubernetes, its API servers.
#include <fmt/format.h>

#include "collect/judge/checks.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Severity;

namespace {

// A single API server has more than 50 watches, a client of its own library rarely more than some.
constexpr double kMany = 20;
// Other clients may remain, such as a network plugin or `top-keys`.
constexpr double kHardlyAny = 0.05;

void remember_watches(double count, SteadyTime now, WatchMemory& watches) {
  const bool is_gone = watches.usual >= kMany && count <= kHardlyAny * watches.usual;
  const bool is_accepted = watches.gone_since && now - *watches.gone_since >= kAcceptedAfter;
  if (is_gone && !is_accepted) {
    watches.gone_since = watches.gone_since.value_or(now);
    return;
  }
  watches.gone_since.reset();
  watches.summary.clear();
  if (count < watches.usual && now - watches.usual_at < kWatchesUsualFor && !is_accepted) return;
  watches.usual = count;
  watches.usual_at = now;
}

}  // namespace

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
  if (const auto count = works ? count_watches(context) : std::nullopt)
    remember_watches(*count, now, watches);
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

}  // namespace etcdmon::collect
