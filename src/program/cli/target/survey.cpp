#include "cli/target/survey.hpp"

#include <chrono>
#include <utility>

#include "async/run_on.hpp"
#include "async/when_all.hpp"
#include "backup/restore/cluster_check.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "etcd/client.hpp"
#include "etcd/errors.hpp"
#include "etcd/maintenance.hpp"
#include "etcd/member_connections.hpp"
#include "etcd/membership.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::cli {

namespace {

// A busy member must not be taken for one that is down.
constexpr std::chrono::seconds kSurveyTimeout{5};

Task<Result<backup::Sighting>> read_sighting(etcd::MemberConnections& connections,
                                             std::string url) {
  const auto connection = connections.connect_to_member(url);
  if (!connection) co_return connection.error();
  etcd::Maintenance maintenance(**connection);
  const auto status = co_await maintenance.status(connections.deadline());
  if (!status) co_return status.error();
  etcd::Membership membership(**connection);
  const auto list =
      co_await membership.list(etcd::Consistency::kSerializable, connections.deadline());
  if (!list) co_return list.error();
  std::vector<model::MemberEntry> members;
  for (const auto& member : list->members()) {
    const std::vector<std::string> urls(member.peer_urls().begin(), member.peer_urls().end());
    members.push_back({.peer_urls = urls});
  }
  co_return backup::Sighting{.endpoint = std::move(url),
                             .id = ClusterId{status->header().cluster_id()},
                             .revision = status->header().revision(),
                             .has_leader = status->leader() != 0,
                             .peer_urls = backup::peer_urls_of(members),
                             .version = status->version()};
}

// A login needs a quorum, and most releases answer without one, so it is the second attempt.
Task<Result<backup::Sighting>> read_with_any_login(etcd::MemberConnections& anonymous,
                                                   etcd::MemberConnections& as_user,
                                                   std::string url) {
  auto seen = co_await read_sighting(anonymous, url);
  if (seen || !etcd::is_not_authorised(seen.error())) co_return seen;
  co_return co_await read_sighting(as_user, url);
}

Task<backup::Survey> read_survey(etcd::ClusterConnections& anonymous,
                                 etcd::ClusterConnections& as_user) {
  std::vector<Task<Result<backup::Sighting>>> requests;
  for (const auto& url : anonymous.endpoint_names())
    requests.push_back(read_with_any_login(anonymous, as_user, url));
  auto answers = co_await async::when_all(std::move(requests));
  co_await anonymous.close();
  co_await as_user.close();
  backup::Survey survey;
  for (auto& answer : answers) {
    // etcd's gRPC proxy lists only proxies, which have no peer URLs.
    if (answer && !answer->peer_urls.empty())
      survey.sightings.push_back(*std::move(answer));
    else if (!answer && !backup::is_worth_waiting(answer.error()))
      survey.denial = answer.error().message;
  }
  co_return survey;
}

}  // namespace

backup::Survey survey_endpoints(app::ClusterSettings cluster,
                                const std::vector<std::string>& endpoints) {
  if (!endpoints.empty()) {
    cluster.endpoints = endpoints;
    cluster.discovery_srv.clear();
  }
  auto options = root_connection(cluster);
  if (!options) return {.denial = options.error().message};
  Loop loop(1);
  net::Resolver resolver(loop.get_executor());
  etcd::ClusterConnections as_user(loop.get_executor(), resolver, {*options, kSurveyTimeout},
                                   Logger{});
  options->tokens = nullptr;
  etcd::ClusterConnections anonymous(loop.get_executor(), resolver, {*options, kSurveyTimeout},
                                     Logger{});
  return run_on(loop, read_survey(anonymous, as_user));
}

}  // namespace etcdmon::cli
