// cli/start/existing_config.hpp: a configuration file that `config init` extends.
#pragma once

#include <string>
#include <string_view>

#include "app/load_settings.hpp"
#include "base/result.hpp"
#include "config/node.hpp"

namespace etcdmon::cli {

/// Whether `present` has every value of `wanted`, except below `ignored_key`. A list or a section
/// may have more entries.
bool includes_settings(const config::Node& present, const config::Node& wanted,
                       std::string_view ignored_key = {});

/// All errors say why the file was not changed.
class ExistingConfig {
 public:
  /// `text`: the content of the file.
  ExistingConfig(std::string path, std::string text, config::Environment environment);

  const std::string& path() const { return path_; }
  Result<void> check_validity() const;
  /// Of the file as it is.
  const app::Settings& settings() const { return loaded_.settings; }
  /// Whether the file has the values of this top-level section.
  bool includes(const config::Node& section) const;

  /// The settings that the file would have; `cluster` is their last one. Errors: the file is or
  /// would be invalid, it has these members already, or other users could read a password.
  Result<app::Settings> settings_with(const config::Node& cluster) const;
  /// Keeps the file's comments, owner, permissions and links. Errors: those of settings_with(); the
  /// file has changed since it was read, or cannot be written.
  Result<void> add(const config::Node& cluster) const;

  /// The same for one more key of the cluster `name`; the settings have only that cluster.
  Result<app::Settings> settings_with(const std::string& name, const config::Node& setting) const;
  Result<void> add(const std::string& name, const config::Node& setting) const;

 private:
  Result<void> write(const std::string& text) const;
  Result<std::string> text_with(const std::string& name, const config::Node& setting) const;
  app::Loaded load(const std::string& text) const;
  Result<std::string> text_with(const config::Node& cluster) const;

  std::string path_;
  std::string text_;
  config::Environment environment_;
  app::Loaded loaded_;
};

}  // namespace etcdmon::cli
