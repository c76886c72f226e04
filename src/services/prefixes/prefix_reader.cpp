#include "prefixes/prefix_reader.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "wire/rpc.pb.h"

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr auto kWindow = 2min;
constexpr auto kMarkEvery = 5s;
constexpr auto kPageTimeout = 10s;

constexpr int kPausePerWork = 9;
constexpr int kGentlePausePerWork = 19;

KeyVersion version_of(const wire::KeyValue& kv) {
  return {.key = kv.key(),
          .created = kv.create_revision(),
          .modified = kv.mod_revision(),
          .version = kv.version()};
}

// How often it was written cannot be seen without its earlier version.
bool needs_earlier_version(const wire::KeyValue& kv, std::int64_t since) {
  return kv.mod_revision() > since && kv.create_revision() <= since;
}

}  // namespace

void RecentRevisions::add(Mark mark) {
  if (!marks_.empty() && mark.at - marks_.back().at < kMarkEvery) return;
  marks_.push_back(mark);
  while (marks_.size() > 1 && mark.at - marks_[1].at >= kWindow) marks_.pop_front();
}

std::optional<RecentRevisions::Mark> RecentRevisions::before(SteadyTime now) const {
  const auto young =
      std::ranges::find_if(marks_, [now](const Mark& mark) { return now - mark.at < kWindow; });
  if (young == marks_.begin()) return std::nullopt;
  return *std::prev(young);
}

PrefixReader::PrefixReader(etcd::ClusterConnection& connection, const RecentRevisions& revisions,
                           KeyCount& count, Options options)
    : kv_(connection),
      revisions_(revisions),
      count_(count),
      options_(std::move(options)),
      pages_(count.next, options_.is_gentle) {}

Task<Result<wire::RangeResponse>> PrefixReader::request(etcd::GetOptions options) {
  options.consistency = etcd::Consistency::kSerializable;
  const auto begun = steady_clock::now();
  auto page = co_await kv_.get(std::move(options), begun + kPageTimeout);
  const Duration busy = steady_clock::now() - begun;
  const auto bytes = page ? static_cast<std::int64_t>(page->ByteSizeLong()) : 0;
  ++cost_.requests;
  cost_.bytes += bytes;
  cost_.busy += busy;
  co_await pause(busy, bytes);
  co_return page;
}

Task<> PrefixReader::pause(Duration busy, std::int64_t bytes) const {
  const std::chrono::duration<double> transfer(static_cast<double>(bytes) /
                                               static_cast<double>(options_.bytes_per_second));
  const auto rest = std::chrono::duration_cast<Duration>(transfer) - busy;
  const int factor = options_.is_gentle ? kGentlePausePerWork : kPausePerWork;
  co_await async::sleep_until(steady_clock::now() + std::max(factor * busy, rest));
}

Task<> PrefixReader::add(wire::RangeResponse page) {
  const auto now = steady_clock::now();
  const auto mark = revisions_.before(now);
  wire::RangeResponse earlier;
  const bool has_changes = mark && std::ranges::any_of(page.kvs(), [&mark](const auto& kv) {
                             return needs_earlier_version(kv, mark->revision);
                           });
  if (has_changes) {
    // Many keys may have been deleted since. Those beyond the limit count as one write each.
    etcd::GetOptions options{
        .limit = std::int64_t{2} * page.kvs_size(), .revision = mark->revision, .keys_only = true};
    options.range = {page.kvs(0).key(), page.kvs(page.kvs_size() - 1).key() + '\0'};
    auto read = co_await request(std::move(options));
    // If that revision was compacted, each changed key counts as one write.
    if (read) earlier = *std::move(read);
  }
  auto before = earlier.kvs().begin();
  for (const auto& kv : page.kvs()) {
    Usage usage{.keys = 1, .bytes = stored_bytes(kv)};
    if (mark) {
      while (before != earlier.kvs().end() && before->key() < kv.key()) ++before;
      const bool is_known = before != earlier.kvs().end() && before->key() == kv.key();
      const auto known = is_known ? version_of(*before) : KeyVersion{};
      const auto writes = writes_since(version_of(kv), mark->revision, is_known ? &known : nullptr);
      usage.writes_per_second =
          static_cast<double>(writes) / std::chrono::duration<double>(now - mark->at).count();
    }
    count_.counter.add(kv.key(), usage);
  }
  // Without a suspension in between: the count may be saved at any time.
  count_.next = pages_.next();
}

Task<Result<void>> PrefixReader::read() {
  const ReadKeys read_keys = [this](etcd::GetOptions options) {
    return request(std::move(options));
  };
  PrefixScanner scanner(read_keys, pages_);
  while (!scanner.done()) {
    auto why = options_.obstacle();
    if (!why.empty()) co_return Error{ErrorCode::kFailedPrecondition, std::move(why)};
    auto page = co_await scanner.next();
    if (!page) co_return std::move(page).error();
    if (count_.expected == 0) count_.expected = page->count();
    co_await add(*std::move(page));
  }
  co_return Result<void>{};
}

}  // namespace etcdmon::prefixes
