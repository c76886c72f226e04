#include "startup/apply/fix_run.hpp"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "startup/testing/sites.hpp"

namespace etcdmon::startup {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

Site damaged_site(std::string_view state) {
  return site_with(3,
                   fmt::format("kind systemd\nstate stopped\nfiles wal\ndata /data\n"
                               "default-place variable /etc/default/etcd\nsetting name m3\n"
                               "setting initial-cluster {}\nsetting initial-cluster-state {}{}",
                               kList, state, database_with(kList)),
                   {start_line(3), id_line(3, "c"), fatal_line("walpb: crc mismatch")});
}

// m1 and m2 serve, and the log of m3 is damaged. Only an edit has an effect by itself.
class ScriptedHosts final : public FixedHosts, public Clock {
 public:
  FixOutcome fix() {
    const auto confirmed = facts;
    const auto plan = prepare_fix(confirmed, diagnose_start(confirmed), *this);
    if (!plan) return {.result = plan.error()};
    left = plan->left;
    if (plan->steps.empty()) return {};
    after_step(0);
    return run_fix(confirmed, *plan, *this, *this);
  }

  Result<StartFacts> look() override { return facts; }
  Result<std::string> run(const std::string& /*host*/, const std::string& line,
                          std::string input) override {
    if (!failing.empty() && line.find(failing) != std::string::npos)
      return Error{ErrorCode::kInternal, "denied"};
    if (line == "true" || line.starts_with("cat ")) return file;
    if (!input.empty()) file = std::move(input);
    if (line.starts_with("size=") && is_file_read) facts.sites[2] = damaged_site("existing");
    after_step(number_);
    return std::string();
  }
  Result<void> run(const model::Command& /*command*/) override {
    after_step(number_);
    return {};
  }
  void pause() override { now_.steady += std::chrono::seconds(1); }
  bool is_interrupted() const override { return interrupted; }
  void announce(const FixStep& step, std::size_t number) override {
    number_ = number;
    steps.push_back(step.text);
  }
  Now now() const override { return now_; }

  StartFacts facts = facts_of({serving_site(1, 0xc, {1, 2, 3}, 5),
                               serving_site(2, 0xc, {1, 2, 3}, 5), damaged_site("new")});
  std::string file = "ETCD_INITIAL_CLUSTER_STATE=new\n";
  bool is_file_read = true;
  std::string failing{};  ///< a part of the lines that fail
  bool interrupted = false;
  std::function<void(std::size_t)> after_step = [](std::size_t) {};  ///< 0: the question
  std::vector<std::string> steps{};
  std::vector<std::string> left{};

 private:
  Now now_{};
  std::size_t number_ = 0;
};

constexpr std::size_t kRejoinSteps = 5;

TEST(FixRun, RunsThePrintedSteps) {
  ScriptedHosts hosts;
  const auto printed = diagnose_start(hosts.facts).findings.at(0).fix.steps;
  const auto outcome = hosts.fix();
  EXPECT_EQ(outcome.result ? "" : outcome.result.error().message, "");
  EXPECT_TRUE(std::ranges::equal(outcome.begun, printed, {}, &FixStep::command, &FixStep::command));
  EXPECT_THAT(hosts.steps,
              ElementsAre(HasSubstr("set its data aside"), HasSubstr("settings"),
                          HasSubstr("Replace"), HasSubstr("Start"), HasSubstr("voter")));
  EXPECT_EQ(hosts.file, "ETCD_INITIAL_CLUSTER_STATE=existing\n");
}

TEST(FixRun, ChangesNothingUnlessItCanDoAllOfAFix) {
  const std::pair<std::function<void(ScriptedHosts&)>, const char*> table[] = {
      {[](ScriptedHosts& hosts) { hosts.failing = "true"; }, "No command runs as root on 10.0.0.3"},
      {[](ScriptedHosts& hosts) { hosts.file += hosts.file; }, "has to be edited by hand"},
      {[](ScriptedHosts& hosts) { hosts.facts.loss.emplace(); }, "a loss of data"},
      {[](ScriptedHosts& hosts) {
         for (const std::size_t site : {0U, 1U})
           hosts.facts.sites[site].client.members.emplace_back(listed_member(4)).learner = true;
       },
       "Step 1 needs a person"},
      {[](ScriptedHosts& hosts) { hosts.facts.is_rolled_back = true; }, "a loss of data"},
      {[](ScriptedHosts& hosts) { hosts.facts.sites[2].report.default_place.reset(); },
       "Step 2 needs a person"},
      {[](ScriptedHosts& hosts) {
         hosts.facts.sites = {failed_site(1, "walpb: crc mismatch", "m1=http://10.0.0.1:2380")};
       },
       "needs a person"},
      {[](ScriptedHosts& hosts) {
         hosts.facts.sites = {rejected_new_site(1, "a"), rejected_new_site(2, "b"),
                              rejected_new_site(3, "c")};
       },
       "needs a person"}};
  for (const auto& [arrange, why] : table) {
    ScriptedHosts hosts;
    arrange(hosts);
    const auto outcome = hosts.fix();
    EXPECT_THAT(outcome.result ? hosts.left.at(0) : outcome.result.error().message, HasSubstr(why));
    EXPECT_THAT(hosts.steps, IsEmpty()) << why;
  }
}

TEST(FixRun, StopsAtASurpriseAfterAnyStep) {
  const auto serve = [](std::uint64_t cluster, const std::vector<int>& members) {
    return [=](ScriptedHosts& hosts) {
      hosts.facts.sites[0] = serving_site(1, cluster, members, 5);
      hosts.facts.sites[1] = serving_site(2, cluster, members, 5);
    };
  };
  const struct {
    const char* name;
    std::function<void(ScriptedHosts&)> happen;
    std::size_t goes_on_after;  ///< the step after which it is no surprise, or not yet
  } table[] = {{"interruption", [](ScriptedHosts& hosts) { hosts.interrupted = true; }, 9},
               {"loss", [](ScriptedHosts& hosts) { hosts.facts.loss.emplace(); }, 9},
               {"other cluster", serve(0xd, {1, 2, 3}), 9},
               {"other members", serve(0xc, {1, 2, 3, 4}), 3},
               // The edit needs no quorum.
               {"no quorum",
                [](ScriptedHosts& hosts) {
                  for (auto& site : hosts.facts.sites) site.client.has_quorum = false;
                },
                1}};
  for (const auto& row : table) {
    for (std::size_t last = 0; last < kRejoinSteps; ++last) {
      if (last == row.goes_on_after) continue;
      ScriptedHosts hosts;
      hosts.after_step = [&](std::size_t number) {
        if (number == last) row.happen(hosts);
      };
      EXPECT_FALSE(hosts.fix().result) << row.name << " after step " << last;
      EXPECT_EQ(hosts.steps.size(), last) << row.name;
    }
  }
}

TEST(FixRun, LeavesAMemberAloneThatHasComeBack) {
  for (std::size_t last = 0; last < kRejoinSteps; ++last) {
    ScriptedHosts hosts;
    hosts.after_step = [&](std::size_t number) {
      if (number == last) hosts.facts.sites[2] = serving_site(3, 0xc, {1, 2, 3}, 5);
    };
    EXPECT_EQ(hosts.fix().begun.size(), last);
  }
}

TEST(FixRun, DoesNotGoOnAfterAStepWithoutEffect) {
  ScriptedHosts failed;
  failed.failing = "mv /data";
  EXPECT_EQ(failed.fix().result.error().message, "Step 1 has failed: denied.");
  EXPECT_EQ(failed.steps.size(), 1U);
  ScriptedHosts overridden;
  overridden.is_file_read = false;
  EXPECT_THAT(overridden.fix().result.error().message, HasSubstr("not start with the new value"));
  EXPECT_EQ(overridden.steps.size(), 2U);
}

TEST(Learner, IsPromotedOnlyIfItHasRejoinedAndAVoterIsMissing) {
  for (const auto& [voters, has_failed, is_promoted] :
       {std::tuple(2, true, true), {2, false, false}, {3, true, false}}) {
    std::vector<int> members{1, 2, 4};
    if (voters == 3) members.insert(members.begin() + 2, 3);
    std::vector<Site> sites;
    for (const int number : members) {
      auto& site = sites.emplace_back(serving_site(number, 0xc, members, 5));
      site.client.members.back().learner = true;
    }
    auto& learner = sites.back();
    learner.client.is_learner = true;
    learner.client.has_quorum = false;
    if (has_failed) learner.report.starts.insert(learner.report.starts.begin(), {.failure = "x"});
    EXPECT_EQ(advice_for(sites).starts_with("not-promoted"), is_promoted) << advice_for(sites);
  }
}

}  // namespace
}  // namespace etcdmon::startup
