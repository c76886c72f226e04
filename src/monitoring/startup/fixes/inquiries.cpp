#include "startup/fixes/inquiries.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "distribution/container_access.hpp"
#include "startup/fixes/steps.hpp"

namespace etcdmon::startup {

namespace {

// Those of the member on this machine, whose certificate is usually valid for clients too.
std::string local_certificate_flags(const Situation& situation) {
  for (const auto& each : situation.subjects()) {
    const auto authority = each.setting("trusted-ca-file");
    const auto certificate = each.setting("cert-file");
    const auto key = each.setting("key-file");
    if (each.report().is_local && !authority.empty() && !certificate.empty() && !key.empty())
      return fmt::format(" --cacert={} --cert={} --key={}", shell_word(authority),
                         shell_word(certificate), shell_word(key));
  }
  return {};
}

FixStep ask_with_credentials(const Situation& situation, const Subjects& rejecting) {
  const auto flags = situation.facts().commands.has_certificate
                         ? std::string()
                         : local_certificate_flags(situation);
  if (flags.empty()) {
    return {.text = fmt::format("Run this check again with a certificate and a login for {} "
                                "(--cacert, --cert, --key, --user). The error was: {}",
                                names_of(rejecting), rejecting.front()->site().client.error)};
  }
  std::vector<std::string> endpoints;
  for (const auto& each : situation.subjects())
    if (each.site().client.url.starts_with("https")) endpoints.push_back(each.site().client.url);
  return {.text = fmt::format("Ask {} with the certificate of this host.", names_of(rejecting)),
          .command = situation.own_command({model::Verb::kCheckHosts, {}, endpoints}) + flags};
}

}  // namespace

FixStep ask_members(const Situation& situation) {
  if (!situation.was_asked()) {
    return {.text =
                "Let the cluster and its hosts decide, with the client URLs of all members in "
                "--endpoints. This only reads, and prints the commands.",
            .command = situation.own_command({model::Verb::kCheckHosts})};
  }
  const auto unasked = situation.unasked();
  auto rejecting = unasked;
  std::erase_if(rejecting, [](const Subject* each) {
    return each->site().client.port != PortState::kRejects;
  });
  if (!rejecting.empty()) return ask_with_credentials(situation, rejecting);
  if (!unasked.empty() && !is_inspected(unasked.front()->run_by()))
    return read_log(situation, *unasked.front());
  if (!unasked.empty()) {
    return {.text = fmt::format("Run this check on the host of {}, or with --endpoints that reach "
                                "{} from here.",
                                names_of(unasked), unasked.size() == 1 ? "it" : "them")};
  }
  const bool is_complete = std::ranges::all_of(situation.subjects(), [&](const Subject& each) {
    return situation.census_for(each).is_complete.is_yes();
  });
  if (!is_complete) {
    return {.text =
                "Find out whether the cluster has other members, for example in the endpoints of "
                "its clients. If it has, run this check again with their URLs in --endpoints."};
  }
  if (std::ranges::any_of(situation.subjects(), &Subject::is_serving))
    return {
        .text = "Check that the members that serve have your keys.",
        .command = situation.own_command(
            {model::Verb::kCtlGet, {"", "--from-key", "--keys-only", model::flag("limit", "20")}})};
  return {.text = "Bring the other members back first, and run this check again."};
}

FixStep read_log(const Situation& situation, const Subject& subject) {
  constexpr int kLines = 2000;
  const auto& run_by = subject.run_by();
  const auto log = subject.installation().log(kLines);
  if (is_inspected(run_by) || log.empty()) {
    return step_for(subject,
                    fmt::format("Read the log of {}, or pass it to `etcd-monitor explain-log`.",
                                subject.name()),
                    log);
  }
  return {.text = fmt::format("Explain the log of {}.", subject.name()),
          .command = fmt::format("{} | etcd-monitor explain-log - --distribution={}",
                                 run_by.has_shell ? as_root_on_host(situation, subject, log) : log,
                                 run_by.name)};
}

FixStep log_revision(const Subject& subject) {
  const bool restarts_itself = !can_be_stopped(subject);
  return step_for(
      subject,
      fmt::format("{} {} once more: it logs the revision of its database, and exits. "
                  "Then run this check again.",
                  restarts_itself ? "Wait for Kubernetes to start" : "Start", subject.name()),
      restarts_itself ? std::string() : subject.installation().start());
}

FixStep look_for_data(const Subject& subject) {
  if (!subject.run_by().has_shell) return look_at_volumes(subject);
  const auto data = subject.data_dir();
  return step_for(
      subject,
      fmt::format("As root, look for the data of {}{}, also on disks that are not mounted.",
                  subject.name(), data.empty() ? "" : ", which belongs in " + data),
      "find / -maxdepth 7 -path /proc -prune -o -path '*/member/snap/db' -ls 2>/dev/null; "
      "lsblk -f");
}

FixStep look_at_volumes(const Subject& subject) {
  const auto* const access = distribution::container_access(subject.run_by());
  return step_for(
      subject, fmt::format("Check which volume has the data of {}.", subject.name()),
      access == nullptr ? std::string() : access->show_volumes(subject.installation().member));
}

FixStep look_into_volume(const Subject& subject, const std::string& volume) {
  const auto* const access = distribution::container_access(subject.run_by());
  const bool can_look = access != nullptr && access->find_data_in != nullptr;
  return step_for(subject, fmt::format("Look for etcd's files in the volume {}.", volume),
                  can_look ? access->find_data_in(volume) : std::string());
}

}  // namespace etcdmon::startup
