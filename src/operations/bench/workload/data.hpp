// bench/workload/data.hpp: generates the keys and values of requests.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bench/protobuf.hpp"
#include "bench/spec.hpp"
#include "bench/workload/random.hpp"
#include "bench/workload/workload.hpp"

namespace etcdmon::bench {

/// Zipf-distributed numbers from 0 to n-1: k has the weight (k+1)^-skew. Rejection-inversion
/// (Hörmann and Derflinger 1996) takes constant time and no table for any n.
class ZipfDistribution {
 public:
  ZipfDistribution(std::uint64_t n, double skew);
  std::uint64_t operator()(Random& random) const;

 private:
  double h(double x) const;
  double h_inverse(double x) const;

  double n_;
  double skew_;
  double h_half_;
  double h_last_;
  double cut_;
};

/// Chooses key numbers below `keys.space`.
class KeyChooser {
 public:
  KeyChooser(const Keys& keys, Keys::Order order, WorkerShare share);
  std::uint64_t operator()(Random& random);

 private:
  Keys::Order order_;
  std::uint64_t space_;
  std::uint64_t next_;
  std::uint64_t stride_;
  ZipfDistribution zipf_;
};

/// Formats key numbers as keys: prefix, folder, zero-padded number.
class KeyFormatter {
 public:
  explicit KeyFormatter(const RunSpec& spec, std::string_view folder = {});
  /// Valid until the next call.
  std::string_view operator()(std::uint64_t number);
  std::size_t size() const { return text_.size(); }
  /// The end of the key range with this prefix and folder.
  const std::string& end() const { return end_; }

 private:
  std::string text_;
  std::size_t digits_at_;
  std::string end_;
};

/// Values of random bytes, which cannot be compressed.
class ValueGenerator {
 public:
  explicit ValueGenerator(const SizeDistribution& sizes) : sizes_(sizes), bytes_(sizes.max) {}
  /// Valid until the next call.
  std::span<const std::byte> operator()(Random& random);

 private:
  std::uint32_t size(Random& random) const;

  SizeDistribution sizes_;
  std::vector<std::byte> bytes_;
};

}  // namespace etcdmon::bench
