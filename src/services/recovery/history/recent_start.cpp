#include "recovery/history/recent_start.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/key_prefix.hpp"
#include "recovery/history/deleted_keys.hpp"
#include "recovery/history/helm_records.hpp"
#include "recovery/history/stored_object.hpp"

namespace etcdmon::recovery {

namespace {

// Shows that no earlier delete belongs to the first deletion.
constexpr std::int64_t kRevisionsBeforeDeletion = 2 * Deletion::kMaxDistance;
constexpr std::int64_t kMaxInspectedObjects = 1'000;
constexpr int kMaxStepsBack = 20;

// For a namespace or a definition, only its own key: its deletion includes those of its objects.
std::vector<etcd::KeyRange> ranges_of(const KeyScope& scope, const KubernetesRoots& roots) {
  std::vector<etcd::KeyRange> ranges;
  if (!scope.word.empty()) ranges.push_back(etcd::KeyRange::prefix(scope.word));
  for (auto& prefix : resource_prefixes(scope.resource)) {
    if (!roots.path_of(prefix).has_api_server) continue;
    if (!scope.name_space.empty()) prefix += scope.name_space + '/';
    ranges.push_back(scope.name.empty() ? etcd::KeyRange::prefix(std::move(prefix))
                                        : etcd::KeyRange::one(prefix + scope.name));
  }
  return ranges;
}

void add_parents(std::string_view key, const KubernetesRoots& roots, std::set<std::string>& keys) {
  const auto path = roots.path_of(key);
  const std::string root(path.root.empty() ? path_prefix(key, "", 1) : path.root);
  if (!path.name_space.empty()) keys.insert(root + "namespaces/" + std::string(path.name_space));
  if (const auto resource = path.resource(); resource.find('.') != std::string::npos)
    keys.insert(root + std::string(kDefinitionsFolder) + resource);
}

// The oldest revision of those objects that may be terminating at `revision`; 0: none is.
// Errors: also kResourceExhausted: unknown.
Task<Result<std::int64_t>> find_terminating(PastKeys& past,
                                            const std::vector<etcd::KeyRange>& ranges,
                                            const KubernetesRoots& roots, std::int64_t revision) {
  std::int64_t oldest = 0;
  const auto add = [&oldest](const wire::KeyValue& kv) {
    if (oldest == 0 || kv.mod_revision() < oldest) oldest = kv.mod_revision();
  };
  std::set<std::string> parents;
  const PastKeys::ResponseVisitor inspect = [&](const wire::RangeResponse& reply) -> Result<void> {
    if (reply.more()) return snapshot_costs_less();
    for (const auto& kv : reply.kvs()) {
      add_parents(kv.key(), roots, parents);
      if (is_terminating_object(kv.value()) ||
          (roots.path_of(kv.key()).is_parent() && !encryption_of(kv.value()).empty()))
        add(kv);
    }
    return {};
  };
  std::vector<etcd::GetOptions> reads;
  for (const auto& range : ranges)
    reads.push_back({.range = range, .limit = kMaxInspectedObjects, .revision = revision});
  auto done = co_await past.get_each(reads, inspect);
  reads.clear();
  for (const auto& key : parents) reads.push_back({.range = {key}, .revision = revision});
  const PastKeys::ResponseVisitor inspect_parent =
      [&add](const wire::RangeResponse& reply) -> Result<void> {
    // It may have been deleted earlier, and an undo needs its last value.
    if (reply.kvs().empty()) return snapshot_costs_less();
    if (is_terminating_object(reply.kvs(0).value())) add(reply.kvs(0));
    return {};
  };
  if (done) done = co_await past.get_each(reads, inspect_parent);
  if (!done) co_return done.error();
  co_return oldest;
}

}  // namespace

Task<Result<std::int64_t>> find_recent_start(PastKeys& past, const KeyScope& scope,
                                             const KubernetesRoots& roots) {
  const auto ranges = ranges_of(scope, roots);
  auto start = past.revision();
  for (const auto& range : ranges) {
    const auto quiet = co_await past.find_quiet_revision(range);
    if (!quiet) co_return quiet.error();
    start = std::min(start, *quiet);
  }
  // To say that there is no deletion takes every revision.
  if (start == past.revision()) co_return past.oldest();
  const bool is_plain = scope.resource.empty() && !roots.may_have_objects_under(scope.word);
  for (int step = 0; step < kMaxStepsBack; ++step) {
    start -= kRevisionsBeforeDeletion;
    if (start <= past.oldest()) break;
    if (is_plain) co_return start;
    const auto terminating = co_await find_terminating(past, ranges, roots, start);
    if (!terminating) co_return terminating.error();
    if (*terminating == 0) co_return start;
    start = *terminating;
  }
  co_return past.oldest();
}

bool starts_inside_cascade(const PastKeys& past, const KeyScope& scope,
                           const KubernetesRoots& roots) {
  std::set<std::string_view> deleted;
  for (const auto& entry : past.entries())
    if (entry.is_deletion) deleted.insert(entry.key);
  return std::ranges::any_of(past.entries(), [&](const snapshot::KeyEntry& entry) {
    if (entry.revision > past.start()) return false;
    if (roots.path_of(entry.key).prefix.ends_with(kDefinitionsFolder))
      return is_terminating_object(entry.value);
    // The deletion of a namespace takes precedence over those of its releases.
    if (scope.may_name_namespace() || !is_helm_record(entry.key) || !deleted.contains(entry.key))
      return false;
    const auto record = read_object(entry.value);
    return !record || record->is_uninstalling;
  });
}

}  // namespace etcdmon::recovery
