#include "store/testing/people.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "store/fleet/ledger_subjects.hpp"
#include "store/fleet/record_versions.hpp"

namespace etcdmon::store::simulation {

namespace {

constexpr std::size_t kAlwaysThere = 1'000'000;
constexpr std::int64_t kFarFuture = 9'000'000'000'000'000'000;

// Each body names the action that has created its subject, and the one that has written it.
std::string body_of(std::size_t creation, std::size_t action, std::int64_t ends_at) {
  return fmt::format(R"({{"action":{},"creation":{},"ends_at":{}}})", action, creation, ends_at);
}

std::size_t number_in(const std::string& body, std::string_view field) {
  return std::stoul(body.substr(body.find(':', body.find(field)) + 1));
}

bool is_in_force(const std::optional<std::string>& body) {
  return body && body->ends_with("9000000000000000000}");
}

}  // namespace

bool has_entry(const LedgerEntries& entries, const std::string& subject, const LedgerEntry& entry) {
  const auto found = entries.find(subject);
  return found != entries.end() && found->second >= entry;
}

std::string People::Action::text() const {
  return fmt::format("the {} of {} {} at {} on {}", is_removal ? "removal" : "change", kind, key,
                     occasion.at, occasion.monitor);
}

// There are few names, so that they are used again, and on two monitors at once.
void People::change(MemoryRecords& records, const Occasion& occasion) {
  constexpr std::array kKinds{"api_token", "api_token", "user", "silence", "silence", "monitor"};
  const auto number = actions_.size();
  const auto dice = occasion.dice;
  Action action{.kind = kKinds[dice % (occasion.is_command ? 3 : kKinds.size())],
                .key = std::to_string(dice / 6 % 3),
                .occasion = occasion,
                .latest = occasion.wall};
  if (action.kind == "monitor") action.key = "repairs/stop/all";
  if (action.kind == "silence") {
    // The id of a silence is never used again.
    action.key = std::to_string(number);
    for (const auto& [id, body] : records.list("silence", ""))
      if (is_in_force(body) && dice / 6 % 3 > 0) action.key = id;
  }
  const auto old = records.find(action.kind, action.key);
  const auto now = occasion.wall.time_since_epoch().count();
  action.creation = old ? number_in(*old, "creation") : number;
  // There is one stop of all repairs, which is only edited.
  if (action.kind == "monitor") action.creation = kAlwaysThere;
  action.is_removal =
      old && action.kind != "monitor" && (action.kind == "api_token" || dice / 18 % 2 == 0);
  std::optional<std::string> body;
  if (!action.is_removal || action.kind == "silence")
    body = body_of(action.creation, number, action.is_removal ? now : kFarFuture);
  write_record(records, action.kind, action.key, body, occasion.wall);
  records.add_audit_entry(action.kind, action.key, now, action.is_removal);
  action.entry = read_ledger(records).at(subject_of(action.kind, action.key));
  for (const auto& other : actions_)
    if (other.kind == action.kind && other.key == action.key)
      action.latest = std::max(action.latest, other.latest);
  actions_.push_back(std::move(action));
}

std::vector<std::string> People::give_up(const IsStored& is_stored) {
  std::vector<std::string> lost;
  for (auto& action : actions_) {
    if (!action.is_covered || is_stored(subject_of(action.kind, action.key), action.entry))
      continue;
    action.is_covered = false;
    lost.push_back(action.text());
  }
  return lost;
}

// By a removal of its subject, or by something that came later in fact or by a clock.
bool People::may_be_replaced(std::size_t number) const {
  const auto& action = actions_[number];
  for (std::size_t i = 0; i < actions_.size(); ++i) {
    const auto& other = actions_[i];
    if (i == number || other.kind != action.kind || other.key != action.key) continue;
    const bool is_same = other.creation == action.creation;
    if (is_same && other.is_removal) return true;
    if (is_same ? i == other.creation : i != other.creation) continue;
    const auto rival = is_same ? number : action.creation;
    if (i > rival || other.latest >= actions_[rival].occasion.wall) return true;
  }
  return false;
}

bool People::holds(std::size_t number, RecordTable& records) const {
  const auto& action = actions_[number];
  if (!action.is_covered) return true;
  const auto body = records.find(action.kind, action.key);
  if (action.is_removal)
    return !is_in_force(body) || number_in(*body, "creation") != action.creation;
  return (body && number_in(*body, "action") == number) || may_be_replaced(number);
}

std::vector<std::string> People::missing_changes(RecordTable& records) const {
  std::vector<std::string> missing;
  for (std::size_t i = 0; i < actions_.size(); ++i)
    if (!holds(i, records)) missing.push_back(actions_[i].text());
  return missing;
}

std::vector<std::string> People::undone_removals(RecordTable& records, const std::string& monitor,
                                                 double from, double to) const {
  std::vector<std::string> undone;
  for (std::size_t i = 0; i < actions_.size(); ++i) {
    const auto& occasion = actions_[i].occasion;
    if (actions_[i].is_removal && occasion.at >= from && occasion.at <= to &&
        occasion.monitor == monitor && !holds(i, records))
      undone.push_back(actions_[i].text());
  }
  return undone;
}

void People::count(Counts& counts) const {
  for (const auto& action : actions_) {
    ++counts.changes;
    if (action.is_removal) ++counts.removals;
    if (!action.is_covered) ++counts.uncovered;
  }
}

}  // namespace etcdmon::store::simulation
