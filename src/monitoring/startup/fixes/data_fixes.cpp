#include "startup/fixes/data_fixes.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "startup/fixes/inquiries.hpp"
#include "startup/fixes/steps.hpp"

namespace etcdmon::startup {

namespace {

constexpr const char* kRemovalIsFinal =
    "The removal of the old member ID cannot be undone, and the old data cannot rejoin after it.";
constexpr const char* kRollBack = "restore/rollback.sh brings the old data back.";

// A member publishes its client URLs when it first joins a quorum. From then on, the leader expects
// it to have what it has acknowledged, so its id cannot be used with an empty directory.
bool has_started(const model::MemberEntry* entry) {
  return entry != nullptr && !entry->client_urls.empty();
}

model::Argument peer_urls_of(const Subject& subject) {
  return model::flag("peer-urls", subject.peer_url());
}

FixStep change_members(const Situation& situation, const Subject& subject, std::string text,
                       const model::Command& command) {
  return declare(
      Action::kChangeMembers, subject,
      automatic(
          {.text = std::move(text), .command = situation.own_command(command), .own = command}));
}

/// The steps by which members join a cluster. It follows the member list through them.
class JoinPlan {
 public:
  JoinPlan(const Situation& situation, const Subject& keeper)
      : situation_(situation), keeper_(keeper), members_(keeper.answered_members()) {
    for (const auto& entry : members_) {
      for (const auto& url : entry.peer_urls) {
        const auto* const site = situation.at_peer_url(url);
        const auto unnamed = site == nullptr ? to_hex(entry.id) : site->name();
        list_.push_back({entry.name.empty() ? unnamed : entry.name, url});
      }
    }
  }

  // The data of all goes first: members that run as another cluster would answer for the new ones.
  Steps steps_for(const Subjects& joining) {
    make_room_for_learner(joining);
    for (const auto* const subject : joining)
      if (can_be_stopped(*subject)) add_set_aside(steps_, *subject);
    for (const auto* const subject : joining) join(*subject);
    return steps_;
  }

 private:
  // A member joins as a learner.
  void make_room_for_learner(const Subjects& joining) {
    for (const auto& entry : members_) {
      const auto is_own = [&](const Subject* each) { return entry_of(*each, members_) == &entry; };
      if (!entry.learner || std::ranges::any_of(joining, is_own)) continue;
      steps_.push_back(
          {.text = fmt::format("Unless --max-learners is set, etcd allows only one learner. Decide "
                               "whether to promote or remove {} first.",
                               entry.name.empty() ? to_hex(entry.id) : entry.name)});
    }
  }

  void join(const Subject& subject) {
    const auto* const entry = entry_of(subject, members_);
    const bool is_expected = entry != nullptr && !has_started(entry) &&
                             std::ranges::count(entry->peer_urls, subject.peer_url()) > 0;
    bool must_remove = entry != nullptr && !is_expected;
    const auto old = entry == nullptr ? "" : entry->name.empty() ? to_hex(entry->id) : entry->name;
    if (entry != nullptr) {
      std::erase_if(list_, [entry](const ListedPeer& peer) {
        return std::ranges::count(entry->peer_urls, peer.url) > 0;
      });
    }
    list_.push_back({subject.name(), subject.peer_url()});

    const bool adds_itself = subject.is_bitnami();
    if (adds_itself) must_remove = entry != nullptr;
    const bool is_replaced =
        must_remove && can_be_stopped(subject) && old == subject.name() && !adds_itself;
    if (must_remove && !is_replaced)
      add_own(subject, fmt::format("Remove the old {} from the member list.", old),
              {model::Verb::kMemberRemove, {to_hex(entry->id)}}, kRemovalIsFinal);
    prepare(subject);
    if (is_replaced)
      add_own(
          subject, fmt::format("Replace {} in the member list.", old),
          {model::Verb::kMemberReplace, {to_hex(entry->id), peer_urls_of(subject), "--no-wait"}},
          kRemovalIsFinal);
    else if (!is_expected && !adds_itself)
      add_own(subject, fmt::format("Add {} to the member list.", subject.name()),
              {model::Verb::kMemberAdd, {subject.name(), peer_urls_of(subject), "--no-wait"}},
              "Remove the new member with `etcd-monitor member remove`.");
    add_empty_start(steps_, subject);
    if ((is_expected && !entry->learner) || adds_itself) return;
    steps_.push_back(promote_learner(situation_, subject, keeper_));
  }

  // A pod restarts at any moment. With the new settings and no entry in the member list, it fails
  // without writing a raft log, so that is the time to rename its data.
  void prepare(const Subject& subject) {
    const auto before = steps_.size();
    if (!subject.is_bitnami())
      add_settings(steps_, subject,
                   {{"initial-cluster-state", "existing"}, {"initial-cluster", to_text(list_)}});
    else if (subject.next_setting("initial-cluster-state") == "new")
      add_settings(steps_, subject, {{"initial-cluster-state", "existing"}});
    if (can_be_stopped(subject)) return;
    // Bitnami's scripts add the member as soon as they find no data.
    if (subject.is_bitnami()) return add_set_aside(steps_, subject);
    if (steps_.size() > before) {
      add_empty_start(steps_, subject);
      steps_.back().text =
          fmt::format("Restart {} with these settings. It cannot join yet.", subject.name());
    }
    if (!subject.has_data().is_no() || steps_.size() > before) add_set_aside(steps_, subject);
  }

  void add_own(const Subject& subject, std::string text, const model::Command& command,
               std::string undo) {
    steps_.push_back(change_members(situation_, subject, std::move(text),
                                    situation_.addressed(command, &keeper_)));
    steps_.back().undo = std::move(undo);
  }

  const Situation& situation_;
  const Subject& keeper_;
  const std::vector<model::MemberEntry>& members_;
  PeerList list_;
  Steps steps_;
};

std::string restore_command(const Situation& situation, const Subject& subject,
                            std::string_view source, const PeerList& members = {}) {
  model::Arguments arguments;
  if (!source.empty()) arguments.push_back(model::shell_text(std::string(source)));
  const auto add = [&arguments](std::string_view flag, std::string value) {
    if (!value.empty()) arguments.push_back(model::flag(flag, std::move(value)));
  };
  add("distribution", std::string(subject.run_by().name));
  add("initial-cluster", to_text(members));
  add("run-with", situation.run_with());
  add("scripts", "restore");
  return situation.own_command({model::Verb::kRestorePlan, std::move(arguments)});
}

void add_restore(Steps& steps, const Subject& subject, std::string text, std::string plan) {
  steps.push_back({.text = std::move(text), .command = std::move(plan)});
  steps.push_back(declare(
      Action::kRestore, subject,
      {.text = "Restore. The script asks before it changes anything, and keeps the old data.",
       .command = "restore/restore.sh",
       .undo = kRollBack}));
}

// Empty if the list is unknown, or if only the member itself knows its name.
PeerList listed_peers(const Situation& situation, const Subject& subject) {
  PeerList list;
  for (const auto& entry : situation.census_for(subject).members) {
    const auto* const site = situation.at_peer_url(entry.peer_urls.front());
    if (site == nullptr && entry.name.empty()) return {};
    list.push_back({entry.name.empty() ? site->name() : entry.name, entry.peer_urls.front()});
  }
  return list;
}

void add_copies(Steps& steps, const Situation& situation, const Subjects& members) {
  for (const auto* const member : members) add_copy(steps, situation, *member);
  for (const auto* const member : members) {
    steps.push_back(
        {.text = fmt::format("Show the revision and the keys of the copy of {}.", member->name()),
         .command = "etcd-monitor ctl snapshot status -w table " + copy_name(situation, *member)});
  }
}

// The user fills in the file, so this is a part of a sentence.
std::string how_to_restore(const Situation& situation, const Subject& subject,
                           const PeerList& members) {
  return fmt::format("pass it as FILE to `{}`, and run restore/restore.sh",
                     restore_command(situation, subject, "FILE", members));
}

Steps compare_first(const Situation& situation, const Subject& subject, const Subject& keeper) {
  Steps steps;
  add_copies(steps, situation, {&subject});
  steps.back().text = fmt::format(
      "Continue only if this shows revision {} or lower. Otherwise {} has writes that the cluster "
      "lacks: to keep them, restore this copy with `etcd-monitor backup restore-plan FILE` "
      "instead.",
      situation.shared_revision(subject, keeper), subject.name());
  return steps;
}

Fix restore_backup(const Situation& situation, const Subject& subject, std::string summary) {
  Fix fix{.summary = std::move(summary),
          .mention = mention_of_backup(situation, subject),
          .outcome = "All members serve the keys of the backup."};
  add_restore(fix.steps, subject,
              "Plan the restore. For a snapshot that another program made, pass its path instead "
              "of --at=latest.",
              restore_command(situation, subject, "--at=latest"));
  return fix;
}

bool cannot_return(const Subject& subject) {
  const auto* const message = subject.start().failure_message;
  const bool is_empty = subject.has_data().is_no() && subject.is_mounted().is_yes() &&
                        subject.has_other_data().is_no();
  return is_empty || (message != nullptr && message->kind == model::CauseKind::kData &&
                      !subject.start().failed_with("permission denied") &&
                      !subject.start().failed_with("no space left"));
}

bool is_quorum_lost_for_good(const Situation& situation, const Subject& subject) {
  std::size_t voters = 0;
  std::size_t lost = 0;
  for (const auto& entry : situation.census_for(subject).members) {
    if (entry.learner) continue;
    ++voters;
    const auto* const site = situation.at_peer_url(entry.peer_urls.front());
    if (site == &subject || (site != nullptr && cannot_return(*site))) ++lost;
  }
  return voters > 0 && 2 * lost >= voters;
}

// A host that refuses a connection or a certificate is still there.
bool is_out_of_reach(const Subject& subject) {
  const auto& site = subject.site();
  return site.client.port == PortState::kUnknown && site.peer.port == PortState::kUnknown &&
         !site.report.is_complete;
}

bool lacks_quorum_without_unreached(const Situation& situation) {
  std::size_t voters = 0;
  std::size_t lost = 0;
  for (const auto& each : situation.subjects()) {
    const auto census = situation.census_for(each);
    const auto* const entry = entry_of(each, census.members);
    if (entry != nullptr && entry->learner) continue;
    ++voters;
    if (is_out_of_reach(each) || cannot_return(each)) ++lost;
  }
  return 2 * lost >= voters;
}

std::optional<FixStep> mention_of_replacement(const Situation& situation, const Subject& gone) {
  const auto* const keeper = situation.quorum_for(gone);
  const auto* const entry =
      keeper == nullptr ? nullptr : entry_of(gone, keeper->answered_members());
  if (entry == nullptr || entry->name.empty()) return {};
  const auto command = [&](model::Verb verb) {
    return situation.own_command({verb, {to_hex(entry->id)}}, keeper);
  };
  const auto rejoin = keeper->run_by().rejoin;
  const auto way_out =
      rejoin.empty()
          ? fmt::format("replace it. If the new host has another address, add --peer-urls to `{}`",
                        command(model::Verb::kMemberReplace))
          : fmt::format("remove it with `{}`. {}", command(model::Verb::kMemberRemove), rejoin);
  return FixStep{.text = fmt::format("Only if {} is lost for good, {}", gone.name(), way_out)};
}

// The plan takes a snapshot from a member that answers. Empty: no file has to be copied.
std::string how_to_copy(const Subjects& left) {
  auto sources = left;
  std::erase_if(sources, [](const Subject* each) {
    return each->has_keys().is_no() || each->has_data().is_no();
  });
  if (std::ranges::all_of(sources, [](const Subject* each) {
        return each->site().client.port == PortState::kAnswers;
      }))
    return {};
  if (sources.size() > 1)
    return fmt::format(
        "Stop {}, and copy member/snap/db of each to a new file. FILE is the copy with the highest "
        "revision, which `etcd-monitor ctl snapshot status FILE` shows. ",
        names_of(sources));
  const auto data = sources.front()->data_dir();
  return fmt::format("Stop {}, and copy its file {}member/snap/db to a new FILE on this machine. ",
                     names_of(sources), data.empty() ? "" : data + "/");
}

Fix restore_for(const Situation& situation, const Subject& subject, Remains remains) {
  const bool is_alone = situation.subjects().size() == 1;
  if (is_alone && remains == Remains::kDatabase && !subject.data_dir().empty()) {
    auto fix = restore_from(
        situation, subject, {},
        fmt::format("{} is the only member, so restore its own database, which does not need the "
                    "write-ahead log. It may lack the last writes before the failure.",
                    subject.name()));
    fix.mention = fmt::format(
        "If other members have a quorum, {} can join them again. Only if no other member has the "
        "data, restore its own database, {}/member/snap/db, with `etcd-monitor backup restore-plan "
        "FILE`.",
        subject.name(), subject.data_dir());
    return fix;
  }
  const auto holders = situation.with_database();
  if (is_alone || holders.empty() ||
      (holders == Subjects{&subject} && remains == Remains::kNothing)) {
    return restore_backup(situation, subject,
                          fmt::format("{}, so the data has to come from a backup.",
                                      is_alone ? subject.name() + " is the only member"
                                               : std::string("No other member has keys")));
  }
  return restore_newest(situation, subject, listed_peers(situation, subject),
                        "Too many members have lost their data for a quorum.");
}

}  // namespace

Fix get_data_back(const Situation& situation, const Subject& subject, Remains remains) {
  if (const auto* const keeper = situation.quorum_for(subject)) {
    if (situation.has_more_than(subject, *keeper)) return save_both(situation, subject, *keeper);
    auto join = join_cluster(situation, {&subject}, *keeper);
    if (subject.cluster().none() && !subject.has_data().is_no())
      join.summary +=
          " Its log does not show its cluster ID, so first make sure that those are your keys.";
    if (!situation.has_unshared_writes(subject, *keeper).is_known()) {
      const auto steps = compare_first(situation, subject, *keeper);
      join.steps.insert(join.steps.begin(), steps.begin(), steps.end());
      join.summary += " It may have newer writes, so the steps begin with a comparison.";
    }
    return join;
  }
  if (situation.subjects().size() == 1 || is_quorum_lost_for_good(situation, subject))
    return restore_for(situation, subject, remains);
  const FixStep restore{
      .text =
          "Only if half or more of the members are lost for good, restore the cluster. "
          "`etcd-monitor backup restore-plan --at=latest` uses the newest data of a "
          "surviving member or a backup."};
  return {
      {"wait for a quorum",
       fmt::format("Do not move or change the data of {}: no quorum of its cluster has answered, "
                   "so there may be no better copy.",
                   subject.name())},
      {ask_members(situation), mention_of_lost_hosts(situation).value_or(restore)}};
}

Fix restore_from(const Situation& situation, const Subject& source, const PeerList& members,
                 std::string summary) {
  Fix fix{.summary = std::move(summary),
          .mention = fmt::format("Only if no other member has newer data, restore the database of "
                                 "{} with `etcd-monitor backup restore-plan FILE`.",
                                 source.name())};
  if (!members.empty()) fix.outcome = describe_outcome(members.size(), source.revision());
  // The plan takes a snapshot from a member that answers.
  if (source.site().client.port == PortState::kAnswers) {
    add_restore(fix.steps, source, "Plan the restore.",
                restore_command(situation, source, {}, members));
    return fix;
  }
  add_copy(fix.steps, situation, source);
  add_restore(fix.steps, source,
              "Plan the restore. This checks the copy, and says if a backup has newer data.",
              restore_command(situation, source, copy_name(situation, source), members));
  return fix;
}

Fix restore_newest(const Situation& situation, const Subject& subject, const PeerList& members,
                   std::string summary) {
  const auto holders = situation.with_database();
  if (holders.size() == 1 && holders.front()->has_data().is_yes() &&
      !cannot_return(*holders.front())) {
    return restore_from(situation, *holders.front(), members,
                        fmt::format("{} Restore all members from the data of {}.", summary,
                                    holders.front()->name()));
  }
  Fix fix{.summary = std::move(summary) + " Restore all members from the newest intact database.",
          .mention =
              "Only if the cluster cannot get a quorum again, copy member/snap/db of each member, "
              "and restore the newest copy with `etcd-monitor backup restore-plan FILE`."};
  if (!members.empty()) fix.outcome = describe_outcome(members.size(), {});
  add_copies(fix.steps, situation, holders);
  fix.steps.push_back(declare(
      Action::kRestore, subject,
      {.text = fmt::format("Take the intact copy with the highest revision, or a newer backup, {}.",
                           how_to_restore(situation, subject, members)),
       .undo = kRollBack}));
  return fix;
}

// All members that have more get the same steps, so that they become one finding.
Fix save_both(const Situation& situation, const Subject& subject, const Subject& keeper) {
  const auto has_same_keeper = [&](const Subject& each) {
    return situation.quorum_for(each) == &keeper || situation.quorum_that_lists(each) == &keeper;
  };
  Subjects holders;
  for (const auto& each : situation.subjects()) {
    if (&each == &subject ||
        (!each.is_serving() && has_same_keeper(each) && situation.has_more_than(each, keeper)))
      holders.push_back(&each);
  }
  Fix fix{
      {"save both",
       fmt::format("Do not start {0}, and do not move any data: the cluster of {1} may lack writes "
                   "that only {0} "
                   "{2}. Save both, and decide which keys you need.",
                   names_of(holders), keeper.name(), holders.size() == 1 ? "has" : "have")}};
  fix.steps.push_back(
      save_keys(situation, keeper, "Save the keys that the cluster has now.", "present-keys"));
  add_copies(fix.steps, situation, holders);
  fix.steps.push_back(
      {.text = fmt::format(
           "To keep the cluster's keys, follow \"Replacing a member\" in the runbooks. To replace "
           "them with those of a copy, {}.",
           how_to_restore(situation, *holders.front(), holders.front()->initial_cluster())),
       .undo = kRollBack});
  return fix;
}

std::string mention_of_backup(const Situation& situation, const Subject& subject) {
  return fmt::format("Only if no other member or disk has the data, restore a backup: `{}`",
                     restore_command(situation, subject, "--at=latest"));
}

std::optional<FixStep> mention_of_lost_hosts(const Situation& situation) {
  const auto& all = situation.subjects();
  Subjects gone;
  Subjects left;
  for (const auto& each : all) (is_out_of_reach(each) ? gone : left).push_back(&each);
  if (!situation.was_asked() || gone.empty()) return {};
  if (!lacks_quorum_without_unreached(situation))
    return mention_of_replacement(situation, *gone.front());
  if (std::ranges::any_of(all, &Subject::is_serving)) return {};
  const auto condition = fmt::format("Only if {} {} lost for good and no other member has the data",
                                     names_of(gone), gone.size() == 1 ? "is" : "are");
  if (left.empty()) {
    if (!situation.facts().backup) return {};
    return FixStep{.text = fmt::format(
                       "{}, restore a backup on new hosts. Add --initial-cluster with their names "
                       "and peer URLs to `{}`",
                       condition, restore_command(situation, *gone.front(), "--at=latest"))};
  }
  PeerList members;
  for (const auto* const each : left) members.push_back({each->name(), each->peer_url()});
  if (std::ranges::count(members, "", &ListedPeer::url) > 0) return {};
  const auto copy = how_to_copy(left);
  return FixStep{
      .text = fmt::format("{}, restore the cluster with only {}, and add new members afterwards. "
                          "If a lost host returns, keep etcd stopped there. {}This plans the "
                          "restore, and changes nothing: `{}`",
                          condition, names_of(left), copy,
                          restore_command(situation, *left.front(),
                                          copy.empty() ? "--at=latest" : "FILE", members))};
}

FixStep promote_learner(const Situation& situation, const Subject& subject, const Subject& keeper) {
  // It has to reach the new member, and only the user's endpoints have a container's published
  // port.
  const auto* const reached = subject.run_by().name == "docker" ? nullptr : &keeper;
  return change_members(
      situation, subject,
      fmt::format("Wait until {} has caught up, and make it a voter.", subject.name()),
      situation.addressed({model::Verb::kMemberAdd, {subject.name(), peer_urls_of(subject)}},
                          reached));
}

FixStep update_peer_url(const Situation& situation, const Subject& subject, MemberId id,
                        const std::string& url) {
  const model::Command command{model::Verb::kCtlMemberUpdate,
                               {to_hex(id), model::flag("peer-urls", url)}};
  const auto members = situation.census_for(subject).members;
  const auto old = std::ranges::find(members, id, &model::MemberEntry::id);
  const bool is_known = old != members.end() && !old->peer_urls.empty();
  return declare(
      Action::kChangeMembers, subject,
      {.text = fmt::format("Write {} into the member list.", url),
       .command = situation.own_command(command, situation.quorum_for(subject)),
       .undo = fmt::format("While the cluster has a quorum, run `member update` with {}.",
                           is_known ? old->peer_urls.front() : "the old URL")});
}

std::string describe_outcome(std::size_t members, std::optional<std::int64_t> revision) {
  return fmt::format("{} {} serving{}.", members, members == 1 ? "member is" : "members are",
                     revision > 1 ? fmt::format(", at revision {} or higher", *revision) : "");
}

Fix join_cluster(const Situation& situation, const Subjects& joining, const Subject& keeper) {
  const auto& keys = keeper.site().client.keys;
  const auto holds = keys == 0 && keeper.has_keys().is_yes() ? " has keys in its v2 store"
                     : keys ? fmt::format(" has {} {}", *keys, *keys == 1 ? "key" : "keys")
                            : " works";
  return {{"join " + keeper.name(),
           fmt::format("The cluster of {}{}. Let {} join it with {}.", keeper.name(), holds,
                       names_of(joining),
                       joining.size() == 1 ? "an empty data directory"
                                           : "empty data directories, one at a time")},
          JoinPlan(situation, keeper).steps_for(joining)};
}

Fix create_cluster(const Subjects& members, const PeerList& list, const std::string& token) {
  Fix fix{
      fmt::format("{} no keys. Start them with the same list and token. This creates a new, empty "
                  "cluster: if you had data, restore a backup instead.",
                  names_of(members) + (members.size() == 1 ? " has" : " have"))};
  NewSettings settings{{"initial-cluster", to_text(list)}, {"initial-cluster-state", "new"}};
  if (!token.empty()) settings.emplace_back("initial-cluster-token", token);
  for (const auto* const member : members) add_settings(fix.steps, *member, settings);
  const bool has_changed = !fix.steps.empty();
  for (const auto* const member : members) {
    if (member->has_data().is_no()) continue;
    // A pod would write a new raft log with its old settings.
    if (has_changed && !can_be_stopped(*member)) add_empty_start(fix.steps, *member);
    add_set_aside(fix.steps, *member);
  }
  for (const auto* const member : members) add_empty_start(fix.steps, *member);
  for (auto& step : fix.steps)
    if (step.site != nullptr) step.action = Action::kCreateCluster;
  fix.mention =
      fmt::format("Only if no member has data that you need, create a new, empty cluster. {}",
                  model::text_of(model::PeerFault::kListsDiffer).remedy);
  fix.outcome = describe_outcome(list.size(), {}) + " The cluster has no keys.";
  return fix;
}

bool changes_membership(const Fix& fix) {
  return std::ranges::any_of(fix.steps, [](const FixStep& step) {
    return step.action == Action::kChangeMembers || step.action == Action::kRestore;
  });
}

}  // namespace etcdmon::startup
