// Next steps for members that join a cluster, or should join it.
#include <fmt/format.h>

#include "alert/advice/steps.hpp"

namespace etcdmon::alert {

using model::Advice;

Advice start_or_remove_unstarted(const AdviceCase& about) {
  const auto* const member = member_in(about);
  if (member == nullptr) return start_missing_voters(about);
  const auto id = to_hex(member->id);
  if (about.facts.has_quorum == false) {
    return {.text = fmt::format("Start etcd on {} with the settings that `member add` printed. "
                                "Members cannot be removed without quorum.",
                                member->host)};
  }
  return {
      .text = fmt::format("Start etcd on {} with the settings that `member add` printed. If this "
                          "member is not wanted, remove it with this command.",
                          member->host),
      .host = etcdctl_host(about.access),
      .command = fmt::format("{} member remove {}", etcdctl_for_all(about, Role::kRoot), id),
      .touches = fmt::format("the member list: {} leaves the cluster", id)};
}

Advice add_members_again(const AdviceCase& about) {
  auto advice = make_backup(about);
  advice.text =
      "Take a backup now, because there are fewer copies of the data. Then add members with "
      "`etcd-monitor member "
      "add`, each with an empty data directory. Do not start the old members with their old data: "
      "they would form a second cluster.";
  return advice;
}

}  // namespace etcdmon::alert
