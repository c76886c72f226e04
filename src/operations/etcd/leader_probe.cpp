#include "etcd/leader_probe.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "async/when_all.hpp"
#include "etcd/detail/paths.hpp"
#include "etcd/errors.hpp"

namespace etcdmon::etcd {

namespace {

constexpr std::chrono::seconds kLeaderProbeTimeout{1};

// Each member answers this call by itself. Only a stream can require a leader.
Task<Result<void>> ask_with_leader(ClusterConnection& connection) {
  ClusterConnection::StreamOptions options(path::kMemberList, {}, rpc::Connection::HalfClose::kYes);
  options.require_leader = true;
  options.deadline = std::chrono::steady_clock::now() + kLeaderProbeTimeout;
  const auto stream = co_await connection.open(std::move(options));
  if (!stream) co_return stream.error();
  const auto answer = co_await (*stream)->next();
  if (!answer) co_return answer.error();
  co_return Result<void>{};
}

}  // namespace

Task<bool> lacks_leader(MemberConnections& connections) {
  std::vector<Task<Result<void>>> requests;
  for (const auto& name : connections.endpoint_names()) {
    if (const auto connection = connections.connect_to_member(name))
      requests.push_back(ask_with_leader(**connection));
  }
  const auto answers = co_await async::when_all(std::move(requests));
  const auto has_leader = [](const Result<void>& answer) { return answer.has_value(); };
  const auto has_none = [](const Result<void>& answer) {
    return !answer && is_no_leader(answer.error());
  };
  co_return std::ranges::any_of(answers, has_none) && std::ranges::none_of(answers, has_leader);
}

}  // namespace etcdmon::etcd
