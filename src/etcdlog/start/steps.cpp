#include "etcdlog/start/steps.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "distribution/container_access.hpp"

namespace etcdmon::etcdlog {

namespace {

using Form = SettingPlace::Form;

// Logs alone often do not show the distribution, and systemd is the most common one.
bool is_service(const Subject& subject) {
  return subject.run_by().name.empty() || subject.run_by().name == "systemd";
}

std::string service_of(const Subject& subject) {
  return shell_word(subject.report().service.empty() ? "etcd" : subject.report().service);
}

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
  const auto word = form == Form::kFlag ? "--" + name : variable_of(name);
  return value.empty() ? word : fmt::format("{}={}", word, value);
}

bool has_value(const Subject& subject, const std::string& name, const std::string& value) {
  const auto now = subject.next_setting(name);
  if (name == "initial-cluster")
    return are_same_peers(parse_peer_list(now), parse_peer_list(value));
  if (name == "initial-cluster-state" && now.empty()) return value == "new";
  return !value.empty() && now == value;
}

std::string describe_place(const Subject& subject, const std::optional<SettingPlace>& place) {
  if (const auto* const access = distribution::container_access(subject.run_by()))
    return access->settings_place(subject.as_member()) +
           (subject.run_by().start == nullptr ? ", or the chart that manages it" : "");
  if (place && !place->file.empty()) return place->file;
  if (subject.start().reads_config_file) return "its configuration file";
  if (subject.run_by().name == "kubeadm") return "/etc/kubernetes/manifests/etcd.yaml";
  return is_service(subject)
             ? fmt::format("its unit or environment file (`systemctl cat {}`)", service_of(subject))
             : "its settings";
}

std::string stop_command(const Subject& subject) {
  if (is_service(subject)) return "systemctl stop " + service_of(subject);
  return subject.run_by().stop == nullptr ? std::string()
                                          : subject.run_by().stop(subject.as_member());
}

// The data directory itself may be a mount point, and etcd's user cannot create it again.
std::string rename_command(const std::string& directory) {
  return fmt::format("mv {0} {0}.old-$(date +%s)", shell_word(directory));
}

// Bitnami's scripts take any entry of the data directory for data, or delete it.
std::string move_out_command(const std::string& directory) {
  return "sh -c " +
         shell_word(fmt::format(
             R"(old={0}.old-$(date +%s) && mkdir "$old" && find {0} -mindepth 1 -maxdepth 1 -exec mv {{}} "$old" ";")",
             shell_word(directory)));
}

bool changes_unit(const Steps& steps, const Subject& subject) {
  return std::ranges::any_of(steps, [&](const FixStep& step) {
    return !step.settings.empty() && step.host == subject.site().host &&
           (step.file.empty() || step.file.find("/systemd/") != std::string::npos);
  });
}

}  // namespace

bool is_container(const Subject& subject) {
  return distribution::container_access(subject.run_by()) != nullptr;
}

bool can_be_stopped(const Subject& subject) {
  return !stop_command(subject).empty();
}

FixStep step_for(const Subject& subject, std::string text, std::string command) {
  return {.text = std::move(text),
          .host = subject.run_by().has_shell ? subject.site().host : std::string(),
          .command = std::move(command)};
}

void add_settings(Steps& steps, const Subject& subject, const NewSettings& settings) {
  Steps added;
  for (const auto& [name, value] : settings) {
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
    if (added.empty() || added.back().text != step.text) added.push_back(std::move(step));
    added.back().settings.push_back({name, subject.next_setting(name), value,
                                     line_for(place ? place->form : usual, name, value)});
  }
  const auto* const access = distribution::container_access(subject.run_by());
  if (!added.empty() && access != nullptr && access->hold_others != nullptr) {
    const auto hold =
        step_for(subject,
                 "Keep the StatefulSet from restarting its other pods. Change this back when all "
                 "members work.",
                 access->hold_others(subject.as_member()));
    if (std::ranges::count(steps, hold) == 0) steps.push_back(hold);
  }
  steps.insert(steps.end(), added.begin(), added.end());
}

void add_stop(Steps& steps, const Subject& subject) {
  if (can_be_stopped(subject))
    steps.push_back(
        step_for(subject, fmt::format("Stop {}.", subject.name()), stop_command(subject)));
}

void add_set_aside(Steps& steps, const Subject& subject) {
  const auto& report = subject.report();
  const auto data = subject.data_dir();
  const auto* const access = distribution::container_access(subject.run_by());
  // A new container has no data anyway.
  if (report.files == HostReport::Files::kNone || (access != nullptr && report.lacks_volume))
    return add_stop(steps, subject);
  if (data.empty() || (access == nullptr && !subject.run_by().has_shell)) {
    steps.push_back(step_for(
        subject, fmt::format("Stop {}, and rename the folder `member` in its data directory.",
                             subject.name())));
    return;
  }
  std::vector directories{data + "/member"};
  const auto wal = report.wal_dir.empty() ? subject.setting("wal-dir") : report.wal_dir;
  if (wal.starts_with('/') && !wal.starts_with(directories.front() + "/"))
    directories.push_back(wal);
  if (subject.is_bitnami()) directories = {data};
  auto command = stop_command(subject);
  for (const auto& directory : directories) {
    const auto rename =
        subject.is_bitnami() ? move_out_command(directory) : rename_command(directory);
    command += command.empty() ? "" : " && ";
    command += access == nullptr ? rename : access->with_volumes(subject.as_member(), rename);
  }
  const auto text = can_be_stopped(subject)
                        ? fmt::format("Stop {}, and set its data aside.", subject.name())
                        : fmt::format("Set the data of {} aside.", subject.name());
  steps.push_back(step_for(subject, text, command));
}

void add_start(Steps& steps, const Subject& subject) {
  const auto member = subject.as_member();
  const auto& run_by = subject.run_by();
  std::string command;
  if (const auto* const access = distribution::container_access(run_by)) {
    command = access->recreate(member);
  } else if (is_service(subject)) {
    command = fmt::format("{}systemctl restart --no-block {}",
                          changes_unit(steps, subject) ? "systemctl daemon-reload; " : "",
                          service_of(subject));
  } else if (run_by.is_started_by_kubelet) {
    // A new kubelet does not wait out the delay after the container's last failures.
    command = fmt::format("{}; {}", run_by.stop(member), run_by.start(member));
  } else if (run_by.start != nullptr) {
    command = run_by.start(member);
  }
  steps.push_back(step_for(subject, fmt::format("Start {}.", subject.name()), command));
}

Fix change_settings(std::string summary, const Subject& subject, const NewSettings& settings) {
  Fix fix{std::move(summary)};
  add_settings(fix.steps, subject, settings);
  add_start(fix.steps, subject);
  return fix;
}

Fix change_host(std::string summary, const Subject& subject, FixStep step) {
  Fix fix{std::move(summary), {std::move(step)}};
  add_start(fix.steps, subject);
  return fix;
}

}  // namespace etcdmon::etcdlog
