#include "membership/confirm_down.hpp"

#include <chrono>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/when_all.hpp"
#include "membership/contact.hpp"
#include "net/http_get_client.hpp"

namespace etcdmon::membership {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr auto kInterval = 400ms;
constexpr auto kPageTimeout = 2s;
constexpr auto kReportWaitAfter = 3s;
constexpr auto kPatience = 30s;
// Without a report of the leader: the members may be about to elect one.
constexpr auto kElectionPatience = 15s;
constexpr auto kLeaderPatience = 5s;

struct Page {
  std::string url{};
  std::unique_ptr<net::HttpGetClient> client{};
};

/// A member that answers.
struct Reporter {
  const etcd::MemberState* member = nullptr;
  std::vector<Page> pages{};  ///< that may be its /metrics
  std::optional<PeerReport> report{};
  std::string error{};  ///< why there is no report
};

Task<Result<PeerReport>> read_report(const ConfirmDownOptions& options, Page& page, MemberId from,
                                     MemberId silent) {
  if (!page.client) {
    auto url = net::parse_http_url(page.url);
    if (!url) co_return url.error();
    page.client = std::make_unique<net::HttpGetClient>(
        options.resolver, net::HttpGetClientOptions{.url = *std::move(url), .tls = options.tls});
  }
  const auto answer = co_await page.client->get(steady_clock::now() + kPageTimeout);
  if (!answer) co_return answer.error();
  if (answer->status != 200)
    co_return Error{ErrorCode::kUnavailable, fmt::format("HTTP {}", answer->status)};
  const auto report = parse_peer_report(answer->body, from, silent);
  if (!report) co_return Error{ErrorCode::kUnavailable, "not the metrics of this member"};
  co_return *report;
}

Task<> ask(const ConfirmDownOptions& options, Reporter& reporter, MemberId silent) {
  reporter.report.reset();
  reporter.error.clear();
  for (auto& page : reporter.pages) {
    const auto report = co_await read_report(options, page, reporter.member->id, silent);
    if (report) {
      reporter.report = *report;
      // The next request begins with it.
      std::swap(page, reporter.pages.front());
      co_return;
    }
    reporter.error += fmt::format("{}{}: {}", reporter.error.empty() ? "" : "; ", page.url,
                                  report.error().message);
  }
}

std::vector<Reporter> reporters_in(const etcd::ClusterState& state, MemberId silent,
                                   const ConfirmDownOptions& options) {
  std::vector<Reporter> reporters;
  for (const auto& member : state.members) {
    if (!member.up || member.id == silent) continue;
    auto& reporter = reporters.emplace_back();
    reporter.member = &member;
    reporter.pages.push_back({.url = member.endpoint + "/metrics"});
    auto other = options.metrics_url ? options.metrics_url(member) : std::string();
    if (!other.empty()) reporter.pages.push_back({.url = std::move(other)});
  }
  return reporters;
}

std::string title_of(const etcd::ClusterState& state, MemberId id) {
  const auto* const member = state.find(id);
  return member == nullptr ? to_hex(id) : member->title();
}

std::string place_of(const etcd::MemberState& member) {
  if (member.client_urls.empty()) return "its client URL, which is missing from the member list";
  return fmt::format("{}", fmt::join(member.client_urls, ","));
}

Error works(const etcd::ClusterState& state, const etcd::MemberState& silent, MemberId receiver) {
  return Error{ErrorCode::kFailedPrecondition,
               fmt::format("{} is running: {} receives messages from it. It is only unreachable "
                           "from this machine, at {}. Fix that address or the network, or run the "
                           "command on a machine that can reach all members",
                           silent.title(), title_of(state, receiver), place_of(silent))};
}

Error unknown(const etcd::ClusterState& state, const etcd::MemberState& silent,
              const std::vector<Reporter>& reporters, const ContactHistory& history) {
  std::string why = "the other members do not agree";
  std::string remedy = "run the command again";
  if (!history.has_leader()) {
    why = "only the leader can tell, and it is unreachable from this machine";
    remedy = "run the command on a machine that can reach the leader";
    for (const auto& reporter : reporters) {
      if (reporter.error.empty() || state.leader() != reporter.member) continue;
      why = fmt::format("only the leader, {}, can tell, and its metrics cannot be read ({})",
                        reporter.member->title(), reporter.error);
      remedy = "pass the metrics URL, such as --metrics-url=http://{host}:2381/metrics";
    }
  }
  return Error{
      ErrorCode::kFailedPrecondition,
      fmt::format(
          "{} is unreachable from this machine at {}, but may be running: {}. To be certain, "
          "{}. If its machine is permanently lost, add --assume-down",
          silent.title(), place_of(silent), why, remedy)};
}

std::string describe_wait(const etcd::ClusterState& state, const etcd::MemberState& silent,
                          const ContactHistory& history) {
  const auto connected = history.connected_to();
  if (!history.has_leader())
    return fmt::format("waiting for the leader to report on {}", silent.title());
  if (connected.none())
    return fmt::format("waiting for the other members to report on {}", silent.title());
  return fmt::format(
      "{} still has connections to {}: waiting at least 10 s to confirm that they carry no traffic",
      title_of(state, connected), silent.title());
}

}  // namespace

Task<Result<void>> confirm_down(etcd::ClusterState state, MemberId silent,
                                ConfirmDownOptions options) {
  const auto* const member = state.find(silent);
  if (member == nullptr) co_return Result<void>{};
  auto reporters = reporters_in(state, silent, options);
  ContactHistory history(reporters.size());
  const auto begun = steady_clock::now();
  bool reported = false;
  while (true) {
    std::vector<Task<>> requests;
    for (auto& reporter : reporters) requests.push_back(ask(options, reporter, silent));
    co_await async::when_all(std::move(requests));
    std::vector<PeerReport> reports;
    for (const auto& reporter : reporters)
      if (reporter.report) reports.push_back(*reporter.report);
    const auto now = steady_clock::now();
    history.add(reports, now);
    const auto contact = history.contact();
    if (contact == Contact::kDown) co_return Result<void>{};
    if (contact == Contact::kWorks) co_return works(state, *member, history.receiver());
    const auto limit = history.has_leader()        ? kPatience
                       : state.leader() == nullptr ? kElectionPatience
                                                   : kLeaderPatience;
    if (now - begun >= limit) break;
    if (options.on_wait && !reported && now - begun >= kReportWaitAfter) {
      reported = true;
      options.on_wait(describe_wait(state, *member, history));
    }
    if (options.should_stop && options.should_stop())
      co_return Error{ErrorCode::kCancelled, "stopped"};
    co_await async::sleep_for(kInterval);
  }
  if (options.assume_down) co_return Result<void>{};
  co_return unknown(state, *member, reporters, history);
}

}  // namespace etcdmon::membership
