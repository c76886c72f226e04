#include "backup/restore/current_members.hpp"

#include <algorithm>

#include "backup/distribution/distribution.hpp"
#include "model/etcd_release.hpp"

namespace etcdmon::backup {

namespace {

CurrentMembers members_of(const model::ClusterView& view) {
  CurrentMembers current{.members = view.observation.membership.members};
  // Without a login, members are known only from /metrics, which has no URLs.
  std::erase_if(current.members, [](const auto& member) { return member.peer_urls.empty(); });
  std::optional<model::Release> oldest;
  for (const auto& member : view.observation.members) {
    if (member.status) current.revision = std::max(current.revision, member.status->revision);
    const auto release =
        member.status ? model::parse_release(member.status->version) : std::nullopt;
    if (!release || (oldest && *oldest <= *release)) continue;
    oldest = release;
    current.etcd_version = member.status->version;
  }
  return current;
}

bool is_responding_voter(const model::MemberAssessment& member) {
  return member.voter && member.state.responds() &&
         (member.state.has_status() || member.state.settled);
}

}  // namespace

CurrentMembers current_members(const model::ClusterView* view, const model::KnownCluster& known,
                               const std::string& configured_distribution) {
  auto current = view != nullptr ? members_of(*view) : CurrentMembers{};
  // The keys of the backup show the others, and also whether it belongs to this cluster.
  const auto& found =
      distribution::find(view != nullptr ? view->observation.distribution : known.distribution);
  current.distribution = found.containers != nullptr ? found.name : "";
  if (find_distribution(configured_distribution) != nullptr)
    current.distribution = configured_distribution;
  current.has_answer = current.revision > 0;
  current.revision = std::max(current.revision, known.revision);
  if (current.members.empty()) current.members = known.members;
  return current;
}

bool lacks_quorum(const model::Assessment& assessment) {
  const auto& quorum = assessment.quorum;
  // Not `available`: it includes members whose state is undecided after a short inspection.
  const bool has_majority =
      quorum.quorum_size > 0 &&
      std::ranges::count_if(assessment.members, is_responding_voter) >= quorum.quorum_size;
  return !quorum.has_quorum.value_or(has_majority);
}

std::optional<Survivor> responding_survivor(const model::ClusterView& view) {
  if (const auto sources = choose_sources(view))
    return Survivor{sources->front().name, sources->front()};
  for (const auto& member : view.assessment.members) {
    if (is_responding_voter(member) && !member.name.empty()) return Survivor{member.name};
  }
  return std::nullopt;
}

}  // namespace etcdmon::backup
