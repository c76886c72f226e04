#include "week/known_failures.hpp"

#include <algorithm>
#include <optional>

#include <yaml-cpp/yaml.h>

#include "base/testing/folders.hpp"

namespace etcdmon::week {

namespace {

using enum Action;

// Actions with the same effect count as one type. nullopt: the action ends a fault, as play() does
// in every sequence.
std::optional<Action> type_of(Action action) {
  switch (action) {
    case kStop:
    case kHang:
      return kStop;
    case kIsolate:
    case kCutLink:
      return kCutLink;
    case kStart:
    case kRepairDisk:
    case kFreeSpace:
    case kRenew:
    case kAcceptPages:
    case kHealNetwork:
    case kRepairData:
      return std::nullopt;
    default:
      return action;
  }
}

bool has_faults_of(const KnownFailure& failure, const Steps& steps) {
  return std::ranges::all_of(failure.steps, [&](const Step& needed) {
    const auto type = type_of(needed.action);
    return !type || std::ranges::any_of(
                        steps, [&](const Step& step) { return type_of(step.action) == type; });
  });
}

}  // namespace

std::span<const KnownFailure> known_failures() {
  static const auto kFailures = [] {
    const auto file = YAML::LoadFile(testing_folders::source() + "/tests/known_faults.yaml");
    std::vector<KnownFailure> failures;
    for (const auto& entry : file["week"]) {
      auto& failure = failures.emplace_back();
      failure.kind = entry["mistake"].as<std::string>();
      if (entry["steps"]) failure.steps = from_code(entry["steps"].as<std::string>());
      if (entry["also"]) failure.also = entry["also"].as<std::vector<std::string>>();
      if (entry["seeds"]) failure.seeds = entry["seeds"].as<std::vector<unsigned>>();
    }
    return failures;
  }();
  return kFailures;
}

std::vector<Mistake> without_known_failures(std::vector<Mistake> mistakes, const Steps& steps,
                                            std::span<const KnownFailure> known) {
  std::erase_if(mistakes, [&](const Mistake& mistake) {
    return std::ranges::any_of(known, [&](const KnownFailure& failure) {
      return failure.kind == mistake.kind && !failure.steps.empty() &&
             has_faults_of(failure, steps);
    });
  });
  return mistakes;
}

}  // namespace etcdmon::week
