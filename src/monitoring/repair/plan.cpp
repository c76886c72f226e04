#include "repair/plan.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/rfc3339.hpp"

namespace etcdmon::repair {

namespace {

using nlohmann::ordered_json;

constexpr std::array<std::string_view, 5> kSteps{"compact", "move_leader", "defragment", "disarm",
                                                 "promote"};
constexpr std::array<std::string_view, 6> kStates{"proposed", "running",   "done",
                                                  "failed",   "cancelled", "rejected"};

template <class E, std::size_t N>
E value_of(const std::array<std::string_view, N>& names, const ordered_json& object,
           const char* key) {
  const auto name = object.at(key).get<std::string>();
  const auto found = std::ranges::find(names, std::string_view(name));
  if (found == names.end())
    throw std::invalid_argument(fmt::format("unknown {} \"{}\"", key, name));
  return static_cast<E>(found - names.begin());
}

ordered_json time_or_null(const std::optional<WallTime>& time) {
  return time ? ordered_json(to_rfc3339(*time)) : ordered_json();
}

std::optional<WallTime> time_in(const ordered_json& object, const char* key) {
  const auto& value = object.at(key);
  if (value.is_null()) return std::nullopt;
  const auto time = parse_rfc3339(value.get<std::string>());
  if (!time) throw std::invalid_argument(time.error().message);
  return *time;
}

ordered_json text_or_null(const std::string& text) {
  return text.empty() ? ordered_json() : ordered_json(text);
}

std::string text_in(const ordered_json& object, const char* key) {
  const auto& value = object.at(key);
  return value.is_null() ? std::string() : value.get<std::string>();
}

MemberId member_of(const ordered_json& value) {
  return MemberId{value.is_null() ? 0 : parse_hex(value.get<std::string>()).value_or(0)};
}

// Fields that older releases do not write.
std::string newer_text(const ordered_json& object, const char* key) {
  return object.contains(key) ? text_in(object, key) : std::string();
}

Kind kind_in(const ordered_json& object) {
  const auto name = object.at("kind").get<std::string>();
  const auto kind = parse_kind(name);
  if (!kind) throw std::invalid_argument(fmt::format("unknown kind \"{}\"", name));
  return *kind;
}

ordered_json document_of(const HistoryAge::Mark& mark) {
  return {{"revision", mark.revision}, {"at", to_rfc3339(mark.at)}};
}

HistoryAge::Mark parse_mark(const ordered_json& object) {
  return {.revision = object.at("revision").get<std::int64_t>(),
          .at = time_in(object, "at").value_or(WallTime())};
}

ordered_json document_of(const StepRecord& record) {
  const auto& step = record.step;
  return {{"action", name_of(step.kind)},
          {"text", to_text(step)},
          {"member_id_hex", text_or_null(step.member.none() ? "" : to_hex(step.member))},
          {"member", text_or_null(step.name)},
          {"revision", step.revision == 0 ? ordered_json() : ordered_json(step.revision)},
          {"started_at", to_rfc3339(record.started)},
          {"ended_at", time_or_null(record.ended)},
          {"error", text_or_null(record.error)},
          {"interrupted", record.interrupted},
          {"db_size_before_bytes",
           record.db_size == 0 ? ordered_json() : ordered_json(record.db_size)}};
}

ordered_json document_of(const Plan& plan) {
  auto members = ordered_json::array();
  for (const auto member : plan.members) members.push_back(to_hex(member));
  auto steps = ordered_json::array();
  for (const auto& record : plan.steps) steps.push_back(document_of(record));
  auto risks = ordered_json::array();
  for (const auto risk : plan.risks) risks.push_back(definition_of(risk).name);
  return {{"id", plan.id},
          {"cluster", plan.cluster},
          {"kind", name_of(plan.kind)},
          {"state", name_of(plan.state)},
          {"reason", plan.reason},
          {"member_ids_hex", std::move(members)},
          {"created_at", to_rfc3339(plan.created)},
          {"started_at", time_or_null(plan.begun)},
          {"approved_by", text_or_null(plan.approved_by)},
          {"approval_reason", text_or_null(plan.approval_reason)},
          {"steps", std::move(steps)},
          {"ended_at", time_or_null(plan.ended)},
          {"result", text_or_null(plan.result)},
          {"rejected_by", text_or_null(plan.rejected_by)},
          {"rejection_reason", text_or_null(plan.rejection_reason)},
          {"backup", text_or_null(plan.backup)},
          {"requested", plan.requested},
          {"pause_lifted", plan.pause_lifted},
          {"withdrawn", plan.withdrawn},
          {"risks", std::move(risks)},
          {"silence", text_or_null(plan.silence)}};
}

ordered_json document_of(const FailedDefragmentation& failed) {
  return {{"member_id_hex", to_hex(failed.member)},
          {"db_size_bytes", failed.db_size},
          {"error", failed.error}};
}

ordered_json document_of(const DiskSpace& disk) {
  return {{"member_id_hex", to_hex(disk.member)}, {"free_bytes", disk.free}};
}

ordered_json document_of(const Decided& decided) {
  return {
      {"at", to_rfc3339(decided.at)}, {"by", decided.by}, {"reason", text_or_null(decided.reason)}};
}

template <class T>
ordered_json list_of(const std::vector<T>& values) {
  auto list = ordered_json::array();
  for (const auto& value : values) list.push_back(document_of(value));
  return list;
}

// What older releases do not write.
void parse_newer_fields(const ordered_json& document, Memory& memory) {
  const auto none = ordered_json::array();
  for (const auto& each : document.value("failed_defragmentations", none))
    memory.failed_defragmentations.push_back(
        {.member = member_of(each.at("member_id_hex")),
         .db_size = each.at("db_size_bytes").get<std::int64_t>(),
         .error = text_in(each, "error")});
  for (const auto& each : document.value("disks", none))
    memory.disks.push_back({.member = member_of(each.at("member_id_hex")),
                            .free = each.at("free_bytes").get<std::int64_t>(),
                            .is_current = false});
  if (const auto resumed = document.value("resumed", ordered_json()); !resumed.is_null())
    memory.resumed = {.at = time_in(resumed, "at").value_or(WallTime()),
                      .by = text_in(resumed, "by"),
                      .reason = text_in(resumed, "reason")};
}

StepRecord parse_step(const ordered_json& object) {
  const auto& revision = object.at("revision");
  const auto size = object.value("db_size_before_bytes", ordered_json());
  return {.step = {.kind = value_of<Step::Kind>(kSteps, object, "action"),
                   .member = member_of(object.at("member_id_hex")),
                   .name = text_in(object, "member"),
                   .revision = revision.is_null() ? 0 : revision.get<std::int64_t>()},
          .started = time_in(object, "started_at").value_or(WallTime()),
          .ended = time_in(object, "ended_at"),
          .error = text_in(object, "error"),
          .interrupted = object.value("interrupted", false),
          .db_size = size.is_null() ? 0 : size.get<std::int64_t>()};
}

Plan parse_plan(const ordered_json& object) {
  Plan plan{.id = text_in(object, "id"),
            .cluster = text_in(object, "cluster"),
            .kind = kind_in(object),
            .state = value_of<Plan::State>(kStates, object, "state"),
            .reason = text_in(object, "reason"),
            .created = time_in(object, "created_at").value_or(WallTime()),
            .begun = time_in(object, "started_at"),
            .approved_by = text_in(object, "approved_by"),
            .approval_reason = newer_text(object, "approval_reason"),
            .ended = time_in(object, "ended_at"),
            .result = text_in(object, "result"),
            .rejected_by = newer_text(object, "rejected_by"),
            .rejection_reason = newer_text(object, "rejection_reason"),
            .backup = newer_text(object, "backup"),
            .silence = text_in(object, "silence"),
            .requested = object.value("requested", false),
            .pause_lifted = object.value("pause_lifted", false),
            .withdrawn = object.value("withdrawn", false)};
  for (const auto& member : object.at("member_ids_hex")) plan.members.push_back(member_of(member));
  for (const auto& step : object.at("steps")) plan.steps.push_back(parse_step(step));
  for (const auto& name : object.value("risks", std::vector<std::string>()))
    for (const auto& known : all_waits())
      if (known.name == name) plan.risks.push_back(known.reason);
  return plan;
}

// Names of members may contain invalid UTF-8.
std::string text_of(const ordered_json& document) {
  return document.dump(-1, ' ', false, ordered_json::error_handler_t::replace);
}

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
  return text_of(document_of(plan));
}

std::string to_json(const Memory& memory) {
  const auto& history = memory.history;
  ordered_json document{{"version", memory.version},
                        {"current", nullptr},
                        {"ended", list_of(memory.ended)},
                        {"failed_defragmentations", list_of(memory.failed_defragmentations)},
                        {"disks", list_of(memory.disks)},
                        {"history",
                         {{"compacted", document_of(history.compacted)},
                          {"older", document_of(history.older)},
                          {"newer", document_of(history.newer)}}}};
  if (memory.current) document["current"] = document_of(*memory.current);
  if (memory.resumed) document["resumed"] = document_of(*memory.resumed);
  return text_of(document);
}

Result<Memory> parse_memory(std::string_view text) {
  try {
    const auto document = ordered_json::parse(text);
    Memory memory;
    if (const auto& current = document.at("current"); !current.is_null())
      memory.current = parse_plan(current);
    for (const auto& plan : document.at("ended")) memory.ended.push_back(parse_plan(plan));
    memory.version = document.value("version", std::uint64_t{0});
    parse_newer_fields(document, memory);
    if (!document.contains("history")) return memory;
    const auto& history = document["history"];
    memory.history = {.compacted = parse_mark(history.at("compacted")),
                      .older = parse_mark(history.at("older")),
                      .newer = parse_mark(history.at("newer"))};
    return memory;
  } catch (const std::exception& error) {
    return Error{ErrorCode::kDataLoss, fmt::format("parsing the saved repairs: {}", error.what())};
  }
}

}  // namespace etcdmon::repair
