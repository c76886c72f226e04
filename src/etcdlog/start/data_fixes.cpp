#include "etcdlog/start/data_fixes.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "distribution/container_access.hpp"
#include "etcdlog/start/pattern.hpp"
#include "etcdlog/start/steps.hpp"

namespace etcdmon::etcdlog {

namespace {

// A member publishes its client URLs when it first joins a quorum. From then on, the leader expects
// it to have what it has acknowledged, so its id cannot be used with an empty directory.
bool has_started(const model::MemberEntry* entry) {
  return entry != nullptr && !entry->client_urls.empty();
}

/// The steps by which members join a cluster. It follows the member list through them.
class JoinPlan {
 public:
  JoinPlan(const Situation& situation, const Subject& keeper)
      : situation_(situation),
        keeper_(keeper),
        members_(keeper.site().client.members.empty() ? keeper.site().peer.members
                                                      : keeper.site().client.members) {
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
    for (const auto* const subject : joining)
      if (can_be_stopped(*subject)) add_set_aside(steps_, *subject);
    for (const auto* const subject : joining) join(*subject);
    return steps_;
  }

 private:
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
      add_own(fmt::format("Remove the old {} from the member list.", old),
              "member remove " + shell_word(old));
    prepare(subject);
    if (is_replaced)
      add_own(fmt::format("Replace {} in the member list.", old),
              member_command("replace", subject, " --no-wait"));
    else if (!is_expected && !adds_itself)
      add_own(fmt::format("Add {} to the member list.", subject.name()),
              member_command("add", subject, " --no-wait"));
    add_start(steps_, subject);
    if ((is_expected && !entry->learner) || adds_itself) return;
    // It has to reach the new member, and only the user's endpoints have a container's published
    // port.
    const auto* const reached = subject.run_by().name == "docker" ? nullptr : &keeper_;
    steps_.push_back({.text = fmt::format("Wait until {} has caught up, and make it a voter. "
                                          "Ignore what this command says about starting it.",
                                          subject.name()),
                      .command = situation_.own_command(member_command("add", subject), reached)});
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
      add_start(steps_, subject);
      steps_.back().text =
          fmt::format("Restart {} with these settings. It cannot join yet.", subject.name());
    }
    if (subject.has_data() != false || steps_.size() > before) add_set_aside(steps_, subject);
  }

  static std::string member_command(std::string_view verb, const Subject& subject,
                                    std::string_view flag = {}) {
    return fmt::format("member {} {} --peer-urls={}{}", verb, shell_word(subject.name()),
                       shell_word(subject.peer_url()), flag);
  }

  void add_own(std::string text, const std::string& command) {
    steps_.push_back(
        {.text = std::move(text), .command = situation_.own_command(command, &keeper_)});
  }

  const Situation& situation_;
  const Subject& keeper_;
  const std::vector<model::MemberEntry>& members_;
  PeerList list_;
  Steps steps_;
};

std::string restore_flags(const Situation& situation, const Subject& subject, bool is_alone) {
  std::string flags;
  if (!subject.run_by().name.empty())
    flags += fmt::format(" --distribution={}", subject.run_by().name);
  if (is_alone && !subject.peer_url().empty())
    flags += " --initial-cluster=" + shell_word(to_text({{subject.name(), subject.peer_url()}}));
  if (!situation.run_with().empty()) flags += " --run-with=" + shell_word(situation.run_with());
  return flags + " --scripts=restore";
}

void add_restore(Steps& steps, const Situation& situation, std::string text,
                 const std::string& arguments) {
  steps.push_back({.text = std::move(text),
                   .command = situation.own_command("backup restore-plan " + arguments)});
  steps.push_back(
      {.text = "Restore. The script asks before it changes anything, and keeps the old data.",
       .command = "restore/restore.sh"});
}

// The copy has all secrets of the cluster.
std::string copy_database(const Situation& situation, const Subject& subject, std::string_view to) {
  const auto read = "cat " + shell_word(subject.data_dir() + "/member/snap/db");
  auto command = read;
  if (const auto* const access = distribution::container_access(subject.run_by())) {
    command = access->with_volumes(subject.as_member(), read);
  } else if (subject.run_by().has_shell) {
    const auto as_root = "$([ $(id -u) = 0 ] || echo sudo) " + read;
    command =
        subject.report().is_local
            ? as_root
            : fmt::format("{} {} {}", situation.run_with().empty() ? "ssh" : situation.run_with(),
                          shell_word(subject.site().host), shell_word(as_root));
  }
  return fmt::format("(umask 077; {{ {}; }} >{})", command, to);
}

Fix restore_own_database(const Situation& situation, const Subject& subject) {
  Fix fix{
      fmt::format("{} is the only member, so restore its own database, which does not need the "
                  "write-ahead log. "
                  "It may lack the last writes before the failure.",
                  subject.name())};
  constexpr std::string_view kCopy = "./member.db";
  add_stop(fix.steps, subject);
  fix.steps.push_back({.text = "Copy its database to this machine.",
                       .command = copy_database(situation, subject, kCopy)});
  add_restore(fix.steps, situation,
              "Plan the restore. This checks the copy, and says if a backup has newer data.",
              std::string(kCopy) + restore_flags(situation, subject, false));
  return fix;
}

// A quorum is not enough if it was forced from a member that lagged, or restored in place.
Fix keep_newer_data(const Situation& situation, const Subject& subject, const Subject& keeper) {
  Fix fix{
      fmt::format("Do not move the data of {0}: it has revision {1}, but the cluster of {2} only "
                  "{3}, so it has writes that the cluster lacks. "
                  "Restore all members from it, which discards what {2} has got since. To give "
                  "those writes up instead, "
                  "follow \"Replacing a member\" in the runbooks.",
                  subject.name(), subject.start().revision.value_or(0), keeper.name(),
                  keeper.site().client.revision)};
  if (subject.data_dir().empty()) return fix;
  const auto copy = "./" + std::to_string(subject.start().revision.value_or(0)) + ".db";
  add_stop(fix.steps, subject);
  fix.steps.push_back({.text = "Copy its database to this machine.",
                       .command = copy_database(situation, subject, copy)});
  const auto list = to_text(subject.initial_cluster());
  add_restore(fix.steps, situation,
              "Plan the restore. If several members are newer, use only the copy with the highest "
              "revision.",
              copy + (list.empty() ? "" : " --initial-cluster=" + shell_word(list)) +
                  restore_flags(situation, subject, false));
  return fix;
}

bool is_only_member(const Situation& situation, const Subject& subject) {
  const auto peers = subject.known_peers();
  const auto listed = peers.empty() ? subject.initial_cluster().size() : peers.size();
  return listed <= 1 && situation.subjects().size() == 1;
}

Fix name_both_branches(const Situation& situation, const Subject& subject, Remains remains) {
  const auto data = subject.data_dir();
  const auto alone =
      remains == Remains::kNothing
          ? std::string("restore a backup")
          : fmt::format(
                "its own database, {}member/snap/db, can be restored with `etcd-monitor backup "
                "restore-plan FILE`",
                data.empty() ? "" : data + "/");
  return {fmt::format(
              "Do not move or change any data yet. If the other members have a quorum, {0} "
              "can join them again with an empty data directory. If it is the only member, {1}.",
              subject.name(), alone),
          {ask_hosts(situation)}};
}

Fix wait_for_others(const Situation& situation, const Subject& subject) {
  Fix fix{
      fmt::format("Do not move or change the data of {}: no quorum of its cluster has answered, "
                  "so there may be no better copy.",
                  subject.name())};
  const bool works_unseen = std::ranges::any_of(situation.subjects(), [](const Subject& other) {
    return other.progress() == Progress::kServing &&
           other.site().client.port != PortState::kAnswers;
  });
  fix.steps.push_back(
      {.text = works_unseen ? "Other members seem to work, but did not answer this machine. Run "
                              "this check again "
                              "with an endpoint and certificates that reach one of them."
                            : "Bring the other members back first, and run this check again."});
  if (!works_unseen)
    fix.steps.push_back(
        {.text =
             "Only if half or more of the members are lost for good, plan a restore. It uses the "
             "newest data of a surviving member or a backup.",
         .command = situation.own_command("backup restore-plan --at=latest" +
                                          restore_flags(situation, subject, false))});
  return fix;
}

}  // namespace

Fix get_data_back(const Situation& situation, const Subject& subject, Remains remains) {
  if (const auto* const keeper = situation.quorum_for(subject)) {
    if (subject.has_data() != false && subject.start().revision > keeper->site().client.revision)
      return keep_newer_data(situation, subject, *keeper);
    auto fix = join_cluster(situation, {&subject}, *keeper);
    if (subject.cluster().none() && subject.has_data() != false)
      fix.summary +=
          " Its log does not show its cluster ID, so first make sure that those are your keys.";
    return fix;
  }
  if (!situation.was_asked()) return name_both_branches(situation, subject, remains);
  if (!is_only_member(situation, subject)) return wait_for_others(situation, subject);
  if (remains == Remains::kDatabase && !subject.data_dir().empty())
    return restore_own_database(situation, subject);
  Fix fix{
      fmt::format("{} is the only member, so its data has to come from a backup.", subject.name())};
  add_restore(
      fix.steps, situation,
      "Plan the restore. For a snapshot that another program made, pass its path instead of "
      "--at=latest.",
      "--at=latest" + restore_flags(situation, subject, false));
  return fix;
}

Fix join_cluster(const Situation& situation, const Subjects& joining, const Subject& keeper) {
  const auto& keys = keeper.site().client.keys;
  const auto holds =
      keys ? fmt::format(" has {} {}", *keys, *keys == 1 ? "key" : "keys") : " works";
  return {fmt::format("The cluster of {}{}. Let {} join it with {}.", keeper.name(), holds,
                      names_of(joining),
                      joining.size() == 1 ? "an empty data directory"
                                          : "empty data directories, one at a time"),
          JoinPlan(situation, keeper).steps_for(joining)};
}

Fix create_cluster(const Situation& situation, const Subjects& members, const PeerList& list,
                   const std::string& token) {
  if (!situation.knows_all(list))
    return {
        "A new cluster needs the same --initial-cluster and --initial-cluster-token on all "
        "members. Do not create one before you know that the members that were not read have no "
        "data.",
        {ask_hosts(situation)}};
  Fix fix{
      fmt::format("{} no keys. Start them with the same list and token. This creates a new, empty "
                  "cluster: if you had data, restore a backup instead.",
                  names_of(members) + (members.size() == 1 ? " has" : " have"))};
  NewSettings settings{{"initial-cluster", to_text(list)}, {"initial-cluster-state", "new"}};
  if (!token.empty()) settings.emplace_back("initial-cluster-token", token);
  for (const auto* const member : members) add_settings(fix.steps, *member, settings);
  const bool has_changed = !fix.steps.empty();
  for (const auto* const member : members) {
    if (member->has_data() == false) continue;
    // A pod would write a new raft log with its old settings.
    if (has_changed && !can_be_stopped(*member)) add_start(fix.steps, *member);
    add_set_aside(fix.steps, *member);
  }
  for (const auto* const member : members) add_start(fix.steps, *member);
  return fix;
}

FixStep restore_alone(const Situation& situation, const Subject& survivor) {
  return {.text = fmt::format(
              "Only if it cannot be started, plan the restore of {} as a cluster of one, "
              "with its own data. Then run restore/restore.sh.",
              survivor.name()),
          .command = situation.own_command("backup restore-plan" +
                                           restore_flags(situation, survivor, true))};
}

bool changes_membership(const Fix& fix) {
  return std::ranges::any_of(fix.steps, [](const FixStep& step) {
    return contains(step.command, "etcd-monitor member ") || step.command == "restore/restore.sh";
  });
}

FixStep ask_hosts(const Situation& situation) {
  if (situation.was_asked())
    return {.text = "Make the other hosts readable, or run this check on each of them."};
  return {.text =
              "Let the cluster and its hosts decide, with the client URLs of all members in "
              "--endpoints. This only reads, and prints the commands.",
          .command = situation.own_command("check --hosts")};
}

}  // namespace etcdmon::etcdlog
