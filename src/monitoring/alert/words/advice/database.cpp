// Next steps for databases that are full, fragmented, damaged or different, and for a prefix that
// grows out of line.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/rule.hpp"
#include "alert/words/advice/steps.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::alert {

using model::Verb;

namespace {

constexpr std::string_view kSpaceTouches =
    "the history, whose old revisions are lost; each member in turn is unavailable while it is "
    "defragmented";

// In revision mode, etcd reads "1h" as a number of revisions. It ignores flags if it has a file,
// and refuses to start if a flag and a variable set the same option.
constexpr std::string_view kAutoCompaction =
    "`--auto-compaction-mode=periodic --auto-compaction-retention=1h` on every member (as "
    "variables "
    "or file keys if etcd uses those)";

using Remedy = SpacePlan::Remedy;

Members promoted_learners(const AdviceFacts& facts) {
  return members_that(facts, [&facts](const AdvisedMember& member) {
    return std::ranges::count(facts.space.promoted, member.id) > 0;
  });
}

model::Command promote_command(const AdviceCase& about, const AdvisedMember& learner) {
  return for_cluster(about, {Verb::kCtlMemberPromote, {to_hex(learner.id)}});
}

// `ctl` takes the leader last.
model::Command defrag_command(const AdviceCase& about) {
  const auto& facts = about.facts;
  std::vector<std::string> remaining;
  bool skips_voter = false;
  for (const auto& member : facts.members) {
    if (!member.state.responds()) continue;
    if (facts.space.skips(member.id))
      skips_voter |= member.voter;
    else if (member.voter || std::ranges::count(facts.space.promoted, member.id) > 0)
      remaining.push_back(member.url);
  }
  if (remaining.empty() || !skips_voter)
    return for_cluster(about, {Verb::kCtlDefrag, {"--cluster"}});
  return {Verb::kCtlDefrag, {}, std::move(remaining)};
}

Members absent_voters(const AdviceFacts& facts) {
  return members_that(facts, [](const AdvisedMember& member) {
    return member.voter && !member.runs && member.state.contact != model::Contact::kUntried;
  });
}

bool may_defragment(const AdviceFacts& facts) {
  return facts.has_quorum != false && absent_voters(facts).empty();
}

// The endpoints may lead to another cluster by the time the command is run.
model::Command bound_to_cluster(const AdviceCase& about, model::Command command) {
  if (const auto id = about.facts.cluster_id; !id.none())
    command.arguments.push_back(model::flag("cluster-id", to_hex(id)));
  return for_cluster(about, std::move(command));
}

model::Command compact_command(const AdviceCase& about) {
  return bound_to_cluster(about,
                          {Verb::kCtlCompaction, {"--physical", fmt::to_string(about.revision)}});
}

// `snapshot save` overwrites its file, and the member may have lost its data before a second run.
std::string file_of(std::string name) {
  std::ranges::replace(name, '/', '_');
  return shell_word("./" + name) + "-$(date +%s).db";
}

model::Command save_command(const AdvisedMember& member) {
  return {Verb::kCtlSnapshotSave, {model::shell_text(file_of(member.name))}, {member.url}};
}

Step compare_hashes(const AdviceCase& about, std::string text) {
  return own_step(std::move(text), {for_cluster(about, as_table(Verb::kCtlEndpointHash))},
                  "nothing; reads the whole database once");
}

constexpr std::string_view kSaves = "nothing in etcd; writes files to the current directory";

bool defragments(const model::Command& command) {
  return command.verb == Verb::kCtlDefrag || command.verb == Verb::kRepairNow;
}

// `step`, followed by how to keep the database from filling up again.
Step with_prevention(Step step, const AdviceFacts& facts, bool is_full) {
  // Once most of the database is free space, no cause names the keys that have filled it.
  if (facts.space.has_free_file && facts.filling.prefix.empty() &&
      !facts.filling.last_writes.empty())
    step.instruction += " " + facts.filling.last_writes;
  // A compaction keeps them, so it would prevent nothing.
  const bool has_live_keys = !facts.filling.prefix.empty() || facts.has_few_old_revisions;
  // A pod ends by a write, but a binding by a deletion, which a full database still accepts.
  if (facts.run_by->is_kubernetes && is_full) {
    step.then.text =
        "To stop an application that writes too much, save and delete its RoleBinding or "
        "ClusterRoleBinding.";
  } else if (facts.never_compacted && !has_live_keys && !facts.run_by->is_kubernetes &&
             !facts.run_by->sets_auto_compaction) {
    step.then.text = fmt::format("To prevent it, set {}.", kAutoCompaction);
  } else if (std::ranges::any_of(step.commands, defragments)) {
    step.then.text =
        is_full ? "If it soon fills up again, delete keys or raise `--quota-backend-bytes`."
                : "Then find out which client is writing so much.";
  }
  return step;
}

// Live keys take up most of the database, but what else it has may be enough to free.
std::string name_live_keys(const AdviceFacts& facts) {
  if (facts.filling.prefix.empty() || facts.space.has_free_file) return {};
  return fmt::format(" If that does not free enough space, delete unneeded keys under {}.",
                     printable_line(facts.filling.prefix));
}

// A sentence to begin with, if nothing is known about the keys: the monitor may not read them.
std::string warn_of_live_keys(const AdviceFacts& facts) {
  if (!facts.has_few_old_revisions || !facts.filling.last_writes.empty() ||
      !facts.filling.prefix.empty() || facts.space.has_free_file || !facts.space.promoted.empty())
    return {};
  return "The database has few old revisions, so live keys may be filling it. In that case, this "
         "step frees little space: first delete unneeded keys, or raise `--quota-backend-bytes` "
         "on every member. ";
}

// Frees the space that a compaction and a defragmentation would not.
Step delete_keys(const AdviceCase& about, std::string_view then) {
  const auto& filling = about.facts.filling;
  auto part = about;
  part.subject = filling.prefix;
  auto step = inspect_prefix(part);
  step.instruction = fmt::format(
      "Compacting and defragmenting would free little space: {}, or raise "
      "`--quota-backend-bytes` on every member.{}",
      filling.prefix.empty() ? "find out which keys are no longer needed"
                             : "delete unneeded keys under " + printable_line(filling.prefix),
      then);
  about.set_key({"keys " + filling.prefix});
  return after_cause(filling.text, std::move(step));
}

Step disarm_alarm(const AdviceCase& about, std::string text) {
  return own_step(std::move(text), {for_cluster(about, {Verb::kCtlAlarmDisarm})},
                  "the alarms of the cluster");
}

// Empty without learners. Otherwise it begins with a space.
std::string explain_promotion(const AdviceCase& about, const Members& learners) {
  if (learners.empty()) return {};
  return fmt::format(
      " etcd cannot defragment a learner, so this also promotes {} to a voter. To keep a learner, "
      "stop it and run `etcdutl defrag --data-dir={}` on its host instead.",
      names_of(learners), shell_word(about.access.data_dir));
}

// `repair now` refuses while a voter is down. Without an alarm, it leaves learners alone, and a
// database that is only larger than the user's own limit.
std::vector<model::Command> commands_to_reclaim(const AdviceCase& about, bool disarms) {
  const auto& facts = about.facts;
  const auto learners = promoted_learners(facts);
  if (absent_voters(facts).empty() && (disarms || (facts.space.is_nearly_full && learners.empty())))
    return {bound_to_cluster(about, {Verb::kRepairNow})};
  std::vector<model::Command> commands;
  if (facts.space.compacts && about.revision > 0) commands.push_back(compact_command(about));
  for (const auto* const learner : learners) commands.push_back(promote_command(about, *learner));
  commands.push_back(defrag_command(about));
  if (disarms) commands.push_back(for_cluster(about, {Verb::kCtlAlarmDisarm}));
  return commands;
}

Step reclaim_space(const AdviceCase& about, bool disarms) {
  const auto& facts = about.facts;
  about.set_key({"old revisions " + facts.filling.last_written});
  const bool compacts = facts.space.compacts;
  const auto learners = promoted_learners(facts);
  auto text = fmt::format("{}{} one member at a time{}.{}{}", warn_of_live_keys(facts),
                          !compacts ? "Defragment"
                          : disarms ? "Discard the old revisions, defragment"
                                    : "Discard the old revisions, and defragment",
                          disarms ? ", and disarm the alarm" : "",
                          explain_promotion(about, learners), name_live_keys(facts));
  auto step = own_step(std::move(text), commands_to_reclaim(about, disarms), kSpaceTouches);
  if (!learners.empty()) step.touches += fmt::format("; {} becomes a voter", names_of(learners));
  return step;
}

// etcd crashes if a defragmentation fills its disk, and the other members probably have such disks
// too. `reclaim` would stop them as well.
Step look_at_disks_first(const AdviceCase& about, const Members& stopped, Step reclaim) {
  const auto voters =
      members_that(about.facts, [](const AdvisedMember& each) { return each.voter; });
  const bool has_shell = about.facts.run_by->has_shell;
  auto step = look_on(
      hosts_of(voters),
      fmt::format("{0} stopped while the database was full, perhaps because a defragmentation "
                  "filled the disk. Make room for a copy of the database on every member's disk, "
                  "and then start {0}.",
                  names_of(stopped)),
      has_shell ? "df -h " + shell_word(about.access.data_dir) : std::string());
  step.then = {"If it stays down, and only if the other disks have room",
               std::move(reclaim.commands)};
  return step;
}

Step empty_database(const AdviceCase& about) {
  const auto& facts = about.facts;
  if (facts.space.remedy == Remedy::kDisarm)
    return disarm_alarm(about,
                        "Disarm the alarm: the database is below its quota again, but etcd refuses "
                        "writes until then.");
  if (facts.space.remedy == Remedy::kLessData)
    return delete_keys(about,
                       " Then compact, defragment and disarm the alarm, as the runbook says.");
  auto step = reclaim_space(about, true);
  if (const auto missing = absent_voters(facts); !missing.empty())
    step.instruction =
        fmt::format("Bring {} back first if you can. {}", names_of(missing), step.instruction);
  return step;
}

Step recover_space_by_hand(const AdviceCase& about) {
  if (about.facts.has_quorum == false) return start_missing_voters(about);
  if (about.facts.is_corruption_repaired) return find_corrupt_member(about);
  if (about.facts.corrupt) {
    return compare_hashes(about,
                          "Do not disarm: CORRUPT is active too, and disarming clears both alarms. "
                          "First find the member whose hash differs from the others.");
  }
  auto step = empty_database(about);
  const auto stopped = members_that(about.facts, [](const AdvisedMember& member) {
    return member.voter && member.stopped_while_full;
  });
  if (!stopped.empty() && about.facts.space.remedy == Remedy::kReclaim)
    return look_at_disks_first(about, stopped, std::move(step));
  return with_prevention(std::move(step), about.facts, true);
}

}  // namespace

Step free_space_and_disarm(const AdviceCase& about) {
  const auto& facts = about.facts;
  const auto& repair = facts.filling.repair;
  // A repair does not delete keys.
  if (!repair.command.empty() && facts.space.remedy != Remedy::kLessData)
    return with_prevention(to_step(repair), facts, true);
  auto step = recover_space_by_hand(about);
  if (!repair.text.empty() && repair.command.empty()) step.instruction.insert(0, repair.text + ' ');
  return step;
}

Step free_space(const AdviceCase& about) {
  if (!may_defragment(about.facts)) {
    auto step = start_missing_voters(about);
    step.instruction += " Defragment only when all members are healthy.";
    return step;
  }
  if (about.facts.space.remedy == Remedy::kLessData)
    return delete_keys(about, " Find out which client is writing so much.");
  return with_prevention(reclaim_space(about, false), about.facts, false);
}

std::optional<Step> raise_quota(const AdviceCase& about, const model::Diagnosis& cause) {
  // A restart needs the same redundancy as a defragmentation.
  if (!may_defragment(about.facts) || about.facts.corrupt ||
      !about.facts.filling.repair.command.empty())
    return std::nullopt;
  auto text = fmt::format("Set `--quota-backend-bytes` to the same value on {}, and restart it.",
                          cause.member);
  if (about.rule != "AlarmNospace") return Step{.instruction = std::move(text)};
  if (about.facts.space.remedy == Remedy::kDisarm) return std::nullopt;
  return disarm_alarm(about, text + " Then disarm the alarm with this command.");
}

Step find_corrupt_member(const AdviceCase& about) {
  if (about.facts.is_corruption_repaired)
    return disarm_alarm(about, "Disarm the alarm: all members have the same hash.");
  const bool has_left =
      !about.member.none() && !about.facts.members.empty() && member_in(about) == nullptr;
  if (has_left) {
    return with_fallback(about,
                         compare_hashes(about, "Compare the hashes of the remaining members."),
                         "If they are equal", {Verb::kCtlAlarmDisarm});
  }
  auto step = compare_hashes(about,
                             "Do not disarm the alarm yet. Find the member whose hash differs from "
                             "the others, and replace it as the runbook says.");
  if (!about.member.none()) return step;
  // The alarm does not name the damaged member, which may have been replaced already.
  return with_fallback(about, std::move(step), "If all hashes are equal", {Verb::kCtlAlarmDisarm});
}

Step compact_once(const AdviceCase& about) {
  if (about.revision == 0) return start_missing_voters(about);
  return own_step(
      about.facts.run_by->sets_auto_compaction
          ? "Old revisions accumulate faster than auto-compaction deletes them. This command "
            "deletes them now."
          : fmt::format("Set {}. This command deletes the old revisions once.", kAutoCompaction),
      {compact_command(about)}, "old revisions; watchers that are behind must relist");
}

Step defragment_member(const AdviceCase& about) {
  const auto* const member = member_in(about);
  if (member == nullptr || !may_defragment(about.facts)) return free_space(about);
  const model::Command defragment{Verb::kCtlDefrag, {}, {member->url}};
  if (!member->voter) {
    return own_step(
        fmt::format("Defragment {}.{}", member->name, explain_promotion(about, {member})),
        {promote_command(about, *member), defragment},
        fmt::format("{} only; it becomes a voter", member->name));
  }
  return own_step(
      fmt::format("Defragment {} during off-peak hours{}. It cannot serve clients during that "
                  "time, and its disk needs free space for a copy of the data.",
                  member->name,
                  member->leader ? ", after the other members because it is the leader" : ""),
      {defragment}, member->name + " only");
}

std::optional<Step> copy_stopped_members(const AdviceCase& about) {
  const auto stopped = members_that(about.facts, [](const AdvisedMember& member) {
    return !member.runs && member.state.contact != model::Contact::kUntried;
  });
  if (!about.facts.protects_data() || stopped.empty()) return std::nullopt;
  const bool is_one = stopped.size() == 1;
  const auto* const evidence =
      about.facts.loss.rule.empty() ? "The running members seem to have lost data. " : "";
  return copy_data_on_hosts(
      about, fmt::format("{}Do not start or replace {} yet: {} may have the only copy of the lost "
                         "data, which the cluster would overwrite. First copy member/snap/db from "
                         "{}.",
                         evidence, names_of(stopped), is_one ? "it" : "they",
                         is_one ? "its data directory" : "each data directory"));
}

std::optional<Step> save_last_copy(const AdviceCase& about) {
  using enum ProblemKind;
  constexpr auto kAboutMembers = kinds::kLostMember | kNoQuorum | kFewerMembers | kRemovedMembers |
                                 kUnusableEndpoint | kDifferentData | kCorruptAlarm |
                                 kFullDatabase | kLag;
  const auto& facts = about.facts;
  const auto* const rule = find_rule(about.rule);
  if (!facts.protects_data() || rule == nullptr ||
      (about.rule != facts.loss.rule && !kAboutMembers.has(rule->problem)))
    return std::nullopt;
  if (auto copy = copy_stopped_members(about)) return copy;
  const auto different = members_that(facts, [](const AdvisedMember& member) {
    return member.has_other_data && member.state.responds();
  });
  if (different.empty()) return std::nullopt;
  std::vector<model::Command> saves;
  for (const auto* const member : different) saves.push_back(save_command(*member));
  return own_step(fmt::format("Do not restart or replace {0} yet: the lost data may still be "
                              "there. First save a snapshot of {0}.",
                              names_of(different)),
                  saves, kSaves);
}

Step or_accept_loss(const AdviceCase& about, Step step) {
  if (about.rule != about.facts.loss.rule) return step;
  return with_fallback(about, std::move(step), "To accept the loss instead",
                       {Verb::kAcceptLoss, {about.facts.loss.id}});
}

Step save_member_with_other_data(const AdviceCase& about) {
  const auto* const member = member_in(about);
  const auto& members = about.facts.members;
  if (std::ranges::count_if(members, &AdvisedMember::has_other_data) > 1) {
    std::string text =
        "Do not replace a member or delete any data until a majority has the same hash.";
    if (const auto missing = absent_voters(about.facts); !missing.empty())
      text += fmt::format(" Bring {} back first if you can.", names_of(missing));
    return compare_hashes(about, std::move(text));
  }
  const auto good = std::ranges::find_if(members, [member](const AdvisedMember& other) {
    return &other != member && other.voter && other.state.responds();
  });
  // The alert of a member that turned out to be right continues for some minutes.
  if (member == nullptr || !member->has_other_data || good == members.end()) {
    return compare_hashes(about,
                          "Find the member whose hash differs from the others. Do not restart "
                          "anything or delete any data.");
  }
  return own_step(
      fmt::format("Keep clients away from {}, and do not restart it. Save snapshots of it "
                  "and of {}, then replace it as the runbook says.",
                  member->name, good->name),
      {save_command(*member), save_command(*good)}, kSaves);
}

Step save_both_leaders(const AdviceCase& about) {
  const auto& members = about.facts.members;
  std::vector<model::Command> lines;
  for (const auto& member : members) {
    if (member.claims_leadership || members.size() == 1) lines.push_back(save_command(member));
  }
  int cluster = 1;
  for (auto rival : about.facts.rivals) {
    // The other clusters may have a member with the same name.
    rival.name += fmt::format("-cluster-{}", ++cluster);
    lines.push_back(save_command(rival));
  }
  const auto* const leaders = lines.size() > 2 ? "all" : "both";
  // A leader may not answer at this moment.
  if (lines.empty()) lines.push_back(for_cluster(about, as_table(Verb::kCtlEndpointStatus)));
  auto text = fmt::format(
      "Immediately stop all clients that write. Then save the data of {} leaders before you change "
      "anything.",
      leaders);
  if (members.size() == 1 && !members.front().peer_urls.empty() &&
      is_local_host(address_of(members.front().peer_urls.front()).host)) {
    text =
        "These servers never formed one cluster: each was first started on its own, for example by "
        "its package, and etcd ignores `--initial-cluster` once it has data. Stop all clients that "
        "write, and save the data of each server with this command. Then keep one server, and add "
        "the others to it as the runbook says. If they are meant to be separate, monitor each as "
        "its own cluster.";
  }
  return own_step(std::move(text), lines, kSaves);
}

Step save_each_cluster(const AdviceCase& about) {
  std::string text =
      "If an address is wrong, correct it. Otherwise, do not move or delete any data yet: stop the "
      "clients that write, and save a snapshot of each cluster. Then follow the runbook, and keep "
      "the cluster that has your keys, even if it has fewer members.";
  if (about.facts.clusters.empty()) return {.instruction = std::move(text)};
  std::vector<model::Command> lines;
  for (const auto& server : about.facts.clusters) lines.push_back(save_command(server));
  return or_remove_displaced_voter(about, own_step(std::move(text), lines, kSaves));
}

Step make_backup(const AdviceCase& about) {
  const auto& members = about.facts.members;
  const auto usable = [](const AdvisedMember& member) {
    return member.voter && member.state.responds();
  };
  auto source = std::ranges::find_if(
      members, [&usable](const AdvisedMember& member) { return usable(member) && !member.leader; });
  if (source == members.end()) source = std::ranges::find_if(members, usable);
  if (source == members.end()) return start_missing_voters(about);
  return own_step("Take a backup now, then find out why the scheduled one failed.",
                  {save_command(*source)}, kSaves);
}

Step inspect_prefix(const AdviceCase& about) {
  return own_step(
      fmt::format("Find out which keys{} are growing, and stop the client that writes them. "
                  "Deleting keys by hand can break the applications that use them.",
                  about.subject.empty() ? "" : " under " + printable_line(about.subject)),
      {for_cluster(about,
                   {Verb::kCtlDu,
                    {model::flag("depth", "1"), model::key_word(std::string(about.subject))}})},
      "nothing; reads these keys once");
}

Step end_growth(const AdviceCase& about) {
  const auto& facts = about.facts;
  const auto keys = std::ranges::find(facts.growing, about.subject, &ReportedKeys::prefix);
  if (keys == facts.growing.end()) return inspect_prefix(about);
  auto step = keys->is_rewritten() ? compact_once(about) : inspect_prefix(about);
  // Something else compacts this cluster, as the API server of Kubernetes does.
  if (keys->is_rewritten() && about.revision > 0 &&
      (!facts.never_compacted || facts.run_by->is_kubernetes))
    step.instruction = "Compact now, then find out which client rewrites these keys so often.";
  about.set_key({keys->culprit});
  return step;
}

Step recover_data(const AdviceCase& about) {
  const auto& recovery = about.facts.loss.recovery;
  if (recovery && !recovery->text.empty()) return to_step(*recovery);
  return {.instruction =
              "Start etcd with its old data directory if that still exists. Otherwise restore a "
              "backup from before the loss: `etcd-monitor backup restore-plan --at=latest` prints "
              "the steps."};
}

Step restart_clients(const AdviceCase& about) {
  if (about.facts.loss.recovery) return recover_data(about);
  return {.instruction =
              "Restart the clients that watch or cache keys, such as Kubernetes API servers: they "
              "are waiting for revisions that will be reused with different contents. If etcd has "
              "a login, restart all clients. If newer "
              "data exists in a backup or on the disk of a member, save it before it is deleted."};
}

}  // namespace etcdmon::alert
