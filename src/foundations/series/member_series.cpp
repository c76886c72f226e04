#include "series/member_series.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/assert.hpp"

namespace etcdmon::series {

namespace {

using std::chrono::duration_cast;
using std::chrono::microseconds;

constexpr double kNaN = std::numeric_limits<double>::quiet_NaN();

double since_in_us(SteadyTime start, SteadyTime at) {
  return static_cast<double>(duration_cast<microseconds>(at - start).count());
}

SteadyTime after_us(SteadyTime start, double us) {
  return start + microseconds(static_cast<std::int64_t>(us));
}

}  // namespace

std::span<const std::uint8_t> Block::chunk(SeriesId series) const {
  if (series + std::size_t{1} >= offsets_.size()) return {};
  return std::span(bytes_).subspan(offsets_[series], offsets_[series + 1U] - offsets_[series]);
}

std::size_t Block::memory_bytes() const {
  return sizeof(Block) + offsets_.capacity() * sizeof(std::uint32_t) + bytes_.capacity();
}

MemberSeries::MemberSeries(Options options) : options_(options) {
  ETCDMON_ASSERT(options.tail_rows > 0 && options.block_rows >= options.tail_rows);
  ETCDMON_ASSERT(options.block_rows + options.tail_rows <= kMaxChunkRows);
}

std::optional<SeriesId> MemberSeries::add_column() {
  const auto last = last_at();
  const auto free = std::ranges::find_if(dropped_, [&](const Dropped& dropped) {
    return !last || *last - dropped.at > 2 * options_.retention;
  });
  if (free != dropped_.end()) {
    const SeriesId series = free->series;
    dropped_.erase(free);
    return series;
  }
  if (columns_ >= options_.max_columns) return std::nullopt;
  return static_cast<SeriesId>(columns_++);
}

void MemberSeries::drop_column(SeriesId series) {
  ETCDMON_ASSERT(series < columns_);
  dropped_.push_back({series, last_at().value_or(SteadyTime{})});
}

bool MemberSeries::append(SteadyTime at, std::span<const double> row) {
  ETCDMON_ASSERT(row.size() == columns_);
  at = std::chrono::floor<microseconds>(at);
  const auto last = last_at();
  if (last && at <= *last) return false;
  if (row.size() != tail_.columns() || tail_.rows() >= options_.tail_rows) spill();
  tail_.append(at, row);
  if (restart_pending_) restarts_.push_back(at);
  restart_pending_ = false;
  expire(at);
  return true;
}

// Moves the rows of the tail into the last block if they fit, else into a new one.
void MemberSeries::spill() {
  if (tail_.empty()) return;
  Block next;
  const bool extend =
      !blocks_.empty() && blocks_.back().rows() + tail_.rows() <= options_.block_rows;
  const Block* const old = extend ? &blocks_.back() : nullptr;
  next.rows_ = tail_.rows() + (old ? old->rows() : 0);
  next.first_at_ = old ? old->first_at_ : tail_.times().front();
  next.last_at_ = tail_.times().back();

  std::vector<double> values;
  values.reserve(next.rows_);
  const auto take_old = [&](std::span<const std::uint8_t> chunk) {
    values.clear();
    if (old == nullptr) return;
    ChunkReader reader(chunk);
    double value = 0;
    while (reader.next(value)) values.push_back(value);
    values.resize(old->rows(), kNaN);
  };
  std::vector<std::uint8_t> bytes;
  take_old(old ? old->times() : std::span<const std::uint8_t>{});
  for (const auto at : tail_.times()) values.push_back(since_in_us(next.first_at_, at));
  encode_chunk(values, bytes);

  next.offsets_.reserve(columns_ + 1);
  for (std::size_t column = 0; column < columns_; ++column) {
    const auto series = static_cast<SeriesId>(column);
    next.offsets_.push_back(static_cast<std::uint32_t>(bytes.size()));
    take_old(old ? old->chunk(series) : std::span<const std::uint8_t>{});
    tail_.for_each_run(column, 0, tail_.rows(), [&](std::size_t, std::size_t rows, double value) {
      values.insert(values.end(), rows, value);
    });
    if (std::ranges::all_of(values, [](double x) { return std::isnan(x); })) continue;
    encode_chunk(values, bytes);
  }
  next.offsets_.push_back(static_cast<std::uint32_t>(bytes.size()));
  next.bytes_.assign(bytes.begin(), bytes.end());
  if (extend)
    blocks_.back() = std::move(next);
  else
    blocks_.push_back(std::move(next));
  tail_.clear();
}

void MemberSeries::expire(SteadyTime now) {
  const SteadyTime oldest = now - options_.retention;
  std::erase_if(blocks_, [oldest](const Block& block) { return block.last_at() < oldest; });
  std::erase_if(restarts_, [oldest](SteadyTime restart) { return restart < oldest; });
}

std::optional<SteadyTime> MemberSeries::last_restart() const {
  if (restarts_.empty()) return std::nullopt;
  return restarts_.back();
}

std::optional<SteadyTime> MemberSeries::first_at() const {
  if (!blocks_.empty()) return blocks_.front().first_at();
  return tail_.empty() ? std::nullopt : std::optional(tail_.times().front());
}

std::optional<SteadyTime> MemberSeries::last_at() const {
  if (!tail_.empty()) return tail_.times().back();
  if (!blocks_.empty()) return blocks_.back().last_at();
  return std::nullopt;
}

double MemberSeries::last(SeriesId series) const {
  if (!tail_.empty()) return tail_.last(series);
  if (blocks_.empty()) return kNaN;
  double value = kNaN;
  ChunkReader reader(blocks_.back().chunk(series));
  while (reader.next(value)) {
  }
  return value;
}

std::size_t MemberSeries::rows() const {
  std::size_t rows = tail_.rows();
  for (const auto& block : blocks_) rows += block.rows();
  return rows;
}

std::size_t MemberSeries::memory_bytes() const {
  std::size_t bytes =
      sizeof(MemberSeries) + dropped_.capacity() * sizeof(Dropped) + tail_.memory_bytes();
  for (const auto& block : blocks_) bytes += block.memory_bytes();
  return bytes;
}

SeriesWindow::SeriesWindow(const MemberSeries& series, SteadyTime from, SteadyTime to)
    : series_(&series) {
  at_.reserve(series.rows());
  for (const auto& block : series.blocks_) {
    if (block.last_at() < from || block.first_at() > to) continue;
    Part part{.block = &block, .skip = 0, .take = 0};
    ChunkReader times(block.times());
    double us = 0;
    while (times.next(us)) {
      const SteadyTime at = after_us(block.first_at(), us);
      if (at > to) break;
      if (at < from) {
        ++part.skip;
      } else {
        ++part.take;
        at_.push_back(at);
      }
    }
    if (part.take != 0) parts_.push_back(part);
  }
  const auto tail = series.tail_.times();
  while (tail_from_ < tail.size() && tail[tail_from_] < from) ++tail_from_;
  for (std::size_t i = tail_from_; i < tail.size() && tail[i] <= to; ++i) at_.push_back(tail[i]);
}

CounterWindow SeriesWindow::counter(SeriesId series) const {
  CounterWindow window;
  auto restart = series_->restarts_.begin();
  const auto end = series_->restarts_.end();
  for_each_run(series, [&](std::size_t row, std::size_t rows, double value) {
    bool restarted = false;
    while (restart != end && *restart <= at_[row]) {
      restarted = true;
      ++restart;
    }
    window.add(at_[row], value, restarted);
    const SteadyTime last = at_[row + rows - 1];
    std::size_t repeats = rows - 1;
    // A restart after which the counter has the same value as before.
    for (; restart != end && *restart <= last; ++restart, --repeats) {
      window.add(*restart, value, true);
    }
    if (repeats != 0) window.repeat(last, repeats);
  });
  return window;
}

GaugeWindow SeriesWindow::gauge(SeriesId series) const {
  GaugeWindow window;
  for_each(series, [&](SteadyTime at, double value) { window.add(at, value); });
  return window;
}

}  // namespace etcdmon::series
