#include "bench/report/bootstrap.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <random>

namespace etcdmon::bench::report {

namespace {

constexpr std::size_t kReplicates = 2'000;
constexpr double kTail = 0.025;
constexpr double kNormal = 1.959964;      // quantile of the normal distribution at 1 - kTail
constexpr double kMaxCorrelation = 0.95;  // above it, blocks would be as long as the runs

double mean(std::span<const double> values) {
  return std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
}

double average_of(std::vector<double>& values, Average kind) {
  if (kind == Average::kMean) return mean(values);
  const auto half = values.begin() + static_cast<std::ptrdiff_t>(values.size() / 2);
  std::nth_element(values.begin(), half, values.end());
  if (values.size() % 2 == 1) return *half;
  return (*half + *std::max_element(values.begin(), half)) / 2;
}

// Uniform below `bound`. std::uniform_int_distribution depends on the platform.
std::size_t below(std::mt19937_64& random, std::size_t bound) {
  constexpr int kHalf = 32;
  return static_cast<std::size_t>(((random() >> kHalf) * bound) >> kHalf);
}

// The quantile of Student's t-distribution at 1 - kTail, by the Cornish-Fisher expansion.
double student(double degrees) {
  const double z = kNormal;
  const double z3 = z * z * z;
  const double z5 = z3 * z * z;
  return z + (z3 + z) / (4 * degrees) + (5 * z5 + 16 * z3 + 3 * z) / (96 * degrees * degrees);
}

// The runs of one side that are long enough, and resamples of them.
class SampleGroup {
 public:
  SampleGroup(std::span<const TimeSeries> runs, Average kind) : kind_(kind) {
    for (const auto& run : runs) {
      if (run.size() < kMinSamples) continue;
      runs_.push_back({run, block_length(run)});
      blocks_ += static_cast<double>(run.size()) / static_cast<double>(runs_.back().block);
    }
  }

  /// The number of independent units: runs, or blocks if there is only one run.
  double units() const { return runs_.size() > 1 ? static_cast<double>(runs_.size()) : blocks_; }
  bool empty() const { return runs_.empty(); }

  double observed() {
    pool_.clear();
    for (const auto& run : runs_) pool_.insert(pool_.end(), run.samples.begin(), run.samples.end());
    return average_of(pool_, kind_);
  }

  double resample(std::mt19937_64& random) {
    pool_.clear();
    for (std::size_t i = 0; i < runs_.size(); ++i) {
      const auto& run = runs_[runs_.size() == 1 ? 0 : below(random, runs_.size())];
      const auto size = run.samples.size();
      const auto end = pool_.size() + size;
      while (pool_.size() < end) {
        const auto start = below(random, size);
        for (std::size_t k = 0; k < run.block && pool_.size() < end; ++k)
          pool_.push_back(run.samples[(start + k) % size]);
      }
    }
    return average_of(pool_, kind_);
  }

 private:
  struct Run {
    std::span<const double> samples;
    std::size_t block;
  };

  Average kind_;
  std::vector<Run> runs_;
  double blocks_ = 0;
  std::vector<double> pool_;
};

// With few independent units the bootstrap interval is too narrow. Widens it as the t-test does.
double widening(double before, double after) {
  const double degrees = std::max(1.0, before + after - 2);
  const double fewest = std::max(2.0, std::min(before, after));
  return student(degrees) / kNormal * std::sqrt(fewest / (fewest - 1));
}

}  // namespace

std::size_t block_length(std::span<const double> samples) {
  const auto size = static_cast<double>(samples.size());
  if (samples.size() < kMinSamples) return 1;
  const double series_mean = mean(samples);
  double variance = 0;
  double covariance = 0;
  for (std::size_t i = 0; i < samples.size(); ++i) {
    const double off = samples[i] - series_mean;
    variance += off * off;
    if (i > 0) covariance += off * (samples[i - 1] - series_mean);
  }
  if (variance <= 0) return 1;
  double correlation = covariance / variance;
  correlation += (1 + 4 * correlation) / size;  // corrects the bias of short series
  correlation = std::clamp(correlation, 0.0, kMaxCorrelation);
  const double rule =
      std::pow(2 * correlation / (1 - correlation * correlation), 2.0 / 3) * std::cbrt(size);
  return static_cast<std::size_t>(std::clamp(std::ceil(rule), 1.0, std::floor(size / 3)));
}

std::optional<ConfidenceInterval> ratio_of(std::span<const TimeSeries> before,
                                           std::span<const TimeSeries> after, Average kind,
                                           std::uint64_t seed) {
  SampleGroup first(before, kind);
  SampleGroup second(after, kind);
  if (first.empty() || second.empty()) return std::nullopt;
  const double base = first.observed();
  const double now = second.observed();
  if (base <= 0 || now <= 0) return std::nullopt;

  std::mt19937_64 random(seed);
  std::vector<double> ratios;
  ratios.reserve(kReplicates);
  for (std::size_t i = 0; i < kReplicates; ++i) {
    const double was = first.resample(random);
    const double is = second.resample(random);
    if (was > 0) ratios.push_back(is / was);
  }
  if (ratios.size() < kReplicates / 2) return std::nullopt;
  std::ranges::sort(ratios);
  const auto at = [&](double share) {
    return ratios[static_cast<std::size_t>(share * static_cast<double>(ratios.size() - 1))];
  };
  const double ratio = now / base;
  const double factor = widening(first.units(), second.units());
  const auto stretched = [&](double bound) {
    return ratio * std::pow(std::max(bound, 1e-9) / ratio, factor);
  };
  return ConfidenceInterval{.ratio = ratio,
                            .low = std::min(ratio, stretched(at(kTail))),
                            .high = std::max(ratio, stretched(at(1 - kTail)))};
}

}  // namespace etcdmon::bench::report
