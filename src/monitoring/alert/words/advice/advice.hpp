// alert/words/advice/advice.hpp: what to do next about a finding or an alert.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "alert/cause/facts.hpp"
#include "alert/engine/step_key.hpp"
#include "alert/words/command/access.hpp"
#include "model/advice.hpp"
#include "model/alert.hpp"

namespace etcdmon::alert {

/// What a next step is for, and what it may depend on.
struct AdviceCase {
  const AdviceFacts& facts;
  const EtcdAccess& access;
  std::string_view rule;        ///< a built-in rule or a check
  std::string_view subject;     ///< as in Verdict and Alert
  MemberId member;              ///< none(): it concerns no single member
  std::int64_t revision = 0;    ///< see common_revision()
  WallTime since{};             ///< when the problem began
  StepKey* step_key = nullptr;  ///< receives what the step rests on; nullptr: not wanted

  AdviceCase with_member(MemberId other) const {
    auto copy = *this;
    copy.member = other;
    return copy;
  }
  void set_key(StepKey value) const {
    if (step_key != nullptr) *step_key = std::move(value);
  }
};

/// Empty if `rule` is neither a built-in rule nor a check.
///
/// No command restarts a running member, and none works without a majority if it needs one.
model::Advice advise(const AdviceCase& about);

/// For model::Advice::title. Keeps a title from naming another member than its cause does.
std::string title_for(const model::Alert& alert, const AdviceFacts& facts);

}  // namespace etcdmon::alert
