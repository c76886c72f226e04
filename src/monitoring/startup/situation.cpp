#include "startup/situation.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "startup/census.hpp"

namespace etcdmon::startup {

namespace {

bool shows_etcd(const Site& site) {
  return site.client.port == PortState::kAnswers || site.peer.port == PortState::kAnswers ||
         site.report.state != HostReport::State::kUnknown || !site.report.starts.empty();
}

bool is_in_a_list(const Site& site, const std::vector<Subject>& all) {
  return std::ranges::any_of(all, [&site](const Subject& lister) {
    return std::ranges::any_of(member_list_of(lister.site()), [&site](const auto& entry) {
      return std::ranges::count(entry.peer_urls, site.peer_url) > 0;
    });
  });
}

// The cluster that the user means: the one that the monitor knows, or that of the first endpoint.
const Subject* main_subject(const std::vector<Subject>& all, const StartFacts& facts) {
  const auto rank = [&facts](const Subject& each) {
    const auto& client = each.site().client;
    return !client.has_quorum                   ? 0
           : client.cluster == facts.known.id   ? 3
           : client.url == facts.first_endpoint ? 2
                                                : 1;
  };
  const auto found = std::ranges::max_element(all, {}, rank);
  return found == all.end() || rank(*found) == 0 ? nullptr : &*found;
}

// Whether no site of its cluster has anything to do with a site of the main one.
bool is_of_unrelated_cluster(const Subject& subject, const Subject* main,
                             const std::vector<Subject>& all) {
  if (main == nullptr || !subject.is_serving() || subject.cluster() == main->cluster())
    return false;
  return std::ranges::none_of(all, [&](const Subject& own) {
    return own.cluster() == subject.cluster() &&
           std::ranges::any_of(all, [&](const Subject& other) {
             return other.cluster() == main->cluster() && are_meant_together(own, other);
           });
  });
}

// With etcd's default settings, every host is the same member of the same cluster. Without their
// settings, such hosts cannot be told from several addresses of one.
bool may_be_twin(const Subject& subject, const Subject* main) {
  return main != nullptr && &subject != main && subject.is_serving() &&
         subject.cluster() == main->cluster() && subject.id() == main->id() &&
         !subject.site().is_only_address && !are_meant_together(subject, *main);
}

std::string describe_port(const ClientAnswer& client) {
  switch (client.port) {
    case PortState::kRefuses:
      return "refuses connections";
    case PortState::kSilent:
      return "accepts connections, but does not answer";
    default:
      return client.error.empty() ? "no etcd was found there" : client.error;
  }
}

// Member ids are hashes of the same settings as the cluster id, which a log may lack. A member is
// told that it was removed only by peers that have accepted its cluster id.
bool shows_membership(const Subject& subject, const Subject& other) {
  const auto is_listed = [&other](const model::MemberEntry& entry) {
    return std::ranges::count(other.answered_members(), entry.id, &model::MemberEntry::id) > 0;
  };
  const auto* const entry = entry_of(subject, other.answered_members());
  return (entry != nullptr && !entry->client_urls.empty()) ||
         std::ranges::any_of(subject.report().db_members, is_listed) ||
         subject.start().failed_with("permanently removed");
}

// The starts with the data that it has now.
std::span<const Start> since_last_empty(const Subject& subject) {
  const auto& starts = subject.report().starts;
  const auto empty = std::ranges::find_if(starts.rbegin(), starts.rend(), &Start::began_empty);
  return {empty == starts.rend() ? starts.begin() : empty.base() - 1, starts.end()};
}

// A restore gives the cluster another id, which makes the starts before it irrelevant.
bool creates_cluster(const Subject& subject, const Start& start) {
  const auto logged = start.settings.find("initial-cluster-state");
  const auto state =
      logged == start.settings.end() ? subject.setting("initial-cluster-state") : logged->second;
  return start.began_empty() && state != "existing" &&
         (start.cluster.none() || start.cluster == subject.cluster());
}

}  // namespace

Situation::Situation(const StartFacts& facts) : facts_(&facts) {
  std::vector<Subject> all;
  for (const auto& site : facts.sites) all.emplace_back(site, *facts.run_by);
  const auto* const main = main_subject(all, facts);
  const bool has_list = std::ranges::any_of(
      facts.sites, [](const Site& site) { return !member_list_of(site).empty(); });
  for (const auto& subject : all) {
    const auto& site = subject.site();
    // Without a quorum, the lists at hand may be older than the settings that name the site.
    const bool is_no_member = !shows_etcd(site) && !is_in_a_list(site, all) &&
                              (site.peer_url.empty() ? has_list : main != nullptr);
    const bool is_unrelated = is_of_unrelated_cluster(subject, main, all);
    if (may_be_twin(subject, main)) {
      addresses_.push_back(
          {site.named_as.empty() ? site.host : site.named_as,
           fmt::format("a second address of {}, or a separate etcd with the same settings",
                       main->name()),
           true});
    } else if (!site.is_only_address && !is_no_member && !is_unrelated) {
      subjects_.push_back(subject);
    } else if (!site.named_as.empty()) {
      addresses_.push_back(
          {site.named_as,
           is_unrelated
               ? fmt::format("{} of another cluster, {}", subject.name(), to_hex(subject.cluster()))
           : shows_etcd(site) ? fmt::format("another address of {}", subject.name())
                              : describe_port(site.client),
           is_unrelated, shows_etcd(site)});
    }
  }
  for (const auto& endpoint : facts.unanswered) add_unanswered(endpoint);
}

void Situation::add_unanswered(const ClientAnswer& endpoint) {
  const auto is_its_own = [&endpoint](const Subject& each) {
    return each.is_serving() ? each.site().client.url == endpoint.url
                             : each.site().named_as == endpoint.url;
  };
  if (std::ranges::any_of(subjects_, is_its_own)) return;
  std::erase_if(addresses_, [&](const OtherAddress& each) { return each.address == endpoint.url; });
  addresses_.push_back(
      {.address = endpoint.url, .note = describe_port(endpoint), .answers = false});
}

const Subject* Situation::at_peer_url(std::string_view url) const {
  const Subject* by_host = nullptr;
  for (const auto& subject : subjects_) {
    if (subject.site().peer_url == url || subject.peer_url() == url) return &subject;
    const auto host = host_in(url);
    // Another port of the same host may belong to another cluster.
    const auto port = port_in(url);
    const auto own = subject.peer_url();
    if (!port.empty() && !own.empty() && port != port_in(own) &&
        port != port_in(subject.site().peer_url))
      continue;
    if (!host.empty() && !is_loopback_host(host) &&
        (subject.has_address(host) || host_in(own) == host))
      by_host = &subject;
  }
  return by_host;
}

const Subject* Situation::quorum_for(const Subject& subject) const {
  const auto cluster = subject.cluster();
  const bool is_empty = subject.has_keys().is_no() || subject.has_data().is_no();
  const bool must_be_same = !cluster.none() && !is_empty;
  for (const auto& other : subjects_) {
    if (&other == &subject || !other.site().client.has_quorum) continue;
    const bool is_same = other.cluster() == cluster;
    if (must_be_same ? !is_same : !is_same && !are_meant_together(subject, other)) continue;
    if (must_be_same || is_empty) return &other;
    // It has data, but has not logged its ids. Its data is a copy if that quorum has keys
    // and has had it as a member. Bitnami's scripts remove members, and hide the ids.
    if (!other.has_keys().is_no() && (subject.is_bitnami() || shows_membership(subject, other)))
      return &other;
  }
  return nullptr;
}

const Subject* Situation::quorum_that_lists(const Subject& subject) const {
  const auto lists = [&subject](const Subject& other) {
    return &other != &subject && other.site().client.has_quorum &&
           entry_of(subject, other.answered_members()) != nullptr;
  };
  if (const auto* const keeper = quorum_for(subject)) return lists(*keeper) ? keeper : nullptr;
  const auto found = std::ranges::find_if(subjects_, lists);
  if (found == subjects_.end()) return nullptr;
  // A cluster with another id would reject it. But members that come back empty after a restore
  // get another id too, and then it may have the only copy of their data.
  const bool is_left_over = !subject.is_running() && is_older_by_records(subject, *found).is_yes();
  return subject.cluster().none() || is_left_over ? &*found : nullptr;
}

const Subject* Situation::lister_for(const Subject& subject) const {
  if (const auto* const keeper = quorum_for(subject)) return keeper;
  const auto found = std::ranges::find_if(subjects_, [&subject](const Subject& other) {
    return &other != &subject && !other.answered_members().empty() &&
           (other.cluster() == subject.cluster() ||
            ((subject.cluster().none() || subject.has_data().is_no()) &&
             are_meant_together(subject, other)));
  });
  return found == subjects_.end() ? nullptr : &*found;
}

// If no member has data, there is no list but that of the settings.
Census Situation::census_of_empty_hosts() const {
  const auto list = subjects_.front().initial_cluster();
  const auto is_empty = [&list](const Subject& each) {
    return each.has_data().is_no() && each.has_keys().is_no() && each.is_mounted().is_yes() &&
           are_same_peers(each.initial_cluster(), list);
  };
  const auto was_found = [this](const ListedPeer& peer) {
    return at_peer_url(peer.url) != nullptr;
  };
  if (!was_asked() || !std::ranges::all_of(subjects_, is_empty) ||
      !std::ranges::all_of(list, was_found))
    return {};
  Census census{Fact::yes(Source::kSetting)};
  for (const auto& each : subjects_)
    census.members.push_back({{}, each.name(), {each.peer_url()}, {}});
  return census;
}

Census Situation::census_for(const Subject& subject) const {
  for (const auto* const lister : {quorum_for(subject), &subject, lister_for(subject)})
    if (lister != nullptr && !lister->answered_members().empty())
      return {Fact::yes(Source::kAnswer), lister->answered_members()};
  // The directory on a bare mount point has nothing to do with the real data.
  const auto has_list = [](const Subject& each) {
    return !each.report().db_members.empty() && each.is_mounted().is_yes();
  };
  if (has_list(subject)) return {Fact::yes(Source::kFile), subject.report().db_members};
  for (const auto& other : subjects_)
    if (has_list(other) && entry_of(subject, other.report().db_members) != nullptr)
      return {Fact::yes(Source::kFile), other.report().db_members};
  return census_of_empty_hosts();
}

Fact Situation::is_only_member(const Subject& subject) const {
  const auto census = census_for(subject);
  if (!census.is_complete.is_yes()) return {};
  return {census.members.size() == 1 && subjects_.size() == 1, census.is_complete.source()};
}

Subjects Situation::unasked() const {
  Subjects found;
  for (const auto& subject : subjects_)
    if (!subject.was_asked()) found.push_back(&subject);
  return found;
}

Fact Situation::were_all_asked(const Subject& subject) const {
  const auto census = census_for(subject);
  const auto has_site = [this, &subject](const model::MemberEntry& entry) {
    return (!entry.id.none() && entry.id == subject.id()) ||
           std::ranges::any_of(entry.peer_urls,
                               [this](const auto& url) { return at_peer_url(url) != nullptr; });
  };
  // A member that hangs, or has a leader and is only slow, may be part of a quorum.
  const auto is_certain = [](const Subject& each) {
    const auto& client = each.site().client;
    return each.was_asked() && each.progress() != Progress::kUnknown &&
           (client.has_quorum || client.leader.none());
  };
  return was_asked() && std::ranges::all_of(census.members, has_site) &&
                 std::ranges::all_of(subjects_, is_certain)
             ? census.is_complete
             : Fact();
}

// A member publishes its client URLs when it first joins a quorum.
Fact Situation::had_data(const Subject& subject) const {
  if (const auto* const lister = lister_for(subject)) {
    const auto* const entry = entry_of(subject, lister->answered_members());
    // Settings that were copied from another member lead to the entry of that one.
    if (entry != nullptr && !entry->name.empty() && entry->name != subject.name()) return {};
    return {entry != nullptr && !entry->client_urls.empty(), Source::kAnswer};
  }
  if (std::ranges::any_of(subject.report().starts, &Start::was_ready))
    return Fact::yes(Source::kLog);
  const auto* const remembered = entry_of(subject, facts_->known.members);
  if (remembered != nullptr && !remembered->client_urls.empty()) return Fact::yes(Source::kMemory);
  const auto is_empty = [](const Subject& each) { return each.has_keys().is_no(); };
  return std::ranges::all_of(subjects_, is_empty) ? census_for(subject).is_complete.negated()
                                                  : Fact();
}

std::int64_t Situation::shared_revision(const Subject& subject, const Subject& keeper) const {
  auto shared = keeper.site().client.revision;
  for (const auto& each : subjects_) {
    if (!each.is_serving() || each.cluster() != keeper.cluster()) continue;
    for (const auto& forced : each.report().starts) {
      const auto option = forced.settings.find("force-new-cluster");
      const auto has_joined_later = [&forced](const Start& start) {
        return start.was_ready && forced.first && start.first > forced.first;
      };
      if (option != forced.settings.end() && option->second == "true" && forced.revision &&
          std::ranges::none_of(subject.report().starts, has_joined_later))
        shared = std::min(shared, *forced.revision);
    }
  }
  return shared;
}

// A quorum has every write that was committed on one of its present members.
Fact Situation::has_unshared_writes(const Subject& subject, const Subject& keeper) const {
  if (subject.has_data().is_no() || subject.has_keys().is_no()) return Fact::no(Source::kFile);
  const auto& members = keeper.answered_members();
  if (subject.id().none() ? entry_of(subject, members) != nullptr
                          : std::ranges::count(members, subject.id(), &model::MemberEntry::id) > 0)
    return Fact::no(Source::kAnswer);
  if (subject.revision() > shared_revision(subject, keeper)) return Fact::yes(Source::kLog);
  return subject.is_revision_exact() ? Fact::no(Source::kLog) : Fact();
}

Fact Situation::is_older_than_quorum(const Subject& subject, const Subject& keeper) const {
  if (subject.has_data().is_no() || subject.has_keys().is_no()) return Fact::no(Source::kFile);
  return either(is_older_by_logs(subject, keeper), is_older_by_records(subject, keeper));
}

// A cluster that was created or restored again lists its first members without client URLs until
// they join. That alone is no proof, since etcd 3.6 may drop those URLs in a restart.
Fact Situation::is_older_by_records(const Subject& subject, const Subject& keeper) const {
  const auto* const entry = entry_of(subject, keeper.answered_members());
  if (entry == nullptr || subject.is_serving()) return Fact::no(Source::kAnswer);
  const bool has_not_joined = !entry->name.empty() && entry->client_urls.empty();
  const bool has_lost_data = facts_->loss || facts_->is_rolled_back ||
                             std::ranges::any_of(past_of(keeper), [&keeper](const auto& state) {
                               return state.revision > keeper.site().client.revision;
                             });
  if (has_not_joined && has_lost_data) return Fact::yes(Source::kMemory);
  return has_not_joined || has_lost_data ? Fact() : Fact::no(Source::kAnswer);
}

Fact Situation::is_older_by_logs(const Subject& subject, const Subject& keeper) const {
  std::optional<WallTime> first_served;
  std::optional<WallTime> last_served;
  for (const auto& start : since_last_empty(subject)) {
    if (!first_served) first_served = start.ready_at;
    if (start.was_ready) last_served = start.last;
  }
  std::optional<WallTime> created;
  bool has_peer_kept_data = false;
  for (const auto& each : subjects_) {
    if (!each.is_serving() || each.cluster() != keeper.cluster()) continue;
    for (const auto& start : each.report().starts)
      if (creates_cluster(each, start)) created = std::max(created, start.first);
    const auto kept = since_last_empty(each);
    has_peer_kept_data |= !kept.empty() && kept.front().first && kept.front().first <= first_served;
  }
  if (created <= first_served) return Fact::no(Source::kLog);
  // Members of a new cluster often start some time after the first ones have begun to serve.
  if (has_peer_kept_data) return created > last_served ? Fact() : Fact::no(Source::kLog);
  // A journal has whole seconds.
  return last_served && created >= last_served ? Fact::yes(Source::kLog) : Fact();
}

// A member that runs may have answered later than the keeper, so its revision proves nothing.
bool Situation::has_more_than(const Subject& subject, const Subject& keeper) const {
  const bool is_ahead = !subject.is_running() && !subject.has_data().is_no() &&
                        subject.stored_revision() > keeper.revision();
  return is_ahead || has_unshared_writes(subject, keeper).is_yes() ||
         is_older_than_quorum(subject, keeper).is_yes();
}

Subjects Situation::with_database() const {
  Subjects found;
  for (const auto& subject : subjects_)
    if (!subject.has_keys().is_no()) found.push_back(&subject);
  return found;
}

// With --endpoints, the backups in the configuration may be those of another cluster.
std::vector<EarlierState> Situation::past_of(const Subject& subject) const {
  std::vector<EarlierState> past;
  const auto is_here = [this](const model::MemberEntry& entry) {
    return !entry.peer_urls.empty() && at_peer_url(entry.peer_urls.front()) != nullptr;
  };
  if (const auto& backup = facts_->backup;
      backup && (backup->id == subject.cluster() || std::ranges::any_of(backup->members, is_here)))
    past.push_back(*backup);
  if (const auto& known = facts_->known; known.revision > 0)
    past.push_back({.id = known.id, .members = known.members, .revision = known.revision});
  return past;
}

const Subject* Situation::at(const MemberPlace& place) const {
  Subjects found;
  for (const auto& each : subjects_) {
    if (each.site().host != place.host) continue;
    if (each.name() == place.name) return &each;
    found.push_back(&each);
  }
  // A fix may have changed its name.
  return found.size() == 1 ? found.front() : nullptr;
}

model::Command Situation::addressed(model::Command command, const Subject* quorum) const {
  for (const auto& subject : subjects_) {
    const auto& client = subject.site().client;
    if (quorum != nullptr && client.has_quorum && subject.cluster() == quorum->cluster() &&
        client.members.size() == quorum->site().client.members.size())
      command.endpoints.push_back(client.url);
  }
  return command;
}

std::string Situation::own_command(model::Command command, const Subject* quorum) const {
  return facts_->commands.run(addressed(std::move(command), quorum));
}

}  // namespace etcdmon::startup
