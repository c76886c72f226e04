#include "base/json_check.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon {
namespace {

using testing::HasSubstr;

TEST(JsonCheck, NamesTheFault) {
  const struct {
    const char* text;
    const char* fault;  // nullptr: valid
  } table[] = {
      {R"({"a": 1, "b": {"a": 2}, "c": [{"a": 3}, {"a": 4}]})", nullptr},
      {R"("text")", nullptr},
      {R"({"at": "x", "at": "y"})", "\"at\" appears twice"},
      {R"({"a": [{"b": 1, "\u0062": 2}]})", "\"b\" appears twice"},
      {R"({"a": 1,})", "line 1, column 9"},
      {R"({"a": 1} {"a": 2})", "line 1, column 10"},
      {"", "line 1, column 1"},
      {"[[[[]]]]", "more than 3 levels"},
      {"[[[]]]", nullptr},
  };
  for (const auto& [text, fault] : table) {
    const auto found = json_fault(text, 3);
    EXPECT_EQ(found.has_value(), fault != nullptr) << text;
    if (fault != nullptr) {
      EXPECT_THAT(found.value_or(""), HasSubstr(fault)) << text;
    }
  }
}

}  // namespace
}  // namespace etcdmon
