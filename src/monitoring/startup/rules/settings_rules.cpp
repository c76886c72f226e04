// Settings and versions that etcd rejects by itself, before it talks to other members.
#include <algorithm>

#include <boost/algorithm/string/replace.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/shell_word.hpp"
#include "startup/fixes/data_fixes.hpp"
#include "startup/fixes/steps.hpp"
#include "startup/rules/rules.hpp"

namespace etcdmon::startup {

namespace {

MaybeFinding unknown_flag(const Situation& /*situation*/, const Subject& subject) {
  static const Pattern kFlag(R"(flag provided but not defined: -+([-\w]{1,100}))");
  std::string flag;
  if (!kFlag.find(subject.start().failure, flag)) return {};
  auto finding = finding_for(
      subject, "unknown-flag",
      fmt::format("This version of etcd has no flag --{}, so {} exits.", flag, subject.name()),
      flag);
  const auto* const hint =
      flag.starts_with("experimental-")
          ? " `etcd --help` shows whether it has a new name or has become a feature gate."
          : "";
  finding.fix = change_settings(fmt::format("Remove the flag.{}", hint), subject, {{flag, ""}});
  return finding;
}

MaybeFinding invalid_value(const Situation& /*situation*/, const Subject& subject) {
  static const Pattern kValue(R"(invalid (?:boolean )?value .* for (?:flag )?(ETCD_\w+|-[-\w]+))");
  std::string name;
  if (!kValue.find(subject.start().failure, name)) return {};
  auto finding =
      finding_for(subject, "invalid-value",
                  fmt::format("{} has an invalid value for {}.", subject.name(), name), name);
  finding.fix = change_host(
      "Correct the value. Sizes are plain numbers of bytes, and `etcd --help` has the other "
      "formats.",
      subject,
      step_for(subject, fmt::format("Correct {} in the settings of {}.", name, subject.name())));
  return finding;
}

MaybeFinding flag_and_variable(const Situation& /*situation*/, const Subject& subject) {
  static const Pattern kVariable(R"(conflicting environment variable.*?(ETCD_\w+))");
  std::string name;
  if (!kVariable.find(subject.start().failure, name)) return {};
  auto finding = finding_for(
      subject, "flag-and-variable",
      fmt::format("{} has both {} and its flag, which etcd refuses.", subject.name(), name), name);
  finding.fix =
      change_host("Keep only one of them.", subject,
                  step_for(subject, fmt::format("Remove {} or its flag from the settings of {}.",
                                                name, subject.name())));
  return finding;
}

// etcd ignores a misspelt key in its configuration file.
MaybeFinding default_data_dir(const Situation& /*situation*/, const Subject& subject) {
  const auto& start = subject.start();
  if (!start.failed_with("permission denied") || !start.failed_with(" " + subject.name() + ".etcd"))
    return {};
  auto finding = finding_for(
      subject, "wrong-data-dir",
      fmt::format("{0} has no data-dir setting, so etcd tries to use ./{0}.etcd.", subject.name()));
  finding.fix = change_host(
      "Name its data directory. In a configuration file, etcd ignores a misspelt key.", subject,
      step_for(subject,
               "Set data-dir to the directory that has its folder `member`, or for a new member to "
               "one that etcd may write to."));
  return finding;
}

// -1: unknown.
int minor_version_of(const Subject& subject) {
  static const Pattern kMinor(R"(^3\.(\d{1,3})\.)");
  std::string minor;
  return kMinor.find(subject.start().version, minor) ? std::stoi(minor) : -1;
}

MaybeFinding skipped_version(const Situation& situation, const Subject& subject) {
  if (!subject.start().has_failed()) return {};
  for (const auto& other : situation.subjects()) {
    const int minor = minor_version_of(other);
    if (other.is_in_trouble() || minor < 0 || minor_version_of(subject) < minor + 2) continue;
    auto finding =
        finding_for(subject, "version-skipped",
                    fmt::format("{} runs etcd {}, but {} runs {}.", subject.name(),
                                subject.start().version, other.name(), other.start().version),
                    subject.start().version);
    finding.fix = change_host(
        "Keep the data, and upgrade all members one minor version at a time.", subject,
        step_for(subject, fmt::format("Install etcd 3.{} on {} again.", minor, subject.name())));
    return finding;
  }
  return {};
}

MaybeFinding downgrade(const Situation& /*situation*/, const Subject& subject) {
  static const Pattern kNeeded(R"(determined.cluster.version"?: ?"?(\d+\.\d+))");
  // From 3.6 on, etcd checks the storage version of its database first.
  static const Pattern kStorage(R"(version "?(3\.\d+)\.0"? is not supported)");
  std::string needed;
  const auto& failure = subject.start().failure;
  if (!kNeeded.find(failure, needed) && !kStorage.find(failure, needed)) return {};
  const auto& version = subject.start().version;
  auto finding =
      finding_for(subject, "version-too-old",
                  fmt::format("{} runs {}, but its data is from etcd {}.", subject.name(),
                              version.empty() ? "an older etcd" : "etcd " + version, needed),
                  version + ' ' + needed);
  finding.fix = change_host(
      "Keep the data, and run the newer version. A downgrade requires `etcdctl downgrade enable` "
      "while that runs.",
      subject,
      step_for(subject, fmt::format("Install etcd {} on {} again.", needed, subject.name())));
  return finding;
}

bool is_own_url(const Subject& subject, const std::string& url) {
  const auto host = host_in(url);
  const auto listened = split_urls(subject.setting("listen-peer-urls"));
  return !is_loopback_host(host) &&
         (subject.has_address(host) || std::ranges::count(listened, url) > 0);
}

// Each member derives the same names from the same list.
MaybeFinding equal_names(const Situation& /*situation*/, const Subject& subject) {
  auto list = subject.initial_cluster();
  const auto name = subject.setting("name");
  const auto own = split_urls(subject.setting("initial-advertise-peer-urls"));
  const auto sharing = static_cast<std::size_t>(std::ranges::count(list, name, &ListedPeer::name));
  if (!subject.start().failed_with("but missing from --initial-advertise-peer-urls") ||
      sharing <= own.size() || std::ranges::count(list, ListedPeer{name, subject.peer_url()}) == 0)
    return {};
  std::string new_name;
  int number = 0;
  for (auto& peer : list) {
    if (peer.name != name) continue;
    peer.name = fmt::format("{}-{}", name, ++number);
    if (peer.url == subject.peer_url()) new_name = peer.name;
  }
  auto finding = finding_for(
      subject, "equal-names",
      fmt::format("Several members have the name {}, so etcd takes them for one.", name), name);
  finding.fix =
      change_settings("Give each member a name of its own, and all of them the same list.", subject,
                      {{"name", new_name}, {"initial-cluster", to_text(list)}});
  return finding;
}

MaybeFinding name_not_listed(const Situation& /*situation*/, const Subject& subject) {
  if (!subject.start().failed_with("couldn't find local name")) return {};
  const auto list = subject.initial_cluster();
  auto finding = finding_for(
      subject, "name-not-listed",
      fmt::format("The name {} is not in the member's own --initial-cluster.", subject.name()));
  if (!list.empty())
    finding.evidence.push_back({fmt::format("--initial-cluster is {}.", to_text(list))});
  const auto listed = std::ranges::find_if(list, [&](const ListedPeer& peer) {
    return peer.url == subject.peer_url() || is_own_url(subject, peer.url);
  });
  if (listed != list.end()) {
    finding.fix =
        change_settings(fmt::format("The list calls it {}. Use that name.", listed->name), subject,
                        {{"name", listed->name}, {"initial-advertise-peer-urls", listed->url}});
  } else {
    finding.fix = change_host(
        "Make its name and the list agree.", subject,
        step_for(subject,
                 fmt::format(
                     "Add {}={} to --initial-cluster, which must be the same on all new members. "
                     "If the cluster already works, also use --initial-cluster-state=existing, and "
                     "add the member with `etcd-monitor member add`.",
                     subject.name(), subject.peer_url())));
  }
  return finding;
}

MaybeFinding peer_url_differs(const Situation& /*situation*/, const Subject& subject) {
  const auto& start = subject.start();
  if (!start.failed_with("--initial-advertise-peer-urls") ||
      !start.failed_with("--initial-cluster") || start.failed_with("failed to resolve"))
    return {};
  auto list = subject.initial_cluster();
  const auto listed = std::ranges::find(list, subject.setting("name"), &ListedPeer::name);
  if (listed == list.end()) return {};
  const auto advertised = subject.peer_url();
  auto finding =
      finding_for(subject, "peer-url-differs",
                  fmt::format("{} advertises the peer URL {}, but --initial-cluster has {} for it.",
                              subject.name(), advertised, listed->url),
                  advertised + ' ' + listed->url);
  const bool is_of_another = std::ranges::count(list, advertised, &ListedPeer::url) > 0;
  if (!is_of_another && is_own_url(subject, advertised) && !is_own_url(subject, listed->url)) {
    listed->url = advertised;
    finding.fix = change_settings(
        "The list is wrong. Correct it here, and on all members that have the same one.", subject,
        {{"initial-cluster", to_text(list)}});
  } else {
    finding.fix = change_settings("Advertise the URL that the other members expect.", subject,
                                  {{"initial-advertise-peer-urls", listed->url}});
  }
  return finding;
}

// The one that shares the longest beginning with `old`. Empty: there is no obvious one.
std::string successor_of(const std::string& old, const std::vector<std::string>& addresses) {
  std::vector<std::string> best;
  std::ptrdiff_t longest = -1;
  for (const auto& address : addresses) {
    if (is_loopback_host(address) || address.starts_with("fe80") ||
        contains(address, ":") != contains(old, ":"))
      continue;
    const auto shared = std::count_if(address.begin(), std::ranges::mismatch(address, old).in1,
                                      [](char c) { return c == '.' || c == ':'; });
    if (shared > longest) best.clear();
    if (shared >= longest) best.push_back(address);
    longest = std::max(longest, shared);
  }
  return best.size() == 1 ? best.front() : std::string();
}

NewSettings with_address(const Subject& subject, std::initializer_list<std::string_view> names,
                         const std::string& old, const std::string& now) {
  const auto in_url = [](const std::string& host) {
    return contains(host, ":") ? fmt::format("//[{}]:", host) : fmt::format("//{}:", host);
  };
  NewSettings settings;
  for (const auto name : names) {
    if (const auto value = subject.next_setting(name); contains(value, in_url(old)))
      settings.emplace_back(name,
                            boost::algorithm::replace_all_copy(value, in_url(old), in_url(now)));
  }
  return settings;
}

// The other members keep the old address until the member list is changed, which needs a quorum.
Fix move_member(const Situation& situation, const Subject& subject, const std::string& old,
                const std::string& now) {
  const auto* const keeper = situation.quorum_for(subject);
  const bool is_alone = situation.is_only_member(subject).is_yes();
  const auto* const entry =
      keeper == nullptr ? nullptr : entry_of(subject, keeper->site().client.members);
  const auto id = entry != nullptr ? entry->id : subject.id();
  if (now.empty() || (entry == nullptr && !is_alone))
    return change_host(
        "Keep the data. The member list can only be changed while the other members have a quorum. "
        "If the old addresses are gone for good, put the new ones into the settings of all "
        "members, "
        "start them, and run this check again.",
        subject, step_for(subject, fmt::format("Give the host the address {} again.", old)));
  const auto settings = with_address(subject,
                                     {"listen-peer-urls", "listen-client-urls",
                                      "initial-advertise-peer-urls", "advertise-client-urls"},
                                     old, now);
  const auto url = with_address(subject, {"initial-advertise-peer-urls"}, old, now);
  Fix fix{
      fmt::format("Keep the data. Either give the host the address {} again and start etcd, or "
                  "move the member to {}.",
                  old, now)};
  if (subject.peer_url().starts_with("https:"))
    fix.steps.push_back(step_for(
        subject, fmt::format("Issue its server and peer certificates again, with {}.", now)));
  add_settings(fix.steps, subject, settings);
  if (is_alone) add_restart(fix.steps, subject);
  if (!url.empty() && !id.none()) {
    auto update = update_peer_url(situation, subject, id, url.front().second);
    const auto clients = with_address(subject, {"advertise-client-urls"}, old, now);
    if (is_alone && !clients.empty()) {
      update.command =
          situation.own_command({model::Verb::kCtlMemberUpdate,
                                 {to_hex(id), model::flag("peer-urls", url.front().second)},
                                 split_urls(clients.front().second)});
    }
    fix.steps.push_back(std::move(update));
  }
  if (!is_alone) add_restart(fix.steps, subject);
  fix.steps.push_back(
      {.text = fmt::format("Replace {} with {} in the endpoints of your clients.", old, now)});
  return fix;
}

MaybeFinding foreign_address(const Situation& situation, const Subject& subject) {
  static const Pattern kBind(R"(listen tcp\w* (\S+): bind: cannot assign requested address)");
  std::string address;
  if (!kBind.find(subject.start().failure, address)) return {};
  const std::string old(host_in(address));
  auto addresses = subject.report().addresses;
  std::erase_if(addresses, [](const auto& each) {
    return is_loopback_host(each) || each.starts_with("fe80");
  });
  if (std::ranges::count(addresses, old) > 0) {
    auto finding = finding_for(
        subject, "address-came-late",
        fmt::format("{} was started before its host had the address {}.", subject.name(), old),
        old);
    finding.fix = change_settings(
        "The host has it now. To prevent this, start etcd after network-online.target.", subject,
        {});
    return finding;
  }
  auto finding = finding_for(
      subject, "address-not-on-host",
      fmt::format("{} is to listen on {}, which its host does not have.", subject.name(), old),
      old);
  if (!addresses.empty())
    finding.evidence.push_back({fmt::format("The host has {}.", fmt::join(addresses, ", "))});
  // If we have reached the host at that address, something translates it, as for a cloud's public
  // one.
  const bool is_translated =
      subject.site().host == old && subject.report().is_complete && situation.run_with().empty();
  if (!subject.has_data().is_no() && !is_translated && host_in(subject.peer_url()) == old) {
    finding.fix = move_member(situation, subject, old, successor_of(old, addresses));
    return finding;
  }
  auto settings = with_address(subject, {"listen-peer-urls", "listen-client-urls"}, old, "0.0.0.0");
  // It includes the loopback address, which cannot be bound a second time.
  for (auto& [name, value] : settings) {
    for (const auto& url : split_urls(value))
      if (contains(url, "//0.0.0.0:")) value = url;
  }
  finding.fix = change_settings(fmt::format("Listen on all addresses of the host. Others must "
                                            "still reach it at its advertised URLs, such as {}.",
                                            subject.peer_url()),
                                subject, settings);
  finding.fix.summary.key = "listen on all addresses";
  return finding;
}

}  // namespace

MaybeFinding find_settings_cause(const Situation& situation, const Subject& subject) {
  for (const auto rule :
       {&unknown_flag, &invalid_value, &flag_and_variable, &default_data_dir, &skipped_version,
        &downgrade, &equal_names, &name_not_listed, &peer_url_differs, &foreign_address}) {
    if (auto finding = rule(situation, subject)) return finding;
  }
  return {};
}

}  // namespace etcdmon::startup
