#include "app/daemon/setup.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "app/daemon/cluster_access.hpp"
#include "app/daemon/monitored_clusters.hpp"
#include "app/notifications.hpp"
#include "async/timeout.hpp"
#include "async/when_all.hpp"
#include "async/with_cleanup.hpp"
#include "backup/files/file_store.hpp"
#include "base/connection_fix.hpp"
#include "base/shell_word.hpp"
#include "bench/spec.hpp"
#include "etcd/endpoint_connection.hpp"
#include "etcd/kv.hpp"
#include "etcd/permissions.hpp"
#include "etcd/watch_observer.hpp"
#include "net/proxy_variable.hpp"
#include "os/process.hpp"
#include "store/history/history_recorder.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::app {

namespace {

using api::FeaturePermission;

constexpr std::chrono::seconds kTestPermissionsWithin{8};
constexpr std::chrono::seconds kTestServersWithin{10};
// etcd rejects this revision after it has checked the permission, and before it scans anything.
constexpr auto kUnreachedRevision = std::numeric_limits<std::int64_t>::max();

// A copy, because a reload may replace the settings while etcd is asked.
struct EnabledFeatures {
  etcd::Credentials ordinary;
  etcd::Credentials privileged;  ///< no user: the ordinary login is used for everything
  bool backups = false;
  bool repairs = false;
  bool hash_checks = false;
  bool key_usage = false;
  bool key_browser = false;
  bool benchmarks = false;
};

EnabledFeatures enabled_features(const Settings& settings, const ClusterSettings& cluster) {
  return {
      .ordinary = {cluster.user, cluster.password},
      .privileged = {cluster.privileged.user, cluster.privileged.password},
      .backups = settings.backup.is_configured(),
      .repairs = repair::is_active(cluster.remediation.mode),
      .hash_checks = settings.monitoring.hash_check_interval.count() > 0,
      .key_usage = settings.key_usage.interval.count() > 0,
      .key_browser = settings.api.keys,
      .benchmarks = cluster.benchmark.interval.value_or(settings.benchmark.interval).count() > 0};
}

std::shared_ptr<etcd::TokenSource> tokens_for(const etcd::Credentials& login) {
  return login.user.empty() ? nullptr : etcd::make_token_source(login);
}

// The first denied call decides, otherwise the first one without an answer.
FeaturePermission judge_monitoring(const std::vector<etcd::Permission>& calls,
                                   const std::string& user) {
  using Answer = etcd::Permission::Answer;
  FeaturePermission result{.feature = "monitoring", .user = user, .is_allowed = true};
  for (const auto& call : calls) {
    if (!call.needed || call.answer == Answer::kAllowed) continue;
    const bool is_denied = call.answer == Answer::kDenied;
    if (!is_denied && !result.is_allowed) continue;
    result.is_allowed = is_denied ? std::optional(false) : std::nullopt;
    result.why = fmt::format("{}: {}", call.rpc, call.message);
    result.remedy = connection_fix(call.reason);
    if (result.remedy.empty()) result.remedy = call.remedy;
    if (is_denied) break;
  }
  return result;
}

// `remedy` is for a user who can log in.
template <class T>
FeaturePermission judge_call(const Result<T>& answer, const etcd::LoginToCheck& login,
                             std::string remedy) {
  FeaturePermission result{.user = login.user};
  if (answer || answer.error().code == ErrorCode::kOutOfRange) {
    result.is_allowed = true;
    return result;
  }
  const auto failed_login = login.tokens ? etcd::last_login_error(*login.tokens) : std::nullopt;
  result.why = failed_login.value_or(answer.error()).message;
  const bool is_denied =
      etcd::is_not_authorised(answer.error()) || etcd::is_unknown_user(answer.error());
  const bool is_login_unanswered =
      failed_login && (failed_login->cause != Cause::kNone || etcd::is_temporary(*failed_login));
  if (!is_denied || is_login_unanswered) return result;
  result.is_allowed = false;
  result.remedy = failed_login ? fmt::format(
                                     "Correct the name or the password of the user {} in "
                                     "the configuration.",
                                     login.user)
                               : std::move(remedy);
  return result;
}

std::string remedy_for_root(const etcd::Credentials& privileged) {
  if (privileged.user.empty())
    return "Create an etcd user with the root role, and add `privileged: {user: NAME, "
           "password_file: FILE}` to the cluster in the monitor's configuration.";
  return fmt::format("Run `etcdctl --user=root user grant-role {} root`.",
                     shell_word(privileged.user));
}

std::string remedy_for_prefix(std::string_view right, const std::string& prefix) {
  return fmt::format(
      "Run `etcdctl --user=root role grant-permission --prefix ROLE {} '{}'` for a role of that "
      "user.",
      right, prefix);
}

Task<> test_features(etcd::EndpointConnection& link, EnabledFeatures enabled,
                     std::vector<FeaturePermission>& out) {
  const auto deadline = std::chrono::steady_clock::now() + kTestPermissionsWithin;
  const auto add = [&out](const char* feature, bool is_required, FeaturePermission result) {
    result.feature = feature;
    result.is_required = is_required;
    out.push_back(std::move(result));
  };
  const etcd::LoginToCheck ordinary{
      .user = enabled.ordinary.user, .tokens = tokens_for(enabled.ordinary), .needs_hash = false};
  auto client = link.client_as(ordinary.tokens);
  auto calls = co_await etcd::check_permissions(client, ordinary, deadline);

  // etcd allows HashKV, snapshots and defragmentation to the root role only.
  const bool has_second_login = !enabled.privileged.user.empty();
  auto root = ordinary;
  if (has_second_login)
    root = {.user = enabled.privileged.user, .tokens = tokens_for(enabled.privileged)};
  auto root_client = link.client_as(root.tokens);
  const auto hash = co_await root_client.hash_kv(kUnreachedRevision, deadline);
  const auto as_root = judge_call(hash, root, remedy_for_root(enabled.privileged));
  if (has_second_login && as_root.is_allowed == true) etcd::leave_status_to_privileged(calls);
  out.push_back(judge_monitoring(calls, ordinary.user));
  if (enabled.backups) add("backups", true, as_root);
  if (enabled.repairs) add("repairs", true, as_root);
  if (enabled.hash_checks) add("hash checks", has_second_login, as_root);

  if (enabled.key_usage || enabled.key_browser) {
    const etcd::GetOptions all_keys{.range = etcd::KeyRange::all(),
                                    .limit = 1,
                                    .revision = kUnreachedRevision,
                                    .consistency = etcd::Consistency::kSerializable};
    const auto keys = co_await etcd::Kv(client).get(all_keys, deadline);
    const auto reads = judge_call(keys, ordinary, remedy_for_prefix("read", ""));
    if (enabled.key_usage) add("key usage", false, reads);
    // A user that may read some prefixes can browse those.
    if (enabled.key_browser) add("browsing all keys", false, reads);
  }
  if (enabled.benchmarks) {
    const auto prefix = bench::RunSpec().prefix;
    const auto written = co_await client.write_probe(prefix + "probe", deadline);
    add("benchmarks", true, judge_call(written, ordinary, remedy_for_prefix("readwrite", prefix)));
  }
}

// A voter that responds, since a learner rejects most calls.
std::pair<net::Endpoint, MemberId> member_to_test(const etcd::ClusterConnectionOptions& options,
                                                  const model::ClusterViewPtr& view) {
  const auto count = view ? view->assessment.members.size() : 0;
  for (std::size_t i = 0; i < count && i < view->observation.members.size(); ++i) {
    const auto& member = view->assessment.members[i];
    if (!member.voter || !member.state.responds()) continue;
    const auto endpoint = net::parse_endpoint(view->observation.members[i].endpoint);
    if (endpoint && (!endpoint->tls || options.tls)) return {*endpoint, member.id};
  }
  return {options.endpoints.front(), MemberId{}};
}

template <class T>
Task<api::ServerTest> test_server(const char* name, Task<Result<T>> request) {
  const auto deadline = std::chrono::steady_clock::now() + kTestServersWithin;
  const auto answer = co_await async::with_deadline(std::move(request), deadline);
  api::ServerTest test{.server = name};
  if (!answer)
    test.error = fmt::format("no answer within {}", human_duration(kTestServersWithin));
  else if (!*answer)
    test.error = answer->error().message;
  co_return test;
}

// Reading shows that the server answers now. Only the monitor's own writes show that it takes rows.
Task<Result<void>> read_history(store::HistoryRecorder& history, std::string cluster) {
  const auto now = SystemClock{}.now().wall;
  store::MetricsQuery query{
      .cluster = std::move(cluster), .from = now - std::chrono::minutes(1), .to = now};
  const auto read = co_await history.log().query(std::move(query));
  // The error of a query hides the reason, which the writer finds within a second.
  if (!read) co_await async::sleep_for(std::chrono::seconds(2));
  if (auto why = history.failure(); !why.empty())
    co_return Error{ErrorCode::kUnavailable, std::move(why)};
  if (!read) co_return read.error();
  co_return Result<void>{};
}

// A backup retries for minutes before it reports a bucket that cannot be reached.
Task<Result<std::vector<std::string>>> list_bucket(backup::BackupSettings settings,
                                                   std::string cluster) {
  const auto executor = co_await async::this_executor();
  const auto files = backup::open_file_store(executor, settings, cluster, {.attempts = 2});
  co_return co_await files->list_folders();
}

}  // namespace

Task<std::vector<api::ServerTest>> SetupCheck::test_servers() {
  const auto& settings = parts_.settings;
  const auto& cluster = settings.clusters.front().name;
  std::vector<Task<api::ServerTest>> tests;
  if (auto* const heartbeat = parts_.notifications.heartbeat())
    tests.push_back(test_server("heartbeat", heartbeat->beat()));
  if (settings.storage.type == store::StorageType::kPostgres && parts_.history.keeps_metrics())
    tests.push_back(test_server("postgres", read_history(parts_.history, cluster)));
  if (auto* const queue = parts_.notifications.shared_queue())
    tests.push_back(test_server("redis", queue->redis().counts()));
  if (!settings.backup.s3.bucket.empty())
    tests.push_back(test_server("bucket", list_bucket(settings.backup, cluster)));
  return async::when_all(std::move(tests));
}

api::SetupFacts SetupCheck::facts() const {
  const auto& backups = parts_.settings.backup;
  const auto& routing = parts_.settings.alerts.routing;
  api::SetupFacts facts{.file = parts_.config_file,
                        .pid = os::process_id(),
                        .uses_proxy = !net::proxy_variable().empty(),
                        .has_backup_location = backups.is_configured(),
                        .schedules_backups = backups.interval.count() > 0,
                        .verifies_backups = backups.verify.enabled,
                        .has_routes = !routing.routes.empty() || !routing.inhibit_rules.empty(),
                        .unmet_routes = unmet_routes(parts_.settings)};
  for (const auto& digest : parts_.digests) facts.digests.insert(digest.sha256);
  return facts;
}

Task<Result<std::vector<FeaturePermission>>> SetupCheck::permissions(std::string cluster) {
  const auto options = parts_.access.connection_options(cluster);
  if (!options) co_return options.error();
  const auto& configured =
      *std::ranges::find(parts_.settings.clusters, cluster, &ClusterSettings::name);
  auto enabled = enabled_features(parts_.settings, configured);
  const auto executor = co_await async::this_executor();
  const auto [endpoint, member] = member_to_test(*options, parts_.clusters.view(cluster));
  etcd::EndpointConnectionOptions to_member{endpoint, options->tls, options->dial_timeout, nullptr};
  // etcd rejects some of these calls on purpose, which must not look like a client's problem.
  if (auto* const monitor = parts_.clusters.find(cluster); monitor != nullptr && !member.none())
    to_member.observer = monitor->own_load_observer(member);
  etcd::EndpointConnection link(executor, parts_.resolver, std::move(to_member), Logger{});
  std::vector<FeaturePermission> features;
  co_await async::with_cleanup(test_features(link, std::move(enabled), features), link.close());
  co_return features;
}

}  // namespace etcdmon::app
