#include "recovery/notices/losses.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <utility>

#include "base/key_prefix.hpp"
#include "etcd/kv.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

namespace {

constexpr int kMaxPrefixes = 200;
constexpr int kMaxSiblings = 8;
constexpr std::int64_t kSampledKeys = 16;
constexpr std::size_t kMaxPrefixBytes = 200;
// Kubernetes deletes these by itself, all day.
constexpr auto kTransientResources =
    std::to_array<std::string_view>({"/events/", "/pods/", "/jobs/", "/leases/", "/masterleases/"});

class LossReader {
 public:
  LossReader(etcd::ClusterConnection& connection, std::int64_t before, std::string benchmark_prefix)
      : kv_(connection), before_(before), benchmark_prefix_(std::move(benchmark_prefix)) {}

  Task<Result<Losses>> read() {
    auto rest = co_await read_from(std::string(1, '\0'));
    if (!rest) co_return std::move(rest).error();
    losses_.total = rest->lost;
    for (int i = 0; i < kMaxPrefixes && !rest->first_key.empty(); ++i) {
      const auto prefix = prefix_of(rest->first_key);
      const etcd::KeyRange range{rest->first_key, etcd::KeyRange::prefix(prefix).end};
      Result<Rest> next = Rest{};
      if (range.end != std::string(1, '\0')) next = co_await read_from(range.end);
      if (!next) break;
      if (rest->lost > next->lost) co_await add(prefix, range, rest->lost - next->lost);
      rest = std::move(next);
    }
    co_return losses_;
  }

 private:
  // The keys from a given one to the end.
  struct Rest {
    std::string first_key{};  // before the fall; empty: there was none
    std::int64_t lost = 0;
  };

  Task<Result<wire::RangeResponse>> get(etcd::GetOptions options) {
    options.consistency = etcd::Consistency::kSerializable;
    const auto begun = std::chrono::steady_clock::now();
    auto response = co_await kv_.get(std::move(options), deadline_);
    const auto now = std::chrono::steady_clock::now();
    if (response) co_await async::sleep_for(std::min(now - begun, deadline_ - now));
    co_return response;
  }

  Task<Result<Rest>> read_from(std::string key) {
    const auto range = etcd::KeyRange::from(std::move(key));
    etcd::GetOptions first{.range = range, .limit = 1, .revision = before_, .keys_only = true};
    const auto before = co_await get(std::move(first));
    if (!before) co_return before.error();
    etcd::GetOptions count{.range = range, .revision = after_, .count_only = true};
    const auto after = co_await get(std::move(count));
    if (!after) co_return after.error();
    if (after_ == 0) after_ = after->header().revision();
    Rest rest{.lost = before->count() - after->count()};
    if (!before->kvs().empty()) rest.first_key = before->kvs(0).key();
    co_return rest;
  }

  bool is_of_benchmark(std::string_view key) const {
    return !benchmark_prefix_.empty() && key.starts_with(benchmark_prefix_);
  }

  std::string prefix_of(std::string_view key) {
    if (is_of_benchmark(key)) return benchmark_prefix_;
    key = key.substr(0, kMaxPrefixBytes);
    if (const auto resource = kubernetes_prefix(key); !resource.empty())
      return std::string(resource);
    std::string top(path_prefix(key, "", 1));
    // The prefix "/" would include all other prefixes.
    if (top.size() < 2) return std::string(key.substr(0, top.size() + 3));
    if (++siblings_[top] > kMaxSiblings) return top;
    // A key directly below the root of Kubernetes must not hide the resources after it.
    return std::string(top == "/registry/" ? key : path_prefix(key, "", 2));
  }

  // Of `lost` keys, how many had a lease, by a sample.
  Task<std::int64_t> count_leased(const etcd::KeyRange& range, std::int64_t lost) {
    etcd::GetOptions options{.range = range, .limit = kSampledKeys, .revision = before_};
    const auto before = co_await get(options);
    options.revision = after_;
    options.keys_only = true;
    const auto after = co_await get(options);
    if (!before || !after || before->kvs().empty()) co_return 0;
    std::int64_t leased = 0;
    std::int64_t gone = 0;
    std::int64_t leased_and_gone = 0;
    for (const auto& kv : before->kvs()) {
      const bool is_gone = std::ranges::none_of(
          after->kvs(), [&kv](const auto& other) { return other.key() == kv.key(); });
      leased += kv.lease() != 0 ? 1 : 0;
      gone += is_gone ? 1 : 0;
      leased_and_gone += is_gone && kv.lease() != 0 ? 1 : 0;
    }
    co_return gone > 0 ? lost* leased_and_gone / gone : lost* leased / before->kvs_size();
  }

  Task<> add(const std::string& prefix, const etcd::KeyRange& range, std::int64_t lost) {
    std::int64_t transient = 0;
    if (is_of_benchmark(prefix)) {
      transient = lost;
    } else if (kubernetes_prefix(range.key).empty()) {
      transient = co_await count_leased(range, lost);
    } else if (std::ranges::count(kTransientResources, prefix.substr(prefix.find('/', 1))) > 0) {
      transient = lost;
    }
    losses_.transient += transient;
    if (transient == lost || !prefix.ends_with('/')) co_return;
    Losses::Prefix found{prefix, lost - transient};
    auto& known = losses_.prefixes;
    for (; !known.empty() && known.back().name.starts_with(prefix); known.pop_back())
      found.keys += known.back().keys;
    known.push_back(std::move(found));
  }

  etcd::Kv kv_;
  std::int64_t before_;
  std::int64_t after_ = 0;
  std::string benchmark_prefix_;
  Deadline deadline_ = std::chrono::steady_clock::now() + std::chrono::seconds(8);
  std::map<std::string, int> siblings_;  // by the first segment
  Losses losses_;
};

}  // namespace

Task<Result<Losses>> read_losses(etcd::ClusterConnection& connection, std::int64_t revision,
                                 std::string benchmark_prefix) {
  LossReader reader(connection, revision, std::move(benchmark_prefix));
  co_return co_await reader.read();
}

}  // namespace etcdmon::recovery
