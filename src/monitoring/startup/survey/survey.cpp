#include "startup/survey/survey.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "async/run_on.hpp"
#include "async/when_all.hpp"
#include "collect/peer_port.hpp"
#include "startup/census.hpp"
#include "startup/subject.hpp"
#include "startup/survey/sources.hpp"

namespace etcdmon::startup {

namespace {

class Survey {
 public:
  Survey(Executor executor, SurveyOptions options)
      : executor_(std::move(executor)), resolver_(executor_), options_(std::move(options)) {}

  Task<StartFacts> run() {
    for (const auto& endpoint : options_.connection.endpoints) {
      if (sites_.size() == kMostSites) break;
      sites_.push_back({.host = endpoint.host, .named_as = endpoint.url()});
      sites_.back().client.url = endpoint.url();
    }
    if (!sites_.empty()) first_endpoint_ = sites_.front().client.url;
    co_await for_sites_from(0, &Survey::ask_ports);
    std::vector<ClientAnswer> unanswered;
    for (auto& site : sites_) {
      if (!options_.are_endpoints_named)
        site.named_as.clear();
      else if (site.client.port != PortState::kAnswers)
        unanswered.push_back(site.client);
    }
    co_await find_distribution();
    for (const auto& host : options_.hosts) sites_.push_back({.host = host, .named_as = host});
    attribute_endpoints(sites_, options_.known.members, run_by_->containers != nullptr);
    // Only its host tells who a site is that does not answer, so the lists are compared afterwards.
    std::size_t done = 0;
    do {
      const auto first = std::exchange(done, sites_.size());
      co_await for_sites_from(first, &Survey::read);
      co_await for_sites_from(0, &Survey::ask_ports);
    } while (add_listed_members(sites_, options_.known.members));
    co_await for_sites_from(0, &Survey::ask_ports);
    for (const auto& site : sites_)
      if (site.client.has_quorum) served_.emplace_back(site.client.cluster, site.client.revision);
    co_await for_sites_from(0, &Survey::compare_revision);
    mark_duplicates(sites_);
    std::ranges::stable_sort(sites_, {}, &Site::host);
    co_return StartFacts{.sites = std::move(sites_),
                         .run_by = run_by_,
                         .was_asked = true,
                         .first_endpoint = first_endpoint_,
                         .known = options_.known,
                         .now = SystemClock().now().wall,
                         .unanswered = std::move(unanswered)};
  }

  Task<bool> is_refused() {
    std::string error;
    const auto port =
        co_await try_connection(resolver_, options_.connection.endpoints.front(), error);
    co_return port == PortState::kRefuses;
  }

 private:
  Task<> for_sites_from(std::size_t first, Task<> (Survey::*work)(Site&)) {
    std::vector<Task<>> running;
    for (auto& site : std::span(sites_).subspan(first)) running.push_back((this->*work)(site));
    co_await async::when_all(std::move(running));
  }

  Task<> ask_ports(Site& site) {
    co_await ask_client(site);
    co_await ask_peer(site);
  }

  Task<> ask_client(Site& site) {
    std::vector<ClientUrl> urls;
    if (!site.client.url.empty()) urls.push_back({site.client.url, site.client.is_guess});
    if (is_attributed_)
      for (auto& each : client_urls_of(site, sites_, first_endpoint_))
        urls.push_back(std::move(each));
    for (const auto& each : urls) {
      if (site.client.port == PortState::kAnswers) break;
      if (!asked_.insert(each.url + " of " + site.host + site.peer_url).second) continue;
      if (each.url == site.client.url && !site.client.error.empty() &&
          each.is_guess == site.client.is_guess)
        continue;
      auto answer = co_await ask_client_port(executor_, resolver_, options_, each.url);
      answer.is_guess = each.is_guess;
      const bool says_more = answer.port > site.client.port || site.client.error.empty();
      if (says_more && !is_of_another(site, answer)) site.client = std::move(answer);
    }
  }

  // Where we have only guessed, another member or another cluster may listen.
  static bool is_of_another(const Site& site, const ClientAnswer& answer) {
    const auto own = std::ranges::find(answer.members, answer.member, &model::MemberEntry::id);
    if (!answer.is_guess || own == answer.members.end() || site.peer_url.empty()) return false;
    return std::ranges::none_of(own->peer_urls, [&site](const std::string& url) {
      return port_in(url) == port_in(site.peer_url) &&
             (host_in(url) == host_in(site.peer_url) || is_loopback_host(host_in(url)));
    });
  }

  // etcd may log a request to its peer port, so a member that works is not asked there.
  Task<> ask_peer(Site& site) {
    auto url = Subject(site, *run_by_).peer_url();
    if (url.empty()) url = collect::guess_peer_url(site.client.url);
    const bool is_elsewhere = net::is_loopback(host_in(url)) && !net::is_loopback(site.host);
    if (site.client.has_quorum || url.empty() || is_elsewhere || site.is_only_address ||
        !asked_.insert(url + " of " + site.host).second)
      co_return;
    // Settings that were copied from another member lead to that one.
    const auto owner = std::ranges::find(sites_, url, &Site::peer_url);
    if (owner != sites_.end() && &*owner != &site) co_return;
    auto answer = co_await ask_peer_port(resolver_, options_.tls, url);
    if (answer.port != PortState::kUnknown || site.peer.port == PortState::kUnknown)
      site.peer = std::move(answer);
  }

  // A linearizable read has every write that another member has served before.
  Task<> compare_revision(Site& site) {
    std::int64_t highest = 0;
    for (const auto& [cluster, revision] : served_)
      if (cluster == site.client.cluster) highest = std::max(highest, revision);
    if (!site.client.has_quorum || site.client.revision >= highest) co_return;
    auto answer = co_await ask_client_port(executor_, resolver_, options_, site.client.url);
    if (!answer.has_quorum || answer.member != site.client.member) co_return;
    if (answer.keys && answer.revision < highest) answer.missed_revision = highest;
    site.client = std::move(answer);
  }

  Task<> read(Site& site) {
    if (site.is_only_address) co_return;
    auto report = co_await read_host(*run_by_, site, options_);
    if (run_by_->has_shell && !is_report_of(site, report))
      report = {.unread = {"its host: the service there is another etcd; set ETCD_SERVICE"}};
    const bool may_have_moved = !report.is_complete && run_by_->has_shell &&
                                !site.peer_url.empty() && site.name != site.host &&
                                is_host_name(site.name) && !options_.is_local_only;
    if (may_have_moved) co_await ask_client(site);
    if (may_have_moved && site.client.port == PortState::kUnknown) {
      // A host with its name counts only if it has the same peer URL.
      Site by_name{.host = site.name, .name = site.name, .peer_url = site.peer_url};
      by_name.report = co_await read_host(*run_by_, by_name, options_);
      if (Subject(by_name, *run_by_).next_setting("initial-advertise-peer-urls") == site.peer_url) {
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
      std::string name(host_in(members.front().peer_urls.front()));
      if (name.find_first_of(".:") != std::string::npos) continue;
      const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(3);
      const auto addresses = co_await resolver_.resolve(std::move(name), 0, deadline);
      co_return !addresses;
    }
    co_return false;
  }

  Task<> find_distribution() {
    is_attributed_ = true;
    for (const auto& name : {options_.distribution, options_.known.distribution})
      if (run_by_->name.empty()) run_by_ = &distribution::find(name);
    for (const auto& site : sites_) {
      const auto& members = member_list_of(site);
      const auto url = members.empty() || members.front().peer_urls.empty()
                           ? site.client.url
                           : members.front().peer_urls.front();
      if (run_by_->name.empty()) run_by_ = &distribution::find_by_peer_url(url);
    }
    if (!run_by_->name.empty()) co_return;
    const bool is_published = co_await is_published_container();
    if (is_published) run_by_ = &distribution::find("docker");
  }

  Executor executor_;
  net::Resolver resolver_;
  SurveyOptions options_;
  const distribution::Distribution* run_by_ = &distribution::unknown();
  std::string first_endpoint_;
  bool is_attributed_ = false;  ///< the endpoints have been asked, so other URLs may be tried
  std::vector<Site> sites_;
  std::set<std::string> asked_;
  std::vector<std::pair<ClusterId, std::int64_t>> served_;  ///< revisions, through a quorum
};

// Never destroyed: a name may still be being resolved when the process ends.
struct RunningSurvey {
  explicit RunningSurvey(SurveyOptions options) : survey(loop.get_executor(), std::move(options)) {}

  Loop loop{1};
  Survey survey;
};

}  // namespace

StartFacts survey_cluster(SurveyOptions options) {
  auto& running = *new RunningSurvey(std::move(options));
  return run_on(running.loop, running.survey.run());
}

std::vector<std::string> find_other_members(SurveyOptions options) {
  if (options.connection.endpoints.empty()) return {};
  options.is_local_only = true;
  auto& probe = *new RunningSurvey(options);
  if (!run_on(probe.loop, probe.survey.is_refused())) return {};
  std::vector<std::string> urls;
  for (const auto& site : survey_cluster(std::move(options)).sites)
    if (site.client.port == PortState::kAnswers) urls.push_back(site.client.url);
  return urls;
}

}  // namespace etcdmon::startup
