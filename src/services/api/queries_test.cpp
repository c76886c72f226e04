// Runs the query fuzzer with known difficult inputs. This also compiles it with every change.
#include <cstdint>
#include <string>

#include <gtest/gtest.h>

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

namespace etcdmon::api {
namespace {

TEST(Queries, EveryRouteHandlesInvalidInput) {
  const std::string prod = "cluster=prod\n";
  const std::string inputs[] = {
      "",
      "cluster=prod&limit=&cursor=&from=&to=&step=&member=&metric=&format=&types=&type=&key=",
      "cluster=test&limit=18446744073709551616&cursor=-1&from=1e999h&to=-1s&revision=-1&prefix=",
      "cluster=prod&metric=up&from=0001-01-01T00:00:00Z&to=9999-12-31T23:59:59Z&step=1ns",
      "cluster=prod&metric=up&from=300000h&step=9999999999h&member=%ff%fe&format=csv",
      "cluster=%00%0d%0a%22&types=status,,alert&type=%ff&alert=%ff&cursor=9223372036854775807.x",
      "cluster=prod&key=%00&limit=1000&cursor=AAAA&keys_only=maybe&ready=%ff",
      "limit=1&cursor=1&who=%00&type=login&next=//evil.example&issuer=0&state=&error=%3Cb%3E",
      "next=/%0d%0aSet-Cookie:&issuer=18446744073709551616&out&limit=1000&type=action,,",
      prod + "[[[[[[[[",
      prod + R"({"matchers":["a=~("],"for":"-1h","by":"\u0000","channel":"\u0000"})",
      prod + R"({"type":"\u0000","ops":1e999,"clients":-1,"at":"9999-12-31T23:59:59Z"})",
      "\nuser=%00&password=" + std::string(2'000, 'x')};
  for (int route = 0; route < 64; ++route) {
    for (const auto& query : inputs) {
      const auto input = static_cast<char>(route) + query;
      SCOPED_TRACE(input);
      EXPECT_EQ(
          LLVMFuzzerTestOneInput(reinterpret_cast<const std::uint8_t*>(input.data()), input.size()),
          0);
    }
  }
}

}  // namespace
}  // namespace etcdmon::api
