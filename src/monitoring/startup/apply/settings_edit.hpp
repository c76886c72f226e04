// startup/apply/settings_edit.hpp: changes settings in a text, and leaves the rest of it as it is.
// Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "startup/diagnosis.hpp"

namespace etcdmon::startup {

/// `text` is an environment file, a unit, or YAML. `section`: see distribution::SettingsText.
///
/// Errors: kFailedPrecondition if a change is not certain: the setting occurs twice, is not written
/// as its value, or has no relative to be added to; or the new value would need quotes.
Result<std::string> edit_settings(std::string_view text, std::span<const std::string> section,
                                  std::span<const SettingChange> changes);

}  // namespace etcdmon::startup
