#include "auth/password.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::auth {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

constexpr ScryptCost kCheap{.log2_n = 14, .block_size = 8, .passes = 1};
const Secret kPassphrase("correct horse battery");

std::string salt_of(std::size_t letters) {
  return std::string(letters, 'A');
}

TEST(Password, MatchesItsOwnHashOnly) {
  const auto hash = hash_password(kPassphrase, kCheap);
  ASSERT_TRUE(hash);
  EXPECT_TRUE(hash->matches(kPassphrase));
  EXPECT_FALSE(hash->matches(Secret("correct horse batterz")));
  EXPECT_FALSE(hash->matches(Secret("")));
  EXPECT_FALSE(hash->matches(Secret(std::string(1025, 'x'))));

  const auto text = hash->text();
  EXPECT_THAT(text, StartsWith("$scrypt$ln=14,r=8,p=1$"));
  EXPECT_THAT(text, testing::Not(HasSubstr("horse")));
  const auto read = PasswordHash::parse(text);
  ASSERT_TRUE(read);
  EXPECT_EQ(read->text(), text);
  EXPECT_EQ(read->cost(), kCheap);
  EXPECT_TRUE(read->matches(kPassphrase));
}

TEST(Password, HasANewSaltEachTime) {
  EXPECT_NE(hash_password(kPassphrase, kCheap)->text(), hash_password(kPassphrase, kCheap)->text());
}

TEST(Password, IsHashedAsScryptSays) {
  // Python's hashlib.scrypt(b"correct horse battery", salt=b"0123456789abcdef", n=2**14, r=8, p=1,
  // dklen=32).
  const auto hash = PasswordHash::parse(
      "$scrypt$ln=14,r=8,p=1$MDEyMzQ1Njc4OWFiY2RlZg$ebnHHTApWa0oNoXTYCCHxLXDaejcvcTRQhZaD1OJNCE");
  ASSERT_TRUE(hash);
  EXPECT_TRUE(hash->matches(kPassphrase));
}

TEST(Password, IsNotTooShortNorTooLong) {
  EXPECT_FALSE(hash_password(Secret("elevenbytes"), kCheap));
  EXPECT_FALSE(hash_password(Secret(std::string(1025, 'x')), kCheap));
  EXPECT_FALSE(hash_password(kPassphrase, {.log2_n = 13}));
  EXPECT_FALSE(hash_password(kPassphrase, {.log2_n = 18}));
}

TEST(Password, AnUnknownUserHasNone) {
  const auto unknown_user = PasswordHash::of_unknown_user(kCheap);
  EXPECT_FALSE(unknown_user.matches(kPassphrase));
  EXPECT_FALSE(unknown_user.matches(Secret("")));
  EXPECT_EQ(unknown_user.cost(), kCheap);
}

struct HashCase {
  const char* name;
  std::string text;
  const char* message;  // empty: it is accepted
  friend std::ostream& operator<<(std::ostream& os, const HashCase& c) { return os << c.name; }
};

std::string with_cost(std::string_view cost) {
  return fmt::format("$scrypt${}${}${}", cost, salt_of(22), salt_of(43));
}

std::string with_parts(std::string_view salt, std::string_view hash) {
  return fmt::format("$scrypt$ln=15,r=8,p=3${}${}", salt, hash);
}

class PasswordTexts : public testing::TestWithParam<HashCase> {};

TEST_P(PasswordTexts, AreTakenOrRefused) {
  const auto hash = PasswordHash::parse(GetParam().text);
  const auto outcome = hash ? std::string() : hash.error().message;
  if (*GetParam().message == '\0') {
    EXPECT_EQ(outcome, "");
    EXPECT_EQ(hash->text(), GetParam().text);
  } else {
    EXPECT_THAT(outcome, HasSubstr(GetParam().message));
  }
}

INSTANTIATE_TEST_SUITE_P(
    Table, PasswordTexts,
    testing::Values(HashCase{"Default", with_cost("ln=15,r=8,p=3"), ""},
                    HashCase{"Least", with_cost("ln=14,r=8,p=1"), ""},
                    HashCase{"Most", with_cost("ln=17,r=8,p=8"), ""},
                    HashCase{"TooCheap", with_cost("ln=13,r=8,p=1"), "cost"},
                    HashCase{"TooMuchMemory", with_cost("ln=18,r=8,p=1"), "cost"},
                    HashCase{"BlockTooBig", with_cost("ln=14,r=16,p=1"), "cost"},
                    HashCase{"NoPasses", with_cost("ln=14,r=8,p=0"), "cost"},
                    HashCase{"TooManyPasses", with_cost("ln=14,r=8,p=9"), "cost"},
                    HashCase{"BeyondIntegers", with_cost("ln=99999999999,r=8,p=1"), "cost"},
                    HashCase{"Negative", with_cost("ln=-1,r=8,p=1"), "cost"},
                    HashCase{"LeadingZero", with_cost("ln=014,r=8,p=1"), "cost"},
                    HashCase{"OtherOrder", with_cost("r=8,ln=14,p=1"), "cost"},
                    HashCase{"CostMissing", with_cost("ln=14,r=8"), "cost"},
                    HashCase{"LongestSalt", with_parts(salt_of(86), salt_of(43)), ""},
                    HashCase{"SaltTooShort", with_parts(salt_of(20), salt_of(43)), "salt"},
                    HashCase{"SaltTooLong", with_parts(salt_of(87), salt_of(43)), "salt"},
                    HashCase{"SaltPadded", with_parts(salt_of(22) + "==", salt_of(43)), "salt"},
                    HashCase{"HashTooShort", with_parts(salt_of(22), salt_of(42)), "hash"},
                    HashCase{"HashMissing", with_parts(salt_of(22), ""), "hash"},
                    HashCase{"PartMissing", "$scrypt$ln=15,r=8,p=3$" + salt_of(22), "form"},
                    HashCase{"PartTooMany", with_cost("ln=15,r=8,p=3") + "$", "form"},
                    HashCase{"OtherScheme", "$argon2id$v=19$m=65536,t=3,p=4$" + salt_of(22),
                             "form"},
                    HashCase{"PlainText", "hunter2hunter2", "form"},
                    HashCase{"Nothing", "", "form"},
                    HashCase{"VeryLong", std::string(1'000, '$'), "256"}),
    testing::PrintToStringParamName());

}  // namespace
}  // namespace etcdmon::auth
