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

NextStep next_step(const KnownMessage& message, const distribution::Distribution& run_by,
                   std::string_view host) {
  NextStep step{std::string(message.next), {}};
  if (message.lookup == Lookup::kNone) {
    // All other programs are those of the member's host.
    if (run_by.has_shell || message.command.starts_with("etcd-monitor "))
      step.command = message.command;
    return step;
  }
  if (run_by.name.empty()) {
    step = next_step(message, distribution::find("systemd"), host);
    step.text += " The command is for systemd, because it is unknown how etcd is run.";
    return step;
  }
  constexpr std::string_view kPlaceholder = "MEMBER";
  constexpr int kLines = 50;
  const std::string name(host.empty() ? kPlaceholder : host);
  const distribution::Member member{name, name};
  if (message.lookup == Lookup::kLog && run_by.log != nullptr)
    step.command = run_by.log(member, kLines);
  if (message.lookup == Lookup::kStatus && run_by.status != nullptr)
    step.command = run_by.status(member);
  if (host.empty() && step.command.find(kPlaceholder) != std::string::npos)
    step.text += fmt::format(" Replace {} with the member's pod, service or node.", kPlaceholder);
  if (!run_by.note.empty()) step.text += fmt::format(" {}", run_by.note);
  return step;
}

}  // namespace etcdmon::etcdlog
