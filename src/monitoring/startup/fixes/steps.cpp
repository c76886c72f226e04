#include "startup/fixes/steps.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "distribution/container_access.hpp"

namespace etcdmon::startup {

namespace {

using Form = SettingPlace::Form;

// A new setting goes where its relatives are.
std::optional<SettingPlace> place_of(const Subject& subject, std::string_view setting) {
  const auto& report = subject.report();
  const bool is_yaml = report.default_place && report.default_place->form == Form::kYaml;
  for (const std::string_view name : {setting, {"initial-cluster"}, {"name"}}) {
    if (const auto found = report.places.find(name); found != report.places.end())
      return found->second;
    if (is_yaml) break;
  }
  return report.default_place;
}

std::string line_for(Form form, const std::string& name, const std::string& value) {
  if (form == Form::kYaml) return value.empty() ? name : fmt::format("{}: {}", name, value);
  const auto word = form == Form::kFlag ? "--" + name : etcdlog::variable_of(name);
  return value.empty() ? word : fmt::format("{}={}", word, value);
}

bool has_value(const Subject& subject, const std::string& name, const std::string& value) {
  const auto now = subject.next_setting(name);
  if (name == "initial-cluster")
    return are_same_peers(parse_peer_list(now), parse_peer_list(value));
  if (name == "initial-cluster-state" && now.empty()) return value == "new";
  // The kubelet has got the flag from a copy of the manifest.
  if (value.empty() && !subject.report().manifest_copies.empty())
    return !subject.report().places.contains(name);
  return !value.empty() && now == value;
}

std::string describe_place(const Subject& subject, const std::optional<SettingPlace>& place) {
  if (const auto* const access = distribution::container_access(subject.run_by()))
    return access->settings_place(subject.installation().member) +
           (subject.run_by().start == nullptr ? ", or the chart that manages it" : "");
  if (place && !place->file.empty()) return place->file;
  if (subject.start().reads_config_file) return "its configuration file";
  if (subject.run_by().name == "kubeadm") return "/etc/kubernetes/manifests/etcd.yaml";
  return subject.installation().is_service()
             ? fmt::format("its unit or environment file (`systemctl cat {}`)",
                           subject.installation().unit())
             : "its settings";
}

distribution::SettingsText find_settings_text(const Subject& subject, const std::string& file) {
  if (const auto* const access = distribution::container_access(subject.run_by())) {
    // A file in a container is out of reach.
    if (subject.start().reads_config_file) return {};
    return access->settings_text(subject.installation().member);
  }
  if (file.empty() || !subject.run_by().has_shell) return {};
  // The annotations of a manifest repeat some of its URLs.
  if (subject.run_by().is_started_by_kubelet && !subject.start().reads_config_file)
    return distribution::settings_file(shell_word(file), {"spec", "containers"});
  return distribution::settings_file(shell_word(file));
}

// etcd refuses to start with both.
NewSettings without_discovery(const Subject& subject, NewSettings settings) {
  if (!subject.next_setting("discovery-srv").empty() &&
      std::ranges::count(settings, "initial-cluster", &NewSettings::value_type::first) > 0)
    settings.emplace_back("discovery-srv", "");
  return settings;
}

void add_start(Steps& steps, const Subject& subject, Action action) {
  for (const auto& copy : subject.report().manifest_copies) {
    auto move = automatic(
        step_for(subject,
                 fmt::format("Move {} out of its folder: the kubelet may run this copy "
                             "instead of etcd.yaml.",
                             copy),
                 fmt::format("mv --backup=numbered {} /etc/kubernetes/", shell_word(copy))));
    move.undo = "The copy of the manifest is kept in /etc/kubernetes.";
    if (std::ranges::count(steps, move) == 0) steps.push_back(std::move(move));
  }
  steps.push_back(declare(action, subject,
                          automatic(step_for(subject, fmt::format("Start {}.", subject.name()),
                                             subject.installation().restart_with_new_settings()))));
}

}  // namespace

bool is_container(const Subject& subject) {
  return distribution::container_access(subject.run_by()) != nullptr;
}

bool can_be_stopped(const Subject& subject) {
  return !subject.installation().stop().empty();
}

FixStep step_for(const Subject& subject, std::string text, std::string command) {
  return {.text = std::move(text),
          .host = subject.run_by().has_shell ? subject.site().host : std::string(),
          .command = std::move(command),
          .about = {subject.site().host, subject.name()}};
}

FixStep declare(Action action, const Subject& subject, FixStep step) {
  step.action = action;
  step.site = &subject.site();
  step.about = {subject.site().host, subject.name()};
  return step;
}

FixStep by_hand(FixStep step) {
  if (step.undo.empty()) step.undo = "Keep a copy of what you edit or replace, and put that back.";
  return step;
}

FixStep automatic(FixStep step) {
  step.is_automatic = !step.command.empty();
  return step;
}

// `snapshot save` overwrites its file, so the name has the time at which the command is run.
FixStep save_keys(const Situation& situation, const Subject& subject, std::string text,
                  std::string_view stem) {
  return {
      .text = std::move(text),
      .command = situation.own_command({model::Verb::kCtlSnapshotSave,
                                        {model::shell_text(fmt::format("{}-$(date +%s).db", stem))},
                                        {subject.site().client.url}})};
}

// Later steps name the file, so its name has the time of the check.
std::string copy_name(const Situation& situation, const Subject& subject) {
  auto name = subject.name();
  std::ranges::replace(name, '/', '-');
  if (const auto& now = situation.facts().now) {
    name += fmt::format("-{}",
                        std::chrono::floor<std::chrono::seconds>(now->time_since_epoch()).count());
  }
  return shell_word(fmt::format("./{}.db", name));
}

void add_copy(Steps& steps, const Situation& situation, const Subject& subject) {
  const auto copy = copy_name(situation, subject);
  add_stop(steps, subject);
  if (subject.data_dir().empty()) {
    steps.push_back(
        {.text = fmt::format("Copy the file member/snap/db of {} to {}.", subject.name(), copy)});
    return;
  }
  auto read = "cat " + shell_word(subject.data_dir() + "/member/snap/db");
  if (const auto* const access = distribution::container_access(subject.run_by()))
    read = access->with_volumes(subject.installation().member, read);
  else if (subject.run_by().has_shell)
    read = as_root_on_host(situation, subject, read);
  // The copy has all secrets of the cluster.
  steps.push_back(
      automatic({.text = fmt::format("Copy the database of {} to this machine.", subject.name()),
                 .command = fmt::format("(umask 077; set -C; {{ {}; }} >{})", read, copy)}));
}

std::string as_root_on_host(const Situation& situation, const Subject& subject,
                            const std::string& command) {
  const auto& host = subject.site().host;
  // The user's own shell may not be allowed to expand a pattern.
  const bool needs_shell = command.find('*') != std::string::npos;
  auto as_root = "$([ $(id -u) = 0 ] || echo sudo) " +
                 (needs_shell ? "sh -c " + shell_word(command) : command);
  if (subject.report().is_local || (situation.run_with().empty() && is_loopback_host(host)))
    return as_root;
  return fmt::format("{} {} {}", situation.run_with().empty() ? "ssh" : situation.run_with(),
                     shell_word(host), shell_word(as_root));
}

void add_settings(Steps& steps, const Subject& subject, const NewSettings& settings) {
  Steps added;
  for (const auto& [name, value] : without_discovery(subject, settings)) {
    if (has_value(subject, name, value)) continue;
    const auto place = place_of(subject, name);
    // etcd refuses an option that is both a flag and a variable.
    const auto& start = subject.start();
    const auto usual = start.reads_config_file ? Form::kYaml
                       : start.uses_variables && (!value.empty() || !subject.setting(name).empty())
                           ? Form::kVariable
                           : Form::kFlag;
    auto step = step_for(subject, fmt::format("Change the settings of {} in {}.", subject.name(),
                                              describe_place(subject, place)));
    if (place) step.file = place->file;
    step.settings_text = find_settings_text(subject, step.file);
    step.is_automatic = !step.settings_text.read.empty();
    if (added.empty() || added.back().text != step.text) added.push_back(by_hand(std::move(step)));
    const auto form = place ? place->form : usual;
    added.back().settings.push_back(
        {name, subject.next_setting(name), value, line_for(form, name, value), form});
  }
  const auto* const access = distribution::container_access(subject.run_by());
  if (!added.empty() && access != nullptr && access->hold_others != nullptr) {
    const auto hold = automatic(
        {.text = "Keep the StatefulSet from restarting its other pods. Change this back when all "
                 "members work.",
         .command = access->hold_others(subject.installation().member)});
    if (std::ranges::count(steps, hold) == 0) steps.push_back(hold);
  }
  steps.insert(steps.end(), added.begin(), added.end());
}

void add_stop(Steps& steps, const Subject& subject) {
  if (can_be_stopped(subject))
    steps.push_back(automatic(
        step_for(subject, fmt::format("Stop {}.", subject.name()), subject.installation().stop())));
}

void add_set_aside(Steps& steps, const Subject& subject) {
  const auto& report = subject.report();
  const auto data = subject.data_dir();
  const auto* const access = distribution::container_access(subject.run_by());
  // A new container has no data anyway.
  if (report.files == HostReport::Files::kNone || (access != nullptr && report.has_volume.is_no()))
    return add_stop(steps, subject);
  auto& step = steps.emplace_back(declare(Action::kSetAside, subject, step_for(subject, {})));
  step.undo = "The old data is only renamed: stop etcd, and give the data its old name again.";
  if (data.empty() || (access == nullptr && !subject.run_by().has_shell)) {
    step.text = fmt::format("Stop {}, and rename the folder `member` in its data directory.",
                            subject.name());
    return;
  }
  std::vector directories{data + "/member"};
  const auto wal = report.wal_dir.empty() ? subject.setting("wal-dir") : report.wal_dir;
  if (wal.starts_with('/') && !wal.starts_with(directories.front() + "/"))
    directories.push_back(wal);
  const auto etcd = subject.installation();
  step.command = subject.is_bitnami() ? etcd.move_out_of(data) : etcd.set_aside(directories);
  step.is_automatic = true;
  step.text = can_be_stopped(subject)
                  ? fmt::format("Stop {}, and set its data aside.", subject.name())
                  : fmt::format("Set the data of {} aside.", subject.name());
}

void add_restart(Steps& steps, const Subject& subject) {
  const auto* const access = distribution::container_access(subject.run_by());
  const auto data = subject.data_dir();
  if (access == nullptr || access->copy_out == nullptr || !subject.report().has_volume.is_no() ||
      subject.has_keys().is_no() || data.empty())
    return add_start(steps, subject, Action::kRestart);
  const auto etcd = subject.installation();
  const auto copy = fmt::format("./{}-data", etcd.member.host);
  steps.push_back(step_for(
      subject,
      fmt::format("Copy the data of {}. It has no volume, so a new container would be empty.",
                  subject.name()),
      fmt::format("{} && {}", etcd.stop(), access->copy_out(etcd.member, data, copy))));
  steps.push_back(step_for(subject, fmt::format("Add the volume {}:{} to {}.", copy, data,
                                                access->settings_place(etcd.member))));
  add_start(steps, subject, Action::kChangeHost);
}

void add_empty_start(Steps& steps, const Subject& subject) {
  add_start(steps, subject, Action::kSetAside);
}

Fix start_as_it_is(const Subject& subject) {
  const auto etcd = subject.installation();
  const bool is_missing = subject.report().state == HostReport::State::kMissing;
  const auto command = is_missing ? etcd.restart_with_new_settings() : etcd.start();
  return {
      "Start etcd. If it stops again, run this check again.",
      {declare(Action::kStart, subject,
               automatic(step_for(subject, fmt::format("Start {}.", subject.name()), command)))},
      command.empty() ? "If nothing is wrong there, start it."
                      : fmt::format("If nothing is wrong there, start it: `{}`", command)};
}

Fix change_settings(std::string summary, const Subject& subject, const NewSettings& settings) {
  Fix fix{.summary = summary, .mention = "When its data is safe: " + std::move(summary)};
  add_settings(fix.steps, subject, settings);
  add_restart(fix.steps, subject);
  return fix;
}

Fix change_host(std::string summary, const Subject& subject, FixStep step) {
  Fix fix{.summary = std::move(summary), .mention = "When its data is safe: " + step.text};
  fix.steps.push_back(by_hand(std::move(step)));
  add_restart(fix.steps, subject);
  return fix;
}

}  // namespace etcdmon::startup
