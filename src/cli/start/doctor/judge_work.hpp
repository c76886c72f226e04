// cli/start/doctor/judge_work.hpp: whether the monitor can do what it is configured for. Pure.
#pragma once

#include <string_view>

#include "cli/start/doctor/finding.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli::doctor {

Finding judge_members(const openapi::ClusterStatus& status, const openapi::Members& members);

Finding judge_permissions(const openapi::Permissions& permissions);

/// `shell_proxy`: the variable that gives this command a proxy; empty: none.
Finding judge_channel(const openapi::Trial& trial, const openapi::Setup& setup,
                      std::string_view shell_proxy);

/// Only a backup since `started_at` shows that the running process can take one. The result is
/// neither ok nor pending if another attempt could tell more.
Finding judge_backups(const openapi::Backups& page, const openapi::Setup& setup,
                      WallTime started_at);

}  // namespace etcdmon::cli::doctor
