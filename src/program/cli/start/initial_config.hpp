// cli/start/initial_config.hpp: the flags of `config init`, and the configuration that they
// describe.
#pragma once

#include <list>
#include <string>

#include "cli/command/options.hpp"
#include "config/node.hpp"

namespace etcdmon::cli {

/// A channel that needs one setting only, which is a secret.
struct SimpleChannel {
  const char* name;
  const char* key;
  const char* value;
  const char* doc;
};

struct InitOptions : PrintOptions {
  struct ChannelFlag : TextFlag {
    ChannelFlag(Options& owner, const SimpleChannel& simple)
        : TextFlag(owner, {simple.name, simple.value, simple.doc, "", "", "Channels"}),
          channel(simple) {}
    SimpleChannel channel;
  };

  SettingsFlags connection{*this, {"Connection"}};
  SettingsFlags monitor{*this,
                        {"backup-directory", "backup-etcd-dir", "storage-directory", "api-host"}};
  TextFlag cluster{*this, {"cluster", "name", "Name of the cluster."}};
  TextFlag privileged_user{*this,
                           {"privileged-user", "name",
                            "An etcd user with the root role, for backups and repairs. Not needed "
                            "if --user has that role."}};
  TextFlag privileged_password_file{*this,
                                    {"privileged-password-file", "file",
                                     "File that contains the password of --privileged-user."}};
  Switch force{*this, "force", "Replace the whole file, and write it even if the test fails."};
  std::list<ChannelFlag> channels;

  InitOptions();
  Words main_flags() const override;
  void check(Issues& issues) override;
  void adjust(app::LoadRequest& request) const override;
};

/// Requires --privileged-user.
config::Node privileged_section(const InitOptions& options);
config::Node initial_cluster_section(const InitOptions& options, app::ClusterSettings cluster);
config::Node initial_channels(const InitOptions& options);
/// Adds what all clusters share, except the channels.
void add_monitor_sections(const app::Settings& settings, config::Node& root);

/// The text of a new file.
std::string initial_configuration(const InitOptions& options, const app::ClusterSettings& cluster,
                                  const config::Node& channels);
/// Loads the text as the monitor will, so that the test is one of the file and not of the flags.
app::Loaded load_initial_configuration(const std::string& text);

}  // namespace etcdmon::cli
