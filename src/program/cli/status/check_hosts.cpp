#include "cli/status/check_hosts.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "alert/rules/reported.hpp"
#include "app/cluster_options.hpp"
#include "app/invocations.hpp"
#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/output/start_text.hpp"
#include "cli/output/style.hpp"
#include "cli/status/check_fix.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/reported_losses.hpp"
#include "os/temporary_file.hpp"
#include "os/terminal.hpp"
#include "startup/apply/fix_run.hpp"
#include "startup/finding_json.hpp"
#include "startup/recording.hpp"
#include "startup/survey/survey.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;
using startup::Progress;

startup::OwnCommands commands_like(const StartUp& start, const app::ClusterSettings& cluster,
                                   const HostsRequest& request) {
  std::error_code unknown;
  const alert::EtcdAccess access{
      .cluster = cluster.name,
      .invocations = std::make_shared<const alert::Invocations>(app::invocations_of(
          start.request, start.loaded, {std::filesystem::current_path(unknown).string()}))};
  const auto run = [access](const model::Command& command) {
    return alert::own_command(access, command);
  };
  return {run, request.run_with, !cluster.tls.cert_file.empty()};
}

Exit exit_of_diagnosis(const startup::StartDiagnosis& diagnosis) {
  const auto& [sites, findings] = std::tie(diagnosis.sites, diagnosis.findings);
  const bool knows_nothing =
      std::ranges::all_of(sites,
                          [](const auto& site) { return site.progress == Progress::kUnknown; }) &&
      std::ranges::all_of(findings,
                          [](const auto& each) { return each.cause == startup::kUnknownCause; });
  if (knows_nothing) return Exit::kUnknown;
  if (!findings.empty()) return Exit::kFailed;
  const bool is_certain =
      diagnosis.questions.empty() &&
      std::ranges::all_of(sites,
                          [](const auto& site) { return site.progress == Progress::kServing; }) &&
      std::ranges::none_of(diagnosis.addresses, &startup::OtherAddress::is_other_cluster);
  return is_certain ? Exit::kOk : Exit::kUnknown;
}

// "2 of 3 members are serving, 1 is down", or "1 is down, 2 could not be asked".
std::string count_of_members(const startup::StartDiagnosis& diagnosis) {
  const auto& sites = diagnosis.sites;
  const auto serving =
      std::ranges::count(sites, Progress::kServing, &startup::SiteSummary::progress);
  const auto down = std::ranges::count(sites, Progress::kDown, &startup::SiteSummary::progress);
  const auto unasked = std::ranges::count(sites, false, &startup::SiteSummary::was_asked);
  const auto running = std::ssize(sites) - serving - down - unasked;
  const auto verb = [](std::ptrdiff_t count) { return count == 1 ? "is" : "are"; };
  if (sites.size() == 1 && diagnosis.knows_all_members && unasked == 0)
    return fmt::format("its only member is {}serving.", serving == 1 ? "" : "not ");
  Words parts;
  if (serving > 0 || (unasked == 0 && diagnosis.knows_all_members))
    parts.push_back(
        fmt::format("{} of {} members {} serving", serving, sites.size(), verb(serving)));
  if (down > 0) parts.push_back(fmt::format("{} {} down", down, verb(down)));
  if (running > 0)
    parts.push_back(fmt::format("{} {} running but not serving", running, verb(running)));
  if (unasked > 0) parts.push_back(fmt::format("{} could not be asked", unasked));
  return fmt::format("{}.{}", fmt::join(parts, ", "),
                     diagnosis.knows_all_members ? "" : " The member list is unknown.");
}

std::string table_of_sites(const startup::StartDiagnosis& diagnosis) {
  std::vector<Words> rows;
  for (const auto& site : diagnosis.sites) {
    Words notes;
    if (!site.not_asked.empty()) notes.push_back(site.not_asked);
    for (const auto& each : site.unread) notes.push_back("could not read " + each);
    rows.push_back({"", site.name, site.host == site.name ? "" : site.host,
                    site.was_asked ? std::string(name_of(site.progress)) : "not asked",
                    printable_line(fmt::to_string(fmt::join(notes, "; ")))});
  }
  auto text = columns(std::move(rows));
  for (const auto& each : diagnosis.addresses)
    text += printable_line(fmt::format("  The address {}: {}.", each.address, each.note)) + "\n";
  return text;
}

std::string conclusion_of(const startup::StartDiagnosis& diagnosis) {
  if (!diagnosis.findings.empty()) return "Afterwards, check the cluster";
  if (exit_of_diagnosis(diagnosis) != Exit::kOk) return "For the health of the cluster";
  const auto keys =
      diagnosis.keys ? fmt::format("{} {}", *diagnosis.keys, diagnosis.keys == 1 ? "key" : "keys")
                     : std::string("keys that this login may not count");
  std::string earlier;
  for (const auto& sentence : diagnosis.earlier) earlier += printable_line(sentence) + "\n";
  return fmt::format(
      "No member has trouble starting.{}{}",
      diagnosis.revision
          ? fmt::format(" The cluster has {} at revision {}.", keys, *diagnosis.revision)
          : "",
      earlier.empty() ? " For its health" : "\n" + earlier + "For the health of the cluster");
}

// Without the steps that a finding has already.
std::string question_text(const startup::OpenQuestion& question,
                          const startup::StartDiagnosis& diagnosis) {
  std::string steps;
  std::size_t number = 0;
  for (const auto& step : question.steps) {
    const auto has_it = [&step](const startup::StartFinding& finding) {
      return std::ranges::count(finding.fix.steps, step) > 0;
    };
    if (std::ranges::none_of(diagnosis.findings, has_it)) steps += fix_step_text(step, ++number);
  }
  return steps.empty() ? "" : fmt::format("\n{}\n{}", printable_line(question.text), steps);
}

// Empty: it would refuse, or is running already.
std::string command_to_fix(const startup::StartFacts& facts, const HostsRequest& request) {
  if (request.fixes || facts.loss || facts.is_rolled_back) return {};
  model::Command command{model::Verb::kCheckHostsFix};
  for (const auto& host : request.hosts) command.arguments.push_back(model::flag("host", host));
  if (!request.run_with.empty())
    command.arguments.push_back(model::flag("run-with", request.run_with));
  return facts.commands.run(command);
}

std::string hosts_text(const std::string& cluster, const startup::StartDiagnosis& diagnosis,
                       const startup::StartFacts& facts, const HostsRequest& request) {
  auto text =
      fmt::format("{}: {}\n", cluster, count_of_members(diagnosis)) + table_of_sites(diagnosis);
  const auto fix = command_to_fix(facts, request);
  for (const auto& finding : diagnosis.findings)
    text += start_finding_text(finding, startup::is_automatic(finding) ? fix : "");
  for (const auto& question : diagnosis.questions) text += question_text(question, diagnosis);
  const auto is_unread = [](const startup::SiteSummary& site) {
    return !site.unread.empty() && !site.unread.front().starts_with("its host: it runs ");
  };
  if (std::ranges::all_of(diagnosis.sites, is_unread))
    text +=
        "\nHosts are read with ssh, as root or with sudo; --run-with names another program. For "
        "containers, add\n"
        "--distribution=statefulset or docker, and --host with the name of a pod or service.\n";
  // After a loss, the next step of a plain `check` would only be this command again.
  if (!diagnosis.findings.empty() && (facts.loss || facts.is_rolled_back || request.fixes))
    return text;
  return text + fmt::format("\n{}:\n  {}\n", conclusion_of(diagnosis),
                            facts.commands.run({model::Verb::kCheck}));
}

json hosts_json(const std::string& cluster, const startup::StartDiagnosis& diagnosis) {
  json members = json::array();
  for (const auto& site : diagnosis.sites)
    members.push_back({{"name", site.name},
                       {"host", site.host},
                       {"state", name_of(site.progress)},
                       {"asked", site.was_asked},
                       {"not_read", site.unread}});
  json addresses = json::array();
  for (const auto& each : diagnosis.addresses)
    addresses.push_back({{"address", each.address}, {"note", each.note}});
  json questions = json::array();
  for (const auto& each : diagnosis.questions) {
    json steps = json::array();
    for (const auto& step : each.steps) steps.push_back(json::parse(startup::to_json(step)));
    questions.push_back({{"text", each.text}, {"steps", std::move(steps)}});
  }
  return {{"cluster", cluster},
          {"members", std::move(members)},
          {"members_complete", diagnosis.knows_all_members},
          {"addresses", std::move(addresses)},
          {"revision", diagnosis.revision ? json(*diagnosis.revision) : json()},
          {"keys", diagnosis.keys ? json(*diagnosis.keys) : json()},
          {"earlier", diagnosis.earlier},
          {"findings", json::parse(startup::to_json(std::span(diagnosis.findings)))},
          {"open_questions", std::move(questions)}};
}

Result<startup::SurveyOptions> survey_options(const app::ClusterSettings& cluster,
                                              const HostsRequest& request) {
  ETCDMON_TRY(auto connection, root_connection(cluster));
  return startup::SurveyOptions{.connection = std::move(connection),
                                .tls = cluster.tls,
                                .distribution = cluster.distribution,
                                .known = cluster.known,
                                .hosts = request.hosts,
                                .run_with = request.run_with,
                                .timeout = request.timeout};
}

std::optional<startup::EarlierState> read_newest_backup(const app::Settings& settings,
                                                        const app::ClusterSettings& cluster) {
  if (!settings.backup.is_configured()) return {};
  backup::Job job(job_options(settings, cluster));
  job.restart_timeout(std::chrono::seconds(10));
  auto archive = backup::Archive::open(job);
  const auto all = archive ? archive->list_own_backups({}) : archive.error();
  if (!all)
    print_warning("{}: not compared with its backups: {}", cluster.name, all.error().message);
  if (!all || all->empty()) return {};
  const auto& newest = all->front();
  return startup::EarlierState{.backup = newest.name,
                               .id = newest.cluster_id.value_or(ClusterId()),
                               .members = newest.members,
                               .revision = newest.revision,
                               .keys = newest.keys,
                               .at = newest.taken_at};
}

ClusterId id_of_serving_members(const startup::StartFacts& facts) {
  for (const auto& site : facts.sites) {
    if (!site.client.cluster.none()) return site.client.cluster;
  }
  return {};
}

void add_reported_loss(const ReportedLosses& losses, const app::ClusterSettings& cluster,
                       startup::StartFacts& facts) {
  const auto loss = losses.find(cluster, id_of_serving_members(facts));
  if (!loss) return;
  if (loss->rule == alert::kDataLost)
    facts.loss = startup::ReportedLoss{loss->summary, loss->firing_since.value_or(WallTime())};
  else
    facts.is_rolled_back = true;
}

Result<startup::StartFacts> collect_start_facts(const app::Settings& settings, const StartUp& start,
                                                const app::ClusterSettings& cluster,
                                                const HostsRequest& request) {
  ETCDMON_TRY(auto options, survey_options(cluster, request));
  options.are_endpoints_named = !start.loaded.has_default_endpoint;
  // A backup that is taken during the survey could have a higher revision than the answers.
  auto newest_backup = read_newest_backup(settings, cluster);
  auto facts = startup::survey_cluster(std::move(options));
  facts.backup = std::move(newest_backup);
  if (std::ranges::all_of(facts.sites, &startup::Site::is_only_address))
    return usage_error(
        "no member of {} answers, so its containers are unknown; name one with --host",
        cluster.name);
  // For tests/data/start-facts; see docs/development/testing.md.
  if (const char* const path = std::getenv("ETCDMON_RECORD_FACTS")) {
    if (const auto error = os::write_atomically(path, startup::to_recording(facts)))
      print_warning("cannot write {}: {}", path, error.message());
  }
  add_reported_loss(ReportedLosses::read(start), cluster, facts);
  facts.commands = commands_like(start, cluster, request);
  return facts;
}

// Empty: no quorum has answered.
std::string describe_tolerance(const startup::StartFacts& facts) {
  const auto has_quorum = [](const startup::Site& site) { return site.client.has_quorum; };
  const auto quorum = std::ranges::find_if(facts.sites, has_quorum);
  if (quorum == facts.sites.end()) return {};
  std::set<MemberId> serving;
  for (const auto& site : facts.sites)
    if (has_quorum(site)) serving.insert(site.client.member);
  const auto voters =
      std::ranges::count(quorum->client.members, false, &model::MemberEntry::learner);
  const auto spare = std::ssize(serving) - (voters / 2 + 1);
  return spare < 1
             ? std::string(" It cannot lose a member.")
             : fmt::format(" It tolerates the loss of {} member{}.", spare, spare == 1 ? "" : "s");
}

// Only a new diagnosis shows whether the steps have helped.
Result<Exit> fix_and_check(const FixRequest& request, const startup::StartFacts& facts,
                           const startup::StartDiagnosis& diagnosis) {
  ETCDMON_TRY(const auto exit, fix_members(request, facts, diagnosis));
  if (exit != Exit::kOk) return exit;
  ETCDMON_TRY(const auto after, request.look());
  const auto now = startup::diagnose_start(after);
  const auto result = exit_of_diagnosis(now);
  if (result == Exit::kOk) {
    fmt::print("Done. {}: {}{}\n", request.cluster.name, count_of_members(now),
               describe_tolerance(after));
    return result;
  }
  auto again = request.hosts;
  again.fixes = false;
  fmt::print("\nThe steps have run, but a problem remains.\n{}",
             hosts_text(request.cluster.name, now, after, again));
  return result;
}

}  // namespace

Result<Exit> check_hosts(const app::Settings& settings, const StartUp& start,
                         const HostsRequest& request) {
  if (request.fixes) {
    if (const auto only = find_cluster(settings, nullptr); !only) return only.error();
  }
  auto exit = Exit::kOk;
  json all = json::array();
  for (const auto& cluster : settings.clusters) {
    if (os::is_terminal(os::kStderr))
      fmt::print(stderr, "Asking the members of {} and reading their hosts...\n", cluster.name);
    const auto look = [&] { return collect_start_facts(settings, start, cluster, request); };
    ETCDMON_TRY(const auto facts, look());
    const auto diagnosis = startup::diagnose_start(facts);
    exit = std::max(exit, exit_of_diagnosis(diagnosis));
    if (request.is_json)
      all.push_back(hosts_json(cluster.name, diagnosis));
    else
      fmt::print("{}", hosts_text(cluster.name, diagnosis, facts, request));
    if (request.fixes && !diagnosis.findings.empty())
      return fix_and_check({settings, cluster, request, look}, facts, diagnosis);
  }
  if (request.is_json)
    fmt::print(
        "{}\n",
        (all.size() == 1 ? all[0] : all).dump(2, ' ', false, json::error_handler_t::replace));
  return exit;
}

}  // namespace etcdmon::cli
