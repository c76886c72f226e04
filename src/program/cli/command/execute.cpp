// From a command line to an exit code.
#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <span>

#include <fmt/ranges.h>

#include "app/state_directory.hpp"
#include "base/trim.hpp"
#include "cli/command/command.hpp"
#include "cli/command/help.hpp"
#include "cli/command/plugin.hpp"
#include "cli/command/service_file.hpp"
#include "cli/command/suggestions.hpp"
#include "cli/output/output.hpp"
#include "cli/target/default_endpoint.hpp"
#include "cli/target/target.hpp"
#include "config/flag_aliases.hpp"
#include "os/process.hpp"

namespace etcdmon::cli {

namespace {

// "-o" for the issue's "--w", if the user has written that alias.
std::string flag_as_typed(const std::string& source, std::span<const std::string> arguments) {
  const auto name_in = [](std::string_view word) {
    word.remove_prefix(std::min(word.find_first_not_of('-'), word.size()));
    return word;
  };
  if (!source.starts_with('-')) return source;
  const auto flag = name_in(source);
  for (const auto& argument : arguments) {
    auto typed = argument.substr(0, argument.find('='));
    const auto is_alias = [&](const config::FlagAlias& each) {
      return each.alias == name_in(typed) && each.flag == flag;
    };
    const bool is_short = flag.size() == 1 && name_in(typed) == flag;
    if (typed.starts_with('-') && (is_short || std::ranges::any_of(config::kFlagAliases, is_alias)))
      return typed;
  }
  return source;
}

void end_flags_before_rest(const Command& command, Words& words) {
  for (const auto& each : command.subcommands) {
    const auto name = std::ranges::find(words, each.name);
    if (!each.takes_rest || name == words.end()) continue;
    const auto rest = std::next(name);
    if (rest != words.end() && *rest != "--help" && *rest != "--help-all") words.insert(rest, "--");
  }
}

// Knows the flags of all subcommands and settings, since they may precede the subcommand's name.
config::ParsedFlags parse_for(const CommandPath& path, const Words& words) {
  auto known = path.back()->action.make_options()->flags();
  const auto add = [&known](std::vector<config::FlagSpec> flags) {
    for (auto& flag : flags)
      if (!has_flag(known, flag.name)) known.push_back(std::move(flag));
  };
  for (const auto& each : runnable_below(*path.front()))
    add(each.command->action.make_options()->flags());
  add(app::settings_flags());
  return config::parse_flags(known, words);
}

std::string describe_unused_flag(const CommandPath& path, const std::string& flag) {
  Words users;
  for (const auto& [parents, each] : runnable_below(*path.front())) {
    if (!each->same_as.empty() && path.back()->same_as.empty()) continue;
    if (each->name != path.back()->name && has_flag(each->action.make_options()->flags(), flag))
      users.push_back(parents + each->name);
  }
  if (users.empty()) return fmt::format("has no effect on `{}`", full_name(path));
  return fmt::format("has no effect on `{}`, only on: {}", path.back()->name,
                     fmt::join(users, ", "));
}

// Empty: the path is complete.
std::string describe_wrong_subcommand(const CommandPath& path, const Words& arguments) {
  const auto& command = *path.back();
  const bool runs = command.action.run && (arguments.empty() || !command.arguments.empty());
  if (runs || command.subcommands.empty()) return {};
  Words forms;
  for (const auto& each : command.subcommands)
    if (!each.is_for_programs && (each.same_as.empty() || !command.same_as.empty()))
      forms.push_back(form_of(each));
  if (arguments.empty()) return fmt::format("a subcommand is required: {}", fmt::join(forms, ", "));
  const auto name = full_name(path);
  const auto meant =
      suggest_command(std::span(path).first(1), {name.substr(name.find(' ') + 1), arguments[0]});
  return fmt::format("unknown subcommand \"{}\"; {}", arguments[0],
                     meant.empty() ? "use " + alternatives(forms) : meant);
}

// The parser only knows the names of the flags, not their values.
Issues with_suggested_values(Issues issues, const Options& options) {
  for (auto& issue : issues) {
    if (issue.reason != ErrorReason::kUnknownFlag) continue;
    const auto meant = suggest_flag_with_value(options, issue.origin.source.substr(2));
    if (!meant.empty()) issue.message = "unknown flag; " + meant;
  }
  return issues;
}

// Any other empty argument is an unset variable of a script, and must not select a default. A token
// without a name, which earlier releases have stored, must remain revocable.
bool accepts_empty_argument(const CommandPath& path) {
  const auto& command = *path.back();
  return command.takes_rest || command.arguments == "[PREFIX]" || command.arguments == "LINE" ||
         (path.front()->name == "token" && command.name == "revoke");
}

void check_arguments(const CommandPath& path, const Words& arguments, Issues& issues) {
  const auto& form = path.back()->arguments;
  const auto named = form.empty() ? 0 : std::ranges::count(form, ' ') + 1;
  if (std::ssize(arguments) < named - std::ranges::count(form, '['))
    issues.push_back({{full_name(path), 0}, {}, "requires " + form});
  const auto is_blank = [](const std::string& argument) { return trim(argument).empty(); };
  if (named > 0 && std::ranges::any_of(arguments, is_blank) && !accepts_empty_argument(path))
    issues.push_back({{full_name(path), 0}, {}, "an argument is empty; it takes " + form});
  if (std::ssize(arguments) > named && form.find("...") == std::string::npos)
    issues.push_back({{*(arguments.begin() + named), 0},
                      {},
                      "unexpected argument; put the command first, and start flags with --"});
}

// As if the user had given --config, which printed commands then repeat.
void use_service_file(Options& options) {
  options.has_implied_config = true;
  options.given.values.push_back({"config", std::string(app::kServiceConfigFile)});
  // As in the unit. Without it, `token create` would write to ./data, which no monitor reads.
  os::set_variable("STATE_DIRECTORY", "/var/lib/etcd-monitor");
}

Result<void> add_service_file(const CommandPath& path, Options& options) {
  const auto name = full_name(path);
  ETCDMON_TRY(const bool is_used, uses_service_file(name.substr(name.find(' ') + 1), options,
                                                    config::process_environment()));
  if (is_used) use_service_file(options);
  return {};
}

// After a failure, the user must know which configuration was used, or was not.
void mention_service_file(const Options& options, const Result<Exit>& result) {
  if (options.has_implied_config && !result)
    print_warning("this command used the service's configuration, {}", app::kServiceConfigFile);
  const bool has_missed_monitor =
      options.uses("API server") && !result && result.error().cause != Cause::kNone &&
      result.error().code != ErrorCode::kInvalidArgument && options.given.last("server") == nullptr;
  const bool has_missed_etcd =
      options.uses("Connection") && options.command != "init" && (!result || *result != Exit::kOk);
  if ((has_missed_monitor || has_missed_etcd) &&
      has_only_service_file(options.given, config::process_environment())) {
    print_warning("the service's configuration was not read; to use it, add --config={}",
                  app::kServiceConfigFile);
  }
}

// Returns all errors of the command line and the configuration, so that one run shows them.
Issues read_options(const CommandPath& path, Options& options) {
  auto issues = with_suggested_values(options.given.issues, options);
  if (auto wrong = describe_wrong_subcommand(path, options.arguments); !wrong.empty()) {
    issues.push_back({{full_name(path), 0}, {}, std::move(wrong)});
    return issues;
  }
  check_arguments(path, options.arguments, issues);
  const auto used = options.flags();
  for (const auto& flag : options.given.values)
    if (!has_flag(used, flag.name))
      issues.push_back({{"--" + flag.name, 0}, {}, describe_unused_flag(path, flag.name)});
  if (const auto added = add_service_file(path, options); !added) {
    issues.push_back({{}, {}, added.error().message});
    return issues;
  }
  std::ranges::move(options.read(config::process_environment()), std::back_inserter(issues));
  return issues;
}

std::unique_ptr<Options> options_for(const CommandPath& path, config::ParsedFlags given) {
  auto options = path.back()->action.make_options();
  options->command = path.back()->name;
  const auto name = full_name(path);
  options->whole_command = name.substr(name.find(' ') + 1);
  const auto names = std::min(std::ssize(path) - 1, std::ssize(given.arguments));
  options->arguments.assign(given.arguments.begin() + names, given.arguments.end());
  options->given = std::move(given);
  return options;
}

// Replaces `options` if they name a cluster that only the service's file has.
Issues look_up_cluster(const CommandPath& path, std::unique_ptr<Options>& options) {
  const auto* const name = options->chosen_cluster();
  if (!options->uses("Connection") || name == nullptr || select_cluster(options->settings(), name))
    return {};
  auto given = options->given;
  const auto is_found = finds_in_service_file(*name, given, config::process_environment());
  if (!is_found) return {{{}, {}, is_found.error().message}};
  if (!*is_found) return {};
  options = options_for(path, std::move(given));
  use_service_file(*options);
  return read_options(path, *options);
}

// The monitor logs its warnings in its own format, and `config check` prints them.
void warn_about_default_endpoint(Options& options) {
  auto& [request, loaded] = options.start;
  if (!loaded.has_default_endpoint) return;
  auto warning = warning_about_etcdctl_variables(request.environment);
  if (options.uses("Connection")) {
    if (warning.empty()) warning = warning_about_login(request.environment, config::read_file);
    if (!warning.empty()) print_warning("{}", warning);
  } else if (options.uses(kAllSettings) && !warning.empty()) {
    loaded.warnings.push_back(std::move(warning));
  }
}

Result<Exit> prepare_and_run(const Command& command, Options& options) {
  warn_about_default_endpoint(options);
  if (options.uses("Connection")) {
    if (const auto* const name = options.chosen_cluster()) {
      if (const auto index = select_cluster(options.settings(), name); !index) return index.error();
    }
    app::recall_members(options.start.loaded.settings);
  }
  return command.action.run(options);
}

Exit run_action(const Command& command, Options& options) {
  const auto result = prepare_and_run(command, options);
  if (!result) print_error(result.error());
  mention_service_file(options, result);
  const auto exit = result ? *result
                           : end_without_result(exit_of(result.error(), command.on_error),
                                                result.error().message);
  if (command.skips_destructors) std::_Exit(finish_output(exit));
  return exit;
}

// Empty: the command is to be run.
std::string requested_text(const CommandPath& path, const config::ParsedFlags& given) {
  if (given.is_on("help-all")) return full_help(path);
  if (given.is_on("help")) return short_help(path);
  return given.is_on("version") ? version_text() : std::string();
}

}  // namespace

Exit execute(const Command& command, Words words) {
  if (command.full_help != nullptr && words == Words{"--help-all"}) {
    fmt::print("{}", command.full_help());
    return Exit::kOk;
  }
  if (command.takes_rest) {
    const auto options = command.action.make_options();
    options->arguments = std::move(words);
    return run_action(command, *options);
  }
  end_flags_before_rest(command, words);
  auto given = parse_for({&command}, words);
  auto path = find_path(command, given.arguments);
  const auto variant = path.back()->variant != nullptr ? path.back()->variant(given) : std::nullopt;
  if (variant) {
    path.back() = &*variant;
    given = parse_for(path, words);
  }
  if (const auto text = requested_text(path, given); !text.empty()) {
    fmt::print("{}", text);
    return Exit::kOk;
  }

  const auto* const format = given.last("w");
  set_plugin_mode(format != nullptr && *format == kPluginFormat &&
                  path.front()->action.make_options()->has_format(*format));
  auto options = options_for(path, std::move(given));
  auto issues = read_options(path, *options);
  if (issues.empty()) issues = look_up_cluster(path, options);
  if (issues.empty()) return run_action(*path.back(), *options);
  for (auto& issue : issues) issue.origin.source = flag_as_typed(issue.origin.source, words);
  print_issues(issues);
  print_error(usage_error("nothing was started; see {} --help", full_name(path)));
  return end_without_result(Exit::kUsage, config::to_string(issues));
}

}  // namespace etcdmon::cli
