// week/fault_cases.hpp: a test that plays faults, and compares the messages with a list.
#pragma once

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "week/faults.hpp"

namespace etcdmon::week {

struct FaultCase {
  std::string name;
  Steps steps;
  std::vector<std::string> messages;  ///< in the chat
};

class FaultCases : public testing::TestWithParam<FaultCase> {};

}  // namespace etcdmon::week
