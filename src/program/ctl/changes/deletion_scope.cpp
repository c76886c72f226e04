#include "ctl/changes/deletion_scope.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <string>
#include <utility>

#include "base/key_prefix.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

constexpr std::int64_t kFirstKeys = 3;
// Limits the search for API servers in a range with many applications.
constexpr int kMaxDirectories = 16;
// Found also behind more directories.
constexpr std::array<std::string_view, 3> kUsualRoots{"/registry/", "/kubernetes.io/",
                                                      "/openshift.io/"};

// The first keys of the range, and the number of all.
Task<Result<wire::RangeResponse>> read_keys(CommandContext& context, etcd::KeyRange range,
                                            std::int64_t limit) {
  etcd::Kv kv(context.cluster());
  etcd::GetOptions options{
      .range = std::move(range), .limit = limit, .keys_only = limit > 0, .count_only = limit == 0};
  co_return co_await kv.get(std::move(options), context.deadline());
}

// An unreadable range has no keys: then the user has no permission for all objects of Kubernetes.
Task<Result<std::int64_t>> count_readable(CommandContext& context, etcd::KeyRange range) {
  const auto reply = co_await read_keys(context, std::move(range), 0);
  if (reply) co_return reply->count();
  if (reply.error().code == ErrorCode::kPermissionDenied) co_return std::int64_t{0};
  co_return reply.error();
}

Task<Result<KubernetesObjects>> count_objects(CommandContext& context, std::string root,
                                              std::vector<etcd::KeyRange> deleted) {
  KubernetesObjects objects{.root = root};
  // Every API server has this namespace, and none can delete it.
  const bool usual_root = path_prefix(root, "", 1) == root && !kubernetes_prefix(root).empty();
  if (!usual_root) {
    auto name_space = etcd::KeyRange::one(root + "namespaces/default");
    const auto found = co_await count_readable(context, std::move(name_space));
    if (!found) co_return found.error();
    if (*found == 0) co_return objects;
  }
  const auto all = etcd::KeyRange::prefix(root);
  for (const auto& range : deleted) {
    const auto common = overlap(range, all);
    if (!common) continue;
    const auto lost = co_await count_readable(context, *common);
    if (!lost) co_return lost.error();
    objects.deleted += *lost;
  }
  if (objects.deleted == 0) co_return objects;
  const auto total = co_await count_readable(context, all);
  if (!total) co_return total.error();
  objects.all = *total;
  objects.deleted = std::min(objects.deleted, objects.all);
  co_return objects;
}

// An API server that would lose nearly all of its objects.
Task<Result<std::optional<KubernetesObjects>>> find_kubernetes(CommandContext& context,
                                                               std::vector<etcd::KeyRange> ranges) {
  using Found = std::optional<KubernetesObjects>;
  const auto roots = co_await read_possible_roots(context, ranges);
  if (!roots) co_return roots.error();
  for (const auto& root : *roots) {
    auto objects = co_await count_objects(context, root, ranges);
    if (!objects) co_return objects.error();
    if (is_nearly_all(objects->deleted, objects->all)) co_return Found(*std::move(objects));
  }
  co_return Found{};
}

// Deleting needs no permission to read, and may be faster than counting. After any other error it
// would fail too.
bool may_delete_after(const Error& error) {
  return error.code == ErrorCode::kPermissionDenied || error.code == ErrorCode::kDeadlineExceeded;
}

}  // namespace

Task<Result<std::vector<std::string>>> read_possible_roots(
    CommandContext& context, const std::vector<etcd::KeyRange>& ranges) {
  std::vector<std::string> roots(kUsualRoots.begin(), kUsualRoots.end());
  int directories = 0;
  for (const auto& range : ranges) {
    // API servers add a slash to an --etcd-prefix without one.
    auto rest = overlap(range, etcd::KeyRange::prefix("/"));
    for (; rest && directories < kMaxDirectories; ++directories) {
      const auto first = co_await read_keys(context, *rest, 1);
      if (!first) co_return first.error();
      if (first->kvs().empty()) break;
      const auto& key = first->kvs(0).key();
      for (auto& root : possible_roots(key)) {
        if (std::ranges::find(roots, root) == roots.end()) roots.push_back(std::move(root));
      }
      rest = overlap(*rest, range_after(key));
    }
  }
  co_return roots;
}

Task<Result<DeletionScope>> read_deletion_scope(CommandContext& context,
                                                std::vector<etcd::KeyRange> ranges) {
  DeletionScope scope{.keys = 0};
  for (const auto& range : ranges) {
    const auto reply = co_await read_keys(context, range, kFirstKeys);
    if (!reply && !may_delete_after(reply.error())) co_return reply.error();
    if (!reply) co_return DeletionScope{.error = reply.error().message};
    *scope.keys += reply->count();
    for (const auto& kv : reply->kvs()) {
      if (std::ssize(scope.first_keys) < kFirstKeys) scope.first_keys.push_back(kv.key());
    }
  }
  if (*scope.keys == 0) co_return scope;
  auto every_key = etcd::KeyRange::all();
  const auto all = co_await read_keys(context, std::move(every_key), 0);
  if (all) {
    scope.all_keys = all->count();
    // Ranges may overlap.
    scope.keys = std::min(*scope.keys, all->count());
  } else {
    scope.error = all.error().message;
  }
  auto kubernetes = co_await find_kubernetes(context, std::move(ranges));
  if (kubernetes)
    scope.kubernetes = *std::move(kubernetes);
  else
    scope.error = kubernetes.error().message;
  co_return scope;
}

}  // namespace etcdmon::ctl
