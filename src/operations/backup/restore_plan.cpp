#include "backup/restore_plan.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/distribution/common_steps.hpp"
#include "base/printable_text.hpp"
#include "etcd/address_book.hpp"
#include "model/etcd_release.hpp"
#include "model/observation.hpp"
#include "model/restore_token.hpp"
#include "model/texts.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::backup {

namespace {

using model::MemberEntry;

// As etcd's documentation recommends: more than a week of 1,500 writes a second.
constexpr std::int64_t kUnseenRevisions = 1'000'000'000;

// A snapshot names only its minor release. These patch releases have all flags.
std::string assumed_release(const std::string& cluster_version) {
  const auto release = model::parse_release(cluster_version);
  if (!release || release->minor == 5) return "3.5.16";
  return release->minor == 4 ? "3.4.27" : cluster_version;
}

// The name of a Service is not the host of a member.
std::vector<MemberEntry> without_shared_urls(std::vector<MemberEntry> members) {
  const etcd::AddressBook book(members);
  for (auto& member : members) {
    std::vector<std::string> urls = member.client_urls;
    std::erase_if(urls, [&book](const std::string& url) {
      return !etcd::is_local_address(url) && book.kind_of(url) == etcd::AddressKind::kShared;
    });
    member.client_urls = std::move(urls);
  }
  return members;
}

std::string check_flags(const CheckAccess& access, const std::vector<std::string>& endpoints) {
  std::string command = access.config_flags;
  const auto add = [&command](std::string_view flag, const std::string& value) {
    if (!value.empty()) command += fmt::format(" --{}={}", flag, shell_word(value));
  };
  if (!access.config_flags.empty()) {
    add("cluster", access.cluster);
    return command;
  }
  add("endpoints", fmt::format("{}", fmt::join(endpoints, ",")));
  add("cacert", access.tls.ca_file);
  add("cert", access.tls.cert_file);
  add("key", access.tls.key_file);
  if (access.tls.insecure_skip_verify) command += " --insecure-skip-tls-verify";
  add("user", access.user);
  add("password-file", access.password_file);
  return command;
}

std::optional<bool> is_main_etcd(const BackupRecord& backup) {
  if (!backup.distribution.empty()) return true;
  return backup.has_kubernetes_keys ? backup.has_namespaces : false;
}

Result<const Distribution*> choose_distribution(const BackupRecord& backup,
                                                const RestorePlanOptions& options,
                                                std::vector<std::string>& notes) {
  // Other procedures also start the control plane, which would act on the real nodes.
  if (options.rehearsal) return find_distribution("systemd");
  auto wanted = options.distribution;
  const auto& members = options.members.empty() ? backup.members : options.members;
  if (wanted.empty() && !members.empty() && !members.front().peer_urls.empty())
    wanted = distribution::find_by_peer_url(members.front().peer_urls.front()).name;
  if (wanted.empty() && backup.has_kubernetes_keys) wanted = backup.distribution;
  if (wanted.empty() && !backup.has_kubernetes_keys) {
    wanted = "systemd";
    notes.emplace_back(
        "It is not known how etcd is run. If it is not a systemd service, set --distribution.");
  }
  if (const auto* const found = find_distribution(wanted)) return found;
  if (!wanted.empty())
    return Error{ErrorCode::kInvalidArgument, fmt::format("unknown distribution \"{}\"", wanted)};
  return Error{
      ErrorCode::kFailedPrecondition,
      is_main_etcd(backup) == false
          ? fmt::format("{} is from a separate Kubernetes etcd, for example for events, whose "
                        "hosts may also run the main one. Specify how "
                        "it is run: --distribution=systemd or --distribution=kops",
                        backup.name)
          : fmt::format("{} is from Kubernetes, but does not show which distribution. Set "
                        "--distribution",
                        backup.name)};
}

// The time in microseconds. No cluster makes a million changes a second, so this is above the
// revisions that followed an earlier restore, even if nothing remembers them.
std::int64_t safe_revision(std::int64_t last_known, WallTime now) {
  const auto clock = std::chrono::floor<std::chrono::microseconds>(now.time_since_epoch()).count();
  return clock > last_known ? clock : last_known + kUnseenRevisions;
}

// Other users of this machine must not read the data.
std::string private_download(const std::string& command) {
  return command.empty() ? std::string() : fmt::format("(umask 077 && {})", command);
}

PlanStep delete_download_step(const PlanFacts& facts) {
  return {.phase = Phase::kCleanUp,
          .title = "Delete the copy of the backup on this machine",
          .why = "It contains all of the cluster's data and is not encrypted.",
          .commands = {{.lines = {"rm -f " + shell_word(facts.snapshot)}}},
          .deletes_source = facts.download.empty()};
}

// etcd reads the data of its own minor release and of the one before.
void compare_releases(const std::string& of_backup, const std::string& of_hosts,
                      std::vector<std::string>& notes) {
  const auto old = model::parse_release(of_backup);
  const auto now = model::parse_release(of_hosts);
  if (!old || !now || now->minor == old->minor || now->minor == old->minor + 1) return;
  notes.push_back(
      fmt::format("The backup is from etcd {0}, but the members run etcd {1}, which may not be "
                  "able to read it. "
                  "Install etcd {0} on them first.",
                  model::minor_release(of_backup), model::minor_release(of_hosts)));
}

// Since 3.6, the database records its format, and etcd refuses a newer one. 3.4 starts on a
// snapshot of 3.5. During an upgrade, the data still has the format of the older members.
std::string needed_release(const BackupRecord& backup) {
  const auto& version =
      backup.cluster_version.empty() ? backup.etcd_version : backup.cluster_version;
  return is_before(version, 6) ? std::string() : model::minor_release(version);
}

// The monitor takes only restore_token() for a restore of the cluster that it watches.
std::string token_of(const RestorePlanOptions& options) {
  const auto token = model::restore_token(options.now);
  return options.rehearsal ? "rehearsal" + token.substr(token.find('-')) : token;
}

Error needs_snapshot(const Distribution& distribution) {
  return {ErrorCode::kFailedPrecondition,
          fmt::format("the {} procedure needs a snapshot, not a member's database file. Start "
                      "that member, and run `etcd-monitor backup now`, which works without quorum",
                      distribution.name)};
}

Result<void> add_members(const std::vector<MemberEntry>& members, PlanFacts& facts) {
  for (const auto& member : without_shared_urls(members)) {
    if (member.name.empty() || member.peer_urls.empty()) continue;
    if (member.learner) {
      facts.learners.push_back(member.name);
    } else {
      facts.voters.push_back(member);
    }
  }
  if (!facts.voters.empty()) return {};
  return Error{ErrorCode::kInvalidArgument,
               "no voting member with a name and a peer URL is known; specify the members with "
               "--initial-cluster=NAME=PEER_URL,..."};
}

// By default, etcd advertises localhost, also if it is reached from another machine. The plan must
// not replace the data of an etcd on this one then.
void locate_single_member(const std::vector<std::string>& endpoints, PlanFacts& facts) {
  auto& member = facts.voters.front();
  if (facts.voters.size() > 1 || facts.run_by->containers != nullptr ||
      !net::is_loopback(host_of(member)))
    return;
  const auto remote = std::ranges::find_if(endpoints, [](const std::string& url) {
    const auto endpoint = net::parse_endpoint(url);
    return endpoint && !net::is_loopback(endpoint->host);
  });
  if (remote != endpoints.end()) member.client_urls = {*remote};
}

// A database file may lack the client URLs. They are then guessed from the peer URLs, unless the
// user's flags tell more.
std::vector<std::string> correct_guessed_urls(std::vector<std::string> urls,
                                              const RestorePlanOptions& options) {
  const auto& tls = options.check.tls;
  for (auto& url : urls) {
    auto guess = net::parse_endpoint(url);
    if (!guess) continue;
    guess->tls = guess->tls || !tls.ca_file.empty() || tls.insecure_skip_verify;
    for (const auto& each : options.endpoints) {
      const auto given = net::parse_endpoint(each);
      if (!given || given->host != guess->host ||
          (urls.size() > 1 && net::is_loopback(given->host)))
        continue;
      guess->port = given->port;
      if (given->scheme_given) guess->tls = given->tls;
    }
    url = guess->url();
  }
  return urls;
}

// The data is switched before the check connects, so what it lacks must be known now.
void require_access(const BackupRecord& backup, const CheckAccess& access,
                    const std::vector<std::string>& urls, PlanFacts& facts, RestorePlan& plan) {
  const auto& tls = access.tls;
  const auto secure = std::ranges::find_if(
      urls, [](const std::string& url) { return url.starts_with("https://"); });
  // The monitor has used the settings of its file, even if they rely on the system's authorities.
  const bool is_untried =
      secure != urls.end() && access.config_flags.empty() && !access.is_tls_proven;
  facts.check_lacks.certificate = is_untried && tls.cert_file.empty();
  facts.check_lacks.tls = secure == urls.end() && access.config_flags.empty();
  std::vector<std::string> missing;
  if (is_untried && tls.ca_file.empty() && !tls.insecure_skip_verify) {
    missing.push_back(printable_line(
        fmt::format("the CA certificate of {}: add --cacert, and also --cert and --key if etcd "
                    "requires a client certificate",
                    *secure)));
  }
  if (backup.has_authentication && access.user.empty() && tls.cert_file.empty())
    missing.emplace_back("a login: add --user=root, and export ETCD_MONITOR_PASSWORD");
  if (!missing.empty()) {
    plan.missing_access = fmt::format(
        "The last step checks the restored cluster, and needs {}. The monitor's "
        "--config has these settings too",
        fmt::join(missing, ". It also needs "));
  }
  constexpr std::string_view kWhy = "The check of the restored cluster needs";
  for (const auto& file : {tls.ca_file, tls.cert_file, tls.key_file, access.password_file}) {
    if (file.empty()) continue;
    plan.requirements.push_back(require(fmt::format("[ -r {} ]", shell_word(file)),
                                        fmt::format("{} {}, which cannot be read.", kWhy, file)));
  }
  for (const auto& name : access.variables) {
    plan.requirements.push_back(require(fmt::format(R"([ -n "${}" ])", name),
                                        fmt::format("{} {}: export it first.", kWhy, name)));
  }
}

// Every host has a loopback address, so only its port tells members apart.
bool is_at(const MemberEntry& member, const std::string& url) {
  const auto wanted = net::parse_endpoint(url);
  const auto is_same = [&wanted](const std::string& own) {
    const auto endpoint = net::parse_endpoint(own);
    return wanted && endpoint && endpoint->host == wanted->host &&
           (!net::is_loopback(wanted->host) || endpoint->port == wanted->port);
  };
  return std::ranges::any_of(member.peer_urls, is_same) ||
         std::ranges::any_of(member.client_urls, is_same);
}

const MemberEntry* member_at(const std::vector<MemberEntry>& members, const std::string& url) {
  const auto found = std::ranges::find_if(
      members, [&url](const MemberEntry& member) { return is_at(member, url); });
  return found == members.end() ? nullptr : &*found;
}

// How the members of a restored cluster differ from the old ones.
// Members are compared by host, since a restore replaces the data of a host under any name.
class RestoredMembers {
 public:
  // Each of `restored` has a peer URL.
  RestoredMembers(std::vector<MemberEntry> old, std::vector<MemberEntry> restored)
      : old_(std::move(old)), restored_(std::move(restored)) {
    std::erase_if(old_, [](const MemberEntry& member) {
      return member.learner || member.name.empty() || member.peer_urls.empty();
    });
    for (const auto& member : old_) {
      const auto replaces = [&member](const MemberEntry& each) {
        return is_at(member, each.peer_urls.front());
      };
      if (std::ranges::none_of(restored_, replaces)) left_out_.push_back(member);
    }
    std::ranges::sort(left_out_, {}, &MemberEntry::name);
  }

  bool leaves_out_any() const { return !left_out_.empty(); }

  // Names the voters that keep their old data, and the risk. Empty: there are none.
  std::string about_left_out() const {
    if (left_out_.empty()) return {};
    std::vector<std::string> names;
    for (const auto& member : left_out_)
      names.push_back(printable_line(fmt::format("{} ({})", member.name, host_of(member))));
    if (leaves_out_all()) {
      return fmt::format(
          "This restore creates a second cluster, and does not change {}. If this is a rehearsal, "
          "leave etcd running there, and prefer --rehearse. Otherwise clients must not reach both "
          "clusters.",
          model::join_names(names));
    }
    return fmt::format("This restore leaves out {}. If etcd runs there with the old data, {}.",
                       model::join_names(names),
                       2 * left_out_.size() > old_.size()
                           ? "it forms a second cluster that accepts writes"
                           : "its clients get errors or stale data");
  }

  // Whether the old voters are known, and the restore changes none of their hosts.
  bool leaves_out_all() const { return !old_.empty() && left_out_.size() == old_.size(); }

  // One for each restored member. A new host is assumed to use the scheme and port of the old
  // ones.
  std::vector<std::string> client_urls() const {
    std::vector<std::string> urls;
    for (const auto& member : restored_) urls.push_back(client_url(member));
    return urls;
  }

  // False: all of them are guessed from the peer URLs.
  bool knows_client_urls() const {
    const auto has_some = [](const MemberEntry& member) { return !member.client_urls.empty(); };
    return std::ranges::any_of(old_, has_some) || std::ranges::any_of(restored_, has_some);
  }

  // Adds the new hosts, and drops the endpoints that only lead to the old cluster.
  std::vector<std::string> replace_endpoints(const std::vector<std::string>& configured) const {
    std::vector<std::string> endpoints;
    for (const auto& member : restored_) {
      const auto is_its_own = [&member](const std::string& url) { return is_at(member, url); };
      if (member_at(old_, member.peer_urls.front()) == nullptr &&
          std::ranges::none_of(configured, is_its_own))
        endpoints.push_back(client_url(member));
    }
    for (const auto& url : configured)
      if (member_at(left_out_, url) == nullptr) endpoints.push_back(url);
    return endpoints.empty() ? client_urls() : endpoints;
  }

 private:
  std::string client_url(const MemberEntry& member) const {
    if (!member.client_urls.empty()) return member.client_urls.front();
    const auto* const before = member_at(old_, member.peer_urls.front());
    if (before != nullptr && !before->client_urls.empty()) return before->client_urls.front();
    auto endpoint = net::parse_endpoint(member.peer_urls.front());
    if (!endpoint) return member.name;
    endpoint->port = 2379;
    if (!old_.empty() && !old_.front().client_urls.empty()) {
      const auto usual = net::parse_endpoint(old_.front().client_urls.front()).value_or(*endpoint);
      endpoint->tls = usual.tls;
      endpoint->port = usual.port;
    }
    return endpoint->url();
  }

  std::vector<MemberEntry> old_;
  std::vector<MemberEntry> restored_;
  std::vector<MemberEntry> left_out_;
};

// A loopback URL of a member may lead to another etcd, so the configured endpoints replace it.
std::vector<std::string> endpoints_of_target(std::vector<std::string> urls,
                                             const std::vector<std::string>& configured) {
  if (!configured.empty()) std::erase_if(urls, etcd::is_local_address);
  for (const auto& url : configured) {
    const auto is_same = [&url](const std::string& own) { return etcd::same_authority(own, url); };
    if (std::ranges::none_of(urls, is_same)) urls.push_back(url);
  }
  return urls;
}

// The settings for TLS are those of the real cluster, which the test hosts may lack.
Result<void> use_test_hosts(const BackupRecord& backup, const RestorePlanOptions& options,
                            PlanFacts& facts, RestorePlan& plan) {
  if (auto separate = options.rehearsal->require_separate(facts.voters); !separate) return separate;
  std::vector<std::string> urls;
  for (const auto& member : facts.voters) urls.push_back(member.client_urls.front());
  auto access = options.check;
  if (std::ranges::none_of(urls, [](const auto& url) { return url.starts_with("https://"); }))
    access.tls = {};
  facts.check_flags = check_flags(access, urls);
  require_access(backup, access, urls, facts, plan);
  facts.check_lacks.tls = false;
  facts.is_data_dir_set = false;
  facts.spares_old_hosts = plan.spares_old_hosts = true;
  if (!access.config_flags.empty()) facts.new_endpoints = fmt::format("{}", fmt::join(urls, ","));
  plan.rehearsal = options.rehearsal;
  return {};
}

void compare_members(const BackupRecord& backup, const RestorePlanOptions& options,
                     const Distribution& distribution, PlanFacts& facts, RestorePlan& plan) {
  const auto& old = options.old_members.empty() ? backup.members : options.old_members;
  const RestoredMembers members(without_shared_urls(old), facts.voters);
  // The names of services resolve only inside their containers, so the user's ports are kept.
  const bool is_published = distribution.name == "docker" && !options.endpoints.empty();
  auto urls = is_published ? options.endpoints : members.client_urls();
  if (!is_published && !members.knows_client_urls() && options.check.config_flags.empty()) {
    urls = correct_guessed_urls(std::move(urls), options);
    plan.notes.push_back(printable_line(fmt::format(
        "The client URLs are unknown, so the last step checks the cluster at {}. For other URLs, "
        "TLS or a login, print the plan with --config, or with --endpoints, --cacert and --user.",
        fmt::join(urls, ","))));
  }
  facts.check_flags = check_flags(options.check, urls);
  require_access(backup, options.check, urls, facts, plan);
  facts.spares_old_hosts = plan.spares_old_hosts = members.leaves_out_all();
  plan.target = {.check_flags = facts.check_flags,
                 .endpoints = members.leaves_out_any()
                                  ? urls
                                  : endpoints_of_target(urls, options.check.endpoints),
                 .before = {{.peer_urls = peer_urls_of(old)}},
                 .restored = {.id = expected_after_prepare(facts).cluster_id,
                              .revision = facts.revision,
                              .peer_urls = peer_urls_of(facts.voters)},
                 .backup_revision = facts.revision,
                 .needed_release = facts.run_by->containers != nullptr ? facts.needed_release : ""};
  if (auto warning = members.about_left_out(); !warning.empty()) {
    plan.warnings.push_back(std::move(warning));
    plan.precaution = fmt::format(
        "{} {}",
        plan.spares_old_hosts ? "Only if you are replacing the old hosts, keep etcd stopped there."
                              : "Keep etcd stopped on the hosts that are left out.",
        distribution.keep_stopped);
  }
  // A load balancer among the configured endpoints leads to the old cluster.
  const auto endpoints = plan.spares_old_hosts && facts.run_by->containers == nullptr
                             ? urls
                             : members.replace_endpoints(options.check.endpoints);
  // A file with `discovery_srv` has no endpoints.
  const bool is_configured = !options.check.endpoints.empty() ||
                             (plan.spares_old_hosts && !options.check.config_flags.empty());
  if (is_configured && endpoints != options.check.endpoints) {
    facts.new_endpoints = fmt::format("{}", fmt::join(endpoints, ","));
    plan.warnings.push_back(fmt::format(
        "The restored cluster is expected at {}. {}, update clusters[].endpoints and "
        "the cluster's clients.",
        facts.new_endpoints, plan.spares_old_hosts ? "If it replaces the old one" : "Afterwards"));
  }
  plan.notes.insert(plan.notes.end(), plan.warnings.begin(), plan.warnings.end());
  if (!plan.precaution.empty()) plan.notes.push_back(plan.precaution);
}

PlanFacts facts_of(const BackupRecord& backup, const RestorePlanOptions& options,
                   const Distribution& distribution) {
  const auto newest_entry = backup.newest_entry.value_or(backup.revision);
  const auto last_revision = std::max(options.last_revision, backup.revision);
  const auto safe_bump =
      static_cast<std::uint64_t>(safe_revision(last_revision, options.now) - newest_entry);
  return {.backup = backup.name,
          .taken_at = backup.taken_at,
          .snapshot = options.snapshot,
          .download = private_download(options.download),
          .sha256 = backup.sha256,
          .bytes = backup.bytes,
          .has_checksum = options.has_checksum,
          .data_dir = options.data_dir,
          .is_data_dir_set = options.is_data_dir_set,
          .etcd_version = options.etcd_version.empty() ? backup.etcd_version : options.etcd_version,
          .needed_release = needed_release(backup),
          .rehearsal = options.rehearsal ? &*options.rehearsal : nullptr,
          .is_kubernetes = backup.has_kubernetes_keys,
          .has_login = backup.has_authentication,
          .is_main_etcd = is_main_etcd(backup),
          .revision = backup.revision,
          .newest_entry = newest_entry,
          .keys = backup.keys,
          .bump = options.bump_revision.value_or(backup.has_kubernetes_keys ? safe_bump : 0),
          .safe_bump = safe_bump,
          .last_revision = last_revision,
          .token = token_of(options),
          .run_by = &distribution::find(distribution.name)};
}

}  // namespace

std::string shell_word(std::string_view text) {
  constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:=,@%+[]";
  if (!text.empty() && text.find_first_not_of(kPlain) == std::string_view::npos &&
      text.find('[') == std::string_view::npos) {
    return std::string(text);
  }
  std::string quoted = "'";
  for (const char c : text) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

std::vector<std::string> typed_lines(const PlanCommands& commands) {
  auto lines = commands.lines;
  for (const auto& upload : commands.uploads) {
    if (net::is_loopback(upload.host)) {
      lines.push_back(fmt::format("[ {0} -ef {1} ] || install -m 600 {0} {1}",
                                  shell_word(upload.from), shell_word(upload.to)));
      continue;
    }
    const bool is_v6 = upload.host.find(':') != std::string::npos;
    const auto host = is_v6 ? "[" + upload.host + "]" : upload.host;
    lines.push_back(
        fmt::format("scp {} {}", shell_word(upload.from), shell_word(host + ":" + upload.to)));
  }
  return lines;
}

std::vector<std::string> as_one_command(const std::vector<std::string>& lines) {
  if (lines.size() < 2) return lines;
  std::vector<std::string> joined;
  for (const auto& line : lines) {
    const bool is_list = line.find("||") != std::string::npos;
    joined.push_back(fmt::format("{}{}", is_list ? "{ " + line + "; }" : line,
                                 &line == &lines.back() ? "" : " &&"));
  }
  return joined;
}

Result<std::vector<MemberEntry>> parse_initial_cluster(std::string_view text) {
  std::vector<MemberEntry> members;
  while (!text.empty()) {
    const auto word = text.substr(0, text.find(','));
    text.remove_prefix(std::min(word.size() + 1, text.size()));
    const auto equals = word.find('=');
    const std::string name(word.substr(0, equals));
    const std::string url(equals == std::string_view::npos ? "" : word.substr(equals + 1));
    if (name.empty() || url.find("://") == std::string::npos || !net::parse_endpoint(url))
      return Error{ErrorCode::kInvalidArgument, fmt::format("\"{}\" is not NAME=PEER_URL", word)};
    const auto known = std::ranges::find(members, name, &MemberEntry::name);
    if (known == members.end()) {
      members.push_back({.name = name, .peer_urls = {url}});
    } else {
      known->peer_urls.push_back(url);
    }
  }
  if (members.empty()) return Error{ErrorCode::kInvalidArgument, "no members"};
  return members;
}

Result<RestorePlan> restore_plan(const BackupRecord& backup, const RestorePlanOptions& options) {
  RestorePlan plan;
  ETCDMON_TRY(const auto* const distribution, choose_distribution(backup, options, plan.notes));
  if (backup.lacks_v2_data.value_or(false)) plan.warnings.emplace_back(kLacksV2Data);
  auto facts = facts_of(backup, options, *distribution);
  const auto& members = options.members.empty() ? backup.members : options.members;
  if (const auto added = add_members(members, facts); !added) return added.error();
  if (options.rehearsal) {
    if (const auto used = use_test_hosts(backup, options, facts, plan); !used) return used.error();
  } else {
    locate_single_member(options.endpoints, facts);
    compare_members(backup, options, *distribution, facts, plan);
  }
  compare_releases(backup.etcd_version, facts.etcd_version, plan.notes);
  facts.is_release_known = !facts.etcd_version.empty() || !backup.cluster_version.empty();
  if (facts.etcd_version.empty()) {
    facts.etcd_version = assumed_release(backup.cluster_version);
    plan.notes.push_back(fmt::format(
        "The exact etcd release is not known. The commands are for {}.", facts.etcd_version));
  }
  if (!distribution->lacks.empty()) plan.notes.emplace_back(distribution->lacks);
  if (!facts.has_checksum && !distribution->takes_database) return needs_snapshot(*distribution);
  if (!facts.spares_old_hosts && facts.rehearsal == nullptr) plan.clients = about_clients(facts);
  plan.distribution = distribution->name;
  plan.documentation = distribution->documentation;
  plan.is_rehearsed = distribution->is_rehearsed;
  ETCDMON_TRY(plan.steps, distribution->steps(facts));
  if (distribution->rollback != nullptr) plan.rollback = distribution->rollback(facts);
  if (!facts.download.empty() || options.is_copy) {
    plan.steps.push_back(delete_download_step(facts));
    if (!plan.rollback.empty()) plan.rollback.push_back(plan.steps.back());
  }
  return plan;
}

}  // namespace etcdmon::backup
