// Logs come from any program and any file: every line is accounted for, the result is valid JSON,
// and it does not depend on the pieces in which the bytes arrive.
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/assert.hpp"
#include "etcdlog/log_reader.hpp"
#include "etcdlog/origin.hpp"
#include "startup/explained_log.hpp"

namespace {

using namespace etcdmon;

std::string explained(std::string_view log, std::size_t piece) {
  etcdlog::LogReader reader({TimeZone::utc(), WallTime(std::chrono::seconds(1'772'359'200))});
  for (; !log.empty(); log.remove_prefix(std::min(piece, log.size())))
    reader.add(log.substr(0, piece));
  reader.end();
  const auto explanation = startup::explain(reader, 3);
  ETCDMON_ASSERT(explanation.explained_lines + explanation.omitted_lines +
                     explanation.unknown_lines + explanation.unclassified_lines <=
                 explanation.lines);
  const auto& problems = explanation.problems;
  for (std::size_t i = 0; i < problems.size(); ++i) {
    const auto cause = problems[i].cause;
    ETCDMON_ASSERT(!cause || (*cause < i && !problems[*cause].cause));
  }
  // Throws if a text is not valid UTF-8.
  return startup::to_json(explanation);
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view log(reinterpret_cast<const char*>(data), size);
  ETCDMON_ASSERT(explained(log, size) == explained(log, 7));
  const auto path = log.substr(0, 200);
  const std::vector paths{std::string(path.substr(0, path.size() / 2)), std::string(path)};
  ETCDMON_ASSERT(etcdlog::members_of_files(paths).size() == paths.size());
  return 0;
}
