#include "cli/status/hosts/check_hosts.hpp"

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "app/cluster_options.hpp"
#include "app/invocations.hpp"
#include "async/run_on.hpp"
#include "async/when_all.hpp"
#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "cli/output/start_text.hpp"
#include "cli/output/style.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "collect/peer_port.hpp"
#include "etcdlog/start/finding_json.hpp"
#include "etcdlog/start/site_list.hpp"
#include "etcdlog/start/situation.hpp"
#include "os/terminal.hpp"

namespace etcdmon::cli {

namespace {

using etcdlog::Site;
using nlohmann::json;

/// Collects the sites of one cluster in rounds, since each site may name others.
class SiteSurvey {
 public:
  SiteSurvey(Executor executor, const app::ClusterSettings& cluster,
             etcd::ClusterConnectionOptions connection, const HostsRequest& request)
      : executor_(std::move(executor)),
        resolver_(executor_),
        cluster_(cluster),
        connection_(std::move(connection)),
        request_(request) {}

  Task<etcdlog::StartFacts> run() {
    for (const auto& endpoint : connection_.endpoints) {
      if (sites_.size() == etcdlog::kMostSites) break;
      sites_.push_back({.host = endpoint.host});
      sites_.back().client.url = endpoint.url();
    }
    co_await for_sites_from(0, &SiteSurvey::ask_ports);
    run_by_ = &find_distribution();
    if (run_by_->name.empty()) {
      const bool is_published = co_await is_published_container();
      if (is_published) run_by_ = &distribution::find("docker");
    }
    for (const auto& host : request_.hosts) sites_.push_back({.host = host});
    etcdlog::attribute_endpoints(sites_, run_by_->containers != nullptr);
    // Only its host tells who a site is that does not answer, so the lists are compared afterwards.
    if (sites_.empty()) add_listed();
    for (std::size_t done = 0; done < sites_.size(); add_listed()) {
      const auto first = std::exchange(done, sites_.size());
      co_await for_sites_from(first, &SiteSurvey::read);
    }
    co_await for_sites_from(0, &SiteSurvey::ask_ports);
    std::ranges::stable_sort(sites_, {}, &Site::host);
    co_return etcdlog::StartFacts{.sites = std::move(sites_), .run_by = run_by_, .was_asked = true};
  }

 private:
  void add_listed() { etcdlog::add_listed_members(sites_, cluster_.known.members); }

  Task<> for_sites_from(std::size_t first, Task<> (SiteSurvey::*work)(Site&)) {
    std::vector<Task<>> running;
    for (auto& site : std::span(sites_).subspan(first)) running.push_back((this->*work)(site));
    co_await async::when_all(std::move(running));
  }

  // etcd may log a request to its peer port, so a member that works is not asked there.
  Task<> ask_ports(Site& site) {
    if (!site.client.url.empty() && asked_.insert(site.client.url).second)
      site.client = co_await ask_client_port(executor_, resolver_, connection_, site.client.url);
    auto url = etcdlog::Subject(site, *run_by_).peer_url();
    const bool is_guess = url.empty();
    if (is_guess) url = collect::guess_peer_url(site.client.url);
    const bool is_elsewhere =
        net::is_loopback(etcdlog::host_in(url)) && !net::is_loopback(site.host);
    if (site.client.has_quorum || url.empty() || is_elsewhere ||
        !asked_.insert(url + " of " + site.host).second)
      co_return;
    // Settings that were copied from another member lead to that one.
    const auto* const other = owner_of(url);
    if (other != nullptr && other != &site) co_return;
    auto answer = co_await ask_peer_port(resolver_, cluster_.tls, url);
    if (answer.port != etcdlog::PortState::kUnknown ||
        site.peer.port == etcdlog::PortState::kUnknown)
      site.peer = std::move(answer);
  }

  const Site* owner_of(const std::string& peer_url) const {
    const auto found = std::ranges::find(sites_, peer_url, &Site::peer_url);
    return found == sites_.end() ? nullptr : &*found;
  }

  Task<> read(Site& site) {
    distribution::Member member{site.name, site.host};
    auto report = co_await read_host(*run_by_, member, request_);
    const bool may_be_another = site.client.port == etcdlog::PortState::kAnswers ||
                                std::ranges::count(sites_, site.host, &Site::host) > 1;
    if (may_be_another && run_by_->has_shell && !etcdlog::is_report_of(site, report))
      report = {.unread = {"its host: the service there is another etcd; set ETCD_SERVICE"}};
    if (!report.is_complete && run_by_->has_shell && !site.peer_url.empty() &&
        site.name != site.host && etcdlog::is_host_name(site.name) &&
        site.client.port == etcdlog::PortState::kUnknown) {
      // Its address may have changed. A host with its name counts only if it has the same peer URL.
      member.host = site.name;
      Site by_name{.host = site.name};
      by_name.report = co_await read_host(*run_by_, member, request_);
      if (etcdlog::Subject(by_name, *run_by_).peer_url() == site.peer_url) {
        site.host = site.name;
        report = std::move(by_name.report);
      }
    }
    site.report = std::move(report);
  }

  // A member answers on this machine, under a name that exists only inside the containers.
  Task<bool> is_published_container() {
    for (const auto& site : sites_) {
      const auto& members = site.client.members;
      if (!net::is_loopback(site.host) || members.empty() || members.front().peer_urls.empty())
        continue;
      std::string name(etcdlog::host_in(members.front().peer_urls.front()));
      if (name.find_first_of(".:") != std::string::npos) continue;
      const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(3);
      const auto addresses = co_await resolver_.resolve(std::move(name), 0, deadline);
      co_return !addresses;
    }
    co_return false;
  }

  const distribution::Distribution& find_distribution() const {
    for (const auto& name : {cluster_.distribution, cluster_.known.distribution})
      if (!name.empty()) return distribution::find(name);
    for (const auto& site : sites_) {
      const auto& members = site.client.members.empty() ? site.peer.members : site.client.members;
      const auto url = members.empty() || members.front().peer_urls.empty()
                           ? site.client.url
                           : members.front().peer_urls.front();
      if (const auto& found = distribution::find_by_peer_url(url); !found.name.empty())
        return found;
    }
    return distribution::unknown();
  }

  Executor executor_;
  net::Resolver resolver_;
  const app::ClusterSettings& cluster_;
  etcd::ClusterConnectionOptions connection_;
  const HostsRequest& request_;
  const distribution::Distribution* run_by_ = &distribution::unknown();
  std::vector<Site> sites_;
  std::set<std::string> asked_;
};

std::string without_endpoints(std::string flags) {
  if (const auto begin = flags.find(" --endpoints="); begin != std::string::npos)
    flags.erase(begin, flags.find(" --", begin + 1) - begin);
  return flags;
}

// Flags for a cluster are accepted only if the configuration has just one.
etcdlog::OwnCommands commands_like(const StartUp& start, const app::ClusterSettings& cluster,
                                   const HostsRequest& request) {
  std::error_code unknown;
  const auto usual = app::invocations_of(start.request, start.loaded,
                                         {std::filesystem::current_path(unknown).string()});
  const bool is_only = start.loaded.settings.clusters.size() == 1;
  const auto run = [usual, is_only, name = cluster.name](std::string_view command,
                                                         std::span<const std::string> endpoints) {
    auto invocations = std::make_shared<alert::Invocations>(usual);
    for (auto* const each : {&invocations->cluster, &invocations->ctl}) {
      if (is_only && !endpoints.empty())
        each->flags = without_endpoints(each->flags) +
                      " --endpoints=" + shell_word(fmt::to_string(fmt::join(endpoints, ",")));
    }
    auto line =
        alert::own_command({.cluster = name, .invocations = std::move(invocations)}, command);
    for (const auto* const flag : {" --cluster=", " --cluster-name="}) {
      const auto at = line.rfind(flag + shell_word(name));
      if (is_only && name == app::ClusterSettings().name && at != std::string::npos)
        line.erase(at, std::string_view(flag).size() + name.size());
    }
    return line;
  };
  return {run, request.run_with};
}

Exit exit_of_diagnosis(const etcdlog::StartDiagnosis& diagnosis) {
  const bool knows_nothing =
      std::ranges::all_of(
          diagnosis.sites,
          [](const auto& site) { return site.progress == etcdlog::Progress::kUnknown; }) &&
      std::ranges::all_of(diagnosis.findings, [](const auto& finding) {
        return finding.cause == etcdlog::kUnknownCause;
      });
  if (knows_nothing) return Exit::kUnknown;
  return diagnosis.findings.empty() ? Exit::kOk : Exit::kFailed;
}

std::string hosts_text(const std::string& cluster, const etcdlog::StartDiagnosis& diagnosis,
                       const std::string& again) {
  const auto serving = std::ranges::count(diagnosis.sites, etcdlog::Progress::kServing,
                                          &etcdlog::SiteSummary::progress);
  auto text =
      diagnosis.sites.size() == 1
          ? fmt::format("{}: its only member is {}serving.\n", cluster, serving == 1 ? "" : "not ")
          : fmt::format("{}: {} of {} members {} serving.\n", cluster, serving,
                        diagnosis.sites.size(), serving == 1 ? "is" : "are");
  std::vector<std::vector<std::string>> rows;
  for (const auto& site : diagnosis.sites) {
    rows.push_back({"", site.name, site.host == site.name ? "" : site.host,
                    std::string(name_of(site.progress)),
                    site.unread.empty()
                        ? ""
                        : fmt::format("could not read {}", fmt::join(site.unread, "; "))});
  }
  text += columns(std::move(rows));
  for (const auto& finding : diagnosis.findings) text += start_finding_text(finding);
  if (std::ranges::all_of(diagnosis.sites, [](const auto& site) { return !site.unread.empty(); }))
    text +=
        "\nHosts are read with ssh, as root or with sudo; --run-with names another program. For "
        "containers, add\n"
        "--distribution=statefulset or docker, and --host with the name of a pod or service.\n";
  return text + fmt::format("\n{}:\n  {}\n",
                            diagnosis.findings.empty()
                                ? "No member has trouble starting. For the health of the cluster"
                                : "Afterwards, check the cluster",
                            again);
}

json hosts_json(const std::string& cluster, const etcdlog::StartDiagnosis& diagnosis) {
  json members = json::array();
  for (const auto& site : diagnosis.sites)
    members.push_back({{"name", site.name},
                       {"host", site.host},
                       {"state", name_of(site.progress)},
                       {"not_read", site.unread}});
  return {{"cluster", cluster},
          {"members", std::move(members)},
          {"findings", json::parse(etcdlog::to_json(std::span(diagnosis.findings)))}};
}

Result<etcdlog::StartFacts> collect_start_facts(const app::ClusterSettings& cluster,
                                                const HostsRequest& request) {
  ETCDMON_TRY(auto connection, root_connection(cluster));
  // Never destroyed: a name may still be being resolved when the process ends.
  auto& loop = *new Loop(1);
  auto& survey = *new SiteSurvey(loop.get_executor(), cluster, std::move(connection), request);
  auto facts = run_on(loop, survey.run());
  if (facts.sites.empty())
    return usage_error(
        "no member of {} answers, so its containers are unknown; name one with --host",
        cluster.name);
  return facts;
}

}  // namespace

Result<Exit> check_hosts(const app::Settings& settings, const StartUp& start,
                         const HostsRequest& request) {
  auto exit = Exit::kOk;
  json all = json::array();
  for (const auto& cluster : settings.clusters) {
    if (os::is_terminal(os::kStderr))
      fmt::print(stderr, "Asking the members of {} and reading their hosts...\n", cluster.name);
    ETCDMON_TRY(auto facts, collect_start_facts(cluster, request));
    facts.commands = commands_like(start, cluster, request);
    const auto diagnosis = etcdlog::diagnose_start(facts);
    exit = std::max(exit, exit_of_diagnosis(diagnosis));
    if (request.is_json)
      all.push_back(hosts_json(cluster.name, diagnosis));
    else
      fmt::print("{}", hosts_text(cluster.name, diagnosis, facts.commands.run("check", {})));
  }
  if (request.is_json)
    fmt::print(
        "{}\n",
        (all.size() == 1 ? all[0] : all).dump(2, ' ', false, json::error_handler_t::replace));
  return exit;
}

}  // namespace etcdmon::cli
