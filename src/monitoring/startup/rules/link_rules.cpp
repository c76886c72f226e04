// Members that run, but cannot reach each other. Their data is fine, and a restart does not help.
#include <algorithm>
#include <map>
#include <tuple>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "model/texts.hpp"
#include "startup/fixes/data_fixes.hpp"
#include "startup/fixes/inquiries.hpp"
#include "startup/fixes/needs.hpp"
#include "startup/fixes/steps.hpp"
#include "startup/rules/rules.hpp"

namespace etcdmon::startup {

namespace {

using model::PeerFault;

/// A failed connection to a member. `from` is nullptr for one of this machine.
struct Link {
  const Subject* from = nullptr;
  const Subject* to = nullptr;  ///< nullptr: it is not among the sites
  std::string name{};           ///< of `to`
  std::string url{};
  PeerFault fault{};
  std::string quote{};
};

/// What one link says. Links with the same cause become one finding.
struct LinkCause {
  std::string_view cause;
  std::string_view headline;  ///< {} stands for the names of the members that are not reached
  Summary summary;
  Steps steps{};
  std::string outcome{};
};

LinkCause cause_of(PeerFault fault) {
  const auto& [cause, headline, remedy] = model::text_of(fault);
  return {cause, headline, fmt::format("Keep all data. {}", remedy)};
}

std::string name_at(const Subject& from, const std::string& url) {
  for (const auto& peer : from.initial_cluster())
    if (peer.url == url || peer.url.ends_with("//" + url) || host_in(peer.url) == url)
      return peer.name;
  return url.empty() ? "another member" : std::string(host_in(url));
}

// An error from before the other side's present start concerns a problem that may be solved.
bool is_outdated(const LinkError& error, const Subject* to) {
  return to != nullptr && to->is_running() && error.at && to->start().has_beginning &&
         to->start().first && *error.at < *to->start().first;
}

const Subject* target_of(const Situation& situation, const LinkError& error) {
  for (const auto& subject : situation.subjects())
    if (!error.peer.none() && subject.id() == error.peer) return &subject;
  return situation.at_peer_url(error.url);
}

std::vector<Link> find_links(const Situation& situation, const Subjects& open) {
  const auto is_open = [&open](const Subject* subject) {
    return std::ranges::count(open, subject) > 0;
  };
  std::vector<Link> links;
  for (const auto& from : situation.subjects()) {
    for (const auto& error : from.start().links) {
      const auto* const to = target_of(situation, error);
      const bool is_incoming =
          error.peer.none() && port_in(error.url).empty() && error.fault != PeerFault::kNoSuchHost;
      const bool is_peer = to != nullptr || name_at(from, error.url) != host_in(error.url);
      if (to == &from || (is_incoming && !is_peer) || is_outdated(error, to) ||
          !(is_open(&from) || is_open(to)))
        continue;
      // A member that fails to join tries once, like this program when it asks the peer ports.
      if (error.is_of_visitor && (to == nullptr || !to->start().has_failed())) continue;
      if (from.progress() == Progress::kDown && !is_open(&from)) continue;
      const auto url = is_incoming && to != nullptr ? to->peer_url() : error.url;
      links.push_back({&from, to, to != nullptr ? to->name() : name_at(from, error.url), url,
                       error.fault, error.quote});
    }
    if (!is_open(&from)) continue;
    for (const auto& error : from.site().peer.certificate_faults)
      links.push_back({nullptr, &from, from.name(), error.url, error.fault, error.quote});
    if (from.site().peer.has_wrong_scheme && from.site().peer.url == from.peer_url())
      links.push_back({nullptr, &from, from.name(), from.peer_url(), PeerFault::kWrongScheme,
                       "its peer port does not use the scheme of " + from.peer_url()});
  }
  std::ranges::stable_sort(links, {},
                           [](const Link& link) { return std::tie(link.fault, link.name); });
  return links;
}

FixStep step_at(const Link& link, std::string text) {
  return by_hand(link.to != nullptr
                     ? declare(Action::kChangeHost, *link.to, step_for(*link.to, std::move(text)))
                     : FixStep{.text = std::move(text)});
}

LinkCause unresolved_name(const Link& link) {
  const auto host = host_in(link.url);
  auto verdict = cause_of(link.fault);
  if (link.from->run_by().name == "statefulset") {
    verdict.steps.push_back(by_hand(
        {.text = "The Service in these names must exist, have clusterIP: None and "
                 "publishNotReadyAddresses: true, and be the serviceName of the StatefulSet. If it "
                 "is all that, check the cluster's DNS."}));
    return verdict;
  }
  const auto address =
      link.to == nullptr || link.to->site().host == host ? std::string() : link.to->site().host;
  verdict.steps.push_back(
      by_hand({.text = fmt::format("Add {} to DNS, or to /etc/hosts on every member{}.", host,
                                   address.empty() ? "" : ", with the address " + address)}));
  return verdict;
}

LinkCause wrong_scheme(const Link& link) {
  auto verdict = cause_of(link.fault);
  const auto listened = link.to == nullptr ? std::vector<std::string>()
                                           : split_urls(link.to->next_setting("listen-peer-urls"));
  const auto scheme = link.url.substr(0, link.url.find("://"));
  std::string corrected;
  for (const auto& url : listened)
    corrected +=
        (corrected.empty() ? "" : ",") + scheme + url.substr(std::min(url.find("://"), url.size()));
  if (listened.empty() || !scheme.starts_with("http")) {
    verdict.steps.push_back(step_at(
        link,
        fmt::format("Give --listen-peer-urls of {} the scheme of its peer URL, and restart it.",
                    link.name)));
    return verdict;
  }
  verdict.steps = change_settings({}, *link.to, {{"listen-peer-urls", corrected}}).steps;
  return verdict;
}

// The client port has another certificate, and does not answer before the cluster has formed.
FixStep show_certificate(const Link& link) {
  const auto host = host_in(link.url);
  const auto port = port_in(link.url);
  const auto address = fmt::format(fmt::runtime(contains(host, ":") ? "[{}]:{}" : "{}:{}"), host,
                                   port.empty() ? "2380" : port);
  return {.text = fmt::format("Look at the peer certificate of {}.", link.name),
          .command = fmt::format("openssl s_client -connect {} </dev/null 2>/dev/null | openssl "
                                 "x509 -noout -issuer -dates "
                                 "-ext subjectAltName,extendedKeyUsage",
                                 shell_word(address))};
}

LinkCause bad_certificate(const Situation& situation, const Link& link, std::string_view wanted) {
  auto verdict = cause_of(link.fault);
  if (!situation.was_asked() && !link.url.empty()) verdict.steps.push_back(show_certificate(link));
  const auto file = link.to == nullptr ? std::string() : link.to->setting("peer-cert-file");
  verdict.steps.push_back(
      step_at(link, fmt::format("Issue the peer certificate of {} ({}) again, {}.", link.name,
                                file.empty() ? "--peer-cert-file" : file, wanted)));
  if (link.to != nullptr && link.to->run_by().name == "kubeadm" &&
      link.fault == PeerFault::kExpired) {
    verdict.steps.back().command = "kubeadm certs renew all";
    verdict.steps.back().undo =
        "The renewal cannot be undone unless you copy /etc/kubernetes first.";
  }
  return verdict;
}

LinkCause unknown_authority(const Situation& situation, const Link& link) {
  // The others trust that certificate, so it is the member in trouble that has the wrong authority.
  if (link.to != nullptr && !link.to->is_in_trouble() && link.from != nullptr) {
    const auto file = link.from->setting("peer-trusted-ca-file");
    LinkCause verdict{"peer-ca-file-differs",
                      "A member does not trust the certificate authority of {}.",
                      "Give it the cluster's CA, and keep its data."};
    verdict.steps =
        change_host(
            {}, *link.from,
            step_for(*link.from, fmt::format("Copy the CA file of a working member to {} ({}).",
                                             link.from->name(),
                                             file.empty() ? "--peer-trusted-ca-file" : file)))
            .steps;
    return verdict;
  }
  return bad_certificate(situation, link,
                         "from the CA in --peer-trusted-ca-file of the other members");
}

bool listens_for_others(const Subject& subject, const std::string& url) {
  const auto listened = split_urls(subject.setting("listen-peer-urls"));
  // etcd's default is localhost, but an unknown value is not the default.
  if (listened.empty()) return subject.report().settings.empty() || is_loopback_host(host_in(url));
  return std::ranges::any_of(listened, [&url](const std::string& each) {
    return port_in(each) == port_in(url) &&
           (!is_loopback_host(host_in(each)) || is_loopback_host(host_in(url)));
  });
}

// Each member knows its own new URL.
Fix restore_at_new_addresses(const Situation& situation) {
  PeerList list;
  for (const auto& each : situation.subjects()) list.push_back({each.name(), each.peer_url()});
  return restore_newest(situation, situation.subjects().front(), list,
                        "The member list cannot be changed without a quorum. Follow these steps "
                        "only if the hosts cannot get their old addresses again.");
}

LinkCause outdated_url(const Situation& situation, const Subject& to) {
  std::vector<Fix> fixes{{"Correct the member list, and keep the data.",
                          {update_peer_url(situation, to, to.id(), to.peer_url())},
                          "If too many addresses have changed for a quorum, give the hosts their "
                          "old addresses again, or restore the cluster from a member's database."}};
  // A member that is down may be all that the quorum lacks.
  if (situation.was_asked() && !situation.with_database().empty() &&
      std::ranges::all_of(situation.subjects(), &Subject::is_running))
    fixes.push_back(restore_at_new_addresses(situation));
  auto fix = choose_fix(situation, std::move(fixes));
  return {"peer-url-outdated", "The member list has an old peer URL for {}.",
          std::move(fix.summary), std::move(fix.steps), std::move(fix.outcome)};
}

LinkCause closed_port(const Situation& situation, const Link& link) {
  const auto port = port_in(link.url).empty() ? "2380" : port_in(link.url);
  if (link.to == nullptr || !link.to->is_running()) {
    auto verdict = cause_of(link.fault);
    verdict.steps.push_back(
        by_hand({.text = fmt::format("Start {}. If it runs, open TCP port {} between the members.",
                                     link.name, port)}));
    const auto& members = link.from->site().client.members;
    if (members.size() == 2 && std::ranges::count(members, "", &model::MemberEntry::name) == 1) {
      verdict.steps.push_back(
          {.text = fmt::format("Only if it can never be started, restore {0} as a cluster of one "
                               "with its own data: `etcd-monitor backup restore-plan "
                               "--initial-cluster={0}={1}`",
                               link.from->name(), link.from->peer_url())});
    }
    if (!situation.was_asked()) verdict.steps.push_back(ask_members(situation));
    return verdict;
  }
  const auto& to = *link.to;
  const auto own = to.peer_url();
  const bool has_moved = contains(link.url, "://") && !own.empty() && own != link.url;
  if (has_moved && !to.id().none()) return outdated_url(situation, to);
  if (has_moved || (to.setting("listen-peer-urls").empty() && to.report().settings.empty())) {
    auto verdict = cause_of(link.fault);
    verdict.steps.push_back(ask_members(situation));
    return verdict;
  }
  if (!listens_for_others(to, link.url)) {
    const auto scheme = to.peer_url().starts_with("https") ? "https" : "http";
    const auto host = host_in(link.url);
    const auto url = std::ranges::count(to.report().addresses, host) > 0
                         ? to.peer_url()
                         : fmt::format("{}://0.0.0.0:{}", scheme, port);
    return {"listens-elsewhere",
            "--listen-peer-urls of {} does not include the address in the peer URL.",
            "Listen where the other members connect, and keep the data.",
            change_settings({}, to, {{"listen-peer-urls", url}}).steps};
  }
  return {"peer-port-blocked",
          "A firewall or the network blocks the peer port of {}, where etcd is listening.",
          "Open the port, and keep the data. No restart is needed.",
          {step_at(link, fmt::format("Allow TCP port {} to {} from all other members, in its "
                                     "firewall, security group or network policy.",
                                     port, link.name))}};
}

LinkCause judge(const Situation& situation, const Link& link) {
  using enum PeerFault;
  switch (link.fault) {
    case kNoSuchHost:
      return unresolved_name(link);
    case kWrongScheme:
      return wrong_scheme(link);
    case kExpired:
      return bad_certificate(situation, link, "from the same CA");
    case kWrongName:
      return bad_certificate(
          situation, link,
          fmt::format(
              "with {} and the address from which it connects among its subject alternative names",
              host_in(link.url)));
    case kUnknownAuthority:
      return unknown_authority(situation, link);
    case kWrongUsage:
      return bad_certificate(situation, link,
                             "with the extended key usages serverAuth and clientAuth");
    case kRefused:
    case kUnreachable:
      return closed_port(situation, link);
    default:
      break;
  }
  auto verdict = cause_of(link.fault);
  if (link.fault == kRejected)
    verdict.steps.push_back(link.to != nullptr && situation.was_asked()
                                ? read_log(situation, *link.to)
                                : ask_members(situation));
  return verdict;
}

void add_once(auto& items, const auto& item) {
  if (std::ranges::count(items, item) == 0) items.push_back(item);
}

}  // namespace

std::vector<StartFinding> find_link_causes(const Situation& situation, Subjects& open,
                                           const Subjects& explained) {
  std::vector<StartFinding> findings;
  std::map<std::string_view, std::string_view> headlines;
  std::vector<std::string> judged;
  Subjects settled;
  for (const auto& link : find_links(situation, open)) {
    // Only the first fault of each member counts. A rejection is the other side of such a fault.
    const bool follows =
        std::ranges::count(explained, link.to) > 0 || std::ranges::count(judged, link.name) > 0 ||
        (link.fault == PeerFault::kRejected && !(findings.empty() && explained.empty()));
    // Its host shows that it is down, hangs or is still loading, so the network is not the cause.
    const bool is_known_down = link.to != nullptr && link.to->progress() < Progress::kWaiting &&
                               link.to->report().is_complete;
    if (link.from != nullptr) settled.push_back(link.from);
    if (follows || (is_known_down && link.fault >= PeerFault::kRefused)) continue;
    // A member that is down for an unknown reason keeps a finding of its own.
    if (link.to != nullptr && (link.from == nullptr || link.to->is_running()))
      settled.push_back(link.to);
    judged.push_back(link.name);
    auto verdict = judge(situation, link);
    auto finding = std::ranges::find(findings, verdict.cause, &StartFinding::cause);
    if (finding == findings.end()) {
      findings.push_back(
          {.cause = verdict.cause,
           .fix = {.summary = std::move(verdict.summary), .outcome = std::move(verdict.outcome)}});
      finding = findings.end() - 1;
      headlines[verdict.cause] = verdict.headline;
    }
    finding->members.push_back(link.name);
    finding->evidence.push_back(link.from != nullptr
                                    ? link.from->quote(link.quote)
                                    : Evidence{fmt::format("{}: {}.", link.name, link.quote)});
    for (const auto& step : verdict.steps) add_once(finding->fix.steps, step);
    // A member that has given up does not retry.
    if (link.from != nullptr && link.from->progress() == Progress::kDown) {
      Steps start;
      add_restart(start, *link.from);
      for (auto& step : start) {
        std::erase(finding->fix.steps, step);
        finding->fix.steps.push_back(std::move(step));
      }
    }
  }
  for (auto& finding : findings) {
    finding.headline =
        fmt::format(fmt::runtime(headlines[finding.cause]), model::join_names(finding.members));
  }
  std::erase_if(open,
                [&settled](const Subject* each) { return std::ranges::count(settled, each) > 0; });
  return findings;
}

}  // namespace etcdmon::startup
