// Members that are meant to be one cluster, but form several, or none.
#include <algorithm>

#include <fmt/format.h>

#include "startup/fixes/data_fixes.hpp"
#include "startup/fixes/inquiries.hpp"
#include "startup/fixes/steps.hpp"
#include "startup/rules/rules.hpp"

namespace etcdmon::startup {

namespace {

/// Sites that are one cluster. Equal ids do not prove that: a member that is created again with the
/// settings of the first one gets the same id, and is then the leader of a second cluster.
struct Group {
  Subjects members;

  const Subject* with_quorum() const {
    const auto found = std::ranges::find_if(
        members, [](const Subject* each) { return each->site().client.has_quorum; });
    return found == members.end() ? nullptr : *found;
  }
  bool is_empty() const {
    const auto* const quorum = with_quorum();
    const auto has_keys = [](const Subject* each) { return each->has_keys().is_yes(); };
    const auto has_none = [](const Subject* each) { return each->has_keys().is_no(); };
    return quorum != nullptr ? has_none(quorum) && std::ranges::none_of(members, has_keys)
                             : std::ranges::all_of(members, has_none);
  }
  bool admits(const Subject& subject) const {
    const auto* const quorum = with_quorum();
    const auto& client = subject.site().client;
    const bool has_other_quorum = quorum != nullptr && client.has_quorum &&
                                  client.leader != quorum->site().client.leader &&
                                  client.members.size() != quorum->site().client.members.size();
    // With etcd's default settings, every host is the same member of the same cluster.
    const bool has_twin =
        !subject.id().none() && std::ranges::count(members, subject.id(), &Subject::id) > 0;
    return members.front()->cluster() == subject.cluster() && !has_other_quorum && !has_twin;
  }
};

// Only running members count. A stopped one shows its cluster when it is started.
std::vector<Group> find_groups(const Situation& situation) {
  std::vector<Group> groups;
  for (const auto& subject : situation.subjects()) {
    // The data on its volume decides which cluster it belongs to.
    if (subject.is_mounted().is_no() && subject.has_keys().is_no()) continue;
    const bool has_met_others = !subject.start().other_cluster.none();
    if (subject.cluster().none() || !(subject.is_running() || has_met_others)) continue;
    const auto group =
        std::ranges::find_if(groups, [&](const Group& each) { return each.admits(subject); });
    (group == groups.end() ? groups.emplace_back() : *group).members.push_back(&subject);
  }
  // An endpoint may lead to an etcd that has nothing to do with the others.
  const auto all = groups;
  std::erase_if(groups, [&all](const Group& group) {
    return std::ranges::none_of(all, [&group](const Group& other) {
      return other.members != group.members &&
             std::ranges::any_of(group.members, [&other](const Subject* a) {
               return std::ranges::any_of(
                   other.members, [a](const Subject* b) { return are_meant_together(*a, *b); });
             });
    });
  });
  return groups;
}

Evidence describe(const Group& group) {
  const auto* const quorum = group.with_quorum();
  const auto& client = (quorum != nullptr ? quorum : group.members.front())->site().client;
  const auto* const v2 =
      std::ranges::any_of(group.members,
                          [](const Subject* each) { return each->has_keys().is_yes(); })
          ? "keys only in its v2 store"
          : "no v3 keys, and an unknown v2 store";
  const auto holds = group.is_empty()   ? std::string("no keys")
                     : client.keys == 0 ? std::string(v2)
                     : client.keys
                         ? fmt::format("{} keys at revision {}", *client.keys, client.revision)
                         : std::string("an unknown number of keys");
  const auto* const alone = client.members.size() == 1 ? ", as its only member" : "";
  return {fmt::format("{}: cluster {}{}, with {}.", names_of(group.members),
                      to_hex(group.members.front()->cluster()), alone, holds)};
}

StartFinding finding_about(const std::vector<Group>& groups, const Subjects& members,
                           std::string_view cause, std::string headline) {
  StartFinding finding{.cause = cause, .headline = std::move(headline)};
  for (const auto* const member : members) finding.members.push_back(member->name());
  for (const auto& group : groups) finding.evidence.push_back(describe(group));
  return finding;
}

StartFinding finding_about(const std::vector<Group>& groups, const Subjects& members,
                           model::PeerFault fault) {
  const auto& text = model::text_of(fault);
  return finding_about(groups, members, text.cause,
                       fmt::format(fmt::runtime(text.headline), names_of(members)));
}

std::string token_of(const Subject& subject) {
  const auto token = subject.next_setting("initial-cluster-token");
  return token.empty() ? "etcd-cluster" : token;
}

// Each member knows its own name and URL best.
PeerList common_list(const Subjects& members) {
  PeerList list;
  for (const auto* const member : members) list.push_back({member->name(), member->peer_url()});
  for (const auto* const member : members) {
    for (const auto& peer : member->initial_cluster()) {
      if (std::ranges::count(list, peer.name, &ListedPeer::name) +
              std::ranges::count(list, peer.url, &ListedPeer::url) ==
          0)
        list.push_back(peer);
    }
  }
  return list;
}

StartFinding of_unknown_origin(const std::vector<Group>& groups, const Subjects& all) {
  auto finding =
      finding_about(groups, all, "other-cluster", names_of(all) + " form different clusters.");
  finding.fix = {
      "Do not move any data yet. Without the settings and logs of all, the cause is unknown.",
      {{.text = "Make their hosts readable, and run this check again."}}};
  return finding;
}

// The cluster id is a hash of the first member list and the token.
StartFinding no_common_cluster(const Situation& situation, const std::vector<Group>& groups,
                               const Subjects& all) {
  const auto& first = *all.front();
  const auto differ = [&all](const auto& differs) { return std::ranges::any_of(all, differs); };
  const bool has_other_lists = differ([&](const Subject* each) {
    return !are_same_peers(each->initial_cluster(), first.initial_cluster());
  });
  const bool has_other_tokens =
      differ([&](const Subject* each) { return token_of(*each) != token_of(first); });
  if (differ([](const Subject* each) { return each->initial_cluster().empty(); }))
    return of_unknown_origin(groups, all);
  auto finding = has_other_lists ? finding_about(groups, all, model::PeerFault::kListsDiffer)
                 : has_other_tokens
                     ? finding_about(groups, all, model::PeerFault::kTokensDiffer)
                     : finding_about(groups, all, "old-empty-data",
                                     names_of(all) +
                                         " have data from a start with other settings, so they "
                                         "ignore --initial-cluster and form different clusters.");
  for (const auto* const each : all) {
    if (has_other_lists)
      finding.evidence.push_back(
          {fmt::format("The list of {} is {}.", each->name(), to_text(each->initial_cluster()))});
    if (has_other_tokens)
      finding.evidence.push_back(
          {fmt::format("The token of {} is {}.", each->name(), token_of(*each))});
  }
  // Members that are down have to start with the same settings, and must not have keys either.
  auto members = all;
  const auto list = common_list(all);
  for (const auto& other : situation.subjects()) {
    if (std::ranges::count(all, &other) > 0 ||
        std::ranges::count(list, other.peer_url(), &ListedPeer::url) == 0)
      continue;
    if (!other.has_keys().is_no()) {
      finding.fix = {
          fmt::format("Do not change any data yet: {} may have the only keys.", other.name()),
          {{.text = fmt::format("Bring {} back first, and run this check again.", other.name())}}};
      return finding;
    }
    members.push_back(&other);
  }
  finding.fix = create_cluster(members, list, has_other_tokens ? token_of(first) : "");
  return finding;
}

StartFinding empty_beside_real(const Situation& situation, const std::vector<Group>& groups,
                               const Group& real) {
  Subjects empty;
  for (const auto& group : groups)
    if (&group != &real) empty.insert(empty.end(), group.members.begin(), group.members.end());
  const auto* const quorum = real.with_quorum();
  const auto& keeper = quorum != nullptr ? *quorum : *real.members.front();
  const auto& listed = keeper.answered_members();
  const bool are_expected = std::ranges::all_of(empty, [&](const Subject* each) {
    const auto* const entry = entry_of(*each, listed);
    return entry != nullptr && entry->client_urls.empty();
  });
  const bool was_added =
      empty.size() == 1 && are_expected && entry_of(*empty.front(), listed)->name.empty();
  const auto has_been_used = [](const Subject* each) {
    return each->has_keys().is_yes() || each->revision() > 1 || each->start().was_ready;
  };
  if (quorum == nullptr && !was_added && std::ranges::none_of(real.members, has_been_used)) {
    empty.insert(empty.end(), real.members.begin(), real.members.end());
    return of_unknown_origin(groups, empty);
  }
  auto finding =
      was_added
          ? finding_about(groups, empty, model::PeerFault::kAddedAsNew)
          : finding_about(groups, empty, "second-empty-cluster",
                          fmt::format("{} formed a second, empty cluster instead of joining {}.",
                                      names_of(empty), names_of(real.members)));
  const auto& report = empty.front()->report();
  if (empty.size() == 1 && (!report.unmounted.empty() || !report.other_data.empty()))
    finding.evidence.push_back(
        {fmt::format("Its earlier data may be in {}.",
                     report.unmounted.empty() ? report.other_data.front() : report.unmounted)});
  // Members that the list expects can join without a change of that list, so without a quorum.
  if (quorum != nullptr || are_expected) {
    finding.fix = join_cluster(situation, empty, keeper);
  } else {
    finding.fix = {fmt::format("Keep the data of {}. The others can join it when it has a quorum.",
                               names_of(real.members)),
                   {ask_members(situation)}};
  }
  return finding;
}

StartFinding two_with_data(const Situation& situation, const std::vector<Group>& groups,
                           const Subjects& all) {
  auto finding = finding_about(
      groups, all, "two-clusters",
      names_of(all) + " form different clusters, and more than one of those may have keys.");
  finding.fix.summary =
      "Only you can tell which keys you need; the larger cluster need not have them. Do not move "
      "any data before you have saved both.";
  for (const auto& group : groups) {
    const auto* const quorum = group.with_quorum();
    if (quorum == nullptr || group.is_empty()) continue;
    finding.fix.steps.push_back(
        save_keys(situation, *quorum, fmt::format("Save the data of {}.", names_of(group.members)),
                  fmt::format("cluster-{}", finding.fix.steps.size() + 1)));
  }
  for (const auto* const each : all) {
    if (each->setting("force-new-cluster") == "true")
      finding.evidence.push_back({fmt::format(
          "{} runs with --force-new-cluster, which removes all other members.", each->name())});
  }
  finding.fix.steps.push_back(
      situation.was_asked() ? FixStep{.text = "Compare the clusters, and let the members of one "
                                              "join the other, as this runbook describes.",
                                      .command = "etcd-monitor rules show ClusterIdMismatch"}
                            : ask_members(situation));
  return finding;
}

MaybeFinding several_clusters(const Situation& situation) {
  const auto groups = find_groups(situation);
  if (groups.size() < 2) return {};
  Subjects all;
  std::vector<const Group*> with_data;
  for (const auto& group : groups) {
    all.insert(all.end(), group.members.begin(), group.members.end());
    if (!group.is_empty()) with_data.push_back(&group);
  }
  std::ranges::sort(all);
  if (with_data.size() > 1) return two_with_data(situation, groups, all);
  if (!with_data.empty()) return empty_beside_real(situation, groups, *with_data.front());
  // A cluster of several members that works may be in use, although it has no keys yet.
  const auto working = std::ranges::find_if(
      groups, [](const Group& group) { return group.with_quorum() != nullptr; });
  const auto count = std::ranges::count_if(
      groups, [](const Group& group) { return group.with_quorum() != nullptr; });
  return count == 1 ? empty_beside_real(situation, groups, *working)
                    : no_common_cluster(situation, groups, all);
}

// One log shows that the ids differ, but not why.
MaybeFinding other_cluster_unseen(const Situation& situation, const Subjects& open) {
  const auto found = std::ranges::find_if(open, [](const Subject* each) {
    return !each->start().other_cluster.none() && each->progress() == Progress::kWaiting;
  });
  if (found == open.end()) return {};
  const auto& subject = **found;
  auto finding = finding_for(
      subject, "other-cluster",
      fmt::format("{} and one of its peers belong to different clusters.", subject.name()));
  finding.evidence.push_back(subject.quote("cluster ID mismatch"));
  finding.fix = {
      "Do not move any data yet. The cause is one of these: a different --initial-cluster or "
      "--initial-cluster-token, "
      "--initial-cluster-state=new on a member that was added, or data from an earlier cluster.",
      {ask_members(situation)}};
  return finding;
}

MaybeFinding nobody_creates_cluster(const Situation& situation) {
  Subjects all;
  for (const auto& subject : situation.subjects()) {
    const auto& start = subject.start();
    const bool finds_nobody = start.failed_with("cannot fetch cluster info") ||
                              start.failed_with("not adding self to cluster") ||
                              start.failed_with("No active endpoints");
    if (!finds_nobody || !subject.has_data().is_no()) return {};
    all.push_back(&subject);
  }
  const auto is_found = [&situation](const ListedPeer& peer) {
    return situation.at_peer_url(peer.url) != nullptr;
  };
  if (all.empty() || !std::ranges::all_of(all.front()->initial_cluster(), is_found)) return {};
  auto finding = finding_for(*all.front(), "no-cluster-to-join",
                             "All members have --initial-cluster-state=existing and no data, so "
                             "none of them creates the cluster.");
  finding.members.clear();
  for (const auto* const each : all) finding.members.push_back(each->name());
  finding.fix = create_cluster(all, common_list(all), "");
  return finding;
}

}  // namespace

std::vector<StartFinding> find_cluster_causes(const Situation& situation, Subjects& open) {
  auto finding = several_clusters(situation);
  if (!finding) finding = nobody_creates_cluster(situation);
  if (!finding) finding = other_cluster_unseen(situation, open);
  if (!finding) return {};
  // The others wait for these, or reject them.
  std::erase_if(open, [&](const Subject* each) {
    return std::ranges::count(finding->members, each->name()) > 0 ||
           !each->start().other_cluster.none();
  });
  return {*std::move(finding)};
}

}  // namespace etcdmon::startup
