// Different versions of etcd in one cluster.
#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "collect/judge/checks.hpp"
#include "model/etcd_release.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Severity;

namespace {

// The last known version of a member that is down may have changed by the time it returns.
bool has_version(const CheckContext& context, std::size_t i) {
  const auto& subject = context.input.subjects[i];
  return subject.listed && subject.facts->status && is_alive(context.memory.members[i].reach.reach);
}

std::string list_versions(const CheckContext& context) {
  std::map<std::string, std::vector<std::string>> by_version;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    if (has_version(context, i))
      by_version[subject.facts->status->version].push_back(subject.label);
  }
  std::string text;
  for (const auto& [version, names] : by_version) {
    if (!text.empty()) text += ", ";
    text += fmt::format("{} on {}", version, join_names(names));
  }
  return text;
}

}  // namespace

void report_versions(const CheckContext& context, VerdictCollector& verdicts) {
  auto& mixed_since = context.memory.mixed_versions_since;
  std::optional<model::Release> oldest;
  std::optional<model::Release> newest;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    if (!has_version(context, i)) continue;
    auto release = model::parse_release(context.input.subjects[i].facts->status->version);
    if (!release) continue;
    release->patch = -1;
    oldest = std::min(oldest.value_or(*release), *release);
    newest = std::max(newest.value_or(*release), *release);
  }
  if (!oldest || *oldest == *newest) {
    mixed_since.reset();
    return;
  }
  if (!mixed_since) mixed_since = context.input.now;
  const bool too_far = oldest->major != newest->major || newest->minor - oldest->minor > 1;
  const bool too_long = context.input.now - *mixed_since >= kUpgradeTakes;
  const auto span = fmt::format("{} and {}", to_string(*oldest), to_string(*newest));
  const auto& cluster = context.input.cluster();
  auto summary = fmt::format("The members of {} run different versions: etcd {}.", cluster, span);
  if (too_far) {
    summary = fmt::format("The members of {} run etcd {}, a mix that etcd does not support.",
                          cluster, span);
  } else if (too_long) {
    summary = fmt::format(
        "The upgrade of {} is not finished after more than an hour: its members run etcd {}.",
        cluster, span);
  }
  verdicts.add(Check::kVersionSkew, too_far || too_long ? Severity::kWarning : Severity::kInfo,
               std::move(summary), list_versions(context) + ".", *mixed_since);
}

}  // namespace etcdmon::collect
