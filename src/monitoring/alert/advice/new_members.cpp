// Next steps for members that join a cluster, or should join it.
#include <fmt/format.h>

#include "alert/advice/steps.hpp"
#include "model/peer_finding.hpp"

namespace etcdmon::alert {

using model::Advice;

Advice start_or_remove_unstarted(const AdviceCase& about, const AdvisedMember& member) {
  const auto id = to_hex(member.id);
  const auto* const finding = model::peer_finding_of(about.facts.peer_findings, member.id);
  if (finding != nullptr && finding->waits()) return end_wait(about, *finding);
  // `member add` takes no name. One of the first members may be missing because it has formed a
  // cluster of its own, with all the data.
  if (member.name != id) {
    return find_cause_on_hosts(
        about, &member,
        fmt::format("Start etcd on {} if it is not running. Do not remove {} before you know why "
                    "it has not joined.",
                    member.host, member.name));
  }
  const auto start =
      fmt::format("Start etcd on {} with the settings that `member add` printed.", member.host);
  if (about.facts.has_quorum == false)
    return find_cause_on_hosts(about, &member,
                               start + " Members cannot be removed without quorum.");
  if (!is_only_cluster(about.facts)) return find_cause_on_hosts(about, &member, start);
  return if_etcd_does_not_start(
      about, own_step(about, start + " If this member is not wanted, remove it with this command.",
                      {for_cluster(about, "ctl member remove " + id)},
                      fmt::format("the member list: {} leaves the cluster", id)));
}

Advice add_members_again(const AdviceCase& about) {
  auto advice = make_backup(about);
  advice.text =
      "Take a backup now, because there are fewer copies of the data. Do not start the old members "
      "with their old data: they would form a second cluster.";
  return with_fallback(about, std::move(advice),
                       "Then, for each new member with an empty data directory",
                       "member add NAME --peer-urls=URL");
}

}  // namespace etcdmon::alert
