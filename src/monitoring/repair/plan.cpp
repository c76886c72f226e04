#include "repair/plan.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"

namespace etcdmon::repair {

namespace {

using stored::kRfc3339;
using stored::kTextOrNull;

constexpr std::array<std::string_view, 5> kSteps{"compact", "move_leader", "defragment", "disarm",
                                                 "promote"};
constexpr std::array<std::string_view, 6> kStates{"proposed", "running",   "done",
                                                  "failed",   "cancelled", "rejected"};

Kind kind_named(std::string_view name) {
  const auto kind = parse_kind(name);
  if (!kind) throw std::invalid_argument(fmt::format("unknown kind \"{}\"", name));
  return *kind;
}

// The API serves a plan in this format, too.
struct RepairFormat {
  using Json = nlohmann::ordered_json;

  using Text = std::optional<std::string>;
  // These three never write null, but accept it.
  static constexpr stored::Codec<std::string, Text> kText{
      [](const std::string& text) { return Text(text); }, kTextOrNull.decode};
  static constexpr stored::Codec<WallTime, Text> kTime{
      [](const WallTime& time) { return Text(to_rfc3339(time)); },
      [](const Text& text) { return text ? kRfc3339.decode(*text) : WallTime(); }};
  static constexpr stored::Codec<MemberId, Text> kMember{
      [](const MemberId& id) { return Text(to_hex(id)); },
      [](const Text& text) { return MemberId{parse_hex(text.value_or("")).value_or(0)}; }};
  static constexpr stored::Codec<MemberId, Text> kMemberOrNull{
      [](const MemberId& id) { return id.none() ? Text() : to_hex(id); }, kMember.decode};
  // Unknown risks are skipped.
  static constexpr stored::Codec<std::vector<Wait>, std::vector<std::string>> kRisks{
      [](const std::vector<Wait>& risks) {
        std::vector<std::string> names;
        names.reserve(risks.size());
        for (const auto risk : risks) names.emplace_back(definition_of(risk).name);
        return names;
      },
      [](const std::vector<std::string>& names) {
        std::vector<Wait> risks;
        for (const auto& name : names)
          for (const auto& known : all_waits())
            if (known.name == name) risks.push_back(known.reason);
        return risks;
      }};

  static void fields(StepRecord& record, auto& field) {
    auto& step = record.step;
    field("action", step.kind, stored::Names<Step::Kind>{kSteps, "action"});
    field.derived("text", to_text(step));
    field("member_id_hex", step.member, kMemberOrNull);
    field("member", step.name, kTextOrNull);
    field("revision", step.revision, stored::kOrNull<std::int64_t>);
    field("started_at", record.started, kTime);
    field("ended_at", record.ended, kRfc3339);
    field("error", record.error, kTextOrNull);
    field.optional("interrupted", record.interrupted);
    field.optional("db_size_before_bytes", record.db_size, stored::kOrNull<std::int64_t>);
  }

  static void fields(Plan& plan, auto& field) {
    field("id", plan.id, kText);
    field("cluster", plan.cluster, kText);
    field("kind", plan.kind, stored::kParsedBy<kind_named>);
    field("state", plan.state, stored::Names<Plan::State>{kStates, "state"});
    field("reason", plan.reason, kText);
    field("member_ids_hex", plan.members, kMember);
    field("created_at", plan.created, kTime);
    field("started_at", plan.begun, kRfc3339);
    field("approved_by", plan.approved_by, kTextOrNull);
    field.optional("approval_reason", plan.approval_reason, kTextOrNull);
    field("steps", plan.steps);
    field("ended_at", plan.ended, kRfc3339);
    field("result", plan.result, kTextOrNull);
    field.optional("rejected_by", plan.rejected_by, kTextOrNull);
    field.optional("rejection_reason", plan.rejection_reason, kTextOrNull);
    field.optional("backup", plan.backup, kTextOrNull);
    field.optional("requested", plan.requested);
    field.optional("pause_lifted", plan.pause_lifted);
    field.optional("withdrawn", plan.withdrawn);
    field.optional("risks", plan.risks, kRisks);
    field("silence", plan.silence, kTextOrNull);
  }

  static void fields(FailedDefragmentation& failed, auto& field) {
    field("member_id_hex", failed.member, kMember);
    field("db_size_bytes", failed.db_size);
    field("error", failed.error, kText);
  }

  static void fields(DiskSpace& disk, auto& field) {
    field("member_id_hex", disk.member, kMember);
    field("free_bytes", disk.free);
    field.when_read([&](const Json& /*saved*/) { disk.is_current = false; });
  }

  static void fields(Decided& decided, auto& field) {
    field("at", decided.at, kTime);
    field("by", decided.by, kText);
    field("reason", decided.reason, kTextOrNull);
  }

  static void fields(HistoryAge::Mark& mark, auto& field) {
    field("revision", mark.revision);
    field("at", mark.at, kTime);
  }

  static void fields(HistoryAge& history, auto& field) {
    field("compacted", history.compacted);
    field("older", history.older);
    field("newer", history.newer);
  }

  static void fields(Memory& memory, auto& field) {
    field.optional("version", memory.version);
    field("current", memory.current);
    field("ended", memory.ended);
    field.optional("failed_defragmentations", memory.failed_defragmentations);
    field.optional("disks", memory.disks);
    field.optional("history", memory.history);
    field.only_if(memory.resumed.has_value(), "resumed", memory.resumed);
  }
};

}  // namespace

std::string_view name_of(Step::Kind kind) {
  return kSteps[static_cast<std::size_t>(kind)];
}
std::string_view name_of(Plan::State state) {
  return kStates[static_cast<std::size_t>(state)];
}

std::string to_text(const Step& step) {
  switch (step.kind) {
    case Step::Kind::kCompact:
      return fmt::format("compact the history before revision {}", step.revision);
    case Step::Kind::kMoveLeader:
      return fmt::format("move the leader to {}", step.name);
    case Step::Kind::kDefragment:
      return fmt::format("defragment {}", step.name);
    case Step::Kind::kDisarm:
      return "disarm the NOSPACE alarm";
    case Step::Kind::kPromote:
      return fmt::format("promote {} to a voter", step.name);
  }
  return {};
}

const Plan* Memory::find(std::string_view id) const {
  if (current && current->id == id) return &*current;
  const auto found = std::ranges::find(ended, id, &Plan::id);
  return found == ended.end() ? nullptr : &*found;
}

void mark_interrupted(StepRecord& record, WallTime now) {
  record.ended = now;
  record.interrupted = true;
  record.error = "the monitor was stopped during this step";
}

void end_current(Memory& memory, Plan::State state, std::string result, WallTime now) {
  auto plan = *std::move(memory.current);
  memory.current.reset();
  if (plan.has_open_step()) mark_interrupted(plan.steps.back(), now);
  plan.withdrawn = plan.state == Plan::State::kProposed && state == Plan::State::kCancelled;
  add_ended(memory, std::move(plan), state, std::move(result), now);
}

void add_ended(Memory& memory, Plan plan, Plan::State state, std::string result, WallTime now) {
  plan.state = state;
  plan.result = std::move(result);
  plan.ended = now;
  memory.ended.push_back(std::move(plan));
  if (memory.ended.size() <= Memory::kKept) return;
  // Repairs that ran, failed or were rejected limit the next ones.
  const auto unused = std::ranges::find_if(memory.ended, [](const Plan& each) {
    return each.state == Plan::State::kCancelled && each.steps.empty();
  });
  memory.ended.erase(unused == memory.ended.end() ? memory.ended.begin() : unused);
}

void end_unreadable(Memory& memory, std::string cluster, std::string id, WallTime now) {
  memory.current = Plan{.id = std::move(id),
                        .cluster = std::move(cluster),
                        .reason = "The saved repairs cannot be read.",
                        .created = now};
  end_current(memory, Plan::State::kFailed, "It is not known which steps have already run.", now);
}

std::string to_json(const Plan& plan) {
  return stored::to_text<RepairFormat>(plan);
}

std::string to_json(const Memory& memory) {
  return stored::to_text<RepairFormat>(memory);
}

Result<Memory> parse_memory(std::string_view text) {
  return stored::parse<RepairFormat, Memory>(text,
                                             {ErrorCode::kDataLoss, "parsing the saved repairs: "});
}

}  // namespace etcdmon::repair
