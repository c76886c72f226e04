// Next steps: those that rules declare, with their placeholders filled in.
#include "alert/words/advice/advice.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "alert/problem/problem.hpp"
#include "alert/rules/rule.hpp"
#include "alert/words/advice/steps.hpp"
#include "alert/words/headline/headline.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::alert {

using model::Advice;

namespace {

struct NoticeRow {
  model::Check check;
  RuleAdvice next;
};

// For findings that cause no alert. Those of rules are in their declarations.
constexpr std::array kNotices = std::to_array<NoticeRow>({
    {model::Check::kDefragmenting,
     {.text = "Wait until {member} has finished. Do not restart it or defragment another member in "
              "the meantime."}},
    {model::Check::kMemberRestarted,
     {.text = "If this restart was not planned, check the log for the reason.",
      .command = "{log}"}},
    {model::Check::kAdvertisedUnreachable, {.make = &correct_client_url}},
    {model::Check::kGatewayOff,
     {.text = "If a client needs the gateway, set `enable-grpc-gateway: true` on every member, and "
              "restart them one at a time."}},
    {model::Check::kPossibleLeak,
     {.text = "Find the client that does not release them: start with those that were deployed "
              "when the growth began. This command counts the connections of each client.",
      .command = kConnectionsCommand}},
    {model::Check::kLoadBalancer,
     {.text = "This is not urgent. Configure the members' own addresses as endpoints, so that the "
              "monitor works without the load balancer."}},
    {model::Check::kDuplicateEndpoint,
     {.text = "Remove this endpoint from the monitor's configuration, or correct it: another "
              "endpoint points to the same member."}},
});

// nullptr: there is none.
const RuleAdvice* find_advice(std::string_view name) {
  if (const auto* const rule = find_rule(name)) return &rule->next;
  const auto* const notice = std::ranges::find(
      kNotices, name, [](const NoticeRow& row) { return model::name_of(row.check); });
  return notice == kNotices.end() ? nullptr : &notice->next;
}

const AdvisedMember* member_or_leader(const AdviceCase& about) {
  if (const auto* const member = member_in(about)) return member;
  return about.facts.find_member(&AdvisedMember::leader, true);
}

std::string value_of_placeholder(std::string_view name, const AdviceCase& about) {
  const auto* const member = member_or_leader(about);
  if (name == "member") {
    if (!about.subject.empty()) return printable_line(about.subject);
    return member == nullptr ? std::string("the member") : member->name;
  }
  if (name == "data_dir") return shell_word(about.access.data_dir);
  return name == "client_port" && member != nullptr ? listening_port(*member) : std::string();
}

Advice next_step_of(const RuleAdvice& next, const AdviceCase& about) {
  constexpr std::string_view kLog = "{log}";
  if (next.make != nullptr) return next.make(about);
  if (next.for_member != nullptr) {
    const auto* const own = member_in(about);
    return own == nullptr ? start_missing_voters(about) : next.for_member(about, *own);
  }
  auto text = fill_placeholders(next.text, about);
  const auto* const member = member_or_leader(about);
  const bool reads_log = next.command.starts_with(kLog);
  if (reads_log && member != nullptr)
    return read_log(about.facts, *member, std::move(text), 200, next.command.substr(kLog.size()));
  if (reads_log || next.command.empty()) return {.text = std::move(text)};
  if (next.place == Place::kCluster)
    return own_step(about, std::move(text), {for_cluster(about, std::string(next.command))});
  const auto member_host = member == nullptr ? std::string() : member->host;
  return look_on(next.place == Place::kMonitor ? about.access.monitor_host : member_host,
                 std::move(text), fill_placeholders(next.command, about));
}

// On a monitor with several clusters, these commands would fail or show all of them.
Advice with_cluster_flag(Advice advice, const std::string& cluster) {
  constexpr std::array<std::string_view, 4> kOfOneCluster{"explain ", "history ", "repair ",
                                                          "rules list "};
  const auto line = advice.command + " ";
  const auto is_run = [&line](std::string_view command) {
    return line.starts_with(fmt::format("etcd-monitor {}", command));
  };
  if (!cluster.empty() && std::ranges::any_of(kOfOneCluster, is_run) &&
      line.find(" --cluster=") == std::string::npos)
    advice.command += " --cluster=" + shell_word(cluster);
  return advice;
}

// The present diagnosis of the alert's cause, which next steps quote. nullptr: it blames no member.
const model::Diagnosis* find_blame(const model::Alert& alert, const AdviceFacts& facts) {
  if (!alert.cause) return nullptr;
  const auto is_blame = [key = alert.cause->key()](const model::Diagnosis& cause) {
    return !cause.member.empty() && cause.key().agrees_with(key);
  };
  for (const auto& cause : facts.stated) {
    if (is_blame(cause)) return &cause;
  }
  return is_blame(facts.cause) ? &facts.cause : nullptr;
}

// The member that the alert is about; empty: it is about the cluster, or about no member.
std::string member_of_alert(const model::Alert& alert, const AdviceFacts& facts) {
  const auto name = member_in(alert.subject);
  const auto* const rule = find_rule(alert.rule);
  const bool is_of_cluster = rule != nullptr && rule->scope == Scope::kCluster;
  return is_of_cluster || facts.find_member(&AdvisedMember::name, name) == nullptr ? "" : name;
}

std::string problem_without_members(const model::Alert& alert, std::string_view cluster) {
  switch (impact_of(alert.rule, alert.subject)) {
    case model::Impact::kWritesFail:
      return fmt::format("Writes to {} are failing.", cluster);
    case model::Impact::kSomeFail:
      return fmt::format("Some requests to {} are failing.", cluster);
    case model::Impact::kSlow:
      return fmt::format("Requests to {} are slow.", cluster);
    default:
      break;
  }
  const auto* const rule = find_rule(alert.rule);
  const auto headline = rule == nullptr ? std::string_view() : rule->meaning.headline;
  if (headline.empty()) return fmt::format("The cluster {} has a problem.", cluster);
  return fmt::format("{} in {}.", headline.substr(0, headline.size() - 1), cluster);
}

}  // namespace

const AdvisedMember* member_in(const AdviceCase& about) {
  return about.member.none() ? nullptr : about.facts.find_member(&AdvisedMember::id, about.member);
}

std::vector<std::string> answering_urls(const AdviceFacts& facts) {
  for (const bool answering : {true, false}) {
    std::vector<std::string> urls;
    for (const auto& member : facts.members) {
      if (member.voter && !member.url.empty() && member.state.responds() >= answering)
        urls.push_back(member.url);
    }
    if (!urls.empty()) return urls;
  }
  return facts.endpoints;
}

OwnCommand for_cluster(const AdviceCase& about, std::string command) {
  const auto& facts = about.facts;
  const auto urls = answering_urls(facts);
  const auto is_configured = [&facts](const std::string& url) {
    return std::ranges::count(facts.endpoints, url) > 0;
  };
  const auto is_hidden = [&is_configured](const AdvisedMember& member) {
    return member.state.responds() && !member.advertises_url && !is_configured(member.url);
  };
  bool names_members = needs_endpoints(about.access, command);
  if (command.starts_with("ctl endpoint ")) {
    // It asks each endpoint, and `--cluster` would need a quorum.
    names_members |= !std::ranges::is_permutation(urls, facts.endpoints);
  } else if (command.starts_with("ctl ")) {
    names_members |= !facts.dead_endpoints.empty() || !is_only_cluster(facts) ||
                     std::ranges::any_of(facts.members, is_hidden);
  } else if (command.starts_with("member ")) {
    names_members |= facts.dead_endpoints == facts.endpoints;
  }
  return {std::move(command), names_members ? endpoints_flag(urls) : std::string()};
}

Advice own_step(const AdviceCase& about, std::string text, const std::vector<OwnCommand>& commands,
                std::string_view touches) {
  return {.text = std::move(text),
          .host = own_command_host(about.access),
          .command = own_commands(about.access, commands),
          .touches = std::string(touches)};
}

Advice with_fallback(const AdviceCase& about, Advice step, std::string_view condition,
                     std::string command) {
  step.then = fmt::format("{}, run{}:", condition, own_command_place(about.access));
  step.then_command = own_commands(about.access, {for_cluster(about, std::move(command))});
  return step;
}

std::string fill_placeholders(std::string_view text, const AdviceCase& about) {
  constexpr std::string_view kName = "abcdefghijklmnopqrstuvwxyz_";
  std::string out;
  while (!text.empty()) {
    const auto open = text.find('{');
    out += text.substr(0, open);
    if (open == std::string_view::npos) break;
    text.remove_prefix(open + 1);
    const auto end = text.find_first_not_of(kName);
    if (end == std::string_view::npos || text[end] != '}') {
      out += '{';
      continue;
    }
    out += value_of_placeholder(text.substr(0, end), about);
    text.remove_prefix(end + 1);
  }
  return out;
}

std::string listening_port(const AdvisedMember& member) {
  const bool is_published = !member.advertises_url && is_local_host(address_of(member.url).host);
  const auto port = address_of(member.url).port;
  return is_published || port.empty() ? "2379" : port;
}

Advice advise(const AdviceCase& about) {
  const auto* const next = find_advice(about.rule);
  if (next == nullptr) return {};
  auto step = save_last_copy(about);
  if (!step) step = end_cause(about);
  if (!step) step = end_outage(about);
  if (!step) step = end_stated_cause(about);
  if (!step) step = next_step_of(*next, about);
  auto advice = with_cluster_flag(or_accept_loss(about, *std::move(step)), about.facts.cluster);
  return fit_to_host(with_monitor_settings(std::move(advice), about.access), about.facts,
                     about.access);
}

std::string title_for(const model::Alert& alert, const AdviceFacts& facts) {
  const auto* const cause = find_blame(alert, facts);
  if (cause == nullptr) return {};
  // A long defragmentation has its own alert. A short one has begun long after this problem.
  if (cause->kind == model::CauseKind::kDefragmentation) return {};
  // A disk that is merely slow does not make requests fail.
  if (cause->kind == model::CauseKind::kDisk && !cause->blocks &&
      impact_of(alert.rule, alert.subject) > model::Impact::kSlow)
    return {};
  const auto named = member_of_alert(alert, facts);
  if (named.empty() || named == cause->member || std::ranges::count(cause->members, named) > 0)
    return {};
  return fmt::format("{} {}: {}", problem_without_members(alert, facts.cluster),
                     label_of(cause->certainty), cause->statement());
}

}  // namespace etcdmon::alert
