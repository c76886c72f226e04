#include "launcher/failure_line.hpp"

#include <sstream>

#include <gtest/gtest.h>

namespace etcdmon::launcher {
namespace {

TEST(FailureLine, IsTheReasonAndBlamesTheDatabaseOnlyOnEvidence) {
  const std::string stack = "\n\ngoroutine 1 [running]:\nmain.main()\n\tmain.go:27 +0x13\n";
  const std::string started = R"({"level":"info","msg":"opening"})"
                              "\n";
  const struct {
    std::string output, line;
    bool rejects;
  } table[] = {
      {"", "", false},
      {"restoring\nError: data-dir exists\n\n", "Error: data-dir exists", false},
      {"fatal error: failed to reserve page summary memory" + stack,
       "fatal error: failed to reserve page summary memory", false},
      {"T\tpanic\tfailed to open database\t{\"error\": \"cannot allocate memory\", \"stack\": "
       "\"x\"}\npanic: failed to open database" +
           stack,
       R"(T panic failed to open database {"error": "cannot allocate memory"})", false},
      {"T C | cannot open database at db (checksum error)\npanic: cannot open database" + stack,
       "T C | cannot open database at db (checksum error)", true},
      {"panic: assertion failed: Page expected to be: 3, but self identifies as 0" + stack,
       "panic: assertion failed: Page expected to be: 3, but self identifies as 0", true},
      {started + R"({"level":"fatal","msg":"failed to unmarshal member","stacktrace":"x"})",
       R"({"level":"fatal","msg":"failed to unmarshal member"})", true},
      {"panic: invalid database" + stack + started + "exit", "exit", false},
  };
  for (const auto& [output, line, rejects] : table) {
    std::istringstream stream(output);
    EXPECT_EQ(failure_line(stream), line);
    EXPECT_EQ(rejects_database(line), rejects) << line;
  }
}

}  // namespace
}  // namespace etcdmon::launcher
