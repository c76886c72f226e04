#include "collect/cluster_survey.hpp"

#include <algorithm>
#include <utility>

#include "collect/membership.hpp"
#include "etcd/kv.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::collect {

namespace {

constexpr std::chrono::seconds kSurveyInterval{30};
constexpr std::chrono::seconds kSurveyTimeout{2};
constexpr std::chrono::milliseconds kPausePerKey{1};
constexpr std::chrono::hours kLongestCountPause{1};

}  // namespace

std::map<ClusterId, std::string> addresses_of_clusters(
    const model::MembershipFacts& list, const std::vector<const model::MemberFacts*>& watched,
    const std::vector<model::EndpointFacts>& endpoints) {
  std::map<ClusterId, std::string> addresses;
  if (!has_other_cluster(list, watched, endpoints)) return addresses;
  for (const bool must_answer : {true, false}) {
    for (const auto& endpoint : endpoints) {
      if (endpoint.cluster_id && !(must_answer && endpoint.last_error))
        addresses.try_emplace(*endpoint.cluster_id, endpoint.url);
    }
    for (const auto* facts : watched) {
      if (must_answer && !(facts->pulse && facts->pulse->ok())) continue;
      addresses.try_emplace(cluster_of(*facts), facts->endpoint);
    }
  }
  addresses.erase(ClusterId{});
  return addresses;
}

Duration pause_after_count(const Result<std::int64_t>& keys) {
  if (keys) {
    return kPausePerKey * std::clamp<std::int64_t>(*keys, 0, kLongestCountPause / kPausePerKey);
  }
  // etcd may still be counting.
  const bool has_timed_out =
      keys.error().cause == Cause::kTimeout || keys.error().code == ErrorCode::kDeadlineExceeded;
  return has_timed_out ? Duration(kLongestCountPause) : Duration(0);
}

bool ClusterSurvey::is_due(const std::map<ClusterId, std::string>& addresses,
                           SteadyTime now) const {
  if (running_) return false;
  const auto is_same = [](const auto& address, const model::AnsweringCluster& cluster) {
    return address.first == cluster.id;
  };
  return !std::ranges::equal(addresses, found_, is_same) ||
         (!addresses.empty() && now - ran_at_ >= kSurveyInterval);
}

Task<> ClusterSurvey::run(WatchPtr watch, std::map<ClusterId, std::string> addresses) {
  if (std::exchange(running_, true)) co_return;
  std::erase_if(counts_, [&](const auto& count) { return !addresses.contains(count.first); });
  std::vector<model::AnsweringCluster> found;
  for (const auto& address : addresses) {
    found.push_back({.id = address.first, .url = address.second});
    const auto connection = watch->connections().open_another(address.second);
    if (!connection) continue;
    co_await ask((*connection)->client(), found.back());
    co_await watch->connections().close_one(*connection);
  }
  running_ = false;
  // It has closed the connections, so the survey is due again.
  if (watch->is_retired()) co_return;
  found_ = std::move(found);
  ran_at_ = std::chrono::steady_clock::now();
}

// Each request may be forbidden, and a load balancer may send it to the other cluster.
Task<> ClusterSurvey::ask(etcd::Client& client, model::AnsweringCluster& cluster) {
  const auto soon = [] { return std::chrono::steady_clock::now() + kSurveyTimeout; };
  const auto status = co_await client.status(soon());
  if (!status && !etcd::is_not_authorised(status.error())) co_return;
  if (status && status->cluster_id != cluster.id) co_return;
  if (status) cluster.revision = status->revision;

  const auto list = co_await client.member_list(etcd::Consistency::kSerializable, soon());
  if (list && list->header.cluster_id == cluster.id) {
    for (const auto& member : list->members)
      if (!member.client_urls.empty() && !member.name.empty())
        cluster.members.push_back(member.name);
    std::ranges::sort(cluster.members);
  }

  auto& count = counts_[cluster.id];
  if (std::chrono::steady_clock::now() >= count.valid_until) {
    etcd::GetOptions request{.range = etcd::KeyRange::all(),
                             .consistency = etcd::Consistency::kSerializable,
                             .count_only = true};
    const auto reply = co_await etcd::Kv(client).get(std::move(request), soon());
    const auto keys = reply ? Result<std::int64_t>(reply->count()) : reply.error();
    count = {.keys = {}, .valid_until = std::chrono::steady_clock::now() + pause_after_count(keys)};
    if (reply && ClusterId{reply->header().cluster_id()} == cluster.id) {
      count.keys = reply->count();
      cluster.revision = reply->header().revision();
    }
  }
  cluster.keys = count.keys;
}

}  // namespace etcdmon::collect
