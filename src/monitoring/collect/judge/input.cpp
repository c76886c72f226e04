#include "collect/judge/input.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "collect/membership.hpp"
#include "model/wrong_port.hpp"

namespace etcdmon::collect {

namespace {

// `from_pages`: a monitor that may not read the member list knows no names, but addresses.
std::string own_label(const model::MemberFacts& facts, bool from_pages) {
  if (!facts.entry.name.empty()) return facts.entry.name;
  const bool by_address = from_pages && !facts.endpoint.empty();
  if (!facts.entry.id.none() && !by_address) return to_hex(facts.entry.id);
  return facts.endpoint;
}

// Adds the id to names that several members share.
void make_labels_unique(std::vector<Subject>& subjects) {
  for (std::size_t i = 0; i < subjects.size(); ++i) {
    if (!subjects[i].identified) continue;
    const auto& name = subjects[i].facts->entry.name;
    const bool shared = !name.empty() && std::ranges::any_of(subjects, [&](const Subject& other) {
      return &other != &subjects[i] && other.identified && other.facts->entry.name == name;
    });
    if (shared)
      subjects[i].label = fmt::format("{} ({})", name, to_hex(subjects[i].facts->entry.id));
  }
}

void remember_settled(AnswerMemory& answer, std::int64_t revision, SteadyTime now) {
  constexpr std::size_t kKept = 4;
  auto& settled = answer.settled;
  if (settled.empty() || settled.front().applied != answer.applied) {
    if (settled.size() == kKept) settled.pop_back();
    settled.insert(settled.begin(), SettledRevision{});
  }
  settled.front() = {answer.applied, revision, now};
}

std::string_view describe_unreachable(Cause cause) {
  switch (cause) {
    case Cause::kRefused:
      return "is down";
    case Cause::kDns:
      return "cannot be reached: its host name does not resolve";
    case Cause::kTls:
      return "cannot be reached: TLS fails";
    case Cause::kProtocol:
      return "cannot be reached: the server at its address is not etcd";
    case Cause::kUnreachable:
      return "cannot be reached over the network";
    case Cause::kReset:
    case Cause::kGoAway:
      return "closes all connections";
    case Cause::kNone:
      return "only returns errors";
    default:
      return "is not responding";
  }
}

}  // namespace

std::string JudgeInput::name_of(const Subject& subject) const {
  return fmt::format("{} of {}", subject.label, cluster());
}

std::optional<std::size_t> JudgeInput::index_of(MemberId id) const {
  if (id.none()) return std::nullopt;
  for (std::size_t i = 0; i < subjects.size(); ++i) {
    if (subjects[i].facts->entry.id == id) return i;
  }
  return std::nullopt;
}

std::string JudgeInput::label_of(MemberId id) const {
  if (const auto index = index_of(id)) return subjects[*index].label;
  const auto entry = std::ranges::find(observation.membership.members, id, &model::MemberEntry::id);
  if (entry != observation.membership.members.end() && !entry->name.empty()) return entry->name;
  const auto earlier = earlier_labels ? earlier_labels->find(id) : MemberLabels::const_iterator{};
  return earlier_labels && earlier != earlier_labels->end() ? earlier->second : to_hex(id);
}

Duration JudgeInput::max_status_age() const {
  if (!observation.pulse_on) return 2 * Duration(options.health_check_interval) + kRequestSlack;
  return 2 * Duration(options.pulse_interval) + kPulseSlack;
}

Duration JudgeInput::max_page_age() const {
  return 5 * Duration(options.metrics_interval) / 2 + kRequestSlack;
}

JudgeInput make_input(const model::Observation& observation, const MonitoringOptions& options) {
  JudgeInput input{observation,
                   options,
                   observation.at.steady,
                   {},
                   0,
                   0,
                   0,
                   observation.round_void && observation.loop_lag >= kMaxRoundLag};
  const auto& list = observation.membership.members;
  for (const auto& entry : list) ++(entry.learner ? input.learners : input.voters);
  input.quorum = list.empty() ? 0 : input.voters / 2 + 1;

  const bool from_pages = is_from_pages(list);
  input.subjects.reserve(observation.members.size());
  for (const auto& facts : observation.members) {
    Subject subject;
    subject.facts = &facts;
    subject.label = own_label(facts, from_pages);
    subject.identified = !facts.entry.id.none();
    subject.learner = facts.entry.learner;
    subject.listed = subject.identified && list.empty();
    const auto entry = std::ranges::find(list, facts.entry.id, &model::MemberEntry::id);
    if (subject.identified && entry != list.end()) {
      subject.listed = true;
      subject.learner = entry->learner;
    }
    subject.voter = subject.listed && !subject.learner;
    input.subjects.push_back(std::move(subject));
  }
  make_labels_unique(input.subjects);
  return input;
}

void align_memory(const JudgeInput& input, JudgeState& state) {
  const auto is_of = [](const MemberMemory& memory, const model::MemberFacts& facts) {
    return memory.id == facts.entry.id && (!memory.id.none() || memory.endpoint == facts.endpoint);
  };
  const auto& facts = input.observation.members;
  const bool same =
      facts.size() == state.members.size() && std::ranges::equal(state.members, facts, is_of);
  if (same) return;

  std::vector<MemberMemory> aligned;
  aligned.reserve(facts.size());
  for (const auto& member : facts) {
    const auto known = std::ranges::find_if(
        state.members, [&](const MemberMemory& memory) { return is_of(memory, member); });
    if (known != state.members.end()) {
      aligned.push_back(std::move(*known));
      // So that the moved-from memory is not found again.
      known->id = MemberId{};
      known->endpoint.clear();
      continue;
    }
    MemberMemory fresh;
    fresh.id = member.entry.id;
    if (fresh.id.none()) fresh.endpoint = member.endpoint;
    fresh.state.since = fresh.reach.since = input.now;
    // Members of the first list that the monitor saw may be old; later ones have just joined.
    const auto& known_list = state.reported.members;
    const bool joined =
        !known_list.empty() &&
        std::ranges::find(known_list, fresh.id, &model::MemberEntry::id) == known_list.end();
    if (joined) fresh.reach.absence.connected_at = input.now;
    aligned.push_back(std::move(fresh));
  }
  state.members = std::move(aligned);
}

void remember_labels(JudgeInput& input, MemberLabels& labels) {
  for (const auto& subject : input.subjects) {
    if (subject.listed) labels[subject.facts->entry.id] = subject.label;
  }
  input.earlier_labels = &labels;
}

void remember_answers(const JudgeInput& input, std::span<MemberMemory> memory) {
  for (std::size_t i = 0; i < memory.size(); ++i) {
    const auto& facts = *input.subjects[i].facts;
    auto& answer = memory[i].answer;
    if (!facts.status) {
      answer = AnswerMemory{};
      continue;
    }
    if (facts.answers == answer.answers && answer.agreeing > 0) continue;
    const bool first = answer.agreeing == 0;
    answer.agreeing = !first && facts.status->leader == answer.leader ? answer.agreeing + 1 : 1;
    answer.idle_answers =
        !first && facts.status->raft_applied_index == answer.applied ? answer.idle_answers + 1 : 1;
    if (answer.agreeing == 1) answer.leader_since = input.now;
    answer.answers = facts.answers;
    answer.leader = facts.status->leader;
    answer.applied = facts.status->raft_applied_index;
    if (answer.idle_answers > 1) remember_settled(answer, facts.status->revision, input.now);
  }
}

void detect_own_suspension(JudgeInput& input, const EventMemory& reported, MonitorMemory& monitor) {
  if (!input.observation.pulse_on || !reported.at) return;
  const Duration gap = input.now - reported.at->steady;
  if (gap > 2 * input.pulse_interval() + kMaxJudgementLag) {
    monitor.suspended_until_round = input.observation.pulse_rounds + 1;
    monitor.lag = gap;
  }
  input.monitor_lagged =
      input.monitor_lagged || input.observation.pulse_rounds + 1 == monitor.suspended_until_round;
}

bool has_fresh_status(const JudgeInput& input, const Subject& subject, const MemberMemory& memory) {
  const auto& status = subject.facts->status;
  return status && memory.reach.reach == model::Reach::kReachable &&
         input.now - status->received <= input.max_status_age();
}

bool is_unresponsive(model::Reach reach) {
  return reach == model::Reach::kUnreachable || reach == model::Reach::kHung;
}

bool is_proven_dead(const ReachMemory& reach) {
  return reach.is_gone || reach.is_starting ||
         (reach.reach == model::Reach::kHung && !reach.requests.is_forwarded) ||
         (reach.reach == model::Reach::kUnreachable && reach.cause == Cause::kRefused);
}

std::string_view describe(const ReachMemory& reach) {
  if (!reach.shown_by_peer_port.empty()) return reach.shown_by_peer_port;
  if (reach.cannot_join) return "is running, but cannot join the cluster";
  if (reach.is_starting) return "is still starting";
  switch (reach.reach) {
    case model::Reach::kUnreachable:
      if (reach.error && model::wrong_port_of(reach.error->reason))
        return "cannot be reached: its address is not etcd's client port";
      return describe_unreachable(reach.is_gone ? Cause::kRefused : reach.cause);
    case model::Reach::kHung:
      return "is hanging";
    case model::Reach::kUnstarted:
      return "has never started";
    case model::Reach::kBackendBusy:
      return "is busy";
    case model::Reach::kDefragmenting:
      return "is defragmenting its database";
    case model::Reach::kNotAuthorised:
      return "rejects this monitor's user";
    case model::Reach::kMisAddressed:
      return "has the address of another member";
    default:
      return "is not responding";
  }
}

}  // namespace etcdmon::collect
