// os/platform.hpp: the platform, and the features that it does not support.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace etcdmon::os {

enum class Platform : std::uint8_t { kLinux, kMacOs, kWindows };

#if defined(_WIN32)
inline constexpr Platform kPlatform = Platform::kWindows;
#elif defined(__APPLE__)
inline constexpr Platform kPlatform = Platform::kMacOs;
#else
inline constexpr Platform kPlatform = Platform::kLinux;
#endif

/// Linux supports all of them, Windows none.
struct Feature {
  std::string_view name;
  std::string_view alternative;
  bool on_macos = true;
};

inline constexpr Feature kReloadBySignal{"reloading the configuration", "restart the monitor"};
inline constexpr Feature kStandby{"running with a standby", "run a single monitor, or use Linux"};
inline constexpr Feature kDemo{"the demo", "run the Linux program in WSL"};
inline constexpr Feature kRestoreTest{"restoring a backup to verify it",
                                      "run `etcd-monitor backup verify` on Linux"};
inline constexpr Feature kShellPrompt{"the interactive shell",
                                      "run single commands, or pass a script on standard input"};
inline constexpr Feature kFlagsOfProcess{"--pid", "pass --config or --server", false};

constexpr bool supports(const Feature& feature, Platform platform = kPlatform) {
  return platform == Platform::kLinux || (platform == Platform::kMacOs && feature.on_macos);
}

/// The error message for a feature that is not supported.
inline std::string refusal(const Feature& feature, Platform platform = kPlatform) {
  return std::string(feature.name) + " is not supported on " +
         (platform == Platform::kWindows ? "Windows: " : "macOS: ") +
         std::string(feature.alternative);
}

}  // namespace etcdmon::os
