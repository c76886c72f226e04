#include "prefixes/stored_data.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "base/key_prefix.hpp"
#include "etcd/kv.hpp"
#include "prefixes/key_segments.hpp"
#include "snapshot/kubernetes.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::prefixes {

namespace {

constexpr std::int64_t kSample = 20;
// Of a database without a structure that an operator knows.
constexpr int kMaxSampledPrefixes = 100;
// A part of a prefix with most of its data is named instead: a namespace, for example.
constexpr std::int64_t kMostPercent = 80;

struct PrefixSample {
  std::string prefix{};
  std::int64_t keys = 0;
  std::int64_t bytes = 0;
  std::string writer{};
};

std::string group_of(const std::string& key, const std::string& under) {
  const auto resource = under.empty() ? kubernetes_prefix(key) : std::string_view();
  const std::size_t depth = under.empty() ? 2 : 1;
  auto prefix = resource.empty() ? path_prefix(key, under, depth) : resource;
  // Keys such as "session:4f2a" have no slash that would end a prefix.
  if (prefix == under) {
    if (const auto end = end_of_segment(key, under.size()); end != std::string_view::npos)
      return key.substr(0, end);
  }
  return std::string(prefix.empty() ? std::string_view(key) : prefix);
}

PrefixSample sample_of(std::string prefix, const wire::RangeResponse& page) {
  PrefixSample sample{.prefix = std::move(prefix), .keys = page.count()};
  std::map<std::string, int> writers;
  for (const auto& kv : page.kvs()) {
    sample.bytes += static_cast<std::int64_t>(kv.key().size() + kv.value().size());
    if (auto writer = snapshot::last_manager_of(kv.value()); !writer.empty())
      ++writers[std::move(writer)];
  }
  sample.bytes = sample.bytes * page.count() / std::max(1, page.kvs_size());
  const auto most =
      std::ranges::max_element(writers, {}, [](const auto& writer) { return writer.second; });
  if (most != writers.end()) sample.writer = most->first;
  return sample;
}

Task<Result<std::vector<PrefixSample>>> sample_below(etcd::Kv& kv, std::string under,
                                                     Deadline deadline) {
  std::vector<PrefixSample> samples;
  auto rest = etcd::KeyRange::prefix(under);
  while (std::ssize(samples) < kMaxSampledPrefixes) {
    etcd::GetOptions first{.range = rest,
                           .limit = 1,
                           .consistency = etcd::Consistency::kSerializable,
                           .keys_only = true};
    const auto next = co_await kv.get(std::move(first), deadline);
    if (!next) co_return next.error();
    if (next->kvs().empty()) break;
    auto prefix = group_of(next->kvs(0).key(), under);
    auto range = etcd::KeyRange::prefix(prefix);
    etcd::GetOptions some{
        .range = range, .limit = kSample, .consistency = etcd::Consistency::kSerializable};
    const auto page = co_await kv.get(std::move(some), deadline);
    if (!page) co_return page.error();
    samples.push_back(sample_of(std::move(prefix), *page));
    const bool is_last = range.end == rest.end || range.end == std::string(1, '\0');
    if (is_last) break;
    rest.key = range.end;
  }
  co_return samples;
}

const PrefixSample* largest_of(const std::vector<PrefixSample>& samples) {
  const auto largest = std::ranges::max_element(samples, {}, &PrefixSample::bytes);
  return largest == samples.end() ? nullptr : &*largest;
}

}  // namespace

Task<Result<LargestPrefix>> find_largest_prefix(etcd::ClusterConnection& connection,
                                                Deadline deadline) {
  etcd::Kv kv(connection);
  const auto samples = co_await sample_below(kv, {}, deadline);
  if (!samples) co_return samples.error();
  LargestPrefix found;
  for (const auto& sample : *samples) found.total += sample.bytes;
  const auto* const largest = largest_of(*samples);
  if (largest == nullptr) co_return found;
  auto chosen = *largest;
  const auto parts = co_await sample_below(kv, chosen.prefix, deadline);
  const auto* const part = parts ? largest_of(*parts) : nullptr;
  const bool is_most =
      part != nullptr && part->keys > 1 && part->bytes * 100 >= chosen.bytes * kMostPercent;
  if (is_most) chosen = *part;
  found.prefix = std::move(chosen.prefix);
  found.keys = chosen.keys;
  found.bytes = chosen.bytes;
  found.writer = std::move(chosen.writer);
  co_return found;
}

}  // namespace etcdmon::prefixes
