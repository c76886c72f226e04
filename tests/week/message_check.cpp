#include "week/message_check.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "notify/text.hpp"

namespace etcdmon::week {

namespace {

using model::NotificationKind;

constexpr auto kReminder = 4h - 1min;
// Beyond the documented waits.
constexpr auto kInTime = 30s;
constexpr auto kLasts = 5min;
// A problem that returns so soon continues its incident, unless applications notice it.
constexpr auto kSameIncident = 10min;

std::string time_of(WallTime at) {
  return to_rfc3339(std::chrono::floor<std::chrono::seconds>(at)).substr(11, 8);
}

// Late heartbeats are only an early sign: they do not say that requests are slow.
bool names_only_heartbeats(const std::set<std::string>& named) {
  return std::ranges::all_of(named, [](const std::string& subject) {
    return subject.find("heartbeats") != std::string::npos;
  });
}

Level believed_level(const auto& open, const std::string& cluster) {
  auto level = Level::kFine;
  for (const auto& [key, incident] : open) {
    if (incident.cluster == cluster) level = std::max(level, incident.level);
  }
  return level;
}

bool believes_wrong_data(const auto& open, const std::string& cluster) {
  return std::ranges::any_of(open, [&](const auto& item) {
    return item.second.cluster == cluster && item.second.has_wrong_data;
  });
}

// Its members; an empty name is the cluster.
std::vector<std::string> subjects_of(const Statement& statement) {
  const auto& members = statement.details.members;
  return members.empty() ? std::vector<std::string>{""} : members;
}

// What a sentence says, without numbers that change.
std::string subject_of(const Statement& statement) {
  std::string subject(statement.claim == nullptr ? statement.text : statement.claim->topic());
  for (const auto& member : statement.details.members) subject += " " + member;
  return subject;
}

// It is no symptom: it would not end with the other problems of its incident.
bool reports_own_problem(const Statement& statement) {
  return statement.claim != nullptr && statement.claim->news != News::kNone;
}

std::set<std::string> problems_in(const Paragraph& paragraph) {
  std::set<std::string> problems;
  for (const auto& statement : paragraph.statements) {
    if (reports_own_problem(statement)) problems.insert(subject_of(statement));
  }
  return problems;
}

}  // namespace

MessageCheck::MessageCheck(const Truth& truth, std::vector<Team> teams) : truth_(truth) {
  set_teams(std::move(teams));
}

void MessageCheck::set_teams(std::vector<Team> teams) {
  teams_ = std::move(teams);
  readers_.clear();
  for (const auto& team : teams_) {
    for (const auto& channel : team.channels) readers_[channel];
  }
}

void MessageCheck::add(std::string kind, const model::Notification& message,
                       std::string_view text) {
  auto line =
      fmt::format("{} {}: {}: {}", time_of(message.created_at), message.channel, kind, text);
  mistakes_.push_back({std::move(kind), std::move(line)});
}

void MessageCheck::check_truth(const model::Notification& message, const Paragraph& paragraph,
                               const Reader& reader) {
  const auto& history = truth_.history(paragraph.cluster);
  const auto incident = reader.open.find(paragraph.incident);
  const auto last = reader.last_message.find(paragraph.cluster);
  const auto start = history.front().since;
  const Past past{
      .cluster = paragraph.cluster,
      .history = history,
      .now = message.created_at,
      .previous_message = last == reader.last_message.end() ? start : last->second,
      .first_message = incident == reader.open.end() ? start : incident->second.first_message};
  // An all-clear must name what remains, also if it was muted.
  const bool was_muted = std::ranges::any_of(mutes_, [&](const Mute& mute) {
    return mute.from <= past.now && mute.until >= past.previous_message;
  });
  auto statements = paragraph.statements;
  statements.insert(statements.end(), paragraph.others.begin(), paragraph.others.end());
  for (auto& statement : statements) {
    const bool remains =
        statement.text.starts_with("Not resolved") || statement.text.starts_with("Still firing");
    if (was_muted && remains) statement.says_still = false;
    auto kind = find_mistake(statement, past);
    if (kind.empty()) continue;
    add(std::move(kind), message,
        fmt::format("\"{}\" in \"{}\"", statement.text, notify::title(message)));
  }
}

// A pager must ring again if the outage was over since the incident began.
bool MessageCheck::rings_for_returned_outage(const model::Notification& message,
                                             const Paragraph& paragraph,
                                             const OpenIncident& known) const {
  if (paragraph.level() < Level::kWritesFail || message.alerts.front().page == known.page)
    return false;
  const auto& history = truth_.history(paragraph.cluster);
  const auto has_ended = [&](const Truth::Moment& before, const Truth::Moment& after) {
    const auto& was = before.state;
    const auto& is = after.state;
    return after.since >= known.first_message &&
           ((!was.has_quorum && is.has_quorum) || (was.is_full && !is.is_full) ||
            (was.has_corrupt_alarm && !is.has_corrupt_alarm));
  };
  return std::ranges::adjacent_find(history, has_ended) != history.end();
}

// Whether something is new to the users of the channel.
bool MessageCheck::has_reason(const model::Notification& message, const Paragraph& paragraph,
                              const Reader& reader) const {
  const auto believed = believed_level(reader.open, paragraph.cluster);
  if (paragraph.is_end || paragraph.level() > believed) return true;
  if (reader.is_corrected_by(message, paragraph.cluster)) return true;
  if (paragraph.reports_wrong_data() && !believes_wrong_data(reader.open, paragraph.cluster))
    return true;
  const auto known = reader.open.find(paragraph.incident);
  const auto& first = paragraph.statements.front();
  const bool is_pager = message.channel == "pagerduty";
  if (paragraph.is_recovery) {
    // It updates an open incident, of which PagerDuty notifies no user.
    if (is_pager) return true;
    if (known == reader.open.end()) return false;
    return paragraph.level() < known->second.level ||
           !std::ranges::includes(problems_in(paragraph), known->second.known) ||
           std::ranges::any_of(
               subjects_of(first),
               [&](const std::string& member) { return known->second.members.contains(member); });
  }
  // check_truth() compares this with the simulated faults.
  if (std::ranges::any_of(paragraph.statements, [](const Statement& statement) {
        return statement.text.starts_with("The diagnosis has changed");
      }))
    return true;
  if (known == reader.open.end()) {
    const auto subject = subject_of(paragraph.statements.front());
    return std::ranges::none_of(reader.open, [&](const auto& item) {
      return item.second.cluster == paragraph.cluster && item.second.named.contains(subject);
    });
  }
  const bool is_emergency = first.claim != nullptr && first.claim->level >= Level::kWritesFail;
  if (is_emergency && !known->second.named.contains(subject_of(first))) return true;
  if (paragraph.level() > known->second.level) return true;
  if (is_pager && rings_for_returned_outage(message, paragraph, known->second)) return true;
  if (reports_own_problem(first) && !known->second.known.contains(subject_of(first))) return true;
  // A member that is down does not explain that another one is slow.
  const auto& members = truth_.history(paragraph.cluster).back().state.members;
  if (!known->second.named.contains(subject_of(first)) &&
      std::ranges::any_of(members,
                          [&](const MemberState& member) {
                            return !member.runs && known->second.members.contains(member.name) &&
                                   std::ranges::count(first.details.members, member.name) == 0;
                          }) &&
      first.claim != nullptr && first.claim->level == Level::kSlow)
    return true;
  if (first.claim != nullptr && first.claim->level == Level::kSlow &&
      names_only_heartbeats(known->second.named) &&
      !known->second.named.contains(subject_of(first)))
    return true;
  // A rise to critical is news everywhere. At a pager, each severity may decide who is woken.
  if (paragraph.severity > known->second.severity &&
      (is_pager || paragraph.severity == model::Severity::kCritical))
    return true;
  const auto last = known->second.last_message;
  if (message.kind == NotificationKind::kRepeat) return message.created_at - last >= kReminder;
  const auto acknowledged = acknowledged_at_.find(paragraph.cluster);
  return acknowledged != acknowledged_at_.end() && acknowledged->second >= last;
}

void MessageCheck::check_reason(const model::Notification& message,
                                const std::vector<Paragraph>& paragraphs, const Reader& reader) {
  if (message.kind == NotificationKind::kUpdated) return;
  const auto title = notify::title(message);
  for (const auto& paragraph : paragraphs) {
    if (paragraph.is_end && !reader.knows(paragraph)) add("an end without a start", message, title);
  }
  if (std::ranges::any_of(paragraphs, [&](const Paragraph& paragraph) {
        return has_reason(message, paragraph, reader);
      }))
    return;
  const auto& first = paragraphs.front().statements.front();
  add("nothing new: " + first.pattern(), message, title);
}

bool MessageCheck::Reader::is_corrected_by(const model::Notification& message,
                                           const std::string& cluster) const {
  const auto last = last_impact.find(cluster);
  return message.channel != "pagerduty" && last != last_impact.end() &&
         message.impact > last->second;
}

bool MessageCheck::Reader::knows(const Paragraph& paragraph) const {
  return open.contains(paragraph.incident) || std::ranges::any_of(open, [&](const auto& item) {
           return std::ranges::any_of(paragraph.alerts, [&](const std::string& id) {
             return item.second.alerts.contains(id);
           });
         });
}

void MessageCheck::Reader::end(const Paragraph& paragraph) {
  open.erase(paragraph.incident);
  forget_elsewhere(paragraph);
}

// An alert may have moved to another incident since the last message about it.
void MessageCheck::Reader::forget_elsewhere(const Paragraph& paragraph) {
  for (auto& [key, incident] : open) {
    if (key == paragraph.incident) continue;
    for (const auto& id : paragraph.alerts) incident.alerts.erase(id);
  }
  std::erase_if(open, [](const auto& item) { return item.second.alerts.empty(); });
}

// A message that moves an alert to the page of another incident resolves its former page.
void MessageCheck::Reader::follow_moves(const model::Notification& message) {
  for (const auto& alert : message.alerts) {
    if (!alert.resolved || alert.fires_elsewhere) continue;
    std::erase_if(open, [&alert](const auto& item) {
      const auto& [key, incident] = item;
      return key != alert.incident && incident.page == alert.page &&
             incident.alerts == std::set{alert.id};
    });
  }
}

void MessageCheck::Reader::note(const Paragraph& paragraph, WallTime at) {
  const auto [found, is_new] = open.try_emplace(paragraph.incident);
  auto& incident = found->second;
  if (is_new) incident.first_message = at;
  incident.cluster = paragraph.cluster;
  incident.alerts.insert(paragraph.alerts.begin(), paragraph.alerts.end());
  // Only good news makes readers believe that something is over.
  if (paragraph.is_recovery) {
    incident.level = Level::kFine;
    incident.has_wrong_data = false;
    incident.known.clear();
  }
  incident.level = std::max({incident.level, Level::kAtRisk, paragraph.level()});
  incident.has_wrong_data = incident.has_wrong_data || paragraph.reports_wrong_data();
  incident.severity =
      paragraph.is_recovery ? paragraph.severity : std::max(incident.severity, paragraph.severity);
  incident.last_message = at;
  for (std::size_t i = 0; i < paragraph.named; ++i) {
    const auto& statement = paragraph.statements[i];
    incident.named.insert(subject_of(statement));
    for (const auto& member : subjects_of(statement)) {
      if (i == 0 && paragraph.is_recovery)
        incident.members.erase(member);
      else
        incident.members.insert(member);
    }
  }
  incident.known.merge(problems_in(paragraph));
}

void MessageCheck::receive(const model::Notification& message, WallTime at) {
  if (message.kind == NotificationKind::kDigest || message.kind == NotificationKind::kTest) return;
  const auto found = readers_.find(message.channel);
  if (found == readers_.end()) return;
  auto& reader = found->second;
  const auto paragraphs = read(message);
  if (paragraphs.empty()) return;
  check_reason(message, paragraphs, reader);
  for (const auto& paragraph : paragraphs) check_truth(message, paragraph, reader);
  if (message.channel == "pagerduty") reader.follow_moves(message);
  for (const auto& paragraph : paragraphs) {
    reader.last_message[paragraph.cluster] = message.created_at;
    reader.last_impact[paragraph.cluster] = message.impact;
    if (paragraph.is_end) {
      reader.end(paragraph);
    } else {
      reader.note(paragraph, message.created_at);
      if (message.channel != "pagerduty") reader.forget_elsewhere(paragraph);
      const auto firing = std::ranges::find(message.alerts, false, &model::NotifiedAlert::resolved);
      reader.open.at(paragraph.incident).page = firing->page;
    }
    reader.clusters[paragraph.cluster].push_back(
        {.since = at,
         .level = believed_level(reader.open, paragraph.cluster),
         .has_wrong_data = believes_wrong_data(reader.open, paragraph.cluster),
         .is_end = paragraph.is_end || paragraph.is_recovery,
         .text = notify::title(message)});
  }
}

void MessageCheck::mute(const std::string& channel, const std::string& cluster, WallTime from,
                        WallTime until) {
  mutes_.push_back({channel, cluster, from, until});
}

bool MessageCheck::is_muted(const std::string& channel, const std::string& cluster,
                            WallTime at) const {
  return std::ranges::any_of(mutes_, [&](const Mute& mute) {
    return (mute.channel.empty() || mute.channel == channel) &&
           (mute.cluster.empty() || mute.cluster == cluster) && mute.from <= at && at < mute.until;
  });
}

// What one team should have known about one cluster, from the first to the last second.
class MessageCheck::Review {
 public:
  Review(const MessageCheck& check, const Team& team, std::string cluster, WallTime end)
      : check_(check), team_(team), cluster_(std::move(cluster)), end_(end) {}

  std::vector<Mistake> run();

 private:
  struct Watched {
    const Problem* problem = nullptr;
    std::string member;  ///< empty: the cluster
    std::optional<WallTime> unsent_since{};
    std::optional<WallTime> ended_at{};  ///< nullopt while it continues
    bool is_reported = false;
  };

  std::vector<WallTime> changes() const;
  Belief belief_at(WallTime at) const;
  bool is_muted(WallTime at) const;
  void update(const ClusterState& state, WallTime at, const Belief& belief, bool muted);
  void find_missing(WallTime until);
  void find_outdated(const Belief& belief, WallTime from, WallTime until);
  void find_missing_end(const Belief& belief, WallTime from, WallTime until,
                        std::string_view believed,
                        const std::function<bool(const Problem&)>& justifies);
  void add(std::string kind, WallTime at, std::string_view text);

  const MessageCheck& check_;
  const Team& team_;
  std::string cluster_;
  WallTime end_;
  std::map<std::pair<const Problem*, std::string>, Watched> watched_;
  std::optional<WallTime> ended_at_;  ///< the newest end that they read
  std::optional<WallTime> outdated_;  ///< start of a belief that was found to be outdated
  std::vector<Mistake> mistakes_;
};

void MessageCheck::Review::add(std::string kind, WallTime at, std::string_view text) {
  auto line = fmt::format("{} {}: {}: {}", time_of(at), team_.channels.front(), kind, text);
  mistakes_.push_back({std::move(kind), std::move(line)});
}

std::vector<WallTime> MessageCheck::Review::changes() const {
  std::vector<WallTime> times{end_};
  for (const auto& moment : check_.truth_.history(cluster_)) times.push_back(moment.since);
  for (const auto& channel : team_.channels) {
    const auto& clusters = check_.readers_.at(channel).clusters;
    if (const auto beliefs = clusters.find(cluster_); beliefs != clusters.end()) {
      for (const auto& belief : beliefs->second) times.push_back(belief.since);
    }
  }
  for (const auto& mute : check_.mutes_) {
    times.push_back(mute.from);
    times.push_back(mute.until);
  }
  std::ranges::sort(times);
  times.erase(std::ranges::unique(times).begin(), times.end());
  std::erase_if(times, [this](WallTime at) { return at > end_; });
  return times;
}

// The worst that one of their channels says.
MessageCheck::Belief MessageCheck::Review::belief_at(WallTime at) const {
  Belief worst;
  bool has_wrong_data = false;
  for (const auto& channel : team_.channels) {
    const auto& clusters = check_.readers_.at(channel).clusters;
    const auto beliefs = clusters.find(cluster_);
    if (beliefs == clusters.end()) continue;
    const auto next = std::ranges::upper_bound(beliefs->second, at, {}, &Belief::since);
    if (next == beliefs->second.begin()) continue;
    const auto& belief = *std::prev(next);
    if (std::pair(belief.level, belief.since) > std::pair(worst.level, worst.since)) worst = belief;
    has_wrong_data = has_wrong_data || belief.has_wrong_data;
  }
  worst.has_wrong_data = has_wrong_data;
  return worst;
}

bool MessageCheck::Review::is_muted(WallTime at) const {
  return std::ranges::any_of(team_.channels, [&](const std::string& channel) {
    return check_.is_muted(channel, cluster_, at);
  });
}

void MessageCheck::Review::update(const ClusterState& state, WallTime at, const Belief& belief,
                                  bool muted) {
  std::set<std::pair<const Problem*, std::string>> present;
  const auto ended = belief.is_end ? belief.since : ended_at_;
  const auto note = [&](const Problem& problem, const std::string& member) {
    const std::pair key{&problem, member};
    present.insert(key);
    auto& watched = watched_[key];
    watched.problem = &problem;
    watched.member = member;
    watched.ended_at.reset();
    const bool is_known =
        problem.is_wrong_data ? belief.has_wrong_data : belief.level >= problem.level;
    if (is_known || muted)
      watched.unsent_since.reset();
    else if (!watched.unsent_since)
      watched.unsent_since = at;
    if (watched.unsent_since && ended && problem.level < Level::kSomeFail && !problem.is_wrong_data)
      watched.unsent_since = std::max(*watched.unsent_since, *ended + kSameIncident);
  };
  for (const auto& problem : all_problems()) {
    if (!problem.of_member && problem.holds(state, nullptr)) note(problem, {});
    if (!problem.of_member) continue;
    for (const auto& member : state.members) {
      if (problem.holds(state, &member)) note(problem, member.name);
    }
  }
  for (auto& [key, watched] : watched_) {
    if (present.contains(key)) continue;
    watched.unsent_since.reset();
    watched.is_reported = false;
    // Whether the disk of a member that is down is fast again is not known.
    const auto member = std::ranges::find(state.members, watched.member, &MemberState::name);
    const bool is_known =
        member == state.members.end() || member->runs || !watched.problem->of_member;
    if (!is_known && watched.ended_at && at < *watched.ended_at + watched.problem->over_after)
      watched.ended_at.reset();
    else if (is_known && !watched.ended_at)
      watched.ended_at = at;
  }
}

void MessageCheck::Review::find_missing(WallTime until) {
  for (auto& [key, watched] : watched_) {
    if (!watched.unsent_since || watched.is_reported) continue;
    const auto due = *watched.unsent_since + watched.problem->sent_after + kInTime;
    if (due >= until) continue;
    watched.is_reported = true;
    add(fmt::format("not sent: {}", watched.problem->name), due,
        fmt::format("{} {} since {}", cluster_, watched.member, time_of(*watched.unsent_since)));
  }
}

void MessageCheck::Review::find_outdated(const Belief& belief, WallTime from, WallTime until) {
  if (belief.is_end) ended_at_ = belief.since;
  if (belief.level == Level::kFine || outdated_ == belief.since) return;
  find_missing_end(belief, from, until, name_of(belief.level),
                   [&](const Problem& problem) { return problem.level >= belief.level; });
  if (belief.has_wrong_data)
    find_missing_end(belief, from, until, "data may be wrong", &Problem::is_wrong_data);
}

void MessageCheck::Review::find_missing_end(const Belief& belief, WallTime from, WallTime until,
                                            std::string_view believed,
                                            const std::function<bool(const Problem&)>& justifies) {
  auto over = belief.since;
  for (const auto& [key, watched] : watched_) {
    if (!justifies(*watched.problem)) continue;
    if (!watched.ended_at) return;
    over = std::max(over, *watched.ended_at + watched.problem->over_after);
  }
  // The end of a problem that returned is sent when it lasts.
  const bool returned = ended_at_ && belief.since - *ended_at_ < 2 * kSameIncident;
  over = std::max(over, from) + kInTime + (returned ? kLasts : 0min);
  if (over >= until) return;
  outdated_ = belief.since;
  add(fmt::format("no end: {}", believed), over, belief.text);
}

std::vector<Mistake> MessageCheck::Review::run() {
  const auto& history = check_.truth_.history(cluster_);
  const auto times = changes();
  for (std::size_t i = 0; i + 1 < times.size(); ++i) {
    const auto at = times[i];
    const auto state = std::ranges::upper_bound(history, at, {}, &Truth::Moment::since);
    if (state == history.begin()) continue;
    const auto belief = belief_at(at);
    const bool muted = is_muted(at);
    update(std::prev(state)->state, at, belief, muted);
    find_missing(times[i + 1]);
    if (!muted) find_outdated(belief, at, times[i + 1]);
  }
  return std::move(mistakes_);
}

std::vector<Mistake> MessageCheck::mistakes(WallTime now) const {
  auto mistakes = mistakes_;
  for (const auto& team : teams_) {
    for (const auto& cluster : team.clusters.empty() ? truth_.clusters() : team.clusters) {
      auto found = Review(*this, team, cluster, now).run();
      std::ranges::move(found, std::back_inserter(mistakes));
    }
  }
  return mistakes;
}

}  // namespace etcdmon::week
