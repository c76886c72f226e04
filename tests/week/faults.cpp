#include "week/faults.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>
#include <string_view>

#include <fmt/format.h>
#include <re2/re2.h>

namespace etcdmon::week {

namespace {

using collect::test::Mode;

constexpr auto kRepairedAfter = 10min;
// LeaderChanges counts an hour.
constexpr auto kUntilAllIsSent = 75min;

constexpr std::array<std::string_view, 27> kActionNames{
    "kStop",        "kHang",         "kStart",      "kReplace",        "kSlowDisk",
    "kRepairDisk",  "kElect",        "kFill",       "kFreeSpace",      "kFailRequests",
    "kExpire",      "kRenew",        "kRestart",    "kAcknowledge",    "kSilence",
    "kRefusePages", "kAcceptPages",  "kIsolate",    "kCutLink",        "kHealNetwork",
    "kCorrupt",     "kRaiseCorrupt", "kRepairData", "kChangePagerKey", "kReplacePager",
    "kRenamePager", "kLoseState"};

void free_space(Simulation& week) {
  auto& shop = week.shop;
  // Without a quorum, etcd neither compacts nor disarms. With CORRUPT, it does not compact.
  if (!shop.has_quorum() || shop.has_corrupt_alarm()) return;
  shop.database.is_compacted = true;
  shop.compact(300e6);
  for (const auto& member : shop.members()) {
    if (!shop.serves(member)) continue;
    shop.defragment(member);
    week.run(5s);
    shop.finish_defragmentation(member);
  }
  shop.disarm();
}

void replace(Simulation& week, const std::string& member) {
  auto& shop = week.shop;
  if (shop.mode_of(member) != Mode::kDead || !shop.has_quorum()) return;
  int newest = 0;
  for (const auto& name : shop.members()) newest = std::max(newest, std::stoi(name.substr(1)));
  const auto by = member.substr(0, 1) + std::to_string(newest + 1);
  shop.replace(member, by);
  week.run(20s);
  shop.start(by);
}

// Empty: none.
std::string corrupt_member(const Cluster& cluster) {
  for (const auto& member : cluster.members()) {
    if (cluster.has_wrong_data(member)) return member;
  }
  return {};
}

// As the runbook says. etcd refuses a change of members unless the others are connected.
void repair_data(Simulation& week) {
  auto& shop = week.shop;
  if (const auto corrupt = corrupt_member(shop); !corrupt.empty()) {
    auto others = shop.members();
    std::erase(others, corrupt);
    const auto& one = others.front();
    const auto& other = others.back();
    if (!shop.is_linked(one, other) || !shop.is_running(one) || !shop.is_running(other)) return;
    shop.stop(corrupt);
    week.run(10s);
    replace(week, corrupt);
    week.run(10s);
  }
  if (shop.has_corrupt_alarm() && shop.has_quorum()) shop.disarm();
}

void apply_to_member(const Step& step, Simulation& week) {
  auto& shop = week.shop;
  const auto members = shop.members();
  const auto& member = members.at(static_cast<std::size_t>(step.number - 1) % members.size());
  const bool runs = shop.is_running(member);
  switch (step.action) {
    case Action::kStop:
      if (runs) shop.stop(member);
      return;
    case Action::kHang:
      // The monitor must have had a connection to see that a member hangs.
      if (runs && shop.recent_starts(member, 30s) == 0) shop.hang(member);
      return;
    case Action::kStart:
      if (!runs) shop.start(member);
      return;
    case Action::kReplace:
      return replace(week, member);
    case Action::kSlowDisk:
      return shop.slow_disk(member);
    case Action::kRepairDisk:
      if (shop.is_slow(member)) shop.repair_disk(member);
      return;
    case Action::kIsolate:
      for (const auto& other : members) {
        if (other != member) shop.cut(member, other);
      }
      return;
    case Action::kCutLink:
      return shop.cut(member, members.at(static_cast<std::size_t>(step.number) % members.size()));
    case Action::kCorrupt:
      if (runs && corrupt_member(shop).empty()) shop.corrupt(member);
      return;
    default:
      if (shop.serves(member) && shop.can_lead(member) && shop.leader() != member)
        shop.elect(member);
      return;
  }
}

void repair_all(Simulation& week) {
  auto& shop = week.shop;
  shop.heal_network();
  for (const auto& member : shop.members()) {
    if (!shop.is_running(member)) shop.start(member);
    if (shop.is_slow(member)) shop.repair_disk(member);
  }
  shop.requests.failing = 0;
  shop.use_certificate(week.now() + std::chrono::days(365));
  week.refuse_pages(false);
  repair_data(week);
  if (shop.share_in_use() > 0.5 || shop.is_full()) free_space(week);
}

}  // namespace

void apply(const Step& step, Simulation& week) {
  auto& shop = week.shop;
  switch (step.action) {
    case Action::kFill:
      if (shop.accepts_writes()) shop.database.in_use = step.number / 100.0 * kQuota;
      return shop.note_change();
    case Action::kFreeSpace:
      return free_space(week);
    case Action::kFailRequests:
      shop.requests.failing = step.number / 100.0;
      return shop.note_change();
    case Action::kExpire:
      return shop.use_certificate(week.now() + std::chrono::minutes(step.number));
    case Action::kRenew:
      return shop.use_certificate(week.now() + std::chrono::days(365));
    case Action::kRestart:
      week.restart();
      return week.run(2s);
    case Action::kChangePagerKey:
    case Action::kReplacePager:
    case Action::kRenamePager:
      week.change_pager(step.action != Action::kChangePagerKey,
                        step.action != Action::kRenamePager);
      step.number == 0 ? week.reload() : week.restart();
      return week.run(2s);
    case Action::kLoseState:
      week.lose_state();
      return week.run(2s);
    case Action::kAcknowledge:
      return week.acknowledge("shop", "ann");
    case Action::kSilence:
      return week.silence("cluster=shop", std::chrono::minutes(step.number));
    case Action::kRefusePages:
      return week.refuse_pages(true);
    case Action::kAcceptPages:
      return week.refuse_pages(false);
    case Action::kHealNetwork:
      return shop.heal_network();
    case Action::kRaiseCorrupt:
      if (const auto member = corrupt_member(shop); !member.empty())
        shop.raise_corrupt_alarm(member);
      return;
    case Action::kRepairData:
      return repair_data(week);
    default:
      return apply_to_member(step, week);
  }
}

void play(const Steps& steps, Simulation& week) {
  const auto start = week.now();
  for (const auto& step : steps) {
    if (const auto left = start + step.at - week.now(); left > Duration(0)) week.run(left);
    apply(step, week);
  }
  week.run(kRepairedAfter);
  repair_all(week);
  week.run(kUntilAllIsSent);
}

std::string to_code(const Steps& steps) {
  std::string code;
  for (const auto& step : steps) {
    code += fmt::format("{}{{{}s, {}, {}}}", code.empty() ? "" : ", ", step.at.count(),
                        kActionNames.at(static_cast<std::size_t>(step.action)), step.number);
  }
  return "{" + code + "}";
}

Steps from_code(const std::string& code) {
  static const RE2 kStep(R"(\{(\d+)s, (\w+), (\d+)\})");
  Steps steps;
  re2::StringPiece rest(code);
  int at = 0;
  std::string name;
  int number = 0;
  while (RE2::FindAndConsume(&rest, kStep, &at, &name, &number)) {
    const auto index = std::ranges::find(kActionNames, name) - kActionNames.begin();
    if (index == std::ssize(kActionNames)) throw std::invalid_argument("unknown action: " + name);
    steps.push_back({std::chrono::seconds(at), static_cast<Action>(index), number});
  }
  if (to_code(steps) != code) throw std::invalid_argument("invalid steps: " + code);
  return steps;
}

}  // namespace etcdmon::week
