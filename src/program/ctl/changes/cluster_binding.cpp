#include "ctl/changes/cluster_binding.hpp"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/go_text.hpp"
#include "etcd/kv.hpp"
#include "etcd/membership.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

Task<Result<ClusterId>> read_cluster_id(CommandContext& context) {
  etcd::Kv kv(context.cluster());
  etcd::GetOptions any{.range = etcd::KeyRange::one("/"),
                       .consistency = etcd::Consistency::kSerializable,
                       .count_only = true};
  const auto reply = co_await kv.get(std::move(any), context.deadline());
  if (reply) co_return ClusterId{reply->header().cluster_id()};
  if (reply.error().code != ErrorCode::kPermissionDenied) co_return reply.error();
  // Only the second choice, since etcd's gRPC proxy answers this request itself.
  etcd::Membership membership(context.cluster());
  const auto list = co_await membership.list(etcd::Consistency::kSerializable, context.deadline());
  if (!list) co_return list.error();
  co_return ClusterId{list->header().cluster_id()};
}

Task<std::optional<Exit>> refuse_other_cluster(CommandContext& context, ClusterId planned) {
  const auto found = co_await read_cluster_id(context);
  if (!found) co_return failed(found.error());
  if (*found == planned) co_return std::nullopt;
  co_return Exit{
      ExitCode::kError,
      fmt::format("nothing was changed: this command is for the cluster with the ID {}, "
                  "but the cluster at {} has the ID {}. Check --endpoints, --config and "
                  "--cluster. If the cluster was restored, its revisions have changed: "
                  "`ctl history` prints new commands",
                  to_hex(planned), fmt::join(context.endpoint_names(), ","), to_hex(*found))};
}

Task<std::optional<Exit>> check_cluster_id_flag(CommandContext& context, const FlagValues& flags) {
  if (!flags.is_set("cluster-id")) co_return std::nullopt;
  const auto text = flags.text("cluster-id");
  const auto id = parse_hex(text);
  if (!id)
    co_return bad_arguments(
        fmt::format("--cluster-id: {} is not a hexadecimal ID", go_quoted(text)));
  const ClusterId planned{*id};
  co_return co_await refuse_other_cluster(context, planned);
}

}  // namespace etcdmon::ctl
