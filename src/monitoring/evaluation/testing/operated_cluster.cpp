#include "evaluation/testing/operated_cluster.hpp"

#include <algorithm>
#include <memory>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <re2/re2.h>

namespace etcdmon::evaluation::test {

using collect::test::Mode;
using collect::test::TestCluster;
using model::Metric;

namespace {

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

std::string host_of(const std::string& member) {
  return "10.0.0." + member.substr(1);
}

}  // namespace

std::string verb_of(const std::string& line) {
  static const RE2 kVerb(
      R"(^(?:etcd-monitor )?((?:ctl )?(?:alarm |backup |member |repair |systemctl )?[a-z-]+))");
  auto words = line;
  RE2::GlobalReplace(&words, R"( --\S+)", "");
  std::string verb;
  return RE2::PartialMatch(words, kVerb, &verb) ? verb : line;
}

std::vector<std::string> lines_of(const std::string& command) {
  std::vector<std::string> lines;
  std::istringstream text(command);
  for (std::string line; std::getline(text, line);) lines.push_back(line);
  return lines;
}

OperatedCluster::OperatedCluster() {
  state_.started = SteadyTime(std::chrono::seconds(1'000));
  fill(data_);
  wait(std::chrono::seconds(12));
}

std::vector<std::string> OperatedCluster::names() const {
  std::vector<std::string> all;
  for (const auto& member : sim.observation.members)
    all.push_back(fmt::format("s{}", member.entry.id.value));
  return all;
}

void OperatedCluster::fill(double bytes) {
  data_ = bytes;
  for (const auto& name : names()) set_file(name, bytes);
}

void OperatedCluster::set_file(const std::string& member, double bytes) {
  sim[member].values.set(Metric::kDbSize, bytes);
}

void OperatedCluster::add(const std::string& member, bool is_learner, bool is_started) {
  sim.add(member, is_learner, is_started);
  set_file(member, data_);
}

void OperatedCluster::raise_alarm(const std::string& type, int member) {
  alarms_.push_back(member == 0 ? fmt::format("alarm:{} ", type)
                                : fmt::format("memberID:{} alarm:{} ", member, type));
}

void OperatedCluster::compare_hashes() {
  for (auto& member : sim.observation.members) {
    member.hash = model::HashSample{.at = sim.observation.at.steady,
                                    .revision = revision,
                                    .hash = member.entry.name == damaged ? 1U : 2U};
  }
}

void OperatedCluster::evaluate_once() {
  Input input{.monitoring = sim.options,
              .seen = sim.observation,
              .views = sim.member_views(),
              .reports = std::make_shared<const Reports>(Reports{.filling = live_keys}),
              .maintenance = maintenance};
  auto [state, output] = evaluate(std::move(state_), std::move(input), {});
  state_ = std::move(state);
  view_ = output.view;
  maintenance = view_->maintenance;
  const auto& ended = output.events.problems;
  ended_problems.insert(ended_problems.end(), ended.begin(), ended.end());
}

void OperatedCluster::wait(std::chrono::seconds time) {
  for (const auto& name : names()) {
    auto& member = sim[name];
    member.errors = alarms_;
    member.revision = revision;
    member.applied = static_cast<std::uint64_t>(revision);
    member.values.set(Metric::kDbSizeInUse, data_);
    member.values.set(Metric::kDbQuota, kQuota);
    member.values.set(Metric::kRevision, static_cast<double>(revision));
    member.values.set(Metric::kCompactRevision, static_cast<double>(compacted));
  }
  // Long waits are for rules that need them, so nothing changes after their first minute.
  for (auto passed = std::chrono::seconds(0); passed < time;) {
    const bool is_quiet = time > std::chrono::minutes(5) && passed >= std::chrono::minutes(1);
    const std::chrono::seconds interval(is_quiet ? 30 : 1);
    sim.options.pulse_interval = interval;
    passed += interval;
    sim.advance(interval);
    evaluate_once();
  }
}

std::string OperatedCluster::compact() {
  if (compacted >= revision) return "required revision has been compacted";
  compacted = revision;
  data_ = std::min(data_, data_after_compaction);
  return {};
}

std::string OperatedCluster::defragment(const std::string& line) {
  const bool is_for_all = has(line, " --cluster");
  for (const auto& name : names()) {
    const bool is_learner = sim[name].entry.learner;
    if (is_for_all ? is_learner : !has(line, host_of(name))) continue;
    if (is_learner) return "rpc not supported for learner";
    set_file(name, data_);
  }
  return {};
}

std::string OperatedCluster::disarm() {
  for (const auto& name : names()) {
    if (name == damaged) return name + " has different data";
    if (sim[name].values.get(Metric::kDbSize) > 0.99 * kQuota) return name + " is still full";
  }
  alarms_.clear();
  return {};
}

// Like the command, it promotes a learner only if that keeps the alarm from being disarmed.
std::string OperatedCluster::repair() {
  static_cast<void>(compact());
  for (const auto& name : names()) {
    const bool is_full = sim[name].values.get(Metric::kDbSize) > 0.99 * kQuota;
    if (sim[name].entry.learner && is_full)
      static_cast<void>(change_member("ctl member promote", "member promote " + name));
  }
  static_cast<void>(defragment(" --cluster"));
  return disarm();
}

// The argument is the id or the name of a member.
std::string OperatedCluster::change_member(const std::string& verb, const std::string& line) {
  std::string number;
  if (!RE2::PartialMatch(line, R"((?:member \w+|move-leader) s?(\d))", &number)) return "no member";
  const auto name = "s" + number;
  auto& member = sim[name];
  auto& listed = *std::ranges::find(sim.observation.membership.members, TestCluster::id(name),
                                    &model::MemberEntry::id);
  if (verb == "ctl move-leader") {
    sim.follow(names(), name, member.term + 1);
  } else if (verb == "ctl member promote") {
    if (!member.entry.learner) return "can only promote a learner member";
    listed.learner = member.entry.learner = false;
  } else if (verb == "ctl member update") {
    listed.peer_urls = member.entry.peer_urls = {line.substr(line.find("--peer-urls=") + 12)};
    sim.heal();
  } else {
    sim.remove(name);
    if (verb == "member replace") add("s9", true, false);
  }
  return {};
}

std::string OperatedCluster::run_line(const std::string& line, const std::string& hosts) {
  const auto verb = verb_of(line);
  if (verb == "repair now") return repair();
  if (verb == "ctl compaction") return compact();
  if (verb == "ctl defrag") return defragment(line);
  if (verb == "ctl alarm disarm") return disarm();
  if (verb == "ctl move-leader" || verb == "ctl member promote" || verb == "ctl member update" ||
      verb == "ctl member remove" || verb == "member replace")
    return change_member(verb, line);
  if (verb != "systemctl start" && verb != "systemctl restart") return "unknown command: " + line;
  for (const auto& name : names()) {
    if (has(hosts, host_of(name)) && (verb == "systemctl restart" || sim[name].mode == Mode::kDead))
      sim.start(name);
  }
  return {};
}

std::string OperatedCluster::run(const model::Advice& step) {
  for (const auto& line : lines_of(step.command)) {
    if (auto error = run_line(line, step.host); !error.empty()) return error;
  }
  return {};
}

}  // namespace etcdmon::evaluation::test
