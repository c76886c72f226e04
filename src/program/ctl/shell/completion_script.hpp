// ctl/shell/completion_script.hpp: scripts that add completion for etcd-monitor to shells.
#pragma once

#include <optional>
#include <string_view>

namespace etcdmon::ctl {

/// The script for "bash", "zsh" or "fish"; nullopt for other shells. The scripts run `etcd-monitor
/// complete` at every TAB.
std::optional<std::string_view> completion_script(std::string_view shell);

}  // namespace etcdmon::ctl
