#include "collect/judge/checks.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "collect/judge/steps.hpp"

namespace etcdmon::collect {

namespace {

using Report = void (*)(const CheckContext&, VerdictCollector&);

// One for each row of model/checks.def: a function that reports several checks occurs several
// times.
constexpr std::array kReports = std::to_array<Report>({
#define CHECK(name, subject, effect, report, restore) &report_##report,
#include "model/checks.def"
});

// What it means for the checks if the members are several clusters now.
constexpr std::array kOfSeparateClusters{
    model::Check::kClusterIdMismatch,      model::Check::kMisAddressed,
    model::Check::kLeaderDisputed,         model::Check::kMemberListDisagreement,
    model::Check::kLeaderViewDisagreement, model::Check::kRevisionDivergence,
    model::Check::kDataDivergence,         model::Check::kDataRolledBack,
    model::Check::kMajorityRemoved,        model::Check::kPartition};

}  // namespace

std::vector<model::Verdict> find_verdicts(const CheckContext& context) {
  VerdictCollector collector(context.memory.reported.verdicts, context.input.now);
  context.memory.pending.begin_judgement();
  for (auto report = kReports.begin(); report != kReports.end(); ++report) {
    const bool called = std::find(kReports.begin(), report, *report) != report;
    if (!called) (*report)(context, collector);
  }
  context.memory.pending.end_judgement();
  auto verdicts = collector.take();
  if (!separate_clusters(context.input).empty()) {
    std::erase_if(verdicts, [](const model::Verdict& verdict) {
      return std::ranges::find(kOfSeparateClusters, verdict.check) != kOfSeparateClusters.end();
    });
  }
  return verdicts;
}

void VerdictCollector::add(model::Verdict verdict) {
  if (verdict.since == SteadyTime{}) verdict.since = now_;
  const auto is_same = [&](const model::Verdict& other) {
    return other.check == verdict.check && other.subject == verdict.subject;
  };
  const auto earlier = std::ranges::find_if(before_, is_same);
  if (earlier != before_.end()) verdict.since = earlier->since;
  const auto known = std::ranges::find_if(found_, is_same);
  if (known == found_.end()) {
    found_.push_back(std::move(verdict));
  } else if (verdict.severity > known->severity) {
    *known = std::move(verdict);
  }
}

std::vector<model::Verdict> VerdictCollector::take() {
  std::ranges::sort(found_, [](const model::Verdict& a, const model::Verdict& b) {
    if (a.severity != b.severity) return a.severity > b.severity;
    if (a.check != b.check) return a.check < b.check;
    return a.subject < b.subject;
  });
  return std::move(found_);
}

const PendingVerdict& PendingVerdicts::observe(model::Check check, std::string_view subject,
                                               std::uint64_t sample, SteadyTime now) {
  auto pending = std::ranges::find_if(verdicts_, [&](const PendingVerdict& other) {
    return other.check == check && other.subject == subject;
  });
  if (pending == verdicts_.end()) {
    verdicts_.push_back({.check = check, .subject = std::string(subject), .since = now});
    pending = std::prev(verdicts_.end());
  }
  if (pending->samples == 0 || pending->sample != sample) {
    pending->sample = sample;
    ++pending->samples;
  }
  pending->observed = true;
  return *pending;
}

void PendingVerdicts::begin_judgement() {
  for (auto& pending : verdicts_) pending.observed = false;
}

void PendingVerdicts::end_judgement() {
  std::erase_if(verdicts_, [](const PendingVerdict& pending) { return !pending.observed; });
}

}  // namespace etcdmon::collect
