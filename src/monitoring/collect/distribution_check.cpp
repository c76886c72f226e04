#include "collect/distribution_check.hpp"

#include <algorithm>

#include "distribution/distribution.hpp"
#include "etcd/kv.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::collect {

Task<> DistributionCheck::run(std::vector<WatchPtr> watches) {
  constexpr std::chrono::hours kAgain{1};
  const auto now = std::chrono::steady_clock::now();
  if (read_at_ && (!found_.empty() || now - *read_at_ < kAgain)) co_return;
  const auto watch = std::ranges::find_if(watches, [](const WatchPtr& each) {
    const auto& read = each->facts().serializable_read;
    return each->answering() && read && read->ok() && each->connections().current();
  });
  if (watch == watches.end()) co_return;
  const auto connection = (*watch)->connections().current();
  for (const auto* const each : distribution::all()) {
    if (each->key_prefix.empty()) continue;
    etcd::GetOptions request{.range = etcd::KeyRange::prefix(std::string(each->key_prefix)),
                             .consistency = etcd::Consistency::kSerializable,
                             .count_only = true};
    const auto reply = co_await etcd::Kv(connection->client())
                           .get(std::move(request), now + std::chrono::seconds(2));
    if (!reply && !etcd::is_not_authorised(reply.error())) co_return;
    if (reply && reply->count() > 0) found_ = each->name;
    if (!reply || reply->count() > 0) break;
  }
  read_at_ = now;
}

}  // namespace etcdmon::collect
