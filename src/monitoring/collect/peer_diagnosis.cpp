#include "collect/peer_diagnosis.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "collect/membership.hpp"
#include "model/texts.hpp"

namespace etcdmon::collect {

using model::MemberEntry;
using model::PeerFault;
using model::PeerFinding;

namespace {

using Entries = std::vector<MemberEntry>;

// A target, and what is known about it.
struct PeerCase {
  const PeerRound& round;
  const PeerTarget& target;
  const PeerAnswer& answer;
  const MemberEntry* self;  // in its own list; nullptr: unknown
  std::string name;
  WallTime now;
};

struct FoundFault {
  std::string text;
  std::string fix;
};

// A cluster to compare with.
struct PeerReference {
  ClusterId id;
  const Entries* members;
  std::string name;
};

std::string label_of_entry(const MemberEntry& entry) {
  return entry.name.empty() ? to_hex(entry.id) : printable_line(entry.name);
}

bool has_peer_url(const MemberEntry& entry, const std::string& url) {
  return std::ranges::any_of(entry.peer_urls,
                             [&url](const std::string& own) { return same_authority(own, url); });
}

const MemberEntry* entry_at(const Entries& members, const std::string& url) {
  const auto found = std::ranges::find_if(
      members, [&url](const MemberEntry& entry) { return has_peer_url(entry, url); });
  return found == members.end() ? nullptr : &*found;
}

// etcd completes TLS handshakes on its peer port even while it loads its database.
bool shows_process(const PeerAnswer& answer) {
  return answer.answered() || (answer.certificate && answer.failure != PeerFailure::kNotEtcd);
}

const MemberEntry* find_self(const PeerTarget& target, const PeerAnswer& answer) {
  if (const auto* const entry = own_entry(answer)) return entry;
  for (const auto& entry : answer.members) {
    for (const auto& url : entry.client_urls)
      if (same_authority(url, target.endpoint)) return &entry;
  }
  return nullptr;
}

// The port after a client port may belong to another etcd on the same host.
bool is_wrong_guess(const PeerCase& of) {
  const auto endpoint = net::parse_endpoint(of.target.endpoint);
  if (!of.target.is_guessed || of.self == nullptr || of.self->client_urls.empty() || !endpoint)
    return false;
  return std::ranges::none_of(of.self->client_urls, [&endpoint](const std::string& url) {
    const auto advertised = net::parse_endpoint(url);
    return advertised && advertised->port == endpoint->port;
  });
}

// The URLs of which one is the member's. Empty: unknown.
std::vector<std::string> possible_peer_urls(const PeerCase& of) {
  if (!of.target.is_guessed) return {of.target.peer_url};
  if (of.self != nullptr) return of.self->peer_urls;
  std::vector<std::string> urls;
  for (const auto& entry : of.answer.members)
    urls.insert(urls.end(), entry.peer_urls.begin(), entry.peer_urls.end());
  return urls;
}

// The answers of the other members that have a certificate.
std::vector<const PeerAnswer*> other_certificates(const PeerCase& of) {
  std::vector<const PeerAnswer*> others;
  for (const auto& answer : of.round.answers) {
    if (&answer != &of.answer && answer.certificate && shows_process(answer))
      others.push_back(&answer);
  }
  return others;
}

bool has_certificate_fault(const PeerAnswer& answer, PeerCertificateFault::Kind kind,
                           WallTime now) {
  return std::ranges::count(peer_certificate_faults(*answer.certificate, answer.url, now), kind,
                            &PeerCertificateFault::kind) > 0;
}

// A member that works with such a certificate shows that the cluster's settings allow it. That does
// not hold for dates: its connections are older.
bool is_tolerated(const PeerCase& of, PeerCertificateFault::Kind kind) {
  using enum PeerCertificateFault::Kind;
  if (!of.round.is_answering || kind == kExpired || kind == kNotYetValid) return false;
  const auto* const first_other = of.round.answers.data() + of.round.targets.size();
  return std::ranges::any_of(other_certificates(of), [&](const PeerAnswer* other) {
    return other >= first_other && has_certificate_fault(*other, kind, of.now);
  });
}

std::string remedy_for(PeerFault fault) {
  return fmt::format("Keep all data. {}", model::text_of(fault).remedy);
}

std::optional<FoundFault> find_certificate_fault(const PeerCase& of) {
  using enum PeerCertificateFault::Kind;
  if (!of.answer.certificate) return std::nullopt;
  const auto& certificate = *of.answer.certificate;
  const auto urls = possible_peer_urls(of);
  const auto covered = std::ranges::find_if(urls, [&certificate](const std::string& url) {
    const auto endpoint = net::parse_endpoint(url);
    return endpoint && certificate.covers(endpoint->host);
  });
  const auto url = covered != urls.end() ? *covered : urls.size() == 1 ? urls[0] : of.answer.url;
  for (const auto& fault : peer_certificate_faults(certificate, url, of.now)) {
    if ((fault.kind == kLacksAddress && urls.empty()) || is_tolerated(of, fault.kind)) continue;
    const auto* const doubt = fault.kind == kLacksClientAuth
                                  ? ", which it needs unless `--peer-client-cert-file` is set"
                                  : "";
    return FoundFault{fmt::format("The peer certificate of {} {}{}.", of.name, fault.text, doubt),
                      remedy_for(to_peer_fault(fault.kind))};
  }
  return std::nullopt;
}

std::optional<FoundFault> compare_certificates(const PeerCase& of) {
  const auto others = other_certificates(of);
  if (!of.answer.certificate || others.empty()) return std::nullopt;
  const auto& own = *of.answer.certificate;
  const auto has_expired = [&of](const PeerAnswer* other) {
    return has_certificate_fault(*other, PeerCertificateFault::Kind::kExpired, of.now);
  };
  if (std::ranges::all_of(others, has_expired)) {
    return FoundFault{
        fmt::format("The peer certificates of the members that {} needs have expired.", of.name),
        remedy_for(PeerFault::kExpired)};
  }
  const auto differs = [&own](const PeerAnswer* other) {
    return have_different_authorities(own, *other->certificate);
  };
  // Of two members that differ, the one from our own CA is not to blame.
  if (!std::ranges::all_of(others, differs) || (others.size() == 1 && own.trusted == true))
    return std::nullopt;
  return FoundFault{
      fmt::format("The peer certificate of {} is from another CA ({}) than those of its peers, so "
                  "they probably reject it.",
                  of.name, own.certificate.issuer),
      remedy_for(PeerFault::kUnknownAuthority)};
}

std::optional<FoundFault> find_scheme_fault(const PeerCase& of) {
  const bool speaks_tls = of.answer.certificate.has_value();
  const auto urls = possible_peer_urls(of);
  const auto fits = [speaks_tls](const std::string& url) {
    return url.starts_with("https://") == speaks_tls;
  };
  if (urls.empty() || std::ranges::any_of(urls, fits)) return std::nullopt;
  return FoundFault{
      fmt::format("The peer port of {} speaks {}, but its peer URL begins with {}://.", of.name,
                  speaks_tls ? "TLS" : "plain HTTP", speaks_tls ? "http" : "https"),
      remedy_for(PeerFault::kWrongScheme)};
}

// nullopt: nothing shows that the member is in another cluster than its peers.
std::optional<PeerReference> find_other_cluster(const PeerCase& of) {
  const auto own = of.answer.cluster;
  const auto& list = of.round.list;
  if (own.none()) return std::nullopt;
  if (of.round.is_answering && list.cluster_id) {
    if (own == *list.cluster_id) return std::nullopt;
    return PeerReference{*list.cluster_id, &list.members, "the running members"};
  }
  std::optional<PeerReference> found;
  for (const auto& other : of.round.answers) {
    const auto* const entry = entry_at(of.answer.members, other.url);
    if (&other == &of.answer || entry == nullptr || entry == of.self || other.cluster.none())
      continue;
    if (other.cluster == own) return std::nullopt;
    if (!found) found = PeerReference{other.cluster, &other.members, label_of_entry(*entry)};
  }
  return found;
}

// Empty: both have the same peer URLs.
std::string compare_peer_urls(const Entries& own, const Entries& other) {
  const auto only_in = [](const Entries& a, const Entries& b) {
    std::set<std::string> urls;
    for (const auto& entry : a) urls.insert(entry.peer_urls.begin(), entry.peer_urls.end());
    for (const auto& entry : b)
      for (const auto& url : entry.peer_urls) urls.erase(url);
    return printable_line(model::join_names({urls.begin(), urls.end()}));
  };
  const auto extra = only_in(own, other);
  const auto missing = only_in(other, own);
  if (extra.empty()) return missing.empty() ? "" : "lacks " + missing;
  return missing.empty() ? "also has " + extra
                         : fmt::format("has {} instead of {}", extra, missing);
}

bool has_joined(const MemberEntry* entry) {
  return entry != nullptr && !entry->client_urls.empty();
}

// etcd computes the cluster id from the peer URLs and the token, and keeps it with the data.
FoundFault explain_other_cluster(const PeerCase& of, const PeerReference& other) {
  const auto fault = [&](std::string_view why, std::string_view fix) {
    return FoundFault{
        fmt::format("{} has another cluster id ({}) than {} ({}): {}.", of.name,
                    to_hex(of.answer.cluster), other.name, to_hex(other.id), why),
        fmt::format("{} Do not move any data before you know which members have keys.", fix)};
  };
  const auto* const listed = entry_at(*other.members, of.answer.url);
  if (has_joined(of.self)) {
    return fault("it has been serving another cluster, and may have that cluster's data",
                 "Do not remove or replace it.");
  }
  if (listed != nullptr && listed->name.empty() && !has_joined(listed)) {
    return fault("after `member add`, it was started with `--initial-cluster-state=new`",
                 model::text_of(PeerFault::kAddedAsNew).remedy);
  }
  if (const auto difference = compare_peer_urls(of.answer.members, *other.members);
      !difference.empty())
    return fault("its member list " + difference, model::text_of(PeerFault::kListsDiffer).remedy);
  if (has_joined(listed))
    return fault("it has been restored or created anew without them", "Do not remove it yet.");
  return fault("their member lists are equal, so their `--initial-cluster-token` differs",
               model::text_of(PeerFault::kTokensDiffer).remedy);
}

// Requests there carry the monitor's login, so an unauthenticated answer must not choose the host,
// or turn off TLS.
std::string client_url_of_other_cluster(const PeerCase& of) {
  if (!has_joined(of.self) || !of.target.endpoint.empty()) return {};
  auto url = net::parse_endpoint(of.self->client_urls.front());
  const auto peer = net::parse_endpoint(of.target.peer_url);
  const bool needs_tls = std::ranges::any_of(of.round.list.members, [](const MemberEntry& entry) {
    return has_joined(&entry) && entry.client_urls.front().starts_with("https://");
  });
  if (!url || !peer || (needs_tls && !url->tls)) return {};
  url->host = peer->host;
  return url->url();
}

// Empty: it responds.
std::string_view describe_peer_failure(const PeerAnswer& answer) {
  if (shows_process(answer)) return {};
  switch (answer.failure) {
    case PeerFailure::kNameNotResolved:
      return "the host name does not resolve";
    case PeerFailure::kRefused:
      return "connection refused";
    case PeerFailure::kTimedOut:
      return "no connection";
    case PeerFailure::kSilent:
      return "no response";
    case PeerFailure::kNotEtcd:
      return "not etcd's peer port";
    default:
      return "not tested";
  }
}

// The voters whose peer ports fail, or else all other voters.
void describe_wait(const PeerCase& of, PeerFinding& finding) {
  std::vector<std::string> voters;
  std::map<std::string_view, std::vector<std::string>> failing;
  for (const auto& entry : of.answer.members) {
    if (entry.learner || &entry == of.self) continue;
    voters.push_back(label_of_entry(entry));
    const auto answer = std::ranges::find_if(
        of.round.answers, [&entry](const auto& each) { return has_peer_url(entry, each.url); });
    const auto failure = answer == of.round.answers.end() ? "" : describe_peer_failure(*answer);
    if (failure.empty()) continue;
    failing[failure].push_back(voters.back());
    finding.awaited.push_back(voters.back());
  }
  // With quorum, the peer ports that fail are only closed to this machine, or not needed.
  if (finding.awaited.empty() || of.round.is_answering) finding.awaited = std::move(voters);
  std::ranges::sort(finding.awaited);
  // It may be any of them.
  if (of.self == nullptr) finding.awaited.clear();
  finding.evidence = "Its peer port responds, and etcd serves clients only after joining a quorum.";
  for (auto& [failure, names] : failing) {
    std::ranges::sort(names);
    const bool is_one = names.size() == 1;
    finding.evidence +=
        fmt::format(" From this machine, the peer {} of {} {}: {}.", is_one ? "URL" : "URLs",
                    model::join_names(names), is_one ? "fails" : "fail", failure);
  }
}

void describe_process(const PeerCase& of, PeerFinding& finding) {
  const auto& answer = of.answer;
  finding.sign = PeerFinding::Sign::kWaiting;
  if (answer.answered()) {
    describe_wait(of, finding);
  } else if (answer.failure == PeerFailure::kCertificateRejected) {
    finding.evidence =
        "Its peer port responds, but requires a client certificate that this monitor does not "
        "have.";
  } else {
    finding.evidence =
        "Its peer port completes TLS handshakes, but does not answer requests yet: etcd is loading "
        "its database, or the database is locked.";
  }
  std::optional<FoundFault> fault;
  if (const auto other = find_other_cluster(of)) {
    fault = explain_other_cluster(of, *other);
    finding.other_cluster = answer.cluster;
    if (of.round.is_answering) finding.other_cluster_url = client_url_of_other_cluster(of);
  }
  for (const auto find : {&find_scheme_fault, &find_certificate_fault, &compare_certificates})
    if (!fault) fault = find(of);
  if (!fault) return;
  finding.fault = std::move(fault->text);
  finding.fix = std::move(fault->fix);
}

// The only member has no peers. One without a silent client port may have joined since the member
// list was read.
bool has_nothing_to_wait_for(const PeerCase& of) {
  const auto& members = of.answer.answered() ? of.answer.members : of.round.list.members;
  const bool may_serve = of.target.endpoint.empty() && has_joined(of.self);
  return (members.size() == 1 || may_serve) && !find_other_cluster(of);
}

PeerFinding diagnose_peer(const PeerCase& of) {
  const auto& target = of.target;
  PeerFinding finding{.member = target.member,
                      .endpoint = target.endpoint,
                      .peer_url = target.peer_url,
                      .name = of.name,
                      .has_served = target.has_served};
  if (of.answer.failure == PeerFailure::kSilent && !of.answer.certificate) {
    finding.sign = PeerFinding::Sign::kSilent;
    finding.evidence =
        "Its peer port is silent too: etcd is hanging, loading its database, or waiting for a lock "
        "on it.";
  } else if (!shows_process(of.answer) || is_wrong_guess(of)) {
    const auto failure = describe_peer_failure(of.answer);
    finding.evidence = fmt::format(
        "It may be waiting for its peers, but its peer port cannot confirm that ({}: {}).",
        printable_line(target.peer_url), failure.empty() ? "another etcd responds" : failure);
  } else if (has_nothing_to_wait_for(of)) {
    finding.evidence = "Its peer port responds, and it is not waiting for any peers.";
  } else {
    describe_process(of, finding);
  }
  return finding;
}

}  // namespace

bool leads_to_peer(const std::string& peer_url, const std::string& source) {
  return !etcd::is_local_address(peer_url) || etcd::is_local_address(source);
}

PeerFault to_peer_fault(PeerCertificateFault::Kind kind) {
  using Kind = PeerCertificateFault::Kind;
  return kind == Kind::kExpired        ? PeerFault::kExpired
         : kind == Kind::kNotYetValid  ? PeerFault::kNotYetValid
         : kind == Kind::kLacksAddress ? PeerFault::kWrongName
                                       : PeerFault::kWrongUsage;
}

const MemberEntry* own_entry(const PeerAnswer& answer) {
  if (answer.members.size() == 1) return &answer.members.front();
  return entry_at(answer.members, answer.url);
}

std::vector<std::string> further_peer_urls(const PeerRound& round) {
  std::vector<std::string> urls;
  const auto add = [&](const Entries& members, const std::string& source) {
    for (const auto& entry : members) {
      const auto is_it = [&entry](const std::string& url) { return has_peer_url(entry, url); };
      if (entry.peer_urls.empty() || !leads_to_peer(entry.peer_urls.front(), source) ||
          std::ranges::any_of(round.answers, is_it, &PeerAnswer::url) ||
          std::ranges::any_of(urls, is_it) || round.answers.size() + urls.size() >= kMostPeerPorts)
        continue;
      urls.push_back(entry.peer_urls.front());
    }
  };
  for (const auto& answer : round.answers) {
    if (!shows_process(answer)) continue;
    // The watched cluster's list is authenticated, and that of a peer port is not.
    add(round.list.members.empty() ? answer.members : round.list.members, answer.url);
  }
  return urls;
}

std::vector<PeerFinding> diagnose_peers(const PeerRound& round, WallTime now) {
  std::vector<PeerFinding> findings;
  for (std::size_t i = 0; i < round.targets.size(); ++i) {
    const auto& target = round.targets[i];
    const auto& answer = round.answers.at(i);
    PeerCase of{round, target, answer, find_self(target, answer), target.name, now};
    if (of.name.empty() && of.self != nullptr && !is_wrong_guess(of)) of.name = of.self->name;
    if (of.name.empty())
      of.name = target.member.none() ? "etcd at " + target.endpoint : to_hex(target.member);
    of.name = printable_line(of.name);
    findings.push_back(diagnose_peer(of));
  }
  return findings;
}

}  // namespace etcdmon::collect
