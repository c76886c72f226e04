// Rules on releases of etcd.
#include <map>

#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"
#include "model/etcd_release.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

namespace {

using model::KnownFault;
using model::Release;
using model::Severity;

Finding finding_of(const std::string& cluster, std::string_view version, const Release& release,
                   const model::ClusterTraits& traits, const std::vector<const KnownFault*>& faults,
                   const std::string& members) {
  Finding finding{.subject = fmt::format("etcd {}", version),
                  .severity = faults.front()->grave ? Severity::kWarning : Severity::kInfo,
                  .value = static_cast<double>(faults.size())};
  finding.summary = fmt::format("The cluster {} runs etcd {}, which has {}", cluster, version,
                                describe_faults(release, traits));
  finding.detail = fmt::format("{} of the known bugs can affect {}: ", faults.size(), members);
  for (std::size_t i = 0; i < faults.size(); ++i)
    finding.detail.append(i == 0 ? "" : "; ").append(faults[i]->text);
  finding.detail += '.';
  return finding;
}

void known_bad_versions(const RuleInput& input, std::vector<Finding>& findings) {
  struct Users {
    std::vector<const KnownFault*> faults;
    std::string names;
  };
  std::map<std::string_view, Users> by_version;
  const auto traits = traits_of(input.seen);
  for (const auto& facts : input.seen.members) {
    if (!facts.status || facts.entry.id.none()) continue;
    const auto [users, is_first] = by_version.try_emplace(facts.status->version);
    auto& [faults, names] = users->second;
    if (is_first) {
      if (const auto release = model::parse_release(facts.status->version))
        faults = faults_of(*release, traits);
    }
    if (!faults.empty()) names += (names.empty() ? "" : ", ") + subject_of(facts);
  }
  for (const auto& [version, users] : by_version) {
    if (users.faults.empty()) continue;
    findings.push_back(finding_of(input.seen.cluster, version, *model::parse_release(version),
                                  traits, users.faults, users.names));
  }
}

}  // namespace

std::vector<Rule> version_rules() {
  return {
      {.check = model::Check::kVersionSkew,
       .help = "Members run different versions for longer than an upgrade takes.",
       .tuning = after(60s, 60s),
       .scope = Scope::kCluster,
       .meaning = {.headline = "Members run different versions of etcd.",
                   .past = {"Members ran different versions of etcd."}},
       .ended = {Condition::kClusterWorks,
                 "The members of {cluster} run matching versions again. They differed for "
                 "{duration}."},
       .next = with_command("Finish the upgrade: one member at a time, the leader last, and wait "
                            "until each is healthy.",
                            as_table(Verb::kCtlEndpointStatus)),
       .relations = {.caused_by_maintenance = true, .cause = CauseKind::kChange},
       .gap = Gap::kHistory},
      {.name = "KnownBadVersion",
       .help = "A member runs a release with bugs that are fixed in a later one.",
       .tuning = after(60s, 300s),
       .find = &known_bad_versions,
       .meaning = {.headline = "The members run a release with known bugs.",
                   .past = {"The members ran a release with known bugs."}},
       .ended = {Condition::kAnyMemberAnswers,
                 "No member of {cluster} runs {subject} any more. It was reported for {duration}."},
       .next = with_command("Plan the upgrade of {member}: save a snapshot first, then upgrade one "
                            "member at a time, the leader last.",
                            as_table(Verb::kCtlEndpointStatus))},
  };
}

}  // namespace etcdmon::alert
