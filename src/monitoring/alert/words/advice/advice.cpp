// Next steps: those that rules declare, with their placeholders filled in.
#include "alert/words/advice/advice.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "alert/rules/impact.hpp"
#include "alert/rules/rule.hpp"
#include "alert/words/advice/steps.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::alert {

namespace {

struct NoticeRow {
  model::Check check;
  RuleAdvice next;
};

// For findings that cause no alert. Those of rules are in their declarations.
const std::array kNotices = std::to_array<NoticeRow>({
    {model::Check::kDefragmenting,
     {.text = "Wait until {member} has finished. Do not restart it or defragment another member in "
              "the meantime."}},
    {model::Check::kMemberRestarted,
     {.text = "If this restart was not planned, check the log for the reason.",
      .place = Place::kLog}},
    {model::Check::kAdvertisedUnreachable, {Procedure::kCorrectClientUrl}},
    {model::Check::kGatewayOff,
     {.text = "If a client needs the gateway, set `enable-grpc-gateway: true` on every member, and "
              "restart them one at a time."}},
    {model::Check::kPossibleLeak,
     {.text = "Find the client that does not release them: start with those that were deployed "
              "when the growth began. This command counts the connections of each client.",
      .script = kConnectionsCommand}},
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

// If the member is not known, the step is to start those that are missing.
template <Step (*StepOfMember)(const AdviceCase&, const AdvisedMember&)>
Step for_member(const AdviceCase& about) {
  const auto* const own = member_in(about);
  return own == nullptr ? start_missing_voters(about) : StepOfMember(about, *own);
}

// clang-format off
Step follow(Procedure procedure, const AdviceCase& about) {
  using enum Procedure;
  switch (procedure) {
    case kAddMembersAgain: return add_members_again(about);
    case kCompactOnce: return compact_once(about);
    case kCorrectClientUrl: return correct_client_url(about);
    case kCorrectLogin: return correct_login(about);
    case kCorrectRule: return correct_rule(about);
    case kDefragmentMember: return defragment_member(about);
    case kEndGrowth: return end_growth(about);
    case kFindCorruptMember: return find_corrupt_member(about);
    case kFindCrashReason: return for_member<find_crash_reason>(about);
    case kFindFailingRequests: return for_member<find_failing_requests>(about);
    case kFindFrozenWatcher: return find_frozen_watcher(about);
    case kFindRejectedClient: return find_rejected_client(about);
    case kFindStoppedClients: return find_stopped_clients(about);
    case kFindWhyConnectionsFail: return for_member<find_why_connections_fail>(about);
    case kFindWhyMemberFails: return find_why_member_fails(about);
    case kFindWhySlow: return find_why_slow(about);
    case kFreeSpace: return free_space(about);
    case kFreeSpaceAndDisarm: return free_space_and_disarm(about);
    case kLookAtDisk: return look_at_disk(about);
    case kLookAtHungMember: return for_member<look_at_hung_member>(about);
    case kMakeBackup: return make_backup(about);
    case kPromoteLearner: return promote_learner(about);
    case kReadMetricsPage: return for_member<read_metrics_page>(about);
    case kRecoverData: return recover_data(about);
    case kRenewCertificate: return renew_certificate(about);
    case kRepairLinks: return repair_links(about);
    case kRestartClients: return restart_clients(about);
    case kSaveBothLeaders: return save_both_leaders(about);
    case kSaveEachCluster: return save_each_cluster(about);
    case kSaveMemberWithOtherData: return save_member_with_other_data(about);
    case kStartMember: return for_member<start_member>(about);
    case kStartMissingVoters: return start_missing_voters(about);
    case kStartOrRemoveUnstarted: return for_member<start_or_remove_unstarted>(about);
    case kTestEndpoint: return test_endpoint(about);
    case kTestMonitorsNetwork: return test_monitors_network(about);
    case kTestPathToLeader: return test_path_to_leader(about);
    case kTestReads: return for_member<test_reads>(about);
    case kNone: break;
  }
  return {};
}
// clang-format on

Step declared_step(const RuleAdvice& next, const AdviceCase& about) {
  if (next.procedure != Procedure::kNone) return follow(next.procedure, about);
  auto text = fill_placeholders(next.text, about);
  if (next.command) return own_step(std::move(text), {for_cluster(about, *next.command)});
  const auto* const member = member_or_leader(about);
  if (next.place == Place::kLog) {
    if (member == nullptr) return {.instruction = std::move(text)};
    return read_log(about.facts, *member, std::move(text), 200, next.script);
  }
  const auto member_host = member == nullptr ? std::string() : member->host;
  return look_on(next.place == Place::kMonitor ? about.access.monitor_host : member_host,
                 std::move(text), fill_placeholders(next.script, about));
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

model::Command for_cluster(const AdviceCase& about, model::Command command) {
  const auto& facts = about.facts;
  const auto& verb = definition_of(command.verb);
  if (verb.needs_cluster_name && !facts.cluster.empty())
    command.arguments.push_back(model::flag("cluster", facts.cluster));
  auto urls = answering_urls(facts);
  const auto is_configured = [&facts](const std::string& url) {
    return std::ranges::count(facts.endpoints, url) > 0;
  };
  const auto is_hidden = [&is_configured](const AdvisedMember& member) {
    return member.state.responds() && !member.advertises_url && !is_configured(member.url);
  };
  bool names_members = needs_endpoints(about.access, command.verb);
  if (verb.asks_each_endpoint) {
    // `--cluster` would need a quorum.
    names_members |= !std::ranges::is_permutation(urls, facts.endpoints);
  } else if (verb.family == model::CommandFamily::kCtl) {
    names_members |= !facts.dead_endpoints.empty() || !is_only_cluster(facts) ||
                     std::ranges::any_of(facts.members, is_hidden);
  } else if (verb.needs_root_role) {
    // `member` finds the others through any endpoint that answers.
    names_members |= facts.dead_endpoints == facts.endpoints;
  }
  if (names_members) command.endpoints = std::move(urls);
  return command;
}

Step look_on(std::vector<std::string> hosts, std::string text, std::string lines) {
  if (lines.empty()) return {.instruction = std::move(text)};
  return {.instruction = std::move(text),
          .script = {std::move(hosts), std::move(lines)},
          .touches = "nothing"};
}

Step look_on(std::string_view host, std::string text, std::string lines) {
  return look_on(std::vector(host.empty() ? 0U : 1U, std::string(host)), std::move(text),
                 std::move(lines));
}

Step after_cause(std::string cause, Step step) {
  if (!step.cause.empty()) step.instruction.insert(0, step.cause + ' ');
  step.cause = std::move(cause);
  return step;
}

Step with_fallback(const AdviceCase& about, Step step, std::string condition,
                   model::Command command) {
  step.then = {std::move(condition), {for_cluster(about, std::move(command))}};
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

model::Advice advise(const AdviceCase& about) {
  const auto* const next = find_advice(about.rule);
  if (next == nullptr) return {};
  auto step = save_last_copy(about);
  if (!step) step = end_cause(about);
  if (!step) step = end_outage(about);
  if (!step) step = end_stated_cause(about);
  if (!step) step = declared_step(*next, about);
  return to_advice(fit_to_host(or_accept_loss(about, *std::move(step)), about.facts, about.access),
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
