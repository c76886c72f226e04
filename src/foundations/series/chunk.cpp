#include "series/chunk.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>
#include <optional>
#include <utility>

#include "base/assert.hpp"

namespace etcdmon::series {

namespace {

constexpr std::uint8_t kDelta = 0;
constexpr std::uint8_t kDeltaOfDelta = 1;
constexpr std::uint8_t kXor = 2;
constexpr std::uint8_t kNoise = 3;
constexpr std::uint8_t kNoisySteps = 4;
constexpr std::uint8_t kHasGaps = 8;
constexpr std::uint8_t kDecimal = 128;
constexpr std::uint8_t kEqualRun = 128;
constexpr std::int64_t kLargest = std::int64_t{1} << 53;
constexpr unsigned kEscape = 24;  // this many ones announce a distance of 64 bits

static_assert(std::endian::native == std::endian::little);

constexpr std::array<double, 10> kTens = {1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9};

void put_varint(std::vector<std::uint8_t>& out, std::uint64_t value) {
  while (value >= 128) {
    out.push_back(static_cast<std::uint8_t>(value | 128U));
    value >>= 7U;
  }
  out.push_back(static_cast<std::uint8_t>(value));
}

std::uint64_t zigzag(std::int64_t n) {
  return (static_cast<std::uint64_t>(n) << 1U) ^ static_cast<std::uint64_t>(n >> 63);
}
std::int64_t unzigzag(std::uint64_t u) {
  return static_cast<std::int64_t>(u >> 1U) ^ -static_cast<std::int64_t>(u & 1U);
}

// Unsigned, since damaged bytes may overflow.
std::int64_t sum_of(std::int64_t a, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) + static_cast<std::uint64_t>(b));
}

bool same_bits(double a, double b) {
  return std::bit_cast<std::uint64_t>(a) == std::bit_cast<std::uint64_t>(b);
}

std::optional<std::int64_t> whole(double scaled) {
  if (!(std::abs(scaled) <= static_cast<double>(kLargest))) return std::nullopt;
  return static_cast<std::int64_t>(std::nearbyint(scaled));
}

struct Scaled {
  std::vector<std::int64_t> numbers;
  std::uint8_t scale = 0;
};

std::optional<Scaled> as_integers(std::span<const double> values) {
  Scaled out;
  out.numbers.reserve(values.size());
  std::uint64_t all = 0;
  for (const double x : values) {
    const auto n = whole(x);
    if (!n || !same_bits(static_cast<double>(*n), x)) return std::nullopt;
    out.numbers.push_back(*n);
    all |= static_cast<std::uint64_t>(*n);
  }
  // Sizes are multiples of a page, whose common zero bits are stored only once.
  if (all != 0) out.scale = static_cast<std::uint8_t>(std::countr_zero(all));
  for (auto& n : out.numbers) n >>= out.scale;
  return out;
}

std::optional<Scaled> as_decimals(std::span<const double> values) {
  Scaled out;
  out.numbers.reserve(values.size());
  for (std::size_t e = 1; e < kTens.size(); ++e) {
    out.numbers.clear();
    out.scale = static_cast<std::uint8_t>(kDecimal + e);
    const bool exact = std::ranges::all_of(values, [&](double x) {
      const auto n = whole(x * kTens[e]);
      if (!n || !same_bits(static_cast<double>(*n) / kTens[e], x)) return false;
      out.numbers.push_back(*n);
      return true;
    });
    if (exact) return out;
  }
  return std::nullopt;
}

void put_steps(std::span<const std::int64_t> numbers, bool of_delta,
               std::vector<std::uint8_t>& out) {
  std::int64_t before = 0;
  std::uint64_t zeros = 0;
  const auto flush = [&] {
    if (zeros != 0) put_varint(out, (zeros - 1) << 1U | 1U);
    zeros = 0;
  };
  for (std::size_t i = 1; i < numbers.size(); ++i) {
    const std::int64_t delta = numbers[i] - numbers[i - 1];
    const std::int64_t step = of_delta ? delta - before : delta;
    before = delta;
    if (step == 0) {
      ++zeros;
    } else {
      flush();
      put_varint(out, zigzag(step) << 1U);
    }
  }
  flush();
}

// Bits, lowest first.
class BitWriter {
 public:
  explicit BitWriter(std::vector<std::uint8_t>& out) : out_(out) {}

  // At most 56 bits.
  void put(std::uint64_t bits, unsigned count) {
    held_ |= bits << count_;
    count_ += count;
    for (; count_ >= 8; count_ -= 8, held_ >>= 8U) out_.push_back(static_cast<std::uint8_t>(held_));
  }
  void end() {
    if (count_ != 0) out_.push_back(static_cast<std::uint8_t>(held_));
  }

 private:
  std::vector<std::uint8_t>& out_;
  std::uint64_t held_ = 0;
  unsigned count_ = 0;
};

std::uint64_t low_part(std::uint64_t value, unsigned bits) {
  return value & ((std::uint64_t{1} << bits) - 1);
}

// At least two numbers.
void put_noise(std::span<const std::int64_t> numbers, bool steps, std::vector<std::uint8_t>& out) {
  constexpr std::size_t kFirst = 16;
  const auto count = static_cast<std::int64_t>(numbers.size());
  const auto coded = [&](std::size_t i) {
    return steps ? numbers[i] - numbers[i - 1] : numbers[i];
  };
  const std::int64_t level = steps ? (numbers.back() - numbers[0]) / (count - 1) : numbers[0];
  const std::size_t first = std::min(kFirst, numbers.size() - 1);
  std::uint64_t sum = 0;
  for (std::size_t i = 1; i <= first; ++i) sum += zigzag(coded(i) - level);
  const auto width = static_cast<unsigned>(std::bit_width(sum / first | 1U));
  const unsigned low_bits = std::min(width - 1, NoiseLevel::kMostLowBits);

  if (steps) put_varint(out, zigzag(level));
  out.push_back(static_cast<std::uint8_t>(low_bits));
  NoiseLevel noise(level, low_bits);
  BitWriter bits(out);
  for (std::size_t i = 1; i < numbers.size(); ++i) {
    const std::int64_t number = coded(i);
    const std::int64_t off = number - noise.expected();
    const std::uint64_t distance = zigzag(off);
    const unsigned low = noise.low_bits();
    const std::uint64_t ones = distance >> low;
    if (ones < kEscape) {
      bits.put((std::uint64_t{1} << ones) - 1, static_cast<unsigned>(ones) + 1);
      bits.put(low_part(distance, low), low);
    } else {
      bits.put((std::uint64_t{1} << kEscape) - 1, kEscape);
      bits.put(low_part(distance, 32), 32);
      bits.put(distance >> 32U, 32);
    }
    noise.learn(off);
  }
  bits.end();
}

// Appends all numbers but the first one in the smallest of the formats, and returns its kind.
std::uint8_t put_numbers(std::span<const std::int64_t> numbers, std::vector<std::uint8_t>& out) {
  const std::size_t begin = out.size();
  std::uint8_t kind = kDelta;
  put_steps(numbers, false, out);
  const auto keep_smaller = [&](std::uint8_t other, std::size_t end) {
    if (out.size() - end < end - begin) {
      kind = other;
      out.erase(out.begin() + static_cast<std::ptrdiff_t>(begin),
                out.begin() + static_cast<std::ptrdiff_t>(end));
    } else {
      out.resize(end);
    }
  };
  std::size_t end = out.size();
  put_steps(numbers, true, out);
  keep_smaller(kDeltaOfDelta, end);
  // A series that is mostly constant has no noise.
  if (out.size() - begin <= numbers.size() / 2) return kind;
  for (const auto noisy : {kNoise, kNoisySteps}) {
    end = out.size();
    put_noise(numbers, noisy == kNoisySteps, out);
    keep_smaller(noisy, end);
  }
  return kind;
}

void put_xor(std::span<const double> values, std::vector<std::uint8_t>& out) {
  auto before = std::bit_cast<std::uint64_t>(values[0]);
  for (unsigned i = 0; i < 8; ++i) out.push_back(static_cast<std::uint8_t>(before >> (8 * i)));
  for (std::size_t i = 1; i < values.size(); ++i) {
    const auto bits = std::bit_cast<std::uint64_t>(values[i]);
    const std::uint64_t change = bits ^ before;
    before = bits;
    if (change == 0) {
      const bool extends = out.back() >= kEqualRun && out.back() < 255 && i > 1 &&
                           same_bits(values[i - 1], values[i - 2]);
      if (extends)
        ++out.back();
      else
        out.push_back(kEqualRun);
      continue;
    }
    const auto leading = static_cast<unsigned>(std::countl_zero(change)) / 8;
    const auto trailing = static_cast<unsigned>(std::countr_zero(change)) / 8;
    out.push_back(static_cast<std::uint8_t>(leading << 3U | trailing));
    for (unsigned b = trailing; b < 8 - leading; ++b) {
      out.push_back(static_cast<std::uint8_t>(change >> (8 * b)));
    }
  }
}

}  // namespace

void encode_chunk(std::span<const double> values, std::vector<std::uint8_t>& out) {
  ETCDMON_ASSERT(values.size() <= kMaxChunkRows);
  const auto is_gap = [](double x) { return std::isnan(x); };
  auto present = values;
  std::vector<double> without_gaps;
  if (std::ranges::any_of(values, is_gap)) {
    without_gaps.assign(values.begin(), values.end());
    std::erase_if(without_gaps, is_gap);
    present = without_gaps;
  }
  ETCDMON_ASSERT(!present.empty());

  const std::size_t head = out.size();
  out.push_back(0);
  put_varint(out, values.size());
  std::uint8_t flags = kChunkVersion << 4U;
  if (present.size() != values.size()) {
    flags |= kHasGaps;
    const std::size_t bits = out.size();
    out.resize(bits + (values.size() + 7) / 8);
    for (std::size_t i = 0; i < values.size(); ++i) {
      const unsigned bit = std::isnan(values[i]) ? 0U : 1U;
      out[bits + i / 8] = static_cast<std::uint8_t>(out[bits + i / 8] | bit << (i % 8));
    }
  }

  auto numbers = as_integers(present);
  if (!numbers) numbers = as_decimals(present);
  if (!numbers) {
    out[head] = flags | kXor;
    put_xor(present, out);
    return;
  }
  out.push_back(numbers->scale);
  put_varint(out, zigzag(numbers->numbers[0]));
  out[head] = flags | put_numbers(numbers->numbers, out);
}

const std::uint8_t* ChunkBytes::take_bytes(std::size_t count) {
  if (left() < count) return nullptr;
  return std::exchange(at_, at_ + count);
}

bool ChunkBytes::take_varint(std::uint64_t& out) {
  out = 0;
  for (unsigned shift = 0; shift < 64 && at_ != end_; shift += 7) {
    const std::uint64_t byte = *at_++;
    out |= (byte & 127U) << shift;
    if (byte < 128) return shift < 63 || byte <= 1;
  }
  return false;
}

// Holds at least 56 bits afterwards, unless the chunk has fewer.
void ChunkBytes::fill_bits() {
  if (left() >= 8) {
    std::uint64_t next = 0;
    std::memcpy(&next, at_, sizeof next);
    bits_ |= next << bit_count_;
    at_ += (63 - bit_count_) / 8;
    bit_count_ |= 56U;
    return;
  }
  for (; bit_count_ < 56 && at_ != end_; bit_count_ += 8)
    bits_ |= std::uint64_t{*at_++} << bit_count_;
}

bool ChunkBytes::take_bits(unsigned count, std::uint64_t& out) {
  if (bit_count_ < count) fill_bits();
  if (bit_count_ < count) return false;
  out = low_part(bits_, count);
  bits_ >>= count;
  bit_count_ -= count;
  return true;
}

unsigned ChunkBytes::leading_ones() {
  fill_bits();
  return static_cast<unsigned>(std::countr_one(bits_));
}

ChunkReader::ChunkReader(std::span<const std::uint8_t> bytes) : bytes_(bytes) {
  const auto head = bytes.empty() ? std::uint8_t{0} : bytes_.take_byte();
  kind_ = head & 7U;
  std::uint64_t rows = 0;
  if (head >> 4U != kChunkVersion || kind_ > kNoisySteps || !bytes_.take_varint(rows) ||
      rows == 0 || rows > kMaxChunkRows) {
    fail();
    return;
  }
  if ((head & kHasGaps) != 0) {
    gaps_ = bytes_.take_bytes(static_cast<std::size_t>((rows + 7) / 8));
    if (gaps_ == nullptr) {
      fail();
      return;
    }
  }
  if (kind_ != kXor && !read_scale()) {
    fail();
    return;
  }
  rows_ = static_cast<std::size_t>(rows);
}

bool ChunkReader::read_scale() {
  if (bytes_.left() == 0) return false;
  const std::uint8_t scale = bytes_.take_byte();
  if (scale < 64) {
    multiply_ = static_cast<double>(std::uint64_t{1} << scale);
    return true;
  }
  if (scale <= kDecimal || scale >= kDecimal + kTens.size()) return false;
  divide_ = kTens[scale - kDecimal];
  return true;
}

bool ChunkReader::fail() {
  broken_ = true;
  rows_ = row_ = 0;
  return false;
}

bool ChunkReader::next(double& out) {
  if (row_ == rows_) return false;
  const std::size_t row = row_++;
  if (gaps_ != nullptr && (gaps_[row / 8] >> (row % 8) & 1U) == 0) {
    out = std::numeric_limits<double>::quiet_NaN();
    return true;
  }
  return next_present(out) || fail();
}

std::size_t ChunkReader::next_run(double& out, std::size_t most) {
  if (!next(out)) return 0;
  // The further steps are 0. For delta of delta that means an unchanged step, which must be 0 too.
  const bool constant = gaps_ == nullptr && (kind_ != kDeltaOfDelta || step_ == 0);
  if (!constant) return 1;
  const auto more = static_cast<std::size_t>(
      std::min<std::uint64_t>({run_, most - 1, std::uint64_t{rows_ - row_}}));
  run_ -= more;
  row_ += more;
  present_ += more;
  return 1 + more;
}

bool ChunkReader::skip(std::size_t rows) {
  double ignored = 0;
  while (rows != 0) {
    const std::size_t taken = next_run(ignored, rows);
    if (taken == 0) return false;
    rows -= taken;
  }
  return true;
}

bool ChunkReader::next_present(double& out) {
  const bool first = present_++ == 0;
  if (kind_ == kXor) {
    if (!first) return next_xor(out);
    if (bytes_.left() < 8) return false;
    for (unsigned i = 0; i < 8; ++i) last_bits_ |= std::uint64_t{bytes_.take_byte()} << (8 * i);
    out = std::bit_cast<double>(last_bits_);
    return true;
  }
  if (first) {
    std::uint64_t token = 0;
    if (!bytes_.take_varint(token)) return false;
    number_ = unzigzag(token);
    if (kind_ >= kNoise && !begin_noise()) return false;
  } else if (kind_ >= kNoise) {
    std::int64_t next = 0;
    if (!next_noise(next)) return false;
    number_ = kind_ == kNoisySteps ? sum_of(number_, next) : next;
  } else {
    std::int64_t step = 0;
    if (!next_step(step)) return false;
    step_ = kind_ == kDeltaOfDelta ? sum_of(step_, step) : step;
    number_ = sum_of(number_, step_);
  }
  // One of the two factors is 1.
  out = static_cast<double>(number_) * multiply_ / divide_;
  return true;
}

bool ChunkReader::begin_noise() {
  std::int64_t level = number_;
  if (std::uint64_t token = 0; kind_ == kNoisySteps) {
    if (!bytes_.take_varint(token)) return false;
    level = unzigzag(token);
  }
  if (bytes_.left() == 0) return false;
  const std::uint8_t low_bits = bytes_.take_byte();
  if (low_bits > NoiseLevel::kMostLowBits) return false;
  noise_ = NoiseLevel(level, low_bits);
  return true;
}

bool ChunkReader::next_noise(std::int64_t& out) {
  const unsigned low = noise_.low_bits();
  const unsigned ones = bytes_.leading_ones();
  std::uint64_t distance = 0;
  std::uint64_t rest = 0;
  if (ones < kEscape) {
    if (!bytes_.take_bits(ones + 1, rest) || !bytes_.take_bits(low, distance)) return false;
    distance |= std::uint64_t{ones} << low;
  } else {
    if (!bytes_.take_bits(kEscape, rest) || !bytes_.take_bits(32, distance) ||
        !bytes_.take_bits(32, rest))
      return false;
    distance |= rest << 32U;
  }
  const std::int64_t off = unzigzag(distance);
  out = sum_of(noise_.expected(), off);
  noise_.learn(off);
  return true;
}

bool ChunkReader::next_step(std::int64_t& out) {
  out = 0;
  if (run_ != 0) {
    --run_;
    return true;
  }
  std::uint64_t token = 0;
  if (!bytes_.take_varint(token)) return false;
  if ((token & 1U) != 0)
    run_ = token >> 1U;
  else
    out = unzigzag(token >> 1U);
  return true;
}

bool ChunkReader::next_xor(double& out) {
  if (run_ != 0) {
    --run_;
  } else {
    if (bytes_.left() == 0) return false;
    const unsigned control = bytes_.take_byte();
    if (control >= kEqualRun) {
      run_ = control - kEqualRun;
    } else {
      const unsigned leading = control >> 3U & 7U;
      const unsigned trailing = control & 7U;
      if (control >= 64 || leading + trailing > 7) return false;
      if (bytes_.left() < 8 - leading - trailing) return false;
      for (unsigned b = trailing; b < 8 - leading; ++b)
        last_bits_ ^= std::uint64_t{bytes_.take_byte()} << (8 * b);
    }
  }
  out = std::bit_cast<double>(last_bits_);
  return true;
}

Result<std::vector<double>> decode_chunk(std::span<const std::uint8_t> bytes) {
  ChunkReader reader(bytes);
  std::vector<double> values;
  values.reserve(reader.rows());
  double value = 0;
  while (reader.next(value)) values.push_back(value);
  if (!reader.exhausted()) return Error{ErrorCode::kDataLoss, "decoding a chunk: damaged bytes"};
  return values;
}

}  // namespace etcdmon::series
