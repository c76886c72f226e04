// Next steps for the certificates and the pages of one machine.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/rule.hpp"
#include "alert/words/advice/steps.hpp"
#include "base/connection_fix.hpp"
#include "base/printable_text.hpp"
#include "distribution/presets.hpp"

namespace etcdmon::alert {

using model::Verb;

std::string certificate_command(std::string_view url) {
  const auto [host, port] = address_of(url);
  return fmt::format(
      "openssl s_client -connect {} </dev/null 2>/dev/null | openssl x509 -noout -subject -issuer "
      "-dates -ext subjectAltName",
      shell_word(fmt::format("{}:{}", host_in_url(host), port.empty() ? "2379" : port)));
}

Step renew_certificate(const AdviceCase& about) {
  const auto show_file = [&about](std::string text, const std::string& file) {
    return look_on(
        about.access.monitor_host, std::move(text),
        file.empty() ? "" : "openssl x509 -noout -subject -dates -in " + shell_word(file));
  };
  if (about.subject == model::CertificateFacts::kOwn)
    return show_file(
        "Renew the client certificate of this monitor. It picks up the new files within two "
        "minutes.",
        about.access.cert_file);
  if (about.subject == model::CertificateFacts::kAuthority)
    return show_file(
        "Renew the CA certificate. Give it to all members and clients, including this monitor, and "
        "restart the members one at a time.",
        about.access.ca_file);
  const auto* const member = member_in(about);
  // After a restart of the monitor, it knows no member while all certificates have expired.
  if (member == nullptr) {
    const auto name = about.subject.substr(0, about.subject.find(' '));
    return {.instruction =
                fmt::format("Renew the certificate{}. etcd reads the new file without a restart.",
                            name.empty() ? "" : " of " + printable_line(name))};
  }
  if (about.subject.ends_with(model::CertificateFacts::kPeerUrl) && !member->peer_urls.empty()) {
    return look_on(std::string_view(),
                   fmt::format("Renew the peer certificate of {}. etcd reads the new file without "
                               "a restart, and the monitor sees it within an hour.",
                               member->name),
                   certificate_command(member->peer_urls.front()));
  }
  const bool of_metrics = about.subject.ends_with(model::CertificateFacts::kMetricsUrl);
  return look_on(
      std::string_view(),
      fmt::format("Renew the certificate of {}. etcd reads the new file without a restart.",
                  member->name),
      certificate_command(of_metrics ? member->metrics_url : member->url));
}

Step read_metrics_page(const AdviceCase& about, const AdvisedMember& member) {
  auto url = member.metrics_url.empty() ? member.url + "/metrics" : member.metrics_url;
  auto text = fmt::format(
      "Allow this monitor to read the metrics of {}, or set their location with `--metrics-url`.",
      member.name);
  if (const auto expose = about.facts.run_by->expose_metrics; !expose.empty()) {
    const auto pattern = distribution::find_preset(about.facts.run_by->name)->metrics_url;
    const auto host = host_in_url(address_of(member.url).host);
    url = fmt::format(fmt::runtime(pattern), fmt::arg("host", host));
    text = fmt::format("{} Allow this monitor to reach port {} of {}", expose, address_of(url).port,
                       member.name);
    text += about.access.metrics_url == pattern
                ? "."
                : fmt::format(", and set `--metrics-url='{}'`.", pattern);
  }
  return look_on(about.access.monitor_host, std::move(text),
                 curl(about.access, url) + " | head -n 3");
}

Step test_monitors_network(const AdviceCase& about) {
  const auto& access = about.access;
  const auto is_local = [](const std::string& url) { return is_local_host(address_of(url).host); };
  const auto urls = answering_urls(about.facts);
  const bool has_local_urls = !urls.empty() && std::ranges::all_of(urls, is_local);
  const bool has_files = !access.ca_file.empty() || !access.cert_file.empty();
  // The command needs the monitor's addresses, files or container.
  if (has_local_urls || has_files || !access.enter.empty()) {
    return own_step(
        "Check whether applications can reach the members. If they can, repair the "
        "monitor's connection, which this command tests; otherwise check the members' "
        "hosts.",
        {for_cluster(about, {Verb::kCtlEndpointHealth})});
  }
  return {
      .instruction =
          "Run this command on another machine. If the members respond there, repair the "
          "monitor's network; otherwise check their hosts.",
      .script = {.lines = own_command({.user = access.user}, {Verb::kCtlEndpointHealth, {}, urls})},
      .touches = "nothing"};
}

Step correct_rule(const AdviceCase& about) {
  if (find_rule(about.subject) != nullptr) {
    return {.instruction =
                "This is not urgent: this version of etcd does not report what the rule needs. "
                "Disable the rule if you do not need it."};
  }
  return own_step(
      fmt::format("Correct the expression of {} in the monitor's configuration: the list of "
                  "rules shows what is missing.",
                  printable_line(about.subject)),
      {for_cluster(about, {Verb::kRulesList})});
}

Step test_endpoint(const AdviceCase& about) {
  const auto& proxies = about.facts.grpc_proxies;
  if (std::ranges::find(proxies, about.subject) != proxies.end()) {
    return look_on(
        address_of(about.subject).host,
        "Configure the client URLs of the members as endpoints, instead of this proxy. This "
        "command shows them after `--endpoints`.",
        "ps -ww -o args -C etcd | grep grpc-proxy");
  }
  for (const auto& [endpoint, fix] : about.facts.endpoint_fixes) {
    if (endpoint == about.subject) return {.instruction = fix};
  }
  const auto& faults = about.facts.tls_faults;
  if (std::ranges::find(faults, about.subject) != faults.end()) {
    const auto& own = about.access.cert_file;
    return look_on(
        about.access.monitor_host,
        own.empty()
            ? "Check whether the certificate at this endpoint has expired or is for a "
              "different host name, and renew it. etcd reads the new file without a restart."
            : fmt::format("Renew the certificate named in the alert. This command shows the "
                          "endpoint's certificate; the monitor's own is {}.",
                          own),
        certificate_command(about.subject));
  }
  if (std::ranges::count(about.facts.dead_endpoints, about.subject) > 0)
    return revive_endpoint(about);
  return own_step(
      "Correct this endpoint in `--endpoints` or the monitor's configuration, or start etcd "
      "there. If it is running, check its log to see why it is not responding.",
      {{Verb::kCtlEndpointStatus, {"-w", "table"}, {std::string(about.subject)}}});
}

Step correct_login(const AdviceCase& about) {
  if (!about.facts.login_fix.empty()) return {.instruction = about.facts.login_fix};
  const auto& user = about.access.user;
  return own_step(user.empty()
                      ? fmt::format("{} This command shows how to create the user.", kLoginRequired)
                      : fmt::format("Grant {} the missing permissions, or set `--user` to another "
                                    "user. This command lists them, and how to grant them.",
                                    printable_line(user)),
                  {for_cluster(about, {Verb::kCheckPermissions})});
}

}  // namespace etcdmon::alert
