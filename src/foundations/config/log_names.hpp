// config/log_names.hpp: log levels and formats as configuration values.
#pragma once

#include <array>
#include <string_view>
#include <utility>

#include "base/log.hpp"
#include "config/codec.hpp"

namespace etcdmon::config {

template <>
struct EnumNames<log::Level> {
  static constexpr std::array kNames{
      std::pair<std::string_view, log::Level>{"debug", log::Level::kDebug},
      std::pair<std::string_view, log::Level>{"info", log::Level::kInfo},
      std::pair<std::string_view, log::Level>{"warn", log::Level::kWarn},
      std::pair<std::string_view, log::Level>{"error", log::Level::kError}};
};

template <>
struct EnumNames<log::Format> {
  static constexpr std::array kNames{
      std::pair<std::string_view, log::Format>{"console", log::Format::kConsole},
      std::pair<std::string_view, log::Format>{"json", log::Format::kJson}};
};

}  // namespace etcdmon::config
