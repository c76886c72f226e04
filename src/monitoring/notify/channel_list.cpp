#include "notify/channel_list.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "config/names.hpp"
#include "config/suggest.hpp"

namespace etcdmon::notify {

namespace {

const ChannelType* find_type(std::string_view name) {
  const auto found = std::ranges::find(registry(), name, &ChannelType::name);
  return found == registry().end() ? nullptr : &*found;
}

config::ValueError channel_name_error(const std::string& name) {
  if (name == "none") return "\"none\" means \"no channel\" in routes; choose another name";
  return config::name_error(name);
}

std::vector<config::Field> identity_fields() {
  config::Field type =
      config::field(std::string(config::kTypeKey), &NamedChannel::type,
                    "The service. The entry takes all options of the section with this name.")
          .applies_live();
  for (const auto& each : registry()) type.type.choices.emplace_back(each.name);
  return {config::field("name", &NamedChannel::name,
                        "Name of the channel in routes, commands and metrics: letters, digits, "
                        "dots, dashes and underscores.")
              .rule(channel_name_error)
              .applies_live(),
          std::move(type)};
}

// The options of the type's section stand beside the name.
config::Schema variant_for(const ChannelType& type) {
  auto fields = identity_fields();
  const auto section = config::inherited<NamedChannel, ChannelOptions>({type.section()}).front();
  for (auto field : section.nested().fields()) {
    field.offset += section.offset;
    field.live = true;
    fields.push_back(std::move(field));
  }
  return config::Schema::of<NamedChannel>(std::string(type.name), std::move(fields));
}

}  // namespace

NamedChannel::NamedChannel() {
  for (const auto& each : registry()) each.enable(*this);
}

const config::Schema& NamedChannel::schema() {
  static const auto kSchema = [] {
    std::vector<config::Schema> variants;
    for (const auto& each : registry()) variants.push_back(variant_for(each));
    return config::Schema::of<NamedChannel>("Alerts", identity_fields())
        .with_variants(std::move(variants));
  }();
  return kSchema;
}

std::vector<config::ValidationError> NamedChannel::check() const {
  const auto* const found = find_type(type);
  if (name.empty() || found == nullptr) return {{{}, "needs `name` and `type`"}};
  if (!found->common(*this).enabled) return {};
  return found->errors(*this);
}

std::vector<ConfiguredChannel> ChannelList::all_channels() const {
  std::vector<ConfiguredChannel> all;
  for (const auto& type : registry()) {
    if (std::ranges::find(channels, type.name, &NamedChannel::name) == channels.end())
      all.push_back({std::string(type.name), fmt::format("alerts.{}", type.name), &type, this});
  }
  for (std::size_t i = 0; i < channels.size(); ++i) {
    if (const auto* const type = find_type(channels[i].type))
      all.push_back({channels[i].name, fmt::format("alerts.channels[{}]", i), type, &channels[i]});
  }
  return all;
}

std::vector<ConfiguredChannel> ChannelList::enabled_channels() const {
  auto all = all_channels();
  std::erase_if(all, [](const ConfiguredChannel& each) { return !each.common().enabled; });
  return all;
}

Result<ConfiguredChannel> ChannelList::find_channel(std::string_view name) const {
  constexpr std::size_t kMostListed = 30;
  std::vector<std::string> names;
  for (const auto& channel : all_channels()) {
    if (channel.name == name) return channel;
    names.push_back(channel.name);
  }
  const auto similar = config::closest(std::string(name), names);
  if (names.size() > kMostListed) {
    names.resize(kMostListed);
    names.emplace_back("…");
  }
  return Error{ErrorCode::kNotFound,
               fmt::format("there is no channel \"{}\"{}; available channels: {}", name,
                           similar.empty() ? "" : fmt::format("; did you mean \"{}\"?", similar),
                           fmt::join(names, ", ")),
               Cause::kLocal};
}

std::vector<config::Field> ChannelList::channel_fields() {
  std::vector<config::Field> sections;
  for (const auto& type : registry()) sections.emplace_back(type.section()).live = true;
  auto fields = config::inherited<ChannelList, ChannelOptions>(std::move(sections));
  fields.push_back(
      config::field("channels", &ChannelList::channels,
                    fmt::format("Channels with names of their own, at most {}. An entry is enabled "
                                "unless it has `enabled: false`.",
                                kMostNamedChannels))
          .identified_by_key("name")
          .applies_live());
  return fields;
}

std::vector<config::ValidationError> ChannelList::check_channels() const {
  if (channels.size() > kMostNamedChannels)
    return {{fmt::format("channels[{}]", kMostNamedChannels),
             fmt::format("at most {} channels are allowed, not {}", kMostNamedChannels,
                         channels.size())}};
  std::map<std::string_view, std::string> keys;
  for (const auto& type : registry()) {
    if (type.common(*this).enabled) keys.emplace(type.name, fmt::format("alerts.{}", type.name));
  }
  std::vector<config::ValidationError> errors;
  for (std::size_t i = 0; i < channels.size(); ++i) {
    const auto& name = channels[i].name;
    const auto [other, is_new] = keys.emplace(name, fmt::format("alerts.channels[{}]", i));
    if (!is_new && !name.empty())
      errors.push_back({fmt::format("channels[{}].name", i),
                        fmt::format("\"{}\" is also the name of {}", name, other->second)});
  }
  return errors;
}

std::vector<std::string> ChannelList::channel_warnings() const {
  std::vector<std::string> warnings;
  for (const auto& channel : enabled_channels()) {
    for (const auto& warning : channel.type->warnings(*channel.options))
      warnings.push_back(fmt::format("{}.{}: {}", channel.key, warning.key, warning.message));
  }
  return warnings;
}

}  // namespace etcdmon::notify
