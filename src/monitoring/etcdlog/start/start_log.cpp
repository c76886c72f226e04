#include "etcdlog/start/start_log.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/replace.hpp>
#include <re2/re2.h>
#include <re2/set.h>

#include "base/assert.hpp"
#include "base/printable_text.hpp"
#include "etcdlog/matcher.hpp"
#include "etcdlog/start/pattern.hpp"

namespace etcdmon::etcdlog {

namespace {

using model::PeerFault;
using std::string_view;

constexpr std::size_t kLongestFailure = 8192;
constexpr std::size_t kMostLinks = 64;

// The items of a JSON array, separated by commas; or the value of another field.
std::string list_field(string_view line, string_view name) {
  const auto opening = '"' + std::string(name) + "\":[";
  const auto begin = line.find(opening);
  if (begin == string_view::npos) return std::string(field_of(line, name));
  auto items = line.substr(begin + opening.size());
  std::string text(items.substr(0, items.starts_with(']') ? 0 : items.find("\"]")));
  std::erase(text, '"');
  return text;
}

template <class Id>
Id id_from(string_view text) {
  return Id{parse_hex(text).value_or(0)};
}

void read_variable(Start& start, string_view line) {
  std::string name(field_of(line, "variable-name"));
  std::string value(field_of(line, "variable-value"));
  static const Pattern kPlain(R"(variable (ETCD_\w+)=(.*))");
  if (name.empty() && !kPlain.find(line, name, value)) return;
  start.uses_variables |= name == "ETCD_NAME" || name == "ETCD_INITIAL_CLUSTER";
  for (const auto setting : printable_settings())
    if (variable_of(setting) == name) keep_setting(start.settings, setting, value);
}

void read_arguments(Start& start, string_view line) {
  for (const auto setting : printable_settings()) {
    for (const string_view separator : {"=", "\",\""}) {
      const auto opening = "\"--" + std::string(setting) + std::string(separator);
      keep_setting(start.settings, setting, quoted_after(line, opening));
    }
  }
}

void read_config_file(Start& start, string_view /*line*/) {
  start.reads_config_file = true;
  start.settings.clear();
}

void read_version(Start& start, string_view line) {
  static const Pattern kVersion(R"((?:etcd Version: |"etcd-version":")(\d+\.\d+\.\d+))");
  kVersion.find(line, start.version);
}

// A member that has data logs an empty list and token here, since it ignores them.
void read_server_settings(Start& start, string_view line) {
  read_version(start, line);
  start.hides_log = false;
  for (const auto setting : printable_settings())
    keep_setting(start.settings, setting, list_field(line, setting));
  if (const auto initialized = field_of(line, "member-initialized"); !initialized.empty())
    start.had_data = initialized == "true";
}

// etcd 3.4 writes a line for each of a few settings: "embed: data dir = /var/lib/etcd".
void read_plain_setting(Start& start, string_view line) {
  static const Pattern kSetting(R"((?:embed: |\]: )(?:dedicated )?([A-Za-z ]+) = (\S+))");
  std::string name;
  std::string value;
  if (!kSetting.find(line, name, value)) return;
  std::ranges::replace(name, ' ', '-');
  keep_setting(start.settings, boost::algorithm::to_lower_copy(name), value);
}

void read_identity(Start& start, string_view line) {
  static const Pattern kPlain(R"(starting member ([0-9a-f]+) in cluster ([0-9a-f]+))");
  std::string member(field_of(line, "local-member-id"));
  std::string cluster(field_of(line, "cluster-id"));
  if (member.empty() && !kPlain.find(line, member, cluster)) return;
  start.member = id_from<MemberId>(member);
  start.cluster = id_from<ClusterId>(cluster);
  start.had_data = contains(line, "restarting ");
}

void read_raft_log(Start& start, string_view line) {
  static const Pattern kLog(R"(applied: 0, lastindex: (\d{1,18}))");
  if (std::string index; kLog.find(line, index)) start.whole_log = std::stoull(index);
}

void read_revision(Start& start, string_view line) {
  static const Pattern kRevision(R"("current-rev":(\d{1,18}))");
  if (std::string revision; kRevision.find(line, revision)) start.revision = std::stoll(revision);
}

void read_added_member(Start& start, string_view line) {
  static const Pattern kMember(
      R"((?:-peer-id":"|added member )([0-9a-f]+)(?:".*?-urls":\["| \[)([^" \]]+(?:\]:\d+)?))");
  std::string id;
  std::string url;
  if (kMember.find(line, id, url) && start.peer_urls.size() < kMostLinks)
    start.peer_urls[id_from<MemberId>(id)] = printable_line(url);
}

void read_removed_member(Start& start, string_view line) {
  static const Pattern kMember(R"((?:"removed-remote-peer-id":"|removed member )([0-9a-f]+))");
  if (std::string id; kMember.find(line, id)) start.peer_urls.erase(id_from<MemberId>(id));
}

std::optional<PeerFault> link_fault_in(string_view line) {
  using enum PeerFault;
  constexpr auto kTexts = std::to_array<std::pair<string_view, PeerFault>>(
      {{"no such host", kNoSuchHost},
       {"server misbehaving", kNoSuchHost},
       {"name resolution", kNoSuchHost},
       {"dial tcp: lookup ", kNoSuchHost},
       {"does not look like a TLS handshake", kWrongScheme},
       {"HTTP response to HTTPS client", kWrongScheme},
       {"malformed HTTP response", kWrongScheme},
       {"remote error: tls: ", kRejected},
       {" is before 2", kNotYetValid},
       {"certificate has expired", kExpired},
       {"certificate is valid for", kWrongName},
       {"cannot validate certificate for", kWrongName},
       {"not valid for any names", kWrongName},
       {"legacy Common Name", kWrongName},
       {"does not match any of DNSNames", kWrongName},
       {"signed by unknown authority", kUnknownAuthority},
       {"incompatible key usage", kWrongUsage},
       {"connection refused", kRefused},
       {"no route to host", kUnreachable},
       {"network is unreachable", kUnreachable},
       {"i/o timeout", kUnreachable}});
  for (const auto& [text, fault] : kTexts)
    if (contains(line, text)) return fault;
  return std::nullopt;
}

MemberId peer_id_in(string_view line) {
  static const Pattern kId(
      R"((?:"(?:remote-)?(?:peer|member)-id":"|peer |of member )([0-9a-f]{8,16})\b)");
  std::string id;
  kId.find(line, id);
  return id_from<MemberId>(id);
}

void keep_link(Start& start, LinkError error) {
  std::erase_if(start.links, [&](const LinkError& old) {
    return old.peer == error.peer && (!old.peer.none() || old.url == error.url);
  });
  if (start.links.size() < kMostLinks) start.links.push_back(std::move(error));
}

void read_link_error(Start& start, string_view line) {
  static const Pattern kUrl(R"((https?://[-\w.:\[\]]+))");
  static const Pattern kAddress(R"((?:dial tcp |lookup )([-\w.:\[\]]*[\w\]]))");
  const auto fault = link_fault_in(line);
  if (!fault) return;
  LinkError error{*fault, peer_id_in(line), {}, message_of(line), start.last};
  if (const auto known = start.peer_urls.find(error.peer); known != start.peer_urls.end())
    error.url = known->second;
  else if (!kUrl.find(line, error.url))
    kAddress.find(line, error.url);
  keep_link(start, std::move(error));
}

// Clients are rejected with the same words, so the address decides later whether this is a peer.
void read_rejection(Start& start, string_view line) {
  const auto fault = link_fault_in(line);
  const auto host = rejected_host(line);
  if (!fault || *fault == PeerFault::kUnreachable || contains(line, "on client endpoint") ||
      host.empty())
    return;
  const bool has_retried = start.rejections.add(line, start.last) == Caller::kPossibleMember;
  // The first lines of each burst, and a visitor on the same host, do not replace a member's error.
  const bool is_known = std::ranges::any_of(start.links, [&host](const LinkError& old) {
    return old.peer.none() && old.url == host && !old.is_of_visitor;
  });
  if (has_retried || !is_known)
    keep_link(start, {*fault, {}, host, message_of(line), start.last, !has_retried});
}

void read_active_peer(Start& start, string_view line) {
  const auto peer = peer_id_in(line);
  const auto known = start.peer_urls.find(peer);
  std::erase_if(start.links, [&](const LinkError& error) {
    return error.peer.none()
               ? known != start.peer_urls.end() && host_in(known->second) == host_in(error.url)
               : error.peer == peer;
  });
}

void read_other_cluster(Start& start, string_view line) {
  static const Pattern kOther(R"((?:"remote-peer-cluster-id":"|\(got |\]=)([0-9a-f]+))");
  if (std::string id; kOther.find(line, id)) start.other_cluster = id_from<ClusterId>(id);
}

// Usage texts and stack traces follow the line that matters.
void read_failure(Start& start, string_view line) {
  if (start.has_failed()) return;
  std::vector<const KnownMessage*> found;
  Matcher::instance().find(line, found);
  start.failure_message = found.empty() ? nullptr : found.front();
  // A line that is not JSON keeps the prefix of the container runtime.
  static const Pattern kRuntime(R"(^\d{4}-\S+Z (?:std(?:err|out) [FP] )?(.*))");
  std::string plain(line);
  kRuntime.find(line, plain);
  start.failure_quote = message_of(plain);
  start.failure = line.substr(0, std::min(line.find("\"stacktrace\""), kLongestFailure));
  remove_escapes(start.failure);
}

void read_error(Start& start, string_view line) {
  if (start.ending == Ending::kNone) start.last_error = message_of(line);
}

// While etcd opens its database, this points to that file. Later, it may be any kind of crash.
void read_memory_fault(Start& start, string_view line) {
  if (start.has_beginning && !start.was_ready) read_failure(start, line);
}

// An error of Bitnami's scripts, or of the etcdctl that they call, before etcd runs.
void read_script_failure(Start& start, string_view line) {
  if (start.is_bitnami && start.version.empty()) read_failure(start, line);
}

// A journal may also have the lines of other services.
void read_service_failure(Start& start, string_view line) {
  if (contains(line, "etcd")) read_failure(start, line);
}

template <Ending How>
void end_with(Start& start, string_view line) {
  const bool is_of_etcd =
      contains(line, "etcd") || contains(line, "Etcd") || contains(line, "signal");
  if (start.ending >= How || !is_of_etcd) return;
  start.ending = How;
  start.ending_quote = message_of(line);
}

void become_ready(Start& start, string_view /*line*/) {
  start.was_ready = true;
  if (!start.ready_at) start.ready_at = start.last;
  start.has_leader = true;
}

template <bool HasLeader>
void set_leader(Start& start, string_view /*line*/) {
  start.has_leader = HasLeader;
}

template <bool Start::* Field>
void set_true(Start& start, string_view /*line*/) {
  start.*Field = true;
}

/// Where in a start a line stands. No line is the first one with all versions and settings, so a
/// start begins with any opening line that follows a later one.
enum class Stage : std::uint8_t {
  kOpening,
  kOnce,  ///< ends the opening; a second one is a new start
  kLater,
  kAnywhere,
};

struct Mark {
  string_view text;
  Stage stage;
  void (*read)(Start& start, string_view line) = nullptr;
};

std::span<const Mark> marks() {
  using enum Stage;
  static constexpr auto kMarks = std::to_array<Mark>({
      {"]: Starting etcd", kOpening},
      {"** Starting etcd setup **", kOpening},
      {"]: Starting Etcd", kOpening},
      {"Starting etcd in background", kAnywhere, &set_true<&Start::hides_log>},
      {"** Starting etcd **", kAnywhere,
       [](Start& start, string_view) { start.hides_log = false; }},
      {"There is no data from previous deployments", kLater,
       [](Start& start, string_view) { start.had_data = false; }},
      {"Detected data from previous deployments", kLater,
       [](Start& start, string_view) { start.had_data = true; }},
      {"Error: ", kAnywhere, &read_script_failure},
      {"ERROR", kAnywhere, &read_script_failure},
      {"new_member_envs: No such file", kAnywhere, &read_script_failure},
      {"Cluster not healthy, not adding self", kAnywhere, &read_script_failure},
      {"/bitnami/etcd/data: permission denied", kLater, &read_failure},
      {"recognized and used environment variable", kOpening, &read_variable},
      {"\"msg\":\"Running: \"", kOpening, &read_arguments},
      {"Running:  ", kOpening, &read_arguments},
      {"Running: \t", kOpening, &read_arguments},
      {"loaded server configuration", kOpening, &read_config_file},
      {"Loading server configuration from", kOpening, &read_config_file},
      {"etcd Version: ", kOpening, &read_version},
      {"flag provided but not defined", kOpening, &read_failure},
      {" for flag -", kOpening, &read_failure},
      {"configuring peer listeners", kLater},
      {"starting an etcd server", kOnce, &read_server_settings},
      {"name = ", kAnywhere, &read_plain_setting},
      {" dir = ", kAnywhere, &read_plain_setting},
      {" URLs = ", kAnywhere, &read_plain_setting},
      {"initial cluster = ", kAnywhere, &read_plain_setting},
      {"starting local member", kLater, &read_identity},
      {"starting member ", kLater, &read_identity},
      {"newRaft ", kLater, &read_raft_log},
      {"kvstore restored", kLater, &read_revision},
      {"added member", kLater, &read_added_member},
      {"added remote peer", kLater, &read_added_member},
      {"\"msg\":\"removed member\"", kLater, &read_removed_member},
      {"membership: removed member", kLater, &read_removed_member},
      {"db file is flocked", kLater, &set_true<&Start::waits_for_lock>},
      {"another etcd process is using", kLater, &set_true<&Start::waits_for_lock>},
      {"opened backend db", kLater,
       [](Start& start, string_view) { start.waits_for_lock = false; }},
      {"ready to serve client requests", kLater, &become_ready},
      {" elected leader ", kLater, &set_leader<true>},
      {" lost leader ", kLater, &set_leader<false>},
      {"is starting a new election", kLater, &set_leader<false>},
      {"failed to publish local member", kLater, &set_true<&Start::could_not_join>},
      {"publish error", kLater, &set_true<&Start::could_not_join>},
      {"prober detected unhealthy status", kLater, &read_link_error},
      {"health check for peer", kLater, &read_link_error},
      {"failed to reach the peer", kLater, &read_link_error},
      {"failed to get cluster response", kLater, &read_link_error},
      {"could not get cluster response", kLater, &read_link_error},
      {"failed to resolve URL Host", kLater, &read_link_error},
      {"failed resolving host", kLater, &read_link_error},
      {"rejected connection", kLater, &read_rejection},
      {"became active", kLater, &read_active_peer},
      {"cluster ID mismatch", kLater, &read_other_cluster},
      {"\"level\":\"fatal\"", kLater, &read_failure},
      {"\"level\":\"panic\"", kLater, &read_failure},
      {"\tfatal\t", kLater, &read_failure},
      {"  fatal   ", kLater, &read_failure},
      {" C | ", kLater, &read_failure},
      {"panic: ", kLater, &read_failure},
      {"unexpected fault address", kLater, &read_memory_fault},
      {"fatal error: ", kLater, &read_failure},
      {"failed to start etcd", kLater, &read_failure},
      {"failed to verify flags", kLater, &read_failure},
      {"error verifying flags", kLater, &read_failure},
      {"has been permanently removed", kLater, &read_failure},
      {"Failed at step ", kLater, &read_service_failure},
      {"Failed to load environment files", kLater, &read_service_failure},
      {"\"level\":\"error\"", kAnywhere, &read_error},
      {" E | ", kAnywhere, &read_error},
      {"Main process exited", kAnywhere, &end_with<Ending::kExited>},
      {"Deactivated successfully", kAnywhere, &end_with<Ending::kExited>},
      {"code=killed", kAnywhere, &end_with<Ending::kSignal>},
      {"received signal; shutting down", kAnywhere, &end_with<Ending::kSignal>},
      {"signal, shutting down", kAnywhere, &end_with<Ending::kSignal>},
      {"]: Stopping etcd", kAnywhere, &end_with<Ending::kRequested>},
      {"]: Stopping Etcd", kAnywhere, &end_with<Ending::kRequested>},
      {"start operation timed out", kAnywhere, &end_with<Ending::kTimedOut>},
      {"OOM killer", kAnywhere, &end_with<Ending::kOutOfMemory>},
      {"result 'oom-kill'", kAnywhere, &end_with<Ending::kOutOfMemory>},
      {"Killed process", kAnywhere, &end_with<Ending::kOutOfMemory>},
  });
  return kMarks;
}

// One pass over the line, whatever the number of marks. The indexes are in the order of the table.
const std::vector<int>& marks_in(string_view line) {
  static const auto kTexts = [] {
    RE2::Options options(RE2::Latin1);
    options.set_literal(true);
    auto texts = std::make_unique<RE2::Set>(options, RE2::UNANCHORED);
    for (const auto& mark : marks()) texts->Add({mark.text.data(), mark.text.size()}, nullptr);
    const bool compiled = texts->Compile();
    ETCDMON_ASSERT(compiled);
    return texts;
  }();
  thread_local std::vector<int> found;
  kTexts->Match({line.data(), line.size()}, &found);
  // These lines quote keys, which may contain any text.
  if (!found.empty() && (contains(line, "took too long") || contains(line, "request stats") ||
                         contains(line, "trace[")))
    found.clear();
  std::ranges::sort(found);
  return found;
}

// With --log-format=console, the fields are JSON with spaces.
std::string without_spaces_in_fields(string_view line) {
  std::string compact(line);
  boost::algorithm::replace_all(compact, "\": ", "\":");
  boost::algorithm::replace_all(compact, ", \"", ",\"");
  return compact;
}

// `rest` is what another file has of the same start.
void append(Start& start, const Start& rest) {
  start.last = std::max(start.last, rest.last);
  start.was_ready |= rest.was_ready;
  if (!start.ready_at) start.ready_at = rest.ready_at;
  start.could_not_join |= rest.could_not_join;
  if (rest.has_leader) start.has_leader = rest.has_leader;
  if (!rest.other_cluster.none()) start.other_cluster = rest.other_cluster;
  start.links = rest.links;
  start.ending = std::max(start.ending, rest.ending);
  if (start.has_failed()) return;
  start.failure = rest.failure;
  start.failure_quote = rest.failure_quote;
  start.failure_message = rest.failure_message;
}

}  // namespace

bool Start::waits_for_peers() const {
  return has_leader != true && (!links.empty() || !other_cluster.none() ||
                                (peer_urls.size() != 1 && (could_not_join || has_leader == false)));
}

void StartLog::begin_file() {
  is_open_ = false;
}

void StartLog::begin_start() {
  if (starts_.size() > kMostStarts) {
    const auto has_time = [](const Start& start) { return start.first.has_value(); };
    if (std::ranges::all_of(starts_, has_time))
      std::ranges::stable_sort(starts_, {}, &Start::first);
    // These two show whose data is older, however often etcd has been restarted since.
    auto oldest = starts_.begin();
    const auto is_last = [&](auto holds) {
      return std::invoke(holds, *oldest) && std::ranges::none_of(oldest + 1, starts_.end(), holds);
    };
    while (is_last(&Start::began_empty) || is_last(&Start::was_ready)) ++oldest;
    starts_.erase(oldest);
  }
  starts_.emplace_back();
  last_words_.clear();
  is_open_ = true;
  has_settings_ = false;
  is_past_opening_ = false;
}

void StartLog::add(const LogLine& line, std::optional<WallTime> at) {
  if (line.text == kSeparator) {
    begin_start();
    starts_.back().has_beginning = true;
    return;
  }
  const auto& found = marks_in(line.text);
  const auto has = [&found](Stage stage) {
    return std::ranges::any_of(found, [stage](int index) {
      return marks()[static_cast<std::size_t>(index)].stage == stage;
    });
  };
  const bool opens = has(Stage::kOpening);
  const bool is_once = has(Stage::kOnce);
  // Bitnami's scripts belong to the start of the etcd that they run.
  const bool is_handed_over =
      is_open_ && starts_.back().is_bitnami && !has_settings_ && !line.from_bitnami;
  if (!is_open_ || (opens && is_past_opening_ && !is_handed_over) || (is_once && has_settings_) ||
      ((opens || is_once) && starts_.back().ending != Ending::kNone))
    begin_start();
  // An error that the scripts have got past is not the reason of a failure.
  if (is_once && starts_.back().is_bitnami) starts_.back().failure.clear();

  auto& start = starts_.back();
  start.has_beginning |= opens || is_once;
  start.is_bitnami |= line.from_bitnami;
  has_settings_ |= is_once;
  if (!start.first) start.first = line.at;
  start.last = std::max(start.last, at);
  const bool is_console =
      !found.empty() && !contains(line.text, "\"msg\":") && contains(line.text, "{\"");
  const auto compact = is_console ? without_spaces_in_fields(line.text) : std::string();
  for (const int index : found) {
    const auto& mark = marks()[static_cast<std::size_t>(index)];
    if (mark.read != nullptr) mark.read(start, is_console ? string_view(compact) : line.text);
  }
  // etcd 3.4 gives the journal its levels apart from the text, so its last line looks like any.
  if (line.process != "systemd") {
    if (!line.process.empty()) last_words_ = line.text;
  } else if (contains(line.text, "code=exited, status=1/") && contains(line.text, "etcd")) {
    if (!last_words_.empty()) read_failure(start, last_words_);
  }
  is_past_opening_ |= is_once || has(Stage::kLater) || start.has_failed();
}

std::vector<Start> StartLog::starts() const {
  auto parts = starts_;
  std::erase_if(parts, [](const Start& part) {
    return part.has_beginning && !part.last && part.settings.empty() && !part.has_failed() &&
           !part.is_bitnami && part.ending == Ending::kNone;
  });
  if (std::ranges::all_of(parts, [](const Start& part) { return part.first.has_value(); }))
    std::ranges::stable_sort(parts, {}, &Start::first);
  std::vector<Start> starts;
  for (auto& part : parts) {
    if (part.has_beginning || starts.empty())
      starts.push_back(std::move(part));
    else
      append(starts.back(), part);
  }
  return starts;
}

}  // namespace etcdmon::etcdlog
