// etcdlog/start/diagnosis.hpp: why members do not start, and the fix that keeps their data. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::etcdlog {

struct StartFacts;

struct Evidence {
  std::string text;
  std::string logged_by{};  ///< the member whose log has this text; empty: it is not a quote

  bool operator==(const Evidence&) const = default;
};

struct SettingChange {
  std::string name;   ///< of the flag, without dashes
  std::string now;    ///< empty: not set, or unknown
  std::string value;  ///< empty: remove the setting
  std::string line;   ///< in the form of the file: "ETCD_NAME=m3"

  bool operator==(const SettingChange&) const = default;
};

/// A sentence, and the command or the settings that carry it out. A step with neither is for the
/// user to do, since it depends on tools that we do not know.
struct FixStep {
  std::string text{};
  std::string host{};  ///< where the command runs or the file is; empty: where this program ran
  std::string command{};
  std::string file{};  ///< empty: `text` says where the settings are
  std::vector<SettingChange> settings{};

  bool operator==(const FixStep&) const = default;
};

struct Fix {
  std::string summary{};
  std::vector<FixStep> steps{};  ///< in this order
};

inline constexpr std::string_view kUnknownCause = "unknown";

/// One cause. Members that only wait for the ones named here have no finding of their own.
struct StartFinding {
  std::string_view cause = kUnknownCause;  ///< see docs/reference/start-causes.md
  std::vector<std::string> members{};
  std::string headline{};
  std::vector<Evidence> evidence{};
  Fix fix{};
};

enum class Progress : std::uint8_t {
  kUnknown,
  kDown,
  kStarting,  ///< it runs, and does not take part in raft yet
  kWaiting,   ///< for a quorum
  kServing,
};
std::string_view name_of(Progress progress);

struct SiteSummary {
  std::string name;
  std::string host;
  Progress progress = Progress::kUnknown;
  std::vector<std::string> unread{};
};

struct StartDiagnosis {
  std::vector<SiteSummary> sites;  ///< in the order of the facts
  std::vector<StartFinding> findings;
};

/// It names a cause only from evidence of that cause, and otherwise kUnknownCause. Texts may
/// contain whatever members and hosts have sent; commands quote it.
StartDiagnosis diagnose_start(const StartFacts& facts);

}  // namespace etcdmon::etcdlog
