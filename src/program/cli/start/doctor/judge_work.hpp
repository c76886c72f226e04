// cli/start/doctor/judge_work.hpp: whether the monitor can do what it is configured for. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/start/doctor/finding.hpp"
#include "net/tls.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli::doctor {

Finding judge_members(const openapi::ClusterStatus& status, const openapi::Members& members);

/// nullopt: no member is asked with another client certificate than `in_file`.
std::optional<Finding> judge_certificate(const openapi::Members& members, const std::string& file,
                                         const Result<net::Certificate>& in_file, bool is_service);

Finding judge_permissions(const openapi::Permissions& permissions);

/// `shell_proxy`: the variable that gives this command a proxy; empty: none.
Finding judge_channel(const openapi::Trial& trial, const openapi::Setup& setup,
                      std::string_view shell_proxy);

Finding judge_server(const openapi::ServerTest& test);

Finding judge_routes(const openapi::Setup& setup);

/// A warning for each active silence that mutes all alerts of `cluster`.
std::vector<Finding> judge_silences(const openapi::Silences& all, const std::string& cluster);

/// For a monitor that takes no backups itself. The limit is that of BackupAge in `rules`.
Finding judge_watched_backups(const openapi::Backups& page, const openapi::Rules& rules,
                              WallTime now);

/// Only a backup since `started_at` shows that the running process can take one. The result is
/// neither ok nor pending if another attempt could tell more.
Finding judge_backups(const openapi::Backups& page, const openapi::Setup& setup,
                      WallTime started_at);

/// nullopt: `alerts`, of one cluster, do not report files from before encryption was turned on.
std::optional<Finding> judge_encryption(const openapi::Alerts& alerts);

}  // namespace etcdmon::cli::doctor
