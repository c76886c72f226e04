// notify/channel_list.hpp: the channels of a configuration, by name.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "config/schema.hpp"
#include "notify/registry.hpp"

namespace etcdmon::notify {

/// A chat, a pager and a list of recipients for each of 1,000 clusters need 3,000.
inline constexpr std::size_t kMostNamedChannels = 5'000;

/// An entry of `alerts.channels`. It uses the options of its type, and is enabled by default.
struct NamedChannel : ChannelOptions {
  NamedChannel();

  std::string name;
  std::string type;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

/// A channel is a name, a type, and options of that type. Routes, queues and metrics know only the
/// name. It is a view of a ChannelList, which must outlive it.
struct ConfiguredChannel {
  std::string name;
  std::string key;  ///< of its options, for messages: "alerts.slack" or "alerts.channels[2]"
  const ChannelType* type = nullptr;
  const ChannelOptions* options = nullptr;

  const CommonOptions& common() const { return type->common(*options); }
  bool is_section() const { return !key.ends_with(']'); }
};

/// The two ways to configure a channel: a section such as `alerts.slack`, whose channel is named
/// after its type, and an entry of `alerts.channels`.
struct ChannelList : ChannelOptions {
  std::vector<NamedChannel> channels;

  /// Also those that are not enabled. An entry can take the name of a section that is not enabled.
  std::vector<ConfiguredChannel> all_channels() const;
  std::vector<ConfiguredChannel> enabled_channels() const;
  /// Errors: kNotFound, with the most similar name.
  Result<ConfiguredChannel> find_channel(std::string_view name) const;

  /// The options of this struct. A reload applies all of them.
  static std::vector<config::Field> channel_fields();
  /// Names that are used twice, and too many entries.
  std::vector<config::ValidationError> check_channels() const;
  /// About the options of the enabled channels: "alerts.slack.channel: …".
  std::vector<std::string> channel_warnings() const;
};

}  // namespace etcdmon::notify
