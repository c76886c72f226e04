#include "cli/start/existing_config.hpp"

#include <algorithm>
#include <filesystem>
#include <tuple>
#include <utility>

#include "cli/command/exit.hpp"
#include "cli/start/cluster_list.hpp"
#include "config/yaml.hpp"
#include "net/endpoint.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::cli {

namespace {

// They describe the new cluster here, and a file with several clusters does not accept them.
config::Environment without_cluster_variables(config::Environment environment) {
  for (const auto& binding : config::bindings_of(app::Settings::schema()))
    if (binding.chain.front()->name == "clusters") environment.erase(binding.flag.environment);
  return environment;
}

// Empty: they have none.
std::string common_address(const app::ClusterSettings& a, const app::ClusterSettings& b) {
  // A proxy may select the cluster by this name.
  if (a.tls.server_name != b.tls.server_name) return {};
  if (!a.discovery_srv.empty() && a.discovery_srv == b.discovery_srv &&
      a.discovery_srv_name == b.discovery_srv_name)
    return a.discovery_srv;
  const auto authority = [](const std::string& url) {
    const auto endpoint = net::parse_endpoint(url);
    return endpoint ? endpoint->authority() : url;
  };
  const auto found = std::ranges::find_first_of(a.endpoints, b.endpoints, {}, authority, authority);
  return found == a.endpoints.end() ? std::string() : authority(*found);
}

bool is_readable_by_all(const std::string& path) {
  using std::filesystem::perms;
  std::error_code unknown;
  return (std::filesystem::status(path, unknown).permissions() & perms::others_read) != perms::none;
}

// A new file would lose the owner, the links and the bind mounts of the old one. So this writes in
// place, and keeps a copy of the old text until the new one is on the disk.
std::error_code overwrite_in_place(const std::string& path, const std::string& before,
                                   const std::string& after) {
  const auto file = os::File::create_private(path, os::File::IfExists::kKeep);
  if (!file) return file.error();
  auto copy = os::TemporaryFile::create(path + ".");
  if (!copy) return copy.error();
  auto error = copy->file().write(before);
  if (!error) error = copy->file().sync();
  if (error) return error;
  error = file->write(after);
  if (!error) std::filesystem::resize_file(path, after.size(), error);
  if (!error) error = file->sync();
  if (error) std::ignore = copy->commit(path);
  return error;
}

}  // namespace

bool includes_settings(const config::Node& present, const config::Node& wanted,
                       std::string_view ignored_key) {
  if (!ignored_key.empty() && wanted.key == ignored_key) return true;
  if (wanted.children.empty()) return present.text == wanted.text;
  return std::ranges::all_of(wanted.children, [&](const config::Node& each) {
    return std::ranges::any_of(present.children, [&](const config::Node& other) {
      return other.key == each.key && includes_settings(other, each, ignored_key);
    });
  });
}

ExistingConfig::ExistingConfig(std::string path, std::string text, config::Environment environment)
    : path_(std::move(path)),
      text_(std::move(text)),
      environment_(without_cluster_variables(std::move(environment))),
      loaded_(load(text_)) {}

app::Loaded ExistingConfig::load(const std::string& text) const {
  return app::load_settings({.arguments = {"--config=" + path_},
                             .environment = environment_,
                             .read_file = [this, &text](const std::string& path) {
                               return path == path_ ? Result<std::string>(text)
                                                    : config::read_file(path);
                             }});
}

bool ExistingConfig::includes(const config::Node& section) const {
  const auto root = config::parse_yaml(text_);
  const auto* const present = root ? root->find(section.key) : nullptr;
  return present != nullptr && includes_settings(*present, section);
}

Result<void> ExistingConfig::check_validity() const {
  if (loaded_.issues.empty()) return {};
  return usage_error("{} is invalid, and was not changed:\n{}", path_,
                     config::to_string(loaded_.issues));
}

Result<std::string> ExistingConfig::text_with(const config::Node& cluster) const {
  if (const auto valid = check_validity(); !valid) return valid.error();
  if (cluster.find("password") != nullptr && is_readable_by_all(path_))
    return command_error(
        "all users can read {}, so it must not get a password; use --password-file", path_);
  auto text = with_added_cluster(text_, cluster);
  if (text) return *std::move(text);
  return command_error(
      "cannot add a cluster to the layout of {}; write `clusters:` on a line of its own, and its "
      "entries below it",
      path_);
}

Result<app::Settings> ExistingConfig::settings_with(const config::Node& cluster) const {
  ETCDMON_TRY(const auto text, text_with(cluster));
  auto extended = load(text);
  if (!extended.issues.empty())
    return usage_error("{} would be invalid with this cluster, and was not changed:\n{}", path_,
                       config::to_string(extended.issues));
  // A cluster with two names would page twice, and could be repaired twice at the same time.
  for (const auto& other : settings().clusters) {
    const auto address = common_address(extended.settings.clusters.back(), other);
    if (address.empty()) continue;
    return command_error(
        "{} already has {} in the cluster {}, and was not changed; pass the address of the new "
        "cluster with --endpoints",
        path_, address, other.name);
  }
  return std::move(extended.settings);
}

Result<void> ExistingConfig::add(const config::Node& cluster) const {
  if (const auto valid = settings_with(cluster); !valid) return valid.error();
  ETCDMON_TRY(const auto text, text_with(cluster));
  return write(text);
}

Result<std::string> ExistingConfig::text_with(const std::string& name,
                                              const config::Node& setting) const {
  if (const auto valid = check_validity(); !valid) return valid.error();
  auto text = with_cluster_setting(text_, name, setting);
  if (text) return *std::move(text);
  return command_error("cannot change only {} in the layout of {}; add `{}` to it yourself", name,
                       path_, setting.key);
}

Result<app::Settings> ExistingConfig::settings_with(const std::string& name,
                                                    const config::Node& setting) const {
  ETCDMON_TRY(const auto text, text_with(name, setting));
  auto extended = load(text);
  if (!extended.issues.empty())
    return usage_error("{} would be invalid with `{}`, and was not changed:\n{}", path_,
                       setting.key, config::to_string(extended.issues));
  std::erase_if(extended.settings.clusters, [&name](const auto& one) { return one.name != name; });
  return std::move(extended.settings);
}

Result<void> ExistingConfig::add(const std::string& name, const config::Node& setting) const {
  ETCDMON_TRY(const auto text, text_with(name, setting));
  return write(text);
}

Result<void> ExistingConfig::write(const std::string& text) const {
  if (config::read_file(path_).value_or("") != text_)
    return command_error("{} was edited during the test; run this command again", path_);
  if (const auto error = overwrite_in_place(path_, text_, text))
    return command_error("cannot write {}: {}", path_, error.message());
  return {};
}

}  // namespace etcdmon::cli
