#include "cli/target/monitor_options.hpp"

#include <algorithm>

#include "base/shell_word.hpp"

namespace etcdmon::cli {

namespace {

std::string words_without_monitor(const Options& options) {
  auto words = options.whole_command;
  for (const auto& argument : options.arguments) words += " " + shell_word(argument);
  const auto specs = options.flags();
  for (const auto& [name, value] : options.given.values) {
    const auto spec = std::ranges::find(specs, name, &config::FlagSpec::name);
    if (spec == specs.end() || spec->group == kServerFlags || spec->group == "API server" ||
        name == "config")
      continue;
    words +=
        name == "w" ? " -o " + shell_word(value) : fmt::format(" --{}={}", name, shell_word(value));
  }
  return words;
}

}  // namespace

MonitorChoice CredentialOptions::credentials() const {
  MonitorChoice chosen{.cert_file = cert.text(),
                       .key_file = key.text(),
                       .timeout = *timeout,
                       .flags = given,
                       .words = words_without_monitor(*this)};
  if (token) chosen.token = *token;
  if (cacert) chosen.ca_file = *cacert;
  if (insecure.is_given()) chosen.insecure_skip_verify = static_cast<bool>(insecure);
  return chosen;
}

MonitorChoice MonitorOptions::choice() const {
  auto chosen = credentials();
  if (server) chosen.server = *server;
  if (const auto* const name = chosen_cluster()) chosen.cluster = *name;
  return chosen;
}

Result<MonitorClient> MonitorOptions::connect() const {
  return MonitorClient::from(choice(), start.loaded, start.request.environment);
}

std::string with_parameter(const std::string& path, std::string_view name, std::string_view value) {
  return fmt::format("{}{}{}={}", path, path.find('?') == std::string::npos ? '?' : '&', name,
                     url_escape(value));
}

std::string with_parameters(std::string path, std::initializer_list<const TextFlag*> flags) {
  for (const auto* const flag : flags)
    if (flag->has_value()) path = with_parameter(path, flag->name(), **flag);
  return path;
}

}  // namespace etcdmon::cli
