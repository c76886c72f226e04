// repair/access_check.hpp: remembers whether etcd accepts the login that repairs use. Pure.
#pragma once

#include <string>

#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::repair {

class AccessCheck {
 public:
  bool is_due(SteadyTime now) const { return now >= due_; }
  /// An error that is not about the login changes nothing, and the check is repeated soon.
  void record(const Result<void>& checked, SteadyTime now);
  /// Why etcd refuses the steps of a repair; empty: it accepts them, or that is unknown.
  const std::string& refusal() const { return refusal_; }

 private:
  SteadyTime due_{};
  std::string refusal_{};
};

}  // namespace etcdmon::repair
