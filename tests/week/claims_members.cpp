// Sentences about members, their links, the quorum and the leader.
#include <array>
#include <cmath>

#include "week/claims.hpp"

namespace etcdmon::week {

namespace conditions {

bool accepts_writes(State cluster, Said /*said*/) {
  return cluster.accepts_writes();
}

bool leads(State cluster, Said said) {
  return each(cluster, said, [&](Member one) { return one.name == cluster.leader; });
}

bool has_cut(State cluster, Said /*said*/) {
  return std::ranges::any_of(cluster.members, [](Member one) { return !one.cut_from.empty(); });
}

bool lacks_member(State cluster, Said /*said*/) {
  return !std::ranges::all_of(cluster.members, &MemberState::runs);
}

bool no_member_answers(State cluster, Said /*said*/) {
  return std::ranges::none_of(cluster.members, &MemberState::runs);
}

bool can_lose_member(State cluster, Said /*said*/) {
  const auto& members = cluster.members;
  return std::ranges::all_of(members, [&](Member lost) {
    const auto works = [&](Member one) { return one.runs && &one != &lost; };
    return std::ranges::any_of(members, [&](Member leader) {
      const auto votes = std::ranges::count_if(members, [&](Member one) {
        return works(one) && !cluster.is_cut(leader.name, one.name);
      });
      return works(leader) && votes > std::ssize(members) / 2;
    });
  });
}

namespace {

bool says(Said said, std::size_t index, long count) {
  return std::lround(said.numbers.at(index)) == count;
}

// "{1} of its {3} members"
bool so_many_run(State cluster, Said said) {
  return says(said, 0, std::ranges::count(cluster.members, true, &MemberState::runs)) &&
         says(said, 1, std::ssize(cluster.members));
}

// The third number. The simulation does not set --min-available-nodes.
bool so_many_are_needed(State cluster, Said said) {
  return says(said, 2, std::ssize(cluster.members) / 2 + 1);
}

bool majority_runs(State cluster, Said /*said*/) {
  return std::ranges::count(cluster.members, true, &MemberState::runs) >
         std::ssize(cluster.members) / 2;
}

bool has_no_process(State cluster, Said said) {
  return each(cluster, said, [](Member one) { return !one.runs && !one.hangs; });
}

bool restarts(State cluster, Said said) {
  return each(cluster, said, [](Member one) { return one.starts > 1; });
}

bool restarted_so_often(State cluster, Said said) {
  return said.time(1) == 15min &&
         each(cluster, said, [&](Member one) { return says(said, 0, one.starts); });
}

// A member that has never started has no name: its id and its address end with its number.
bool has_never_started(State cluster, Said said) {
  return std::ranges::any_of(cluster.members, [&](Member one) {
    return !one.has_started && says(said, 0, std::stol(one.name.substr(1)));
  });
}

bool has_unstarted_member(State cluster, Said /*said*/) {
  return !std::ranges::all_of(cluster.members, &MemberState::has_started);
}

bool has_left(State cluster, Said said) {
  return std::ranges::none_of(
      said.members, [&](const std::string& name) { return cluster.find(name) != nullptr; });
}

bool was_member(const Past& past, Said said) {
  return past.held({}, past.now, [&](State cluster) { return !has_left(cluster, said); });
}

// The monitor may be unsure only about a change that has just happened.
bool has_just_changed(const Past& past, Said /*said*/) {
  const auto connected = [](State cluster) {
    std::vector<std::pair<bool, bool>> members;
    for (const auto& one : cluster.members) members.emplace_back(one.runs, one.serves);
    return members;
  };
  const auto now = std::ranges::upper_bound(past.history, past.now, {}, &Truth::Moment::since);
  const auto present = connected(std::prev(now)->state);
  return past.held(past.now - 2 * kNoticedWithin, past.now,
                   [&](State cluster) { return connected(cluster) != present; });
}

bool is_cut_from_others(State cluster, Said said) {
  return each(cluster, said, [&](Member one) {
    return each(cluster, said.others,
                [&](Member other) { return cluster.is_cut(one.name, other.name); });
  });
}

bool are_cut_from_each_other(State cluster, Said said) {
  return said.members.size() > 1 && each(cluster, said, [&](Member one) {
           return each(cluster, said, [&](Member other) {
             return &one == &other || cluster.is_cut(one.name, other.name);
           });
         });
}

bool some_are_cut(State cluster, Said said) {
  return each(cluster, said, [&](Member one) {
    return std::ranges::any_of(said.members,
                               [&](auto& other) { return cluster.is_cut(one.name, other); });
  });
}

bool is_cut_from_leader(State cluster, Said said) {
  return said.others == std::vector{cluster.leader} && is_cut_from_others(cluster, said);
}

bool some_miss_leader(State cluster, Said /*said*/) {
  return std::ranges::any_of(cluster.members,
                             [&](Member one) { return cluster.is_cut(one.name, cluster.leader); });
}

bool is_down_or_isolated(State cluster, Said said) {
  return each(cluster, said, [](Member one) { return !one.serves; });
}

// When a link returns, the monitor notices the new quorum sooner than the link.
bool has_just_missed_leader(const Past& past, Said said) {
  return past.held(past.now - kNoticedWithin, past.now, [&](State cluster) {
    return each(cluster, said, [&](Member one) {
      return !one.serves || cluster.is_cut(one.name, cluster.leader);
    });
  });
}

bool is_unstable(State cluster, Said /*said*/) {
  return cluster.leader_changes > 1;
}

bool has_stable_leader(State cluster, Said /*said*/) {
  return cluster.has_quorum && cluster.own_leader_changes <= 3;
}

bool has_run_steadily(const Past& past, Said said) {
  return !past.held(past.now - 90s, past.now, [&](State cluster) { return !kRuns(cluster, said); });
}

std::ptrdiff_t count_outages(const Past& past, Said said) {
  const auto down = past.episodes([&](State cluster) { return kIsDown(cluster, said); });
  return std::ranges::count_if(
      down, [&](const Episode& one) { return one.end >= past.now - 15min - kNoticedWithin; });
}

// Long outages are reported on their own, and do not count.
bool failed_so_often(const Past& past, Said said) {
  return said.time(1) == 15min && count_outages(past, said) >= std::lround(said.numbers.at(0));
}

bool failed_twice(const Past& past, Said said) {
  return said.time(0) == 15min && count_outages(past, said) >= 2;
}

// From the beginning of one outage to the end of the last one.
bool flapped_for(const Past& past, Said said) {
  const auto down = past.episodes([&](State cluster) { return kIsDown(cluster, said); });
  return std::ranges::any_of(down, [&](const Episode& first) {
    return std::chrono::abs(down.back().end - first.begin - said.time(0)) <= 2 * kNoticedWithin;
  });
}

// The state of one moment does not show it.
bool always(State /*cluster*/, Said /*said*/) {
  return true;
}

bool changed_so_often(State cluster, Said said) {
  return std::abs(cluster.leader_changes - said.numbers.at(0)) <= 1;
}

constexpr Condition kDefragments = &member_is<&MemberState::defragments>;
constexpr Condition kRefusesWrites = &no<&accepts_writes>;
constexpr Condition kNeedsAll = &all<kHasQuorum, &no<&can_lose_member>>;
constexpr Condition kFailsToElect = &all<kHasNoQuorum, &majority_runs>;
constexpr auto kLost = News::kLostMember;

constexpr auto kMemberClaims = std::to_array<Claim>({
    // Members.
    Claim{"{s3} of {shop} [is|are] down", kIsDown, kAtRisk}.reporting(kLost),
    Claim{"{s3} of {shop} [is|are] down or cut off from the other members", &is_down_or_isolated,
          kSomeFail}
        .reporting(kLost),
    {"{s3} of {shop} [is|are] not responding", kIsDown, kAtRisk},
    {"{s3} of {shop} is not responding to this monitor", kIsDown, kSomeFail},
    Claim{"It is not known yet whether the other members can reach it", kIsDown}.recalling(
        &has_just_changed),
    Claim{"{s3} of {shop} is hanging: it is running, but not responding", kHangs, kSomeFail}
        .reporting(kLost),
    {"{s3} of {shop} is not serving requests: its database is busy", kDefragments, kSomeFail},
    {"{s3} of {shop} is defragmenting its database and cannot serve requests until it is done",
     kDefragments, kSomeFail},
    {"{s4} of {shop} was added, but has never started", &member_is_not<&MemberState::has_started>,
     kAtRisk},
    Claim{"{s3} of {shop} has restarted {3} times within {15 minutes}", &restarted_so_often,
          kSomeFail}
        .after(&restarts),
    Claim{"{s3} of {shop} has [gone down|stopped responding] {3} times within {15 minutes}",
          &always, kSomeFail}
        .recalling(&failed_so_often),
    Claim{"{s3} of {shop} has [gone down|stopped responding] twice within {15 minutes}", &always,
          kSomeFail}
        .recalling(&failed_twice),
    Claim{"{s3} of {shop} is {6,000} [changes|change] behind the leader", kIsCutOff, kAtRisk}
        .recalling(&missed_so_many_changes),
    {"Reads through {s3} of {shop} are failing, although it is running", kIsCutOff, kSomeFail},
    {"This monitor can no longer reach any member of {shop}: its own network is probably down",
     &no_member_answers, kAtRisk},
    {"The metrics of {s3} of {shop} cannot be read, so its disk and load are not checked", kIsDown,
     kAtRisk},
    // Links.
    Claim{"Network fault in {shop}: {s3} is cut off from {s1 and s2}", &is_cut_from_others,
          kSomeFail}
        .reporting(kLost),
    Claim{"Network fault in {shop}: {s2 and s3} cannot reach each other", &are_cut_from_each_other,
          kSomeFail}
        .reporting(News::kOwnProblem),
    {"Network fault in {shop}: some of {s2 and s3} cannot reach each other", &some_are_cut,
     kSomeFail},
    {"Network fault in {shop}: {s3} may be cut off from the leader {s1}", &is_cut_from_leader,
     kSomeFail},
    {"The network between the members of {shop} may be failing", &has_cut, kSomeFail},
    {"The network between the members of {shop} may be failing: {s3} may be cut off from the "
     "leader {s1}",
     &is_cut_from_leader, kSomeFail},
    {"Some members of {shop} cannot reach the leader", &some_miss_leader, kSomeFail},
    // Quorum.
    {"The cluster [still works|works again]", &accepts_writes},
    Claim{"The cluster [still works|works again], but requests through {s3} fail", &accepts_writes,
          kSomeFail}
        .recalling(&has_just_missed_leader),
    Claim{"The cluster [still works|works again], but stops if one more member fails",
          &all<&accepts_writes, kNeedsAll>}
        .after(&accepts_writes),
    Claim{"The cluster [still works|works again], and can lose one more member",
          &all<&accepts_writes, &can_lose_member>}
        .after(&accepts_writes),
    Claim{"It is not known yet whether the cluster still works", &lacks_member}
        .after(&accepts_writes)
        .recalling(&has_just_changed),
    {"One more failure stops the cluster", kNeedsAll},
    Claim{"Only {2} of the {3} members of {shop} are up", &so_many_run, kAtRisk}.after(
        &lacks_member),
    {"The cluster {shop} is down: no member is up", &no_member_answers, kWritesFail},
    Claim{"The cluster {shop} is down: only {1} of its {3} members [is|are] up, and {2} are needed",
          &all<kHasNoQuorum, &so_many_run, &so_many_are_needed>, kWritesFail}
        .after(kHasNoQuorum),
    Claim{"The cluster {shop} is not accepting writes, although {3} of its {3} members are running",
          &all<kRefusesWrites, &so_many_run>, kWritesFail}
        .after(kRefusesWrites),
    {"The cluster is not accepting writes", kRefusesWrites, kWritesFail},
    // Leaders.
    {"The cluster {shop} has no leader, so writes fail", kHasNoQuorum, kWritesFail},
    {"The cluster {shop} has no leader, so writes fail: the old leader {s3} [went down|stopped "
     "responding]",
     &all<kHasNoQuorum, kIsDown>, kWritesFail},
    {"{s3} of {shop} has no leader, so writes through it fail", kIsCutOff, kSomeFail},
    Claim{"The leader of {shop} has changed {4} times within {3 minutes}", &changed_so_often, kSlow}
        .after(&is_unstable)
        .recalling(&changed_leader_so_often),
    // Next steps.
    {"If {s3} has just started, wait until it has caught up", kIsCutOff},
    {"Otherwise check its disk and CPU", kIsCutOff},
    {"Start {s3}", &has_no_process},
    {"Start {s3}, and do not restart anything else", &has_no_process},
    {"Start the host of {s3} or repair its network, then start etcd there", &has_no_process},
    {"Start the host of {s3}, and do not restart any other member", &has_no_process},
    {"This command reads the members' logs and settings, and prints the cause and its fix",
     &any<&lacks_member, &restarts>},
    {"[Restart|If that is not enough, restart] {s3}, which [is|are] hanging", kHangs},
    {"Do not restart [anything else|any other member]", kIsDown},
    {"Find out why etcd on {s3} is hanging: STAT T means that it is stopped, D that it is waiting "
     "for its disk",
     kHangs},
    {"Wait, and do not restart {s3}: a backup, a hash check or a slow disk is keeping its database "
     "busy",
     kDefragments},
    {"{s3} is defragmenting its database and cannot serve requests until it finishes",
     kDefragments},
    {"Wait until it has finished", kDefragments},
    {"Find out why etcd on {s3} keeps exiting", &restarts},
    {"etcd on {s3} has stopped, and only its log can show why", &has_no_process},
    {"Bring {s3} back first if you can", kIsDown},
    {"Bring {4} back first if you can", &has_never_started},
    {"Start etcd on 10.0.0.{4} with the settings that `member add` printed", &has_never_started},
    {"If this member is not wanted, remove it with this command",
     &all<&has_unstarted_member, kHasQuorum>},
    {"Members cannot be removed without quorum", kHasNoQuorum},
    {"Start the members that are stopped", kHasNoQuorum},
    {"Do not delete any data, and do not add or remove members", kHasNoQuorum},
    {"Wait until all members are healthy, and do not restart anything", &no<&lacks_member>},
    {"Run this command on another machine", &no_member_answers},
    {"If the members respond there, repair the monitor's network; otherwise check their hosts",
     &no_member_answers},
    {"Test the peer ports from each of these hosts, then look at the disks", kFailsToElect},
    {"Do not restart anything or delete any data", kFailsToElect},
    {"The cause is not known", &no<&no_member_answers>},
    {"Check the log of {s3}", &member_is<&MemberState::has_started>},
    {"The members keep holding elections, and only their logs can show why", &is_unstable},
    {"Repair the network of {s3}: its [links|link] to {s1 and s2} [are|is] cut",
     &is_cut_from_others},
    {"If only the large ping fails, check the MTU", &has_cut},
    {"Test the network between {s3} and the leader, {s1}", &is_cut_from_leader},
    {"Wait a minute: the monitor is determining which links are cut", &has_cut},
    {"Do not restart anything", &has_cut},
    {"Check which reads fail on {s3}", kIsCutOff},
    {"If only the second one does, it cannot reach the leader", kIsCutOff},
    // Ends.
    {"{s3} of {shop} [is responding again|has started]", kRuns},
    Claim{"{s3} of {shop} [has stopped restarting|is stable again]", kRuns}.recalling(
        &has_run_steadily),
    {"It kept failing for {2 min}", &flapped_for},
    {"{s3} of {shop} has caught up with the leader", kServes},
    {"Reads through {s3} of {shop} work again", kServes},
    {"The cluster now has no redundancy", kNeedsAll},
    {"The cluster now tolerates the loss of 1 member", &no<&lacks_member>},
    Claim{"{s3} was removed from {shop}, and no new member has taken its place yet", &has_left}
        .recalling(&was_member),
    Claim{"{s3} is no longer a member of {shop}", &has_left}.recalling(&was_member),
    {"{s3} of {shop} now has a different problem: it is not responding", kIsDown},
    {"The cluster {shop} now has a different problem: it [is not accepting|refuses all] writes",
     kRefusesWrites},
    {"The cluster {shop} now has a different problem: too few of its members are up",
     &no<&majority_runs>},
    {"The cluster {shop} now has a different problem: not all of its members are up",
     &lacks_member},
    {"The cluster {shop} now has a different problem: members are cut off from each other",
     &has_cut},
    {"This monitor can reach {shop} again", &no<&no_member_answers>},
    {"The members of {shop} [can reach each other|are connected] again", &no<&has_cut>},
    {"All members of {shop} are up again", &no<&any<&lacks_member, &some_miss_leader>>},
    {"The cluster {shop} [is available|accepts writes] again", &accepts_writes},
    {"The cluster {shop} can tolerate a member failure again", &can_lose_member},
    {"The cluster {shop} has a leader again", kHasQuorum},
    {"The leader of {shop} is stable again", &has_stable_leader},
    {"{s3} of {shop} has a leader again", kServes},
});

}  // namespace
}  // namespace conditions

std::span<const Claim> claims_about_members() {
  return conditions::kMemberClaims;
}

}  // namespace etcdmon::week
