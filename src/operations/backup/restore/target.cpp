#include "backup/restore/target.hpp"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/record.hpp"
#include "backup/restore/current_members.hpp"
#include "config/list.hpp"
#include "model/etcd_release.hpp"
#include "model/texts.hpp"

namespace etcdmon::backup {

namespace {

using TargetOutcome = TargetVerdict::Outcome;

constexpr std::string_view kAnyCluster = "any";

// A new etcd starts at revision 1.
bool has_data(const Sighting& seen) {
  return seen.revision > 1;
}

bool has_id_of(const TargetState& state, const Sighting& seen) {
  return !state.id || *state.id == seen.id;
}

std::vector<std::string> urls_only_in(const std::vector<std::string>& some,
                                      const std::vector<std::string>& others) {
  std::vector<std::string> urls;
  std::ranges::set_difference(some, others, std::back_inserter(urls));
  return urls;
}

std::string describe_mismatch(const ExpectedTarget& expected, const Sighting& seen) {
  const auto same = std::ranges::find_if(
      expected.states, [&seen](const TargetState& state) { return has_id_of(state, seen); });
  if (same == expected.states.end()) {
    return fmt::format("The cluster at {} is not the one of this plan: its ID is {}, not {}.",
                       seen.endpoint, to_hex(seen.id),
                       to_hex(expected.states.front().id.value_or(ClusterId{})));
  }
  auto text = fmt::format("The cluster at {} has other members than this plan.", seen.endpoint);
  if (const auto added = urls_only_in(seen.peer_urls, same->peer_urls); !added.empty())
    text += fmt::format(" The plan would leave out {}.", model::join_names(added));
  if (const auto gone = urls_only_in(same->peer_urls, seen.peer_urls); !gone.empty())
    text += fmt::format(" It no longer has {}.", model::join_names(gone));
  return text;
}

// Empty: it has not. A cluster that worked when the plan was made may go on with its writes.
std::string describe_recovery(const ExpectedTarget& expected, const TargetState& planned,
                              const Sighting& seen) {
  if (expected.backup_revision == 0 || !seen.has_leader) return {};
  if (planned.revision == 0) {
    return fmt::format(
        "{} is working, although the plan found it down: it has a leader and is at revision {}. "
        "The restore would replace its data with that of revision {}.",
        expected.cluster, seen.revision, expected.backup_revision);
  }
  if (planned.revision >= expected.backup_revision || seen.revision < expected.backup_revision)
    return {};
  return fmt::format(
      "{} may have its data back: it was at revision {} when the plan was made, and is at "
      "revision {} now. The restore would replace its data with that of revision {}.",
      expected.cluster, planned.revision, seen.revision, expected.backup_revision);
}

TargetVerdict judge_new_host(const ExpectedTarget& expected, const Sighting& seen) {
  const auto shares_a_member = [&seen](const TargetState& state) {
    return urls_only_in(seen.peer_urls, state.peer_urls).size() < seen.peer_urls.size();
  };
  if (!seen.has_leader || std::ranges::none_of(expected.states, shares_a_member)) return {};
  return {TargetOutcome::kMayWork,
          fmt::format("{} is not a new host: it is a member of {}, which is working and is at "
                      "revision {}. The restore would replace that member's data.",
                      seen.endpoint, expected.cluster, seen.revision)};
}

TargetVerdict judge_sighting(const ExpectedTarget& expected, const Sighting& seen) {
  const auto needed = model::parse_release(expected.needed_release);
  if (const auto runs = model::parse_release(seen.version); needed && runs && *runs < *needed) {
    return {TargetOutcome::kDiffers,
            fmt::format("The backup is from etcd {0}, but {1} runs etcd {2}, which does not "
                        "support that data. Upgrade to etcd {0}, or restore an older backup.",
                        expected.needed_release, seen.endpoint, seen.version)};
  }
  if (!has_data(seen) || expected.states.empty()) return {};
  if (expected.is_elsewhere) return judge_new_host(expected, seen);
  const auto planned = std::ranges::find_if(expected.states, [&seen](const TargetState& state) {
    return has_id_of(state, seen) && state.peer_urls == seen.peer_urls;
  });
  if (planned == expected.states.end())
    return {TargetOutcome::kDiffers, describe_mismatch(expected, seen)};
  auto recovery = describe_recovery(expected, *planned, seen);
  if (recovery.empty()) return {};
  return {TargetOutcome::kMayWork, std::move(recovery)};
}

}  // namespace

std::vector<std::string> peer_urls_of(const std::vector<model::MemberEntry>& members) {
  std::vector<std::string> urls;
  for (const auto& member : members)
    if (!member.peer_urls.empty()) urls.push_back(std::ranges::min(member.peer_urls));
  std::ranges::sort(urls);
  return urls;
}

Result<void> require_related(const BackupRecord& backup, const CurrentMembers& current) {
  const auto found = peer_urls_of(current.members);
  const auto recorded = peer_urls_of(backup.members);
  if (!current.has_answer || current.revision <= 1 || !current.wanted.empty() || found.empty() ||
      recorded.empty() || (current.id && current.id == backup.cluster_id) ||
      std::ranges::find_first_of(found, recorded) != found.end())
    return {};
  return Error{
      ErrorCode::kFailedPrecondition,
      fmt::format("the endpoints lead to another cluster than that of the backup: its members are "
                  "at {}, and those of {} at {}. Check the endpoints. If you do mean to replace "
                  "that cluster's data, name its members with --initial-cluster",
                  fmt::join(found, ", "), backup.name, fmt::join(recorded, ", "))};
}

std::string to_string(const TargetState& state) {
  return fmt::format("{}/{}/{}", state.id ? to_hex(*state.id) : std::string(kAnyCluster),
                     state.revision, fmt::join(state.peer_urls, ","));
}

Result<TargetState> parse_target_state(std::string_view text) {
  const Error invalid{ErrorCode::kInvalidArgument,
                      fmt::format("\"{}\" is not ID/REVISION/PEER_URL,...", text)};
  const auto id = text.substr(0, text.find('/'));
  if (id.size() == text.size()) return invalid;
  TargetState state;
  if (id != kAnyCluster) {
    const auto number = parse_hex(id);
    if (!number) return invalid;
    state.id = ClusterId{*number};
  }
  const auto* const end = text.data() + text.size();
  const auto [rest, failure] = std::from_chars(text.data() + id.size() + 1, end, state.revision);
  if (failure != std::errc() || rest == end || *rest != '/') return invalid;
  state.peer_urls = config::split_list(std::string(rest + 1, end));
  std::ranges::sort(state.peer_urls);
  return state;
}

std::vector<TargetState> states_of(const Survey& survey) {
  std::vector<TargetState> states;
  for (const auto& seen : survey.sightings) {
    const auto revision = seen.has_leader ? seen.revision : 0;
    const auto known = std::ranges::find_if(states, [&seen](const TargetState& state) {
      return state.id == seen.id && state.peer_urls == seen.peer_urls;
    });
    if (known == states.end()) {
      states.push_back({.id = seen.id, .revision = revision, .peer_urls = seen.peer_urls});
    } else {
      known->revision = std::max(known->revision, revision);
    }
  }
  return states;
}

TargetVerdict judge_target(const ExpectedTarget& expected, const Survey& survey) {
  TargetVerdict verdict;
  for (const auto& seen : survey.sightings) {
    auto own = judge_sighting(expected, seen);
    if (own.outcome == TargetOutcome::kDiffers) return own;
    if (verdict.outcome == TargetOutcome::kAsPlanned) verdict = std::move(own);
  }
  if (!survey.sightings.empty()) return verdict;
  if (!survey.denial.empty()) {
    return {TargetOutcome::kMayWork,
            fmt::format("{} may be working: etcd is running, but its state cannot be read ({}).",
                        expected.cluster, survey.denial)};
  }
  if (!expected.is_elsewhere)
    verdict.text = "No member responds, so the members could not be compared with this plan.";
  return verdict;
}

}  // namespace etcdmon::backup
