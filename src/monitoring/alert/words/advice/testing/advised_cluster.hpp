// alert/words/advice/testing/advised_cluster.hpp: a cluster that needs advice, for tests.
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "alert/words/advice/advice.hpp"
#include "alert/words/advice/host_commands.hpp"
#include "alert/words/command/own_command.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::alert {

/// Healthy voters s1, s2 and so on, of which s1 leads. The monitor's file, /c, names all of them.
struct AdvisedCluster {
  AdviceFacts facts;
  EtcdAccess access{.monitor_host = "mon", .cluster = "shop"};

  explicit AdvisedCluster(int voters = 3) {
    for (int i = 1; i <= voters; ++i) {
      AdvisedMember member;
      member.id = MemberId{0xa0U + static_cast<unsigned>(i)};
      member.name = fmt::format("s{}", i);
      member.host = fmt::format("10.0.0.{}", i);
      member.url = fmt::format("http://{}:2379", member.host);
      member.metrics_url = member.url + "/metrics";
      member.peer_urls = {fmt::format("http://{}:2380", member.host)};
      member.reach = model::Reach::kReachable;
      member.state = model::usual_state(member.reach);
      member.runs = true;
      member.leader = i == 1;
      facts.members.push_back(member);
      facts.endpoints.push_back(member.url);
    }
    const Invocation with_file{.flags = {model::flag("config", "/c")}};
    access.has_distribution = true;
    access.invocations = std::make_shared<const Invocations>(
        Invocations{.cluster = with_file, .backup = with_file, .ctl = with_file});
    facts.cluster = "shop";
    facts.run_by = &distribution::find("systemd");
    facts.voters = voters;
    facts.quorum_size = voters / 2 + 1;
    facts.has_quorum = true;
  }
  AdvisedMember& operator[](std::string_view name) {
    return *std::ranges::find(facts.members, name, &AdvisedMember::name);
  }
  AdvisedCluster& down(std::string_view name, Cause cause = Cause::kRefused) {
    auto& member = (*this)[name];
    member.reach = model::Reach::kUnreachable;
    member.state = model::usual_state(member.reach);
    member.cause = cause;
    member.runs = false;
    member.leader = false;
    return *this;
  }

  model::Advice advice(std::string_view rule, std::string_view member = {},
                       std::string_view subject = {}) {
    return advise({.facts = facts,
                   .access = access,
                   .rule = rule,
                   .subject = subject.empty() ? member : subject,
                   .member = member.empty() ? MemberId{} : (*this)[member].id,
                   .revision = 480'000});
  }
  /// As a page of text: what to do, where, the command, what it changes, and what follows.
  std::string about(std::string_view rule, std::string_view member = {},
                    std::string_view subject = {}) {
    const auto found = advice(rule, member, subject);
    return fmt::format("{}\n{}$ {}\n({}){}{}", found.text, found.host, found.command, found.touches,
                       found.then.empty() ? "" : "\n" + found.then,
                       found.then_command.empty() ? "" : " " + found.then_command);
  }
};

}  // namespace etcdmon::alert
