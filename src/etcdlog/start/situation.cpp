#include "etcdlog/start/situation.hpp"

#include <algorithm>
#include <ranges>

#include "etcdlog/episodes.hpp"
#include "model/texts.hpp"

namespace etcdmon::etcdlog {

namespace {

const Start& no_start() {
  static const Start kNone;
  return kNone;
}

bool has_got_somewhere(const Start& start) {
  return start.has_failed() || start.was_ready || start.ending != Ending::kNone ||
         start.waits_for_peers() || start.waits_for_lock;
}

bool fail_alike(const Start& a, const Start& b) {
  return without_numbers(a.failure_quote) == without_numbers(b.failure_quote) &&
         a.ending == b.ending;
}

// A supervisor restarts etcd all the time, so the newest start often shows nothing yet. After a
// single failure, however, the user may have fixed the problem and started it again.
const Start& telling_start(const HostReport& report) {
  const auto& starts = report.starts;
  if (starts.empty()) return no_start();
  const auto count = starts.size();
  if (count == 1 || has_got_somewhere(starts.back())) return starts.back();
  const auto& previous = starts[count - 2];
  const bool is_loop =
      report.restarts > 1 || (count > 2 && fail_alike(previous, starts[count - 3]));
  return is_loop && (previous.has_failed() || previous.ending == Ending::kOutOfMemory)
             ? previous
             : starts.back();
}

std::string value_in(const Settings& settings, std::string_view name) {
  const auto found = settings.find(name);
  return found == settings.end() ? std::string() : found->second;
}

bool names_peer(const Subject& lister, const std::string& url) {
  return !url.empty() && !is_loopback_host(host_in(url)) &&
         (std::ranges::count(lister.initial_cluster(), url, &ListedPeer::url) > 0 ||
          std::ranges::count(lister.known_peers(), url) > 0);
}

}  // namespace

Subject::Subject(const Site& site, const distribution::Distribution& usual)
    : site_(&site),
      start_(&telling_start(site.report)),
      run_by_(site.report.run_by->name.empty() ? &usual : site.report.run_by) {
  for (const auto& name : {setting("name"), site.name, site.host, std::string("the member")})
    if (name_.empty()) name_ = name;
  progress_ = find_progress();
}

Progress Subject::find_progress() const {
  using enum Progress;
  const auto& client = site_->client;
  if (client.port == PortState::kAnswers)
    return client.has_quorum || (client.is_learner && !client.leader.none()) ? kServing : kWaiting;
  const auto state = report().state;
  const bool has_ended = start_->has_failed() || start_->ending == Ending::kOutOfMemory ||
                         (start_->ending != Ending::kNone && state != HostReport::State::kRunning);
  if (state == HostReport::State::kStopped || state == HostReport::State::kMissing || has_ended)
    return kDown;
  if (site_->peer.port == PortState::kAnswers && client.port == PortState::kSilent) return kWaiting;
  if (state == HostReport::State::kUnknown && client.port == PortState::kRefuses) return kDown;
  if (report().starts.empty()) return kUnknown;
  if (start_->waits_for_peers()) return kWaiting;
  if (start_->has_beginning && !start_->was_ready) return kStarting;
  // Only this machine cannot reach it, or it hangs.
  return client.port == PortState::kSilent ? kUnknown : kServing;
}

std::string Subject::setting(std::string_view name) const {
  const auto value = value_in(start_->settings, name);
  return value.empty() ? value_in(report().settings, name) : value;
}

std::string Subject::next_setting(std::string_view name) const {
  const auto value = value_in(report().settings, name);
  return value.empty() ? value_in(start_->settings, name) : value;
}

std::string Subject::peer_url() const {
  const auto urls = split_urls(next_setting("initial-advertise-peer-urls"));
  return urls.empty() ? site_->peer_url : urls.front();
}

std::string Subject::data_dir() const {
  if (!report().data.empty()) return report().data;
  const auto path = setting("data-dir");
  return path.starts_with('/') ? path : is_bitnami() ? "/bitnami/etcd/data" : "";
}

distribution::Member Subject::as_member() const {
  return {name_, site_->host.empty() ? std::string(host_in(peer_url())) : site_->host};
}

ClusterId Subject::cluster() const {
  if (!site_->client.cluster.none()) return site_->client.cluster;
  if (!site_->peer.cluster.none()) return site_->peer.cluster;
  // A start that fails early does not get as far as the ids, but an earlier one had the same data.
  for (const auto& start : std::views::reverse(report().starts)) {
    if (!start.cluster.none()) return start.cluster;
    if (start.had_data == false) break;
  }
  return {};
}

MemberId Subject::id() const {
  if (!site_->client.member.none()) return site_->client.member;
  for (const auto& start : std::views::reverse(report().starts))
    if (!start.member.none()) return start.member;
  return {};
}

std::vector<std::string> Subject::known_peers() const {
  std::vector<std::string> urls;
  for (const auto& entry :
       site_->client.members.empty() ? site_->peer.members : site_->client.members)
    if (!entry.peer_urls.empty()) urls.push_back(entry.peer_urls.front());
  for (const auto& start : std::views::reverse(report().starts)) {
    if (!urls.empty()) break;
    for (const auto& [id, url] : start.peer_urls) urls.push_back(url);
  }
  return urls;
}

std::optional<bool> Subject::has_data() const {
  if (report().files != HostReport::Files::kUnknown)
    return report().files == HostReport::Files::kWal;
  return start_->member.none() ? start_->had_data : true;
}

bool Subject::has_no_keys() const {
  const auto& client = site_->client;
  if (client.keys) return *client.keys == 0 && (client.has_quorum || client.revision <= 1);
  // With a login, we may not count them. But the first key makes it revision 2.
  if (client.has_quorum) return client.revision == 1;
  if (report().files == HostReport::Files::kNone) return true;
  // Its raft log has nothing but the entries that created the member list, and it got no more.
  const auto& start = *start_;
  return start.whole_log && *start.whole_log <= start.peer_urls.size() && !start.was_ready &&
         start.has_leader != true && start.revision.value_or(1) <= 1 &&
         client.port != PortState::kAnswers;
}

bool Subject::is_bitnami() const {
  return std::ranges::any_of(report().starts, &Start::is_bitnami) ||
         setting("data-dir").starts_with("/bitnami/");
}

bool Subject::has_address(std::string_view host) const {
  return host == site_->host || host == report().hostname ||
         std::ranges::count(report().addresses, host) > 0;
}

std::string names_of(const Subjects& subjects) {
  std::vector<std::string> names;
  for (const auto* const subject : subjects) names.push_back(subject->name());
  return model::join_names(names);
}

Situation::Situation(const StartFacts& facts) : facts_(&facts) {
  for (const auto& site : facts.sites) subjects_.emplace_back(site, *facts.run_by);
}

const Subject* Situation::at_peer_url(std::string_view url) const {
  const Subject* by_host = nullptr;
  for (const auto& subject : subjects_) {
    if (subject.site().peer_url == url || subject.peer_url() == url) return &subject;
    const auto host = host_in(url);
    if (!host.empty() && !is_loopback_host(host) &&
        (subject.has_address(host) || host_in(subject.peer_url()) == host))
      by_host = &subject;
  }
  return by_host;
}

const Subject* Situation::quorum_for(const Subject& subject) const {
  const auto cluster = subject.cluster();
  const bool must_be_same =
      !cluster.none() && !subject.has_no_keys() && subject.has_data() != false;
  for (const auto& other : subjects_) {
    if (&other == &subject || !other.site().client.has_quorum) continue;
    const bool is_same = other.cluster() == cluster;
    if (must_be_same ? !is_same : !is_same && !are_meant_together(subject, other)) continue;
    if (must_be_same || subject.has_data() == false || subject.has_no_keys()) return &other;
    // It has data, but failed before it logged its ids. Its data is a copy if that quorum has keys
    // and has had it as a member. Bitnami's scripts remove members, and hide the ids.
    const auto* const entry = entry_of(subject, other.site().client.members);
    if (!other.has_no_keys() &&
        (subject.is_bitnami() || (entry != nullptr && !entry->client_urls.empty())))
      return &other;
  }
  return nullptr;
}

bool Situation::knows_all(const PeerList& list) const {
  const auto was_read = [](const Subject* subject) {
    return subject != nullptr && (!subject->report().starts.empty() ||
                                  subject->report().files != HostReport::Files::kUnknown);
  };
  return std::ranges::all_of(list,
                             [&](const auto& peer) { return was_read(at_peer_url(peer.url)); }) &&
         std::ranges::all_of(subjects_, [&](const Subject& subject) { return was_read(&subject); });
}

std::string Situation::own_command(std::string_view command, const Subject* quorum) const {
  std::vector<std::string> endpoints;
  for (const auto& subject : subjects_) {
    const auto& client = subject.site().client;
    if (quorum != nullptr && client.has_quorum && subject.cluster() == quorum->cluster() &&
        client.members.size() == quorum->site().client.members.size())
      endpoints.push_back(client.url);
  }
  return facts_->commands.run(command, endpoints);
}

const model::MemberEntry* entry_of(const Subject& subject,
                                   const std::vector<model::MemberEntry>& members) {
  const auto url = subject.peer_url();
  auto found = std::ranges::find_if(members, [&url](const model::MemberEntry& entry) {
    return std::ranges::count(entry.peer_urls, url) > 0;
  });
  if (found == members.end() && !subject.id().none())
    found = std::ranges::find(members, subject.id(), &model::MemberEntry::id);
  if (found == members.end())
    found = std::ranges::find(members, subject.name(), &model::MemberEntry::name);
  return found == members.end() ? nullptr : &*found;
}

bool are_meant_together(const Subject& a, const Subject& b) {
  const auto on_one_host = [](const Subject& lister, const Subject& other) {
    return lister.site().host == other.site().host &&
           std::ranges::count(lister.initial_cluster(), other.peer_url(), &ListedPeer::url) > 0;
  };
  return names_peer(a, b.peer_url()) || names_peer(b, a.peer_url()) || on_one_host(a, b) ||
         on_one_host(b, a);
}

}  // namespace etcdmon::etcdlog
