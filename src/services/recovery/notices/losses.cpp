#include "recovery/notices/losses.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include "backup/mass_deletion.hpp"
#include "base/key_grouping.hpp"
#include "base/key_prefix.hpp"
#include "etcd/kv.hpp"
#include "recovery/notices/emptied_folder.hpp"
#include "recovery/notices/kubernetes_root.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

namespace {

constexpr int kMaxPrefixes = 200;
constexpr int kMaxSiblings = 8;
constexpr std::int64_t kComparedKeys = 500;
constexpr std::int64_t kSampledKeys = 16;
constexpr std::size_t kMaxPrefixBytes = 200;
constexpr std::chrono::seconds kReadLossesWithin{8};

class LossReader {
 public:
  LossReader(etcd::ClusterConnection& connection, LossQuery query)
      : kv_(connection), query_(std::move(query)), before_(query_.fall.from.revision) {
    if (query_.kubernetes_root.empty())
      roots_.assign(kUsualRoots.begin(), kUsualRoots.end());
    else
      roots_ = {query_.kubernetes_root};
  }

  Task<Result<Losses>> read() {
    auto rest = co_await read_from(std::string(1, '\0'));
    if (!rest) co_return std::move(rest).error();
    losses_.total = rest->lost;
    auto counted = co_await count_transient_objects();
    if (!counted) co_return std::move(counted).error();
    if (losses_.transient_before == 0 && is_small()) co_await count_all_leased();
    if (deletion_of(query_.fall, losses_).percent <= query_.limit) co_return losses_;
    for (int i = 0; i < kMaxPrefixes && !rest->first_key.empty(); ++i) {
      const auto prefix = prefix_of(rest->first_key);
      const etcd::KeyRange range{rest->first_key, etcd::KeyRange::prefix(prefix).end};
      Result<Rest> next = Rest{};
      if (range.end != std::string(1, '\0')) next = co_await read_from(range.end);
      if (!next) break;
      if (rest->lost > next->lost) co_await add(prefix, range, rest->lost - next->lost);
      rest = std::move(next);
    }
    find_folder();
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

  void find_folder() {
    if (losses_.prefixes.empty()) return;
    auto folder = losses_.prefixes.front().name;
    std::int64_t lost = 0;
    for (const auto& prefix : losses_.prefixes) {
      folder = common_folder(folder, prefix.name);
      lost += prefix.keys;
    }
    if (lost >= losses_.total - losses_.transient) losses_.folder = std::move(folder);
  }

  Task<Result<void>> count_transient_objects() {
    for (const auto& root : roots_) {
      for (const auto resource : backup::kTransientResources) {
        etcd::GetOptions options{.range = etcd::KeyRange::prefix(root + std::string(resource)),
                                 .revision = before_,
                                 .count_only = true};
        const auto before = co_await get(options);
        if (!before) co_return before.error();
        if (before->count() == 0) continue;
        options.revision = after_;
        const auto after = co_await get(options);
        if (!after) co_return after.error();
        losses_.transient_before += before->count();
        losses_.transient += std::max<std::int64_t>(0, before->count() - after->count());
      }
    }
    co_return Result<void>{};
  }

  // With values, since etcd 3.7 leaves out the leases otherwise.
  Task<> count_all_leased() {
    etcd::GetOptions options{
        .range = etcd::KeyRange::all(), .limit = kKeysOfSmallCluster, .revision = before_};
    const auto all = co_await get(std::move(options));
    if (!all) co_return;
    losses_.transient_before =
        std::ranges::count_if(all->kvs(), [](const auto& kv) { return kv.lease() != 0; });
  }

  bool is_small() const { return query_.fall.from.keys <= kKeysOfSmallCluster; }

  bool is_of_benchmark(std::string_view key) const {
    return !query_.benchmark_prefix.empty() && key.starts_with(query_.benchmark_prefix);
  }

  bool is_transient_resource(std::string_view prefix) const {
    return std::ranges::any_of(roots_, [prefix](const std::string& root) {
      return prefix.starts_with(root) &&
             std::ranges::count(backup::kTransientResources, prefix.substr(root.size())) > 0;
    });
  }

  std::string prefix_of(std::string_view key) {
    if (is_of_benchmark(key)) return query_.benchmark_prefix;
    key = key.substr(0, kMaxPrefixBytes);
    if (const auto resource = grouping_.resource_of(key); !resource.empty())
      return std::string(resource);
    std::string top(path_prefix(key, "", 1));
    // The prefix "/" would include all other prefixes.
    if (top.size() < 2) return std::string(key.substr(0, top.size() + 3));
    if (++siblings_[top] > kMaxSiblings) return top;
    // A key directly below the root of Kubernetes must not hide the resources after it.
    return std::string(top == "/registry/" ? key : grouping_.group_of(key));
  }

  // Those among the first keys of `range` that have disappeared, in order.
  Task<std::vector<std::string>> find_gone(const etcd::KeyRange& range) {
    etcd::GetOptions options{
        .range = range, .limit = kComparedKeys, .revision = before_, .keys_only = true};
    const auto before = co_await get(options);
    options.revision = after_;
    const auto after = co_await get(options);
    std::vector<std::string> gone;
    if (!before || !after) co_return gone;
    auto other = after->kvs().begin();
    for (const auto& kv : before->kvs()) {
      while (other != after->kvs().end() && other->key() < kv.key()) ++other;
      if (other == after->kvs().end() && after->more()) break;
      if (other == after->kvs().end() || other->key() != kv.key()) gone.push_back(kv.key());
    }
    co_return gone;
  }

  // Of `lost` keys, how many had a lease, by a sample of those that have disappeared.
  Task<std::int64_t> count_leased(const etcd::KeyRange& range, std::int64_t lost) {
    const auto gone = co_await find_gone(range);
    etcd::GetOptions options{.range = range,
                             .limit = is_small() ? kKeysOfSmallCluster : kSampledKeys,
                             .revision = before_};
    if (!gone.empty()) options.range.key = gone.front();
    const auto sample = co_await get(std::move(options));
    if (!sample) co_return 0;
    std::int64_t sampled = 0;
    std::int64_t leased = 0;
    for (const auto& kv : sample->kvs()) {
      if (!gone.empty() && !std::ranges::binary_search(gone, kv.key())) continue;
      ++sampled;
      if (kv.lease() != 0) ++leased;
    }
    if (sampled == 0) co_return 0;
    co_return (lost * leased) / sampled;
  }

  Task<> add(const std::string& prefix, const etcd::KeyRange& range, std::int64_t lost) {
    if (is_transient_resource(prefix)) co_return;  // counted already
    std::int64_t transient = 0;
    if (is_of_benchmark(prefix)) {
      transient = lost;
    } else if (grouping_.resource_of(range.key).empty()) {
      transient = co_await count_leased(range, lost);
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
  LossQuery query_;
  KeyGrouping grouping_{.depth = 2, .by_resource = true, .kubernetes_root = query_.kubernetes_root};
  std::vector<std::string> roots_;  // under which Kubernetes may store its objects
  std::int64_t before_;
  std::int64_t after_ = 0;
  Deadline deadline_ = std::chrono::steady_clock::now() + kReadLossesWithin;
  std::map<std::string, int> siblings_;  // by the first segment
  Losses losses_;
};

}  // namespace

Task<Result<Losses>> read_losses(etcd::ClusterConnection& connection, LossQuery query) {
  LossReader reader(connection, std::move(query));
  co_return co_await reader.read();
}

Task<Result<KeyNames>> read_lasting_names(etcd::ClusterConnection& connection, std::string folder,
                                          std::int64_t revision, std::int64_t most) {
  constexpr std::int64_t kNamesPerPage = 1'000;
  etcd::Kv kv(connection);
  const auto deadline = std::chrono::steady_clock::now() + kReadLossesWithin;
  etcd::GetOptions options{.range = etcd::KeyRange::prefix(std::move(folder)),
                           .limit = kNamesPerPage,
                           .revision = revision,
                           .keys_only = true};
  for (KeyNames names;;) {
    const auto begun = std::chrono::steady_clock::now();
    const auto page = co_await kv.get(options, deadline);
    if (!page) co_return page.error();
    if (page->count() > most) co_return Error{ErrorCode::kResourceExhausted, "too many keys"};
    for (const auto& each : page->kvs())
      if (each.lease() == 0 && !backup::is_transient_object(each.key())) names.add(each.key());
    if (!page->more() || page->kvs().empty()) co_return names;
    options.range.key = page->kvs().rbegin()->key() + '\0';
    if (options.revision == 0) options.revision = page->header().revision();
    co_await async::sleep_for(std::chrono::steady_clock::now() - begun);
  }
}

}  // namespace etcdmon::recovery
