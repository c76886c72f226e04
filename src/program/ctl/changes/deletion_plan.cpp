#include "ctl/changes/deletion_plan.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/go_text.hpp"
#include "base/key_prefix.hpp"

namespace etcdmon::ctl {

namespace {

// So many keys may be deleted without a question although the size of the cluster is unknown: users
// of one application may often not count the keys of others.
constexpr std::int64_t kFewKeys = 100;
// Nearly all keys of a cluster for experiments.
constexpr std::int64_t kHandful = 10;
constexpr std::size_t kMaxRootDepth = 4;
constexpr std::string_view kNoEnd{"\0", 1};

std::string number_of_keys(const DeletionScope& scope) {
  if (!scope.keys) return "This deletes an unknown number of keys.";
  if (scope.all_keys == scope.keys)
    return fmt::format("This deletes every key in the cluster: {} keys.", *scope.keys);
  if (scope.all_keys)
    return fmt::format("This deletes {} of the {} keys in the cluster.", *scope.keys,
                       *scope.all_keys);
  return fmt::format("This deletes {} keys.", *scope.keys);
}

}  // namespace

bool is_nearly_all(std::int64_t part, std::int64_t whole) {
  return part > 0 && part * 10 >= whole * 9;
}

bool needs_confirmation(const DeletionScope& scope) {
  if (!scope.keys || scope.kubernetes) return true;
  if (*scope.keys >= kHandful && scope.all_keys && is_nearly_all(*scope.keys, *scope.all_keys))
    return true;
  return !scope.error.empty() && *scope.keys >= kFewKeys;
}

ChangePlan plan_to_delete(const DeletionScope& scope) {
  ChangePlan plan{.lines = {number_of_keys(scope)},
                  .question = "Delete them? Type y to delete them, or press Enter to cancel."};
  if (const auto& objects = scope.kubernetes) {
    plan.lines.push_back(fmt::format("Among them are {} of the {} Kubernetes objects under {}.",
                                     objects->deleted, objects->all, objects->root));
  }
  if (!scope.first_keys.empty()) {
    std::vector<std::string> keys;
    for (const auto& key : scope.first_keys) keys.push_back(go_quoted(key));
    plan.lines.push_back(fmt::format("The first keys are {}.", fmt::join(keys, ", ")));
  }
  if (!scope.error.empty())
    plan.lines.push_back(fmt::format("Not everything could be counted: {}.", scope.error));
  return plan;
}

std::optional<etcd::KeyRange> overlap(const etcd::KeyRange& a, const etcd::KeyRange& b) {
  const auto end_of = [](const etcd::KeyRange& range) {
    return range.end.empty() ? range.key + '\0' : range.end;
  };
  etcd::KeyRange both{std::max(a.key, b.key), end_of(a)};
  if (const auto end = end_of(b); both.end == kNoEnd || (end != kNoEnd && end < both.end))
    both.end = end;
  if (both.end != kNoEnd && both.end <= both.key) return std::nullopt;
  return both;
}

std::vector<std::string> possible_roots(std::string_view key) {
  std::vector<std::string> roots;
  for (std::size_t depth = 1; depth <= kMaxRootDepth; ++depth) {
    const auto directory = path_prefix(key, "", depth);
    if (directory.size() <= 1 || (!roots.empty() && roots.back() == directory)) break;
    roots.emplace_back(directory);
  }
  return roots;
}

etcd::KeyRange range_after(const std::string& key) {
  const auto roots = possible_roots(key);
  return etcd::KeyRange::from(roots.empty() ? key + '\0' : etcd::KeyRange::prefix(roots[0]).end);
}

}  // namespace etcdmon::ctl
