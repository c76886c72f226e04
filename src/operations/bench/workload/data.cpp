#include "bench/workload/data.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <numbers>

#include "etcd/kv.hpp"

namespace etcdmon::bench {

namespace {

// A prime above every key space, so that k -> k * p mod n is a permutation: it separates the most
// frequent keys.
constexpr std::uint64_t kScatterPrime = 2'654'435'761;

}  // namespace

ZipfDistribution::ZipfDistribution(std::uint64_t n, double skew)
    : n_(static_cast<double>(n)),
      skew_(skew),
      h_half_(h(1.5) - 1),
      h_last_(h(n_ + 0.5)),
      cut_(2 - h_inverse(h(2.5) - std::pow(2, -skew))) {}

// The integral of x^-skew, and its inverse.
double ZipfDistribution::h(double x) const {
  return (std::pow(x, 1 - skew_) - 1) / (1 - skew_);
}
double ZipfDistribution::h_inverse(double x) const {
  return std::pow(1 + x * (1 - skew_), 1 / (1 - skew_));
}

std::uint64_t ZipfDistribution::operator()(Random& random) const {
  for (;;) {
    const double u = h_last_ + random.unit() * (h_half_ - h_last_);
    const double x = h_inverse(u);
    const double k = std::clamp(std::floor(x + 0.5), 1.0, n_);
    if (k - x <= cut_ || u >= h(k + 0.5) - std::pow(k, -skew_))
      return static_cast<std::uint64_t>(k) - 1;
  }
}

KeyChooser::KeyChooser(const Keys& keys, Keys::Order order, WorkerShare share)
    : order_(order),
      space_(keys.space),
      next_(share.worker),
      stride_(share.workers),
      zipf_(keys.space, keys.skew) {}

std::uint64_t KeyChooser::operator()(Random& random) {
  switch (order_) {
    case Keys::Order::kSequential: {
      const auto number = next_ % space_;
      next_ += stride_;
      return number;
    }
    case Keys::Order::kUniform:
      return random.below(space_);
    case Keys::Order::kZipfian:
      return zipf_(random) * kScatterPrime % space_;
  }
  return 0;
}

KeyFormatter::KeyFormatter(const RunSpec& spec, std::string_view folder)
    : text_(spec.prefix),
      digits_at_(0),
      end_(etcd::KeyRange::prefix(spec.prefix + std::string(folder)).end) {
  text_ += folder;
  text_.append(spec.keys.size, '0');
  digits_at_ = text_.size() - std::min<std::size_t>(spec.keys.size, 20);
}

std::string_view KeyFormatter::operator()(std::uint64_t number) {
  auto* at = text_.data() + text_.size();
  auto* const first = text_.data() + digits_at_;
  while (at != first) {
    *--at = static_cast<char>('0' + number % 10);
    number /= 10;
  }
  return text_;
}

std::span<const std::byte> ValueGenerator::operator()(Random& random) {
  const auto value = std::span(bytes_).first(size(random));
  random.fill(value);
  return value;
}

std::uint32_t ValueGenerator::size(Random& random) const {
  switch (sizes_.kind) {
    case SizeDistribution::Kind::kFixed:
      return sizes_.min;
    case SizeDistribution::Kind::kUniform:
      return sizes_.min + static_cast<std::uint32_t>(random.below(sizes_.max - sizes_.min + 1ULL));
    case SizeDistribution::Kind::kLogNormal: {
      // Box-Muller transform with sigma 1: the 95th percentile is five times the median.
      const double normal = std::sqrt(-2 * std::log(1 - random.unit())) *
                            std::cos(2 * std::numbers::pi * random.unit());
      return static_cast<std::uint32_t>(
          std::min(std::exp(normal) * sizes_.min, static_cast<double>(sizes_.max)));
    }
  }
  return sizes_.min;
}

}  // namespace etcdmon::bench
