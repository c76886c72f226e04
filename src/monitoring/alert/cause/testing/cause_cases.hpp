// alert/cause/testing/cause_cases.hpp: for tests: tables of scenes with their expected diagnosis.
#pragma once

#include <functional>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/cause/observations.hpp"
#include "alert/cause/testing/timed_scene.hpp"
#include "alert/rules/circumstances.hpp"
#include "model/testing/states.hpp"
#include "model/trends.hpp"

namespace etcdmon::alert {

inline void lose_third(Scene& scene, model::Reach reach, Cause cause) {
  model::set_reach(scene.assessment.members[2], reach);
  scene.assessment.members[2].cause = cause;
}

inline void set_trends(Scene& scene, std::size_t member, model::MemberTrends trends) {
  scene.members[member].trends = std::make_shared<const model::MemberTrends>(std::move(trends));
}

inline void add_rise(Scene& scene, std::size_t member, model::Indicator indicator, double usual,
                     double now, Duration ago = std::chrono::seconds(30)) {
  const auto& known = scene.members[member].trends;
  auto trends = known ? *known : model::MemberTrends{};
  trends.rises.push_back({indicator, usual, now, scene.assessment.at.steady - ago});
  set_trends(scene, member, std::move(trends));
}

// "member_down|network possible infra1"; empty: unknown.
inline std::string summary_of(const model::Diagnosis& cause) {
  if (!cause.is_known()) return {};
  const bool has_second = cause.alternative != CauseKind::kUnknown;
  return fmt::format("{}{}{} {} {}", name_of(cause.kind), has_second ? "|" : "",
                     name_of(cause.alternative), name_of(cause.certainty), cause.member);
}

struct CauseCase {
  std::string_view name;
  std::vector<Times> times;
  std::function<void(Scene&)> change;
  std::string_view expected;
  std::string_view says = "";  ///< in its text, its evidence, its "[key]" or the observations
  std::string_view rule = "";  ///< empty: why requests are slow
  std::string_view subject = "";
  std::function<void(Circumstances&, SteadyTime now)> know{};
};

inline void expect_causes(const std::vector<CauseCase>& cases) {
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    auto scene = scene_of(c.times);
    if (c.change) c.change(scene);
    Circumstances known;
    if (c.know) c.know(known, scene.assessment.at.steady);
    const Symptoms symptoms{scene.seen, scene.assessment, scene.members, &known};
    const auto cause = c.rule.empty() ? diagnose(symptoms) : diagnose(symptoms, c.rule, c.subject);
    EXPECT_EQ(summary_of(cause), c.expected);
    EXPECT_EQ(cause.text.ends_with('.') && !cause.evidence.empty(), cause.is_known());
    auto all = '[' + cause.key().to_text() + "]\n" + cause.text;
    for (const auto& evidence : cause.evidence) all += '\n' + evidence.text;
    if (!cause.is_known() || is_mere_slowness(cause))
      all += meanwhile(observations_for(observe(symptoms), c.subject, scene.assessment.at.wall));
    EXPECT_THAT(all, testing::HasSubstr(std::string(c.says)));
  }
}

inline const std::vector<Times> kWell(3);

}  // namespace etcdmon::alert
