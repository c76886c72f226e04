// `certificates`: lists the certificates that a running monitor has seen.
#include "cli/status/certificates.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "model/member.hpp"
#include "os/from_chars.hpp"

namespace etcdmon::cli {

namespace {

constexpr const char* kApiCertificateUse = "api server";

std::string validity_text(openapi::Time not_before, openapi::Time not_after, WallTime now) {
  if (!not_after) return "unknown";
  if (*not_after <= now) return "EXPIRED";
  if (not_before && now < *not_before) return "NOT YET VALID";
  const auto hours = std::chrono::floor<std::chrono::hours>(*not_after - now).count();
  if (hours >= 48) return fmt::format("{} days", hours / 24);
  return hours == 0 ? "under 1 h" : fmt::format("{} h", hours);
}

struct CertificatesOptions : QueryOptions {
  ClusterFlag cluster{*this};
};

Result<Exit> list_certificates(const MonitorClient& monitor, const CertificatesOptions& options) {
  Words clusters{options.cluster.text()};
  if (!options.cluster) {
    ETCDMON_TRY(clusters, monitor.clusters());
  }
  CertificateTable table;
  for (const auto& cluster : clusters) {
    ETCDMON_TRY(const auto page, monitor.get<openapi::Members>(with_parameter(
                                     "/api/v1/cluster/members", "cluster", cluster)));
    table.add_cluster(page);
  }
  if (!options.cluster && monitor.shown_url().starts_with("https://"))
    table.add_api_server(monitor.text("/metrics"));
  return print_answer(options.output, table.document(),
                      table.text(SystemClock{}.now().wall, TimeZone::local()));
}

}  // namespace

void CertificateTable::insert(Row row, const std::string& member) {
  const auto identity = [](const Row& each) {
    return std::tie(each.not_after, each.cluster, each.where, each.subject, each.issuer,
                    each.not_before);
  };
  auto at =
      std::ranges::find_if(rows_, [&](const Row& each) { return identity(each) >= identity(row); });
  if (at == rows_.end() || identity(*at) != identity(row)) at = rows_.insert(at, std::move(row));
  if (!member.empty()) at->members.insert(std::ranges::upper_bound(at->members, member), member);
}

void CertificateTable::add_cluster(const openapi::Members& page) {
  using Facts = model::CertificateFacts;
  for (const auto& member : page.members) {
    for (const auto& each : member.certificates) {
      insert({page.cluster, each.where, each.subject, each.issuer, each.not_before, each.not_after},
             member.name);
    }
    const bool has_shown = std::ranges::any_of(
        member.certificates, [](const auto& each) { return each.where == Facts::kClientUrl; });
    if (!has_shown && member.endpoint.starts_with("https://")) {
      unchecked_.push_back({page.cluster, member.name, std::string(Facts::kClientUrl),
                            "the monitor has no TLS connection to it"});
    }
    if (!member.peer_certificate_error.empty()) {
      unchecked_.push_back(
          {page.cluster, member.name, std::string(Facts::kPeerUrl), member.peer_certificate_error});
    }
  }
  if (page.members.empty())
    unchecked_.push_back({.cluster = page.cluster, .reason = "its members are not known yet"});
}

void CertificateTable::add_api_server(const Result<std::string>& metrics) {
  if (!metrics) {
    unchecked_.push_back({.where = kApiCertificateUse, .reason = metrics.error().message});
    return;
  }
  constexpr std::string_view kSample = "\netcdmon_api_certificate_expiry_timestamp_seconds ";
  const auto at = metrics->find(kSample);
  if (at == std::string::npos) return;
  // WallTime ends in the year 2262.
  constexpr double kLatestSeconds = 9e9;
  double seconds = 0;
  const auto* const text = metrics->data();
  const auto parsed = os::from_chars(text + at + kSample.size(), text + metrics->size(), seconds);
  Row row{.where = kApiCertificateUse};
  if (parsed.ec == std::errc{} && seconds > 0) {
    row.not_after = WallTime(
        std::chrono::seconds(static_cast<std::int64_t>(std::min(seconds, kLatestSeconds))));
  }
  insert(std::move(row), {});
}

std::string CertificateTable::text(WallTime now, const TimeZone& zone) const {
  std::vector<Words> cells{
      {"EXPIRES", "REMAINING", "CLUSTER", "USE", "MEMBERS", "SUBJECT", "ISSUER"}};
  for (const auto& row : rows_) {
    cells.push_back({row.not_after ? timeline_minute(*row.not_after, zone) : "",
                     validity_text(row.not_before, row.not_after, now), row.cluster, row.where,
                     fmt::to_string(fmt::join(row.members, ",")), row.subject, row.issuer});
    std::ranges::transform(cells.back(), cells.back().begin(), text_or_dash);
  }
  std::string out =
      rows_.empty() ? "The monitor has not seen any certificate.\n" : columns(std::move(cells));
  for (const auto& each : unchecked_) {
    Words what{each.cluster, each.member, each.where};
    std::erase(what, std::string());
    out += printable_line(fmt::format("Not checked: {} ({}).", fmt::join(what, ", "), each.reason));
    out += '\n';
  }
  return out;
}

nlohmann::json CertificateTable::document() const {
  using Json = nlohmann::json;
  const auto text_or_null = [](const std::string& value) {
    return value.empty() ? Json() : Json(value);
  };
  const auto time_or_null = [](openapi::Time time) {
    return time ? Json(to_rfc3339(*time)) : Json();
  };
  Json out{{"certificates", Json::array()}, {"not_checked", Json::array()}};
  for (const auto& row : rows_) {
    out["certificates"].push_back({{"cluster", text_or_null(row.cluster)},
                                   {"where", row.where},
                                   {"members", row.members},
                                   {"subject", text_or_null(row.subject)},
                                   {"issuer", text_or_null(row.issuer)},
                                   {"not_before", time_or_null(row.not_before)},
                                   {"not_after", time_or_null(row.not_after)}});
  }
  for (const auto& each : unchecked_) {
    out["not_checked"].push_back({{"cluster", text_or_null(each.cluster)},
                                  {"member", text_or_null(each.member)},
                                  {"where", text_or_null(each.where)},
                                  {"reason", each.reason}});
  }
  return out;
}

Command certificates_command() {
  return {.name = "certificates",
          .summary = "list the certificates that the monitor has seen, by expiry",
          .action = on_monitor(list_certificates),
          .aliases = {"certs"},
          .about =
              "Prints the certificates that a running monitor has seen, beginning with the first "
              "to expire: those of each member's client, peer and metrics URL, their CA, the "
              "monitor's client certificate, and that of its API. It also lists those that the "
              "monitor could not read.\n\nExit code 0: done, also if a certificate has expired; 1: "
              "failed; 2: invalid flags.",
          .examples =
              "  etcd-monitor certificates\n"
              "  etcd-monitor certificates --cluster=prod -o json\n"};
}

}  // namespace etcdmon::cli
