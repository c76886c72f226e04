#include "base/digest.hpp"

#include <gtest/gtest.h>

#include "base/stable_hash.hpp"

namespace etcdmon {
namespace {

// Stored ids and checksums depend on these values. They are the test vectors of FNV, FIPS 180 and
// RFC 4231.
TEST(Digest, MatchesThePublishedVectors) {
  EXPECT_EQ(stable_hash(""), "cbf29ce484222325");
  EXPECT_EQ(stable_hash("foobar"), "85944171f73967e8");
  EXPECT_EQ(sha256_hex("abc"), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  EXPECT_EQ(hex_digits(hmac_sha256("Jefe", "what do ya want for nothing?")),
            "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
}

}  // namespace
}  // namespace etcdmon
