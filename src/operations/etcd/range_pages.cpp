#include "etcd/range_pages.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include "etcd/cluster_connection.hpp"
#include "etcd/detail/complete_fields.hpp"
#include "etcd/detail/paths.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

constexpr std::int64_t kUnlimited = std::numeric_limits<std::int64_t>::max();
// Small, because the size of the values is not known yet.
constexpr std::int64_t kFirstPageKeys = 4'000;
constexpr std::int64_t kMaxPageKeys = 1'000'000;
constexpr std::int64_t kMaxGrowth = 64;
constexpr std::int64_t kShrinkFactor = 16;
// Large enough that the cost per part is small compared with that of its keys.
constexpr std::size_t kPartBytes = 64U << 10U;
// A part above this size contains a large value.
constexpr std::size_t kLargePartBytes = kPartBytes * 3 / 2;

bool smaller_page_may_succeed(ErrorCode code) {
  return code == ErrorCode::kUnavailable || code == ErrorCode::kDeadlineExceeded ||
         code == ErrorCode::kResourceExhausted;
}

// Leaves a quarter of the time for smaller pages.
Deadline with_time_for_retry(Deadline deadline) {
  if (deadline == Deadline::max()) return deadline;
  return deadline - (deadline - std::chrono::steady_clock::now()) / 4;
}

}  // namespace

RangePages::RangePages(ClusterConnection& connection, GetOptions options, std::size_t page_bytes)
    : connection_(&connection),
      options_(std::move(options)),
      end_(options_.range.end),
      page_bytes_(page_bytes),
      remaining_keys_(options_.limit > 0 ? options_.limit : kUnlimited),
      page_keys_(kFirstPageKeys) {
  // The default order is the same, but with an explicit order a member reads the whole range for
  // each page.
  options_.order = Order::kNone;
}

bool RangePages::can_page(const GetOptions& options) {
  return !options.range.end.empty() && !options.count_only && options.sort_by == SortBy::kKey &&
         options.order != Order::kDescending && options.min_mod_revision == 0 &&
         options.max_mod_revision == 0 && options.min_create_revision == 0 &&
         options.max_create_revision == 0;
}

void RangePages::fetch_in_one_page() {
  page_keys_ = kUnlimited;
}

Task<Result<std::optional<wire::RangeResponse>>> RangePages::next(Deadline deadline) {
  if (done_) co_return std::optional<wire::RangeResponse>{};
  wire::RangeResponse page;
  do {
    if (!stream_) page.Clear();
    const auto taken = co_await take_received(&page, deadline);
    // After an error, keys that did arrive are returned; the next call continues after them.
    if (!taken && page.kvs().empty()) co_return taken.error();
    if (!taken) break;
  } while (stream_ || (page.kvs().empty() && !done_));
  co_return std::optional<wire::RangeResponse>(std::move(page));
}

Task<Result<void>> RangePages::next_part(wire::RangeResponse* part, Deadline deadline) {
  // Clear() keeps the memory of each key, which saves most of the time, but would also keep that of
  // large values.
  if (std::exchange(last_part_was_large_, false)) *part = {};
  part->Clear();
  if (done_) co_return Result<void>{};
  co_return co_await take_received(part, deadline);
}

Task<Result<void>> RangePages::begin_page(Deadline deadline) {
  const auto limit = std::min(page_keys_, remaining_keys_);
  options_.limit = limit == kUnlimited ? 0 : limit;
  UnaryRequest request(path::kRange, operation(options_).request_range().SerializeAsString(),
                       Idempotency::kIdempotent, deadline);
  request.rest = &stream_;
  auto first = co_await connection_->call(request);
  if (!first && returned_keys_ > 0 && first.error().reason == ErrorReason::kFutureRevision) {
    // The next endpoint lags behind: a linearizable read makes it catch up.
    options_.consistency = Consistency::kLinearizable;
    request.request = operation(options_).request_range().SerializeAsString();
    first = co_await connection_->call(std::move(request));
  }
  if (!first) co_return std::move(first).error();
  page_ = {.number = page_.number + 1};
  received_ = *std::move(first);
  complete_ = end_of_complete_fields(received_);
  co_return Result<void>{};
}

// False: the page size is one key already.
bool RangePages::reduce_page_size() {
  if (page_keys_ == 1) return false;
  if (page_keys_ == kUnlimited) {
    page_keys_ = kFirstPageKeys;
    return true;
  }
  page_keys_ = std::max<std::int64_t>(1, page_keys_ / kShrinkFactor);
  return true;
}

// Receives until there is enough for a part, or until the page ends.
Task<Result<void>> RangePages::receive(Deadline deadline) {
  while (!stream_ || complete_ < kPartBytes) {
    if (!stream_) {
      const bool one_page = page_keys_ == kUnlimited;
      const auto begun = co_await begin_page(one_page ? with_time_for_retry(deadline) : deadline);
      if (begun) continue;
      // The error is that of the last endpoint only: it can hide the timeout of another one.
      const auto code = begun.error().code;
      const bool too_large =
          one_page ? smaller_page_may_succeed(code) : code == ErrorCode::kResourceExhausted;
      if (!too_large || !reduce_page_size()) co_return begun;
      continue;
    }
    auto piece = co_await stream_->next();
    if (piece && *piece) {
      received_ += **piece;
      complete_ = end_of_complete_fields(received_, complete_);
      continue;
    }
    stream_.reset();
    if (piece) co_return Result<void>{};
    if (page_.keys > 0) {
      // As many keys as arrived in time.
      page_keys_ = std::max(kFirstPageKeys, page_.keys);
    } else if (!smaller_page_may_succeed(piece.error().code) ||
               std::chrono::steady_clock::now() >= deadline || !reduce_page_size()) {
      co_return std::move(piece).error();
    }
  }
  co_return Result<void>{};
}

Task<Result<void>> RangePages::take_received(wire::RangeResponse* into, Deadline deadline) {
  const auto received = co_await receive(deadline);
  if (!received) co_return received;
  std::string incomplete;
  if (stream_) {
    incomplete = received_.substr(complete_);
    received_.resize(complete_);
  }
  const int first_new = into->kvs_size();
  if (!into->MergeFromString(received_)) {
    co_return Error{ErrorCode::kInternal, "Range: the response cannot be parsed", Cause::kProtocol};
  }
  page_.bytes += received_.size();
  last_part_was_large_ = received_.size() > kLargePartBytes;
  received_ = std::move(incomplete);
  complete_ = 0;
  continue_after(*into, first_new);
  if (!stream_) finish_page(*into);
  co_return Result<void>{};
}

// Sets the options for the rest of the range. `first_new`: index of the first key to count.
void RangePages::continue_after(const wire::RangeResponse& part, int first_new) {
  if (options_.revision == 0) options_.revision = part.header().revision();
  options_.consistency = Consistency::kSerializable;
  page_.count = std::max(page_.count, part.count());
  page_.more = page_.more || part.more();
  const std::int64_t keys = part.kvs_size() - first_new;
  if (keys == 0) return;
  // With one key in a page, only the previous key shows how far apart keys are.
  if (page_.keys == 0)
    page_.first_key = page_keys_ == 1 ? options_.range.key : part.kvs(first_new).key();
  page_.keys += keys;
  returned_keys_ += keys;
  remaining_keys_ -= remaining_keys_ == kUnlimited ? 0 : keys;
  options_.range.key = part.kvs(part.kvs_size() - 1).key();
  options_.range.key.push_back('\0');
}

void RangePages::bound_next_page() {
  auto& range = options_.range;
  auto next = bound_.after({.first = page_.first_key,
                            .last = std::string_view(range.key).substr(0, range.key.size() - 1),
                            .keys = page_.keys,
                            .limit = page_keys_,
                            .count = page_.count,
                            .more = page_.more},
                           end_);
  if (next) range = *std::move(next);
  if (count_ - returned_keys_ > PageBound::kFewKeys) return;
  bound_ = {};
  range.end = end_;
}

void RangePages::finish_page(wire::RangeResponse& last) {
  if (count_ == 0) count_ = returned_keys_ - page_.keys + page_.count;
  last.set_count(count_);
  last.set_more(page_.more || (!bound_.end().empty() && returned_keys_ < count_));
  done_ = !last.more() || remaining_keys_ == 0 || (page_.more && page_.keys == 0);
  if (done_) return;
  bound_next_page();
  if (page_.keys == 0) return;
  const auto bytes_per_key =
      std::max<std::size_t>(1, page_.bytes / static_cast<std::size_t>(page_.keys));
  page_keys_ = std::clamp(static_cast<std::int64_t>(page_bytes_ / bytes_per_key), std::int64_t{1},
                          std::min(kMaxPageKeys / kMaxGrowth, page_keys_) * kMaxGrowth);
}

}  // namespace etcdmon::etcd
