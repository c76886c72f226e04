#include "cli/status/check_down.hpp"

#include <algorithm>
#include <cstdio>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/rest/what_if.hpp"
#include "base/printable_text.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_or_cluster.hpp"
#include "config/list.hpp"
#include "model/texts.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

namespace {

Result<Words> names_of_members(const std::string& text) {
  auto names = config::split_list(text);
  if (names.empty()) return usage_error("is empty; specify the members, for example --down=m2,m3");
  return names;
}

void print_outlook_text(const openapi::WhatIf& outlook) {
  const auto row = [](std::string_view name, std::string_view value) {
    fmt::print("  {:<20} {}\n", name, value);
  };
  const auto word = [](openapi::Boolean works) {
    return !works ? "unknown" : *works ? "yes" : "NO";
  };
  const auto number = [](openapi::Integer value) { return exact_number(value, "unknown"); };
  fmt::print("{}\n", outlook.summary);
  row("writes", word(outlook.writes));
  row("linearizable reads", word(outlook.linearizable_reads));
  row("serializable reads", word(outlook.serializable_reads));
  row("voters up", fmt::format("{} of {}, quorum is {}", number(outlook.available),
                               number(outlook.voters), number(outlook.quorum_size)));
  row("failure tolerance", number(outlook.failures_tolerated));
  row("can lead", outlook.can_lead.empty() ? "none" : model::join_names(outlook.can_lead));
  if (!outlook.already_down.empty()) row("already down", model::join_names(outlook.already_down));
}

Exit print_collected_outlooks(const Outlooks& outlooks, const OutputFlag& output) {
  const auto& pages = outlooks.pages;
  if (!output.is_json()) {
    for (const auto& page : pages) print_outlook_text(openapi::read<openapi::WhatIf>(page));
  } else if (!pages.empty()) {
    print_as_json(pages.size() == 1 ? pages.front() : nlohmann::json(pages));
  }
  for (const auto& error : outlooks.errors) print_warning("--down: {}", printable_line(error));
  return outlooks.exit;
}

struct MonitorDownOptions : EitherQueryOptions {
  DownFlag down{*this};

  void check(Issues& issues) override {
    EitherQueryOptions::check(issues);
    if (!down.is_given())
      issues.push_back(server.issue("requires --down; for the monitor's verdict, use `status`"));
  }
};

Result<Exit> check_down_through_monitor(const MonitorDownOptions& options) {
  ETCDMON_TRY(const auto monitor, options.connect());
  Words clusters{options.cluster.text()};
  if (!options.cluster) {
    ETCDMON_TRY(clusters, monitor.clusters());
  }
  const auto ask = [&monitor](const std::string& cluster, const Words& down) {
    return monitor.get(fmt::format("/api/v1/cluster/whatif?cluster={}&down={}", url_escape(cluster),
                                   url_escape(fmt::to_string(fmt::join(down, ",")))));
  };
  return print_collected_outlooks(collect_outlooks(clusters, *options.down, ask), options.output);
}

}  // namespace

DownFlag::DownFlag(Options& owner)
    : Flag<Words>(owner,
                  {"down", "members",
                   "Print what would still work if these members were down (names or ids, "
                   "separated by commas)."},
                  names_of_members) {}

Outlooks collect_outlooks(const Words& clusters, const Words& down, const AskOutlook& ask) {
  Outlooks out;
  std::set<std::string> unmatched(down.begin(), down.end());
  std::vector<std::pair<std::string, std::string>> refusals;  // a member, and the message
  const auto describe = [&clusters](const std::string& cluster, const Error& error) {
    return clusters.size() == 1 ? error.message : fmt::format("{}: {}", cluster, error.message);
  };
  for (const auto& cluster : clusters) {
    Words own;
    std::optional<Error> failure;
    for (const auto& member : down) {
      const auto page = ask(cluster, {member});
      if (page) {
        own.push_back(member);
        unmatched.erase(member);
      } else if (page.error().code == ErrorCode::kInvalidArgument) {
        refusals.emplace_back(member, describe(cluster, page.error()));
      } else {
        failure = page.error();
        break;
      }
    }
    if (!failure && own.empty()) continue;
    auto page = failure ? Result<nlohmann::json>(*failure) : ask(cluster, own);
    if (!page) {
      out.errors.push_back(describe(cluster, page.error()));
      out.exit = Exit::kUnknown;
      continue;
    }
    const auto writes = openapi::read<openapi::WhatIf>(*page).writes;
    out.exit = std::max(out.exit, !writes ? Exit::kUnknown : *writes ? Exit::kOk : Exit::kFailed);
    out.pages.push_back(*std::move(page));
  }
  if (unmatched.empty()) return out;
  for (auto& [member, message] : refusals)
    if (unmatched.contains(member)) out.errors.push_back(std::move(message));
  if (clusters.empty()) out.errors.emplace_back("there is no cluster that you may read");
  return {.errors = std::move(out.errors), .exit = Exit::kUnknown};
}

Exit print_outlooks(const std::vector<const model::ClusterView*>& views, const Words& down,
                    const OutputFlag& output) {
  Words clusters;
  for (const auto* const view : views) clusters.push_back(view->cluster);
  const auto ask = [&](const std::string& cluster, const Words& members) -> Result<nlohmann::json> {
    const auto& view = **std::ranges::find(views, cluster, &model::ClusterView::cluster);
    ETCDMON_TRY(const auto outlook, membership::what_if(view, members));
    return nlohmann::json::parse(api::rest::what_if_page(view, outlook));
  };
  return print_collected_outlooks(collect_outlooks(clusters, down, ask), output);
}

std::optional<Command> check_through_monitor(const config::ParsedFlags& given) {
  if (given.last("server") == nullptr) return std::nullopt;
  auto command = check_command();
  command.action = check_down_through_monitor;
  return command;
}

}  // namespace etcdmon::cli
