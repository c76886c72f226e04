// series/chunk.hpp: compresses consecutive values of a series, for memory and for the history.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <span>
#include <vector>

#include "base/result.hpp"

namespace etcdmon::series {

/// The format, version 1. "varint" is LEB128: seven bits in each byte, lowest first.
///
///     byte    version << 4 | has_gaps << 3 | kind        kind: 0 delta, 1 delta of delta, 2 xor,
///                                                        3 noise, 4 noisy steps
///     varint  number of rows
///     bytes   if has_gaps: a bit for each row, lowest bit first; 0 = no value (NaN). At least one
///             bit is 1.
///
///     all kinds but xor: scaled, the values are integers n.
///     byte    scale: s < 64: value = n * 2^s; 128 + e: value = n / 10^e
///     varint  zigzag of the first n
///
///     delta, delta of delta:
///     varint  for each further n its step, n - previous n; for delta of delta the change of the
///             step, which is 0 at first. Bit 0 set: a run of (token >> 1) + 1 steps that are 0;
///             else zigzag(step) << 1
///
///     noise, noisy steps: for each further n, or for its step, the distance from the prediction of
///     NoiseLevel.
///     varint  noisy steps only: zigzag of the first prediction
///     byte    the first number of low bits
///     bits    lowest first, for each u = zigzag(distance), with the present number of low bits:
///             u >> low ones, a zero, the low bits of u; or 24 ones and all 64 bits of u
///
///     xor: for any double.
///     8 bytes the first value, little-endian IEEE 754
///     byte    for each further value: 128 + n: n + 1 values equal to the one before; else
///             leading << 3 | trailing zero *bytes* of the exclusive or with the one before,
///             then the 8 - leading - trailing bytes between them, lowest first
///
/// Values are restored bit by bit, except that every NaN becomes the same NaN.
inline constexpr std::uint8_t kChunkVersion = 1;
inline constexpr std::size_t kMaxChunkRows = 65'536;

/// Predicts the next value of a noisy series, and the number of bits by which it will differ.
/// Encoder and decoder learn the same from each value, so the predictions are not stored.
class NoiseLevel {
 public:
  static constexpr unsigned kMostLowBits = 40;

  NoiseLevel() = default;
  NoiseLevel(std::int64_t level, unsigned low_bits)
      : level_(static_cast<std::int64_t>(static_cast<std::uint64_t>(level) << kSlow)),
        distance_(std::uint64_t{3} << (low_bits + kSlower - 1)) {}

  std::int64_t expected() const { return level_ >> kSlow; }
  /// The number of low bits that are stored as they are.
  unsigned low_bits() const {
    const auto width = static_cast<unsigned>(std::bit_width(distance_ >> kSlower | 1U));
    return std::min(width - 1, kMostLowBits);
  }
  /// Takes the distance of the last value from the prediction. A peak counts little, since the
  /// values after it are usually as before.
  void learn(std::int64_t off) {
    const auto most = static_cast<std::int64_t>(std::min(distance_ / 2 + 8, kFarthest));
    off = std::clamp(off, -most, most);
    // Unsigned, since damaged bytes may overflow.
    level_ = static_cast<std::int64_t>(static_cast<std::uint64_t>(level_) +
                                       static_cast<std::uint64_t>(off));
    distance_ += 2 * static_cast<std::uint64_t>(std::abs(off)) - (distance_ >> kSlower);
  }

 private:
  static constexpr unsigned kSlow = 3;    ///< averages about eight values
  static constexpr unsigned kSlower = 4;  ///< averages about sixteen distances
  static constexpr std::uint64_t kFarthest = std::uint64_t{1} << 56U;

  std::int64_t level_ = 0;
  std::uint64_t distance_ = 0;
};

/// Appends a chunk of `values` to `out`. At least one value is not NaN; at most kMaxChunkRows.
void encode_chunk(std::span<const double> values, std::vector<std::uint8_t>& out);

/// Errors: kDataLoss if the bytes are damaged or of an unknown version.
Result<std::vector<double>> decode_chunk(std::span<const std::uint8_t> bytes);

/// The encoded bytes, read from the front.
class ChunkBytes {
 public:
  ChunkBytes() = default;
  explicit ChunkBytes(std::span<const std::uint8_t> bytes)
      : at_(bytes.data()), end_(at_ + bytes.size()) {}

  std::size_t left() const { return static_cast<std::size_t>(end_ - at_); }
  /// Not at the end.
  std::uint8_t take_byte() { return *at_++; }
  /// nullptr if fewer are left.
  const std::uint8_t* take_bytes(std::size_t count);
  bool take_varint(std::uint64_t& out);
  /// At most 56 bits at once.
  bool take_bits(unsigned count, std::uint64_t& out);
  /// How many of the next bits are 1, up to the next 0.
  unsigned leading_ones();
  /// True if all is read, apart from zeros that fill the last byte.
  bool exhausted() const { return at_ == end_ && bit_count_ < 8 && bits_ == 0; }

 private:
  void fill_bits();

  const std::uint8_t* at_ = nullptr;
  const std::uint8_t* end_ = nullptr;
  std::uint64_t bits_ = 0;  ///< read from the bytes, but not taken yet
  unsigned bit_count_ = 0;
};

/// Reads a chunk value by value; allocates nothing.
/// Lifetime: the bytes outlive the reader.
class ChunkReader {
 public:
  ChunkReader() = default;  ///< no rows
  explicit ChunkReader(std::span<const std::uint8_t> bytes);

  std::size_t rows() const { return rows_; }
  /// The value of the next row, NaN if it has none. False at the end, or if the bytes are damaged.
  bool next(double& out);
  /// Like next(), for up to `most` consecutive rows with the same value. Returns how many there
  /// were, which may be fewer than there are; 0 at the end.
  std::size_t next_run(double& out, std::size_t most);
  /// Skips rows faster than next(). False if there are fewer.
  bool skip(std::size_t rows);
  bool broken() const { return broken_; }
  /// True after the last row, if no bytes are left.
  bool exhausted() const { return !broken_ && row_ == rows_ && bytes_.exhausted() && run_ == 0; }

 private:
  bool read_scale();
  bool next_present(double& out);
  bool begin_noise();
  bool next_noise(std::int64_t& out);
  bool next_step(std::int64_t& out);
  bool next_xor(double& out);
  bool fail();

  ChunkBytes bytes_;
  const std::uint8_t* gaps_ = nullptr;  ///< a bit for each row; nullptr: each row has a value
  std::size_t rows_ = 0;
  std::size_t row_ = 0;
  std::size_t present_ = 0;  ///< values read so far
  std::uint64_t run_ = 0;    ///< further steps of 0, or further equal values
  std::int64_t number_ = 0;
  std::int64_t step_ = 0;
  std::uint64_t last_bits_ = 0;  ///< of the last value, for xor
  NoiseLevel noise_;
  double multiply_ = 1;
  double divide_ = 1;
  std::uint8_t kind_ = 0;
  bool broken_ = false;
};

}  // namespace etcdmon::series
