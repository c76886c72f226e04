#include "week/generator.hpp"

#include <algorithm>
#include <array>
#include <random>

namespace etcdmon::week {

namespace {

class Generator {
 public:
  explicit Generator(unsigned seed) : random_(seed) {}

  Steps make() {
    const int faults = between(2, 6);
    for (int i = 0; i < faults; ++i) add_fault();
    std::ranges::stable_sort(steps_, {}, &Step::at);
    return std::move(steps_);
  }

  Steps make_disturbed() {
    steps_ = make();
    const std::chrono::seconds from(between(0, 4'000));
    const auto repaired = add_outage(from);
    add_outage(repaired + std::chrono::seconds(between(1, 90)));
    // Mostly just after something has happened.
    constexpr std::array kDisturbances{
        Action::kRestart,        Action::kRestart,      Action::kAcknowledge, Action::kAcknowledge,
        Action::kChangePagerKey, Action::kReplacePager, Action::kRenamePager, Action::kLoseState};
    for (int left = between(1, 6); left > 0; --left) {
      const auto after = steps_.at(random_() % steps_.size()).at + duration() - 5s;
      const auto action = kDisturbances.at(random_() % kDisturbances.size());
      add(after, action, between(0, 1));
    }
    std::ranges::stable_sort(steps_, {}, &Step::at);
    return std::move(steps_);
  }

  Steps make_relapsing() {
    steps_ = make();
    std::chrono::seconds at(between(400, 4'000));
    const int away = between(1, 3);
    const bool is_full = between(0, 3) == 0;
    add(at - std::chrono::seconds(between(0, 400)), Action::kStop, away);
    for (int left = between(2, 3); left > 0; --left) {
      const int other = (away + between(0, 1)) % 3 + 1;
      const std::chrono::seconds lasts(between(10, 120));
      is_full ? add(at, Action::kFill, 100) : add(at, Action::kStop, other);
      if (between(0, 1) == 0) add(at + lasts - 2s, Action::kAcknowledge);
      at += lasts;
      is_full ? add(at, Action::kFreeSpace) : add(at, Action::kStart, other);
      at += std::chrono::seconds(between(5, 70));
    }
    add(at + duration(), Action::kStart, away);
    std::ranges::stable_sort(steps_, {}, &Step::at);
    return std::move(steps_);
  }

 private:
  // std::uniform_int_distribution differs between libraries.
  int between(int low, int high) {
    return low + static_cast<int>(random_() % static_cast<unsigned>(high - low + 1));
  }
  // As many short times as long ones.
  std::chrono::seconds duration() {
    constexpr std::array kLongest{20, 100, 400, 1'500, 5'000};
    return std::chrono::seconds(between(5, kLongest.at(static_cast<std::size_t>(between(0, 4)))));
  }
  void add(std::chrono::seconds at, Action action, int number = 0) {
    steps_.push_back({at, action, number});
  }
  void add_fault();
  /// Returns when it is repaired.
  std::chrono::seconds add_outage(std::chrono::seconds from);
  void change_leaders(std::chrono::seconds from);
  void corrupt(std::chrono::seconds from, int member);

  std::mt19937 random_;
  Steps steps_;
};

void Generator::change_leaders(std::chrono::seconds from) {
  const int changes = between(1, 7);
  for (int i = 0; i < changes; ++i) {
    add(from, Action::kElect, 1 + i % 2);
    from += std::chrono::seconds(between(5, 300));
  }
}

// The monitor's hash check may find it, or etcd's, or both.
void Generator::corrupt(std::chrono::seconds from, int member) {
  add(from, Action::kCorrupt, member);
  from += std::chrono::seconds(between(5, 1'500));
  if (between(0, 1) == 0) add(from, Action::kRaiseCorrupt);
  add(from + duration(), Action::kRepairData);
}

std::chrono::seconds Generator::add_outage(std::chrono::seconds from) {
  const auto until = from + duration();
  if (between(0, 1) == 0) {
    add(from, Action::kFill, 100);
    add(until, Action::kFreeSpace);
    return until + 15s;
  }
  const int first = between(1, 3);
  for (const int member : {first, first % 3 + 1}) {
    add(from, Action::kStop, member);
    add(until, Action::kStart, member);
  }
  return until;
}

void Generator::add_fault() {
  const std::chrono::seconds from(between(0, 4'000));
  const auto until = from + duration();
  const int member = between(1, 3);
  switch (between(0, 16)) {
    case 0:
    case 1:
    case 2:
      add(from, Action::kStop, member);
      return add(until, between(0, 3) == 0 ? Action::kReplace : Action::kStart, member);
    case 3:
      add(from, Action::kHang, member);
      return add(until, Action::kStart, member);
    case 4:
    case 5:
      add(from, Action::kSlowDisk, member);
      return add(until, Action::kRepairDisk, member);
    case 6:
      return change_leaders(from);
    case 7:
    case 8:
      add(from, Action::kFill, between(70, 100));
      if (between(0, 1) == 0) add(from + (until - from) / 2, Action::kFill, 100);
      return add(until, Action::kFreeSpace);
    case 9:
      add(from, Action::kFailRequests, between(1, 60));
      return add(until, Action::kFailRequests, 0);
    case 10:
      add(from, Action::kExpire, between(0, 90));
      return add(until, Action::kRenew);
    case 11:
      return add(from, Action::kRestart);
    case 12:
      return between(0, 1) == 0 ? add(from, Action::kAcknowledge)
                                : add(from, Action::kSilence, between(1, 90));
    case 13:
    case 14:
      add(from, between(0, 1) == 0 ? Action::kIsolate : Action::kCutLink, member);
      return add(until, Action::kHealNetwork);
    case 15:
      return corrupt(from, member);
    default:
      add(from, Action::kRefusePages);
      return add(until, Action::kAcceptPages);
  }
}

}  // namespace

Steps random_steps(unsigned seed) {
  return Generator(seed).make();
}

Steps disturbed_steps(unsigned seed) {
  return Generator(seed).make_disturbed();
}

Steps relapsing_steps(unsigned seed) {
  return Generator(seed).make_relapsing();
}

Steps shrink(Steps steps, const std::function<bool(const Steps&)>& fails) {
  bool is_smaller = true;
  while (is_smaller) {
    is_smaller = false;
    for (std::size_t i = steps.size(); i-- > 0;) {
      auto fewer = steps;
      fewer.erase(fewer.begin() + static_cast<long>(i));
      if (!fails(fewer)) continue;
      steps = std::move(fewer);
      is_smaller = true;
    }
  }
  // Round times are easier to read.
  for (const auto unit : {std::chrono::seconds(600), std::chrono::seconds(60)}) {
    for (std::size_t i = 0; i < steps.size(); ++i) {
      auto earlier = steps;
      const auto before = i == 0 ? std::chrono::seconds(0) : steps[i - 1].at;
      const auto pause = (steps[i].at - before) % unit;
      for (std::size_t k = i; k < steps.size(); ++k) earlier[k].at -= pause;
      if (pause.count() > 0 && fails(earlier)) steps = std::move(earlier);
    }
  }
  return steps;
}

}  // namespace etcdmon::week
