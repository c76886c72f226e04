#include "collect/scrape/failing_method.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdint>

namespace etcdmon::collect {

namespace {

constexpr std::chrono::duration<double> kFailuresFadeIn{30};

std::vector<double> failures_by_method(const PageReader& reader, std::span<const double> slots) {
  std::vector<double> totals;
  reader.for_each_slot([&](std::size_t slot, const Meaning& line) {
    if (line.family != Family::kGrpcHandled || !std::isfinite(slots[slot]) || slots[slot] <= 0 ||
        std::ranges::count(kErrorGroups, line.group, &GroupMetric::group) == 0)
      return;
    totals.resize(std::max(totals.size(), line.method + std::size_t{1}));
    totals[line.method] += slots[slot];
  });
  return totals;
}

}  // namespace

double count_failures(const Digest& digest, std::span<const double> row) {
  double sum = 0;
  for (const auto& errors : kErrorGroups) {
    const double count = digest.value(row, Family::kGrpcHandled, errors.group);
    if (std::isfinite(count)) sum += count;
  }
  return sum;
}

void FailingMethod::add(const PageReader& reader, std::span<const double> slots,
                        const Failures& failures) {
  if (last_ && failures.all == last_->all) return;
  const auto before = last_.value_or(failures);
  const double fade = std::exp(-((failures.at - before.at) / kFailuresFadeIn));
  auto totals = failures_by_method(reader, slots);
  methods_.resize(std::max(methods_.size(), totals.size()));
  totals.resize(methods_.size());
  double latest = 0;
  for (std::size_t i = 0; i < methods_.size(); ++i) {
    auto& method = methods_[i];
    const double added = last_ ? std::max(0.0, totals[i] - method.total) : 0;
    method = {.total = totals[i], .latest = fade * method.latest + added};
    latest += method.latest;
  }
  last_ = failures;
  const double own = (failures.all - failures.of_clients) - (before.all - before.of_clients);
  latest_own_ = fade * latest_own_ + std::max(0.0, own);
  // The monitor's own failures may all belong to the leading method.
  const auto leading = std::ranges::max_element(methods_, {}, &Method::latest);
  const bool leads =
      leading != methods_.end() && 2 * (leading->latest - latest_own_) > latest - latest_own_;
  name_ = leads ? name_of_method(static_cast<std::uint8_t>(leading - methods_.begin())) : "";
}

}  // namespace etcdmon::collect
