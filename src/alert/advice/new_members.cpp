// Next steps for members that join a cluster, or should join it.
#include <algorithm>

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

Advice look_at_other_cluster(const AdviceCase& about) {
  const auto* const member = member_in(about);
  const std::string url(member == nullptr ? about.subject : member->url);
  const auto host = address_of(url).host;
  const auto is_there = [&host](const AdvisedMember& one) {
    return one.reach == model::Reach::kUnstarted && !one.peer_urls.empty() &&
           address_of(one.peer_urls.front()).host == host;
  };
  // Another cluster may run on the same machine, so its data must not be deleted unseen.
  const bool may_be_new = std::ranges::any_of(about.facts.members, is_there);
  return {
      .text = may_be_new
                  ? "Check which cluster responds there. If it is just the new member, it has "
                    "formed its own cluster: stop it, move its data directory away, and start it "
                    "with `--initial-cluster-state=existing`. Otherwise, correct the address."
                  : "Check which cluster responds there. If it is your member with an empty "
                    "database, stop it now. After a restore, stop the members that were left out "
                    "of it. Otherwise, correct the address.",
      .host = etcdctl_host(about.access),
      .command = etcdctl(about.access, {url}) + " member list -w table",
      .touches = "nothing"};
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
