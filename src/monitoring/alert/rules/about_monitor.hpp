// alert/rules/about_monitor.hpp: the rules on the monitor itself. Their alerts belong to no
// cluster, so they have an engine of their own.
#pragma once

#include <span>
#include <string_view>

#include "alert/rules/rule.hpp"

namespace etcdmon::alert {

/// Their alerts have this in the place of a cluster's name.
inline constexpr std::string_view kThisMonitor = "etcd-monitor";

/// Its subject and its label `channel` are the name of the channel.
inline constexpr std::string_view kChannelBroken = "ChannelBroken";
inline constexpr std::string_view kFileUnusable = "FileUnusable";
inline constexpr std::string_view kFleetClockDiffers = "FleetClockDiffers";
inline constexpr std::string_view kFleetConfigDiffers = "FleetConfigDiffers";
inline constexpr std::string_view kHistoryDelayed = "HistoryDelayed";
inline constexpr std::string_view kHistoryDropped = "HistoryDropped";
inline constexpr std::string_view kMonitorOverloaded = "MonitorOverloaded";
inline constexpr std::string_view kPostgresUnavailable = "PostgresUnavailable";
inline constexpr std::string_view kRedisUnavailable = "RedisUnavailable";
inline constexpr std::string_view kReloadRefused = "ReloadRefused";
inline constexpr std::string_view kStandbyMissing = "StandbyMissing";
inline constexpr std::string_view kStateNotSaved = "StateNotSaved";

/// They are not part of catalogue(), and the configuration cannot change them.
std::span<const Rule> rules_about_monitor();
bool is_about_monitor(std::string_view rule);

}  // namespace etcdmon::alert
