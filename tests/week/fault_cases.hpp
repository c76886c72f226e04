// week/fault_cases.hpp: a test that plays faults, and compares the messages with a list.
#pragma once

#include <string>

#include <gtest/gtest.h>

#include "week/faults.hpp"

namespace etcdmon::week {

struct FaultCase {
  std::string name;
  Steps steps;
};

class FaultCases : public testing::TestWithParam<FaultCase> {};

}  // namespace etcdmon::week
