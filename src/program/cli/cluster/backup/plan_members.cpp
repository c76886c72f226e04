#include <algorithm>
#include <chrono>
#include <filesystem>

#include <nlohmann/json.hpp>

#include "app/invocations.hpp"
#include "async/run_on.hpp"
#include "base/shell_word.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/status/check.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/inspection.hpp"
#include "cli/target/monitor_client.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

namespace {

// With authentication, a member without a quorum may answer nothing, since a login needs one.
std::optional<backup::Survivor> find_survivor(Loop& loop, const model::ClusterViewPtr& view) {
  if (!backup::lacks_quorum(view->assessment)) return std::nullopt;
  if (auto survivor = backup::responding_survivor(*view)) return survivor;
  net::Resolver resolver(loop.get_executor());
  for (const auto& server : run_on(loop, find_silent_servers(resolver, view)))
    if (server.accepts_connections) return backup::Survivor{server.name};
  return std::nullopt;
}

// The members as the running monitor last saw them; none if it does not answer.
std::vector<model::MemberEntry> ask_monitor(const StartUp& start, const std::string& cluster) {
  // Without the flags of this command: its certificates are for etcd.
  const auto client =
      MonitorClient::from({}, {.settings = start.loaded.settings}, start.request.environment);
  if (!client) return {};
  const auto page =
      client->get<openapi::Members>("/api/v1/cluster/members?cluster=" + url_escape(cluster));
  if (!page) return {};
  std::vector<model::MemberEntry> members;
  for (const auto& member : page->members) {
    model::MemberEntry entry{.name = member.name,
                             .peer_urls = member.peer_urls,
                             .client_urls = member.client_urls,
                             .learner = member.role == "learner"};
    if (!entry.peer_urls.empty()) members.push_back(std::move(entry));
  }
  return members;
}

}  // namespace

alert::Invocations invocations_like(const StartUp& start) {
  std::error_code unknown;
  return app::invocations_of(start.request, start.loaded,
                             {.directory = std::filesystem::current_path(unknown).string()});
}

LiveLog ask_about_log(const BackupRequest& request, const std::string& cluster) {
  const auto& start = *request.start_up;
  // The monitor's own child processes read their configuration from standard input.
  const auto file = invocations_like(start).config_file;
  if (file.empty() || file == "/dev/stdin" || !request.settings.backup.logs_changes()) return {};
  const auto client =
      MonitorClient::from({.timeout = std::chrono::seconds(3)}, {.settings = start.loaded.settings},
                          start.request.environment);
  if (!client) return {};
  const auto page = client->get<openapi::Backups>("/api/v1/backups?cluster=" + url_escape(cluster));
  const auto& place = request.settings.backup;
  // The default address may be that of a monitor with other backups.
  if (!page || page->location.find(place.directory + place.s3.bucket) == std::string::npos)
    return {};
  const auto& log = page->changes;
  LiveLog live;
  if (log.lag_seconds)
    live.lag = std::chrono::round<Duration>(std::chrono::duration<double>(*log.lag_seconds));
  if (log.state != "stalled") return live;
  const auto received = log.revision.value_or(0);
  live.stall = {log.why, received > log.stored_revision.value_or(0) ? received : 0};
  return live;
}

backup::CurrentMembers find_members(backup::Job& job, const BackupRequest& request,
                                    const app::ClusterSettings& cluster) {
  std::vector<std::string> warnings;
  const auto view = inspect_cluster(request.settings, as_root(cluster), job.stop(), warnings);
  auto current =
      backup::current_members(view ? view->get() : nullptr, cluster.known, cluster.distribution);
  if (view) current.survivor = find_survivor(job.loop(), *view);
  if (view) current.id = (*view)->observation.membership.cluster_id;
  if (current.id) job.identify(*current.id);
  current.wanted = request.plan.members;
  // The default address may be that of a monitor for other clusters.
  if (current.members.empty() && !invocations_like(*request.start_up).config_file.empty())
    current.members = ask_monitor(*request.start_up, cluster.name);
  return current;
}

backup::CheckAccess access_for_check(const StartUp& start, const app::ClusterSettings& cluster,
                                     const backup::CurrentMembers& current) {
  auto own = invocations_like(start);
  backup::CheckAccess access{.tls = cluster.tls,
                             .user = root_login(cluster).user,
                             .variables = std::move(own.cluster.secrets)};
  for (auto* const path : {&access.tls.ca_file, &access.tls.cert_file, &access.tls.key_file})
    if (!path->empty()) *path = std::filesystem::absolute(*path).string();
  if (const auto* const file = start.loaded.flags.last("password-file"))
    access.password_file = std::filesystem::absolute(*file).string();
  access.is_tls_proven =
      current.has_answer && std::ranges::any_of(cluster.endpoints, [](const std::string& url) {
        return url.starts_with("https://");
      });
  // A file that has only the bucket would send the check to this machine.
  if (own.config_file.empty() || (start.loaded.has_default_endpoint && !current.has_answer))
    return access;
  access.config_flags = to_text(own.cluster.flags);
  if (start.loaded.settings.clusters.size() > 1) access.cluster = cluster.name;
  access.endpoints = cluster.endpoints;
  return access;
}

std::optional<std::string> flags_for_monitor(const StartUp& start) {
  const auto own = invocations_like(start);
  if (own.config_file.empty()) return std::nullopt;
  // `alerts` has no flags for etcd, so it cannot read a file that is invalid without them.
  auto request = start.request;
  request.arguments = {"--config=" + own.config_file};
  if (!app::load_settings(request).issues.empty()) return to_text(own.api.flags);
  return " --config=" + shell_word(own.config_file);
}

}  // namespace etcdmon::cli
