// bench/workload/random.hpp: a fast random number generator with reproducible results.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>

namespace etcdmon::bench {

/// xoshiro256**: about 1 ns per number.
class Random {
 public:
  explicit Random(std::uint64_t seed) {
    // splitmix64 turns similar seeds into unrelated states.
    for (auto& word : state_) {
      seed += kStep;
      auto z = seed;
      z = (z ^ z >> 30U) * 0xbf58476d1ce4e5b9U;
      z = (z ^ z >> 27U) * 0x94d049bb133111ebU;
      word = z ^ z >> 31U;
    }
  }

  std::uint64_t next() {
    const auto result = std::rotl(state_[1] * 5, 7) * 9;
    const auto shifted = state_[1] << 17U;
    state_[2] ^= state_[0];
    state_[3] ^= state_[1];
    state_[1] ^= state_[2];
    state_[0] ^= state_[3];
    state_[2] ^= shifted;
    state_[3] = std::rotl(state_[3], 45);
    return result;
  }
  /// Each word depends only on a counter, so the processor computes several at once: less than
  /// 0.5 ns for 8 bytes.
  void fill(std::span<std::byte> into) {
    auto counter = next();
    std::size_t at = 0;
    for (; at + sizeof(counter) <= into.size(); at += sizeof(counter)) {
      const auto word = mixed(counter += kStep);
      std::memcpy(into.data() + at, &word, sizeof(word));
    }
    if (at == into.size()) return;
    const auto word = mixed(counter + kStep);
    std::memcpy(into.data() + at, &word, into.size() - at);
  }
  /// Uniform in [0, bound). The bias is below 2^-32 for bounds below 2^32.
  std::uint64_t below(std::uint64_t bound) {
    return static_cast<std::uint64_t>(static_cast<Wide>(next()) * bound >> 64U);
  }
  /// In [0, 1).
  double unit() { return static_cast<double>(next() >> 11U) * 0x1p-53; }
  bool chance(double probability) { return unit() < probability; }

 private:
  __extension__ using Wide = unsigned __int128;
  static constexpr std::uint64_t kStep = 0x9e3779b97f4a7c15U;

  // The mixing step of wyhash.
  static std::uint64_t mixed(std::uint64_t word) {
    const auto product = static_cast<Wide>(word) * (word ^ 0xe7037ed1a0b428dbU);
    return static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64U);
  }

  std::array<std::uint64_t, 4> state_{};
};

}  // namespace etcdmon::bench
