// ctl/ctl.hpp: runs a command line of `etcd-monitor ctl`.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "ctl/command_line/command_line.hpp"
#include "ctl/command_line/flag.hpp"
#include "ctl/session.hpp"

namespace etcdmon::ctl {

/// Returns the exit code. Used by `ctl`, and by its shell for every line.
/// `on_default_endpoint` is called before a command connects to the default endpoint.
int run_command_line(const std::vector<std::string>& words, Environment environment,
                     Session& session, const recovery::MonitorData& monitor,
                     const std::function<void()>& on_default_endpoint = {});

}  // namespace etcdmon::ctl
