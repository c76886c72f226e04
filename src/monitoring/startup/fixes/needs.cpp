#include "startup/fixes/needs.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "startup/fixes/inquiries.hpp"
#include "startup/fixes/steps.hpp"

namespace etcdmon::startup {

namespace {

bool has_stopped_cleanly(const Subject& subject) {
  const auto& start = subject.start();
  return !start.member.none() && !start.has_failed() &&
         (start.ending == Ending::kRequested || start.ending == Ending::kSignal);
}

// Its data is there, or it never had any. A mount point without its volume is neither.
Fact is_data_in_place(const Situation& situation, const Subject& subject) {
  const auto& report = subject.report();
  if (report.files == HostReport::Files::kUnknown) {
    if (subject.is_mounted().is_no()) return subject.is_mounted();
    // The demo keeps the files of its members itself.
    if (subject.run_by().name == "demo") return Fact::yes(Source::kRuntime);
    const bool cannot_be_read = is_container(subject) || !report.unread.empty();
    return cannot_be_read && has_stopped_cleanly(subject) ? Fact::yes(Source::kLog) : Fact();
  }
  if (subject.has_data().is_yes()) return subject.is_mounted();
  return both(subject.is_mounted(),
              either(subject.has_other_data(), situation.had_data(subject)).negated());
}

// A container does not start without its volumes, and a new owner cannot hide any of them.
Fact may_change_owner(const Situation& situation, const Subject& subject) {
  if (is_container(subject)) return subject.is_mounted();
  const bool will_rejoin = situation.quorum_for(subject) != nullptr && subject.has_data().is_no();
  return will_rejoin ? subject.is_mounted() : is_data_in_place(situation, subject);
}

Fact is_not_restarted(const Situation& /*situation*/, const Subject& subject) {
  return subject.run_by().name == "demo" ? Fact::yes(Source::kRuntime)
                                         : subject.is_restarted_repeatedly().negated();
}

Fact has_quorum(const Situation& situation, const Subject& subject) {
  if (situation.quorum_for(subject) != nullptr) return Fact::yes(Source::kAnswer);
  return situation.were_all_asked(subject).negated();
}

// The only member is its own quorum as soon as it runs.
Fact may_change_members(const Situation& situation, const Subject& subject) {
  const auto alone = situation.is_only_member(subject);
  return alone.is_yes() ? alone : has_quorum(situation, subject);
}

Fact is_data_dispensable(const Situation& situation, const Subject& subject) {
  const auto keys = subject.has_keys();
  if (keys.is_no()) return keys.negated();
  const auto* const keeper = situation.quorum_for(subject);
  if (keeper == nullptr) return has_quorum(situation, subject);
  // A quorum is not enough if it was forced from a member that lagged, or created again.
  if (situation.has_more_than(subject, *keeper)) return Fact::no(Source::kLog);
  const bool may_have_only_keys =
      keeper->has_keys().is_no() && (keys.is_yes() || !subject.revision());
  return may_have_only_keys ? Fact() : Fact::yes(Source::kAnswer);
}

// A removed member logs the revision of its database at each start, and exits again. Where a start
// would not tell or is not safe, get_data_back() has the user copy and compare that database.
Fact was_revision_read(const Situation& situation, const Subject& subject) {
  const auto* const keeper = situation.quorum_for(subject);
  const bool would_start_tell = subject.revision() && !subject.is_bitnami() &&
                                subject.start().failed_with("permanently removed") &&
                                subject.next_setting("force-new-cluster") != "true";
  return keeper != nullptr && would_start_tell &&
                 !situation.has_unshared_writes(subject, *keeper).is_known()
             ? Fact()
             : Fact::yes(Source::kLog);
}

Fact survives_restart(const Situation& situation, const Subject& subject) {
  if (!is_container(subject)) return Fact::yes(Source::kRuntime);
  return either(subject.report().has_volume, is_data_dispensable(situation, subject));
}

Fact were_all_asked(const Situation& situation, const Subject& subject) {
  return situation.were_all_asked(subject);
}

// A restore would replace the keys of a quorum, whichever cluster that is.
Fact is_nothing_serving(const Situation& situation, const Subject& /*subject*/) {
  return {std::ranges::none_of(situation.subjects(), &Subject::is_serving), Source::kAnswer};
}

Fact are_all_empty(const Situation& situation, const Subject& /*subject*/) {
  auto all = Fact::yes(Source::kFile);
  for (const auto& each : situation.subjects()) {
    all = both(both(all, each.is_mounted()),
               either(each.has_keys(), each.has_other_data()).negated());
  }
  return all;
}

enum class Inquiry : std::uint8_t { kFiles, kLog, kVolumes, kRevision, kMembers };

/// In the sentences, {0} is the member.
struct Need {
  Action action;
  Fact (*holds)(const Situation&, const Subject&);
  Inquiry inquiry;
  std::string_view if_false;
  std::string_view if_unknown;
};

constexpr auto kNeeds = std::to_array<Need>({
    {Action::kStart, &is_data_in_place, Inquiry::kFiles,
     "Do not start {0} yet: its data is not where etcd looks for it",
     "Do not start {0} before you know that its data is there"},
    {Action::kStart, &is_not_restarted, Inquiry::kLog,
     "Starting {0} once more will not help: something keeps ending it",
     "Find out why {0} has stopped before you start it"},
    {Action::kRestart, &survives_restart, Inquiry::kVolumes,
     "Do not replace the container of {0} yet: its data is not on a volume, and may be the only "
     "copy",
     "Do not replace the container of {0} before you know that its data is on a volume"},
    {Action::kChangeOwner, &may_change_owner, Inquiry::kFiles,
     "Do not change the owner yet: the data of {0} is not in that directory, so etcd would start "
     "empty",
     "Do not change the owner before you know that the data of {0} is in that directory"},
    {Action::kChangeMembers, &may_change_members, Inquiry::kMembers,
     "The member list cannot be changed for {0} now: its cluster has no quorum",
     "Do not change the member list or the data of {0} yet: no quorum of its cluster has answered"},
    {Action::kSetAside, &is_data_dispensable, Inquiry::kMembers,
     "Do not move or change the data of {0}: no quorum of its cluster has all of it",
     "Do not move or change the data of {0}: no quorum with its keys has answered, so there may "
     "be no better copy"},
    {Action::kSetAside, &was_revision_read, Inquiry::kRevision, "",
     "Do not move the data of {0} yet: if --force-new-cluster has removed it, it may have writes "
     "that the cluster lacks. If it was removed on purpose, leave it stopped"},
    {Action::kRestore, &were_all_asked, Inquiry::kMembers, "",
     "Do not move or restore any data yet: other members may still have the data of {0}"},
    {Action::kRestore, &is_nothing_serving, Inquiry::kMembers,
     "Do not restore yet: a cluster is serving, and it may be that of {0}", ""},
    {Action::kCreateCluster, &were_all_asked, Inquiry::kMembers, "",
     "Do not create a new cluster before you know that no member has data"},
    {Action::kCreateCluster, &are_all_empty, Inquiry::kFiles,
     "Do not create a new cluster: a member has data, perhaps in another directory",
     "Do not create a new cluster before you know that no member has data"},
});

const Subject* subject_of(const Situation& situation, const FixStep& step) {
  const auto& all = situation.subjects();
  const auto found =
      std::ranges::find(all, step.site, [](const Subject& each) { return &each.site(); });
  return found == all.end() ? nullptr : &*found;
}

FixStep inquire(const Situation& situation, const Subject& subject, Inquiry inquiry) {
  if (!situation.was_asked()) return ask_members(situation);
  switch (inquiry) {
    case Inquiry::kFiles:
      return look_for_data(subject);
    case Inquiry::kLog:
      return read_log(situation, subject);
    case Inquiry::kVolumes:
      return look_at_volumes(subject);
    case Inquiry::kRevision:
      return log_revision(subject);
    case Inquiry::kMembers:
      break;
  }
  return ask_members(situation);
}

struct UnmetNeed {
  const Need* need;
  Fact fact;

  std::string_view sentence() const { return fact.is_no() ? need->if_false : need->if_unknown; }
};

std::optional<UnmetNeed> find_unmet(const Situation& situation, const Subject& subject,
                                    Action action) {
  for (const auto& need : kNeeds) {
    if (need.action != action) continue;
    if (const auto fact = need.holds(situation, subject); !fact.is_yes())
      return UnmetNeed{&need, fact};
  }
  return std::nullopt;
}

// nullopt: all needs of the fix hold.
std::optional<Fix> withhold(const Situation& situation, const Fix& fix) {
  for (const auto& step : fix.steps) {
    const auto* const subject = subject_of(situation, step);
    const auto unmet =
        subject == nullptr ? std::nullopt : find_unmet(situation, *subject, step.action);
    if (!unmet) continue;
    const auto& [need, fact] = *unmet;
    Fix instead{{unmet->sentence(), fmt::format(fmt::runtime(unmet->sentence()), subject->name())},
                {inquire(situation, *subject, need->inquiry)}};
    const bool is_indirect =
        fact.is_no() && fact.source() != Source::kAnswer && need->inquiry != Inquiry::kMembers;
    instead.summary +=
        is_indirect ? fmt::format(", according to {}.", describe(fact.source())) : ".";
    if (!fix.mention.empty()) instead.steps.push_back({.text = fix.mention});
    return instead;
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> find_unmet_need(const Situation& situation, const Subject& subject,
                                           Action action) {
  const auto unmet = find_unmet(situation, subject, action);
  if (!unmet) return std::nullopt;
  return fmt::format(fmt::runtime(unmet->sentence()), subject.name()) + ".";
}

Fix choose_fix(const Situation& situation, std::vector<Fix> candidates) {
  Fix chosen;
  for (auto& candidate : candidates) {
    auto instead = withhold(situation, candidate);
    if (!instead) return std::move(candidate);
    chosen = *std::move(instead);
  }
  return chosen;
}

}  // namespace etcdmon::startup
