#include "etcdlog/known_message.hpp"

#include <algorithm>
#include <array>
#include <iterator>

#include <fmt/format.h>

#include "etcdlog/messages/subjects.hpp"

namespace etcdmon::etcdlog {

namespace {

std::vector<KnownMessage> all_messages() {
  // Specific causes first: "no space left on device" explains more than "failed to save".
  // An application's message explains more than the timeout in it, but less than etcd's reason.
  constexpr std::array kParts{&machine_messages,     &certificate_messages, &data_messages,
                              &surrounding_messages, &bitnami_messages,     &membership_messages,
                              &start_messages,       &quota_messages,       &leader_messages,
                              &access_messages,      &application_messages, &network_messages,
                              &request_messages,     &unspecific_messages};
  std::vector<KnownMessage> all;
  for (const auto part : kParts) {
    auto messages = part();
    std::ranges::move(messages, std::back_inserter(all));
  }
  return all;
}

}  // namespace

std::string_view name_of(SourceLevel level) {
  constexpr std::array<std::string_view, 6> kNames{"", "info", "warn", "error", "fatal", "panic"};
  return kNames.at(static_cast<std::size_t>(level));
}

std::string versions_of(const KnownMessage& message) {
  if (!message.written_by.empty()) return "any version";
  const auto first = std::ranges::min_element(message.texts, {}, &LogText::first)->first;
  const auto last = std::ranges::max_element(message.texts, {}, &LogText::last)->last;
  return first == last ? fmt::format("3.{}", first) : fmt::format("3.{} to 3.{}", first, last);
}

std::span<const KnownMessage> known_messages() {
  static const auto kMessages = all_messages();
  return kMessages;
}

}  // namespace etcdmon::etcdlog
