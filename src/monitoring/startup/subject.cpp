#include "startup/subject.hpp"

#include <algorithm>
#include <ranges>
#include <tuple>

#include "etcdlog/episodes.hpp"
#include "model/texts.hpp"

namespace etcdmon::startup {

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
  return etcdlog::without_numbers(a.failure_quote) == etcdlog::without_numbers(b.failure_quote) &&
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

bool is_answered(PortState port) {
  return port == PortState::kAnswers;
}

bool is_listening(PortState port) {
  return port >= PortState::kSilent;
}

// The starts in a row, up to the last one that has ended, that something ended within minutes.
std::size_t count_short_starts(const std::vector<Start>& starts, bool is_last_over) {
  constexpr std::chrono::minutes kShort{10};
  std::size_t count = 0;
  for (auto i = starts.size() - (is_last_over || starts.empty() ? 0 : 1); i-- > 0; ++count) {
    const auto& start = starts[i];
    const auto end = i + 1 < starts.size() ? starts[i + 1].first : start.last;
    if (start.has_failed() || start.ending == Ending::kRequested || !start.has_beginning ||
        !start.first || !end || *end - *start.first > kShort)
      break;
  }
  return count;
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
  const auto peer = site_->peer.port;
  if (is_answered(peer) && client.port == PortState::kSilent) return kWaiting;
  // A member may listen for clients at another address than the one that was tried.
  if (state == HostReport::State::kUnknown && client.port == PortState::kRefuses &&
      (client.is_guess ? peer == PortState::kRefuses : !is_listening(peer)))
    return kDown;
  if (report().starts.empty()) return kUnknown;
  if (start_->waits_for_peers()) return kWaiting;
  if (start_->has_beginning && !start_->was_ready) return kStarting;
  // Only this machine cannot reach it, or it hangs.
  return client.port == PortState::kSilent ? kUnknown : kUnasked;
}

bool Subject::was_asked() const {
  if (progress_ == Progress::kUnknown) return site_->client.port == PortState::kSilent;
  return progress_ != Progress::kUnasked;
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

distribution::Installation Subject::installation() const {
  const auto host = site_->host.empty() ? std::string(host_in(peer_url())) : site_->host;
  return {run_by_, {name_, host}, report().service};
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
  for (const auto& entry : answered_members())
    if (!entry.peer_urls.empty()) urls.push_back(entry.peer_urls.front());
  for (const auto& start : std::views::reverse(report().starts)) {
    if (!urls.empty()) break;
    for (const auto& [id, url] : start.peer_urls) urls.push_back(url);
  }
  return urls;
}

const std::vector<model::MemberEntry>& Subject::answered_members() const {
  return site_->client.members.empty() ? site_->peer.members : site_->client.members;
}

std::optional<std::int64_t> Subject::revision() const {
  if (is_answered(site_->client.port)) return site_->client.revision;
  for (const auto& start : std::views::reverse(report().starts)) {
    if (start.revision) return start.revision;
    if (start.had_data == false) break;
  }
  return std::nullopt;
}

// In a restart loop, it may have applied writes after the other members answered.
std::optional<std::int64_t> Subject::stored_revision() const {
  const bool stays_down = !is_running() && !is_restarted_repeatedly().is_yes();
  return stays_down ? std::max(revision(), report().db_revision) : revision();
}

bool Subject::is_revision_exact() const {
  if (is_answered(site_->client.port)) return true;
  for (const auto& start : std::views::reverse(report().starts)) {
    if (start.was_ready || start.has_leader == true) return false;
    if (start.revision) return true;
    if (start.had_data == false) break;
  }
  return false;
}

Fact Subject::has_data() const {
  if (is_answered(site_->client.port) || is_answered(site_->peer.port))
    return Fact::yes(Source::kAnswer);
  if (report().files != HostReport::Files::kUnknown)
    return {report().files == HostReport::Files::kWal, Source::kFile};
  if (!start_->member.none()) return Fact::yes(Source::kLog);
  // etcd takes a directory that it may not read for an empty one.
  if (start_->had_data == false && start_->failed_with("permission denied")) return {};
  return start_->had_data ? Fact(*start_->had_data, Source::kLog) : Fact();
}

Fact Subject::has_v3_keys() const {
  const auto& client = site_->client;
  if (client.keys > 0) return Fact::yes(Source::kAnswer);
  // With a login, we may not count them. But the first key makes it revision 2.
  if (is_answered(client.port) && (client.keys || client.has_quorum) && client.revision <= 1)
    return Fact::no(Source::kAnswer);
  return client.keys && client.has_quorum ? Fact::no(Source::kAnswer) : Fact();
}

Fact Subject::has_keys() const {
  using Files = HostReport::Files;
  const auto& client = site_->client;
  const auto& in_files = report().has_v2_keys;
  if (is_answered(client.port)) {
    return either(has_v3_keys(),
                  in_files.is_yes() ? in_files : client.has_v2_keys.or_else(in_files));
  }
  if (in_files.is_yes()) return in_files;
  // A start that fails early leaves a database, but no members in it.
  if (report().files == Files::kNone ||
      (report().files == Files::kNoWal && report().has_db_members.is_no()))
    return Fact::no(Source::kFile);
  const auto& start = *start_;
  // Its raft log has nothing but the entries that created the member list, and it got no more.
  const bool is_new = start.whole_log && *start.whole_log <= start.peer_urls.size() &&
                      !start.was_ready && start.has_leader != true &&
                      start.revision.value_or(1) <= 1;
  const bool has_empty_volume =
      !run_by_->has_shell && report().files == Files::kUnknown && has_data().is_no();
  return is_new || has_empty_volume ? Fact::no(Source::kLog) : Fact();
}

// A container is not started without its volumes.
Fact Subject::is_mounted() const {
  return run_by_->has_shell ? report().is_mounted : Fact::yes(Source::kRuntime);
}

// A pod always gets the volume with its own name.
Fact Subject::has_other_data() const {
  return run_by_->has_shell || run_by_->name == "docker" ? report().has_other_data
                                                         : Fact::no(Source::kRuntime);
}

// The kubelet keeps the logs of only two starts, and counts the restarts of months.
Fact Subject::is_restarted_repeatedly() const {
  const auto& [starts, restarts] = std::tie(report().starts, report().restarts);
  if (restarts && *restarts < 2) return Fact::no(Source::kRuntime);
  if (starts.empty())
    return report().files == HostReport::Files::kNone ? Fact::no(Source::kFile) : Fact();
  const auto count = count_short_starts(starts, !is_running());
  const auto ended = starts.size() - (is_running() ? 1 : 0);
  if (count >= 3 || (restarts >= 3 && count > 0 && count == ended)) return Fact::yes(Source::kLog);
  return count < ended || restarts || !run_by_->is_started_by_kubelet ? Fact::no(Source::kLog)
                                                                      : Fact();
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
  const auto is_listed_by = [](const Subject& listed, const Subject& lister) {
    return std::ranges::count(listed.site().listed_by, lister.cluster()) > 0;
  };
  return is_listed_by(a, b) || is_listed_by(b, a) || names_peer(a, b.peer_url()) ||
         names_peer(b, a.peer_url()) || on_one_host(a, b) || on_one_host(b, a);
}

}  // namespace etcdmon::startup
