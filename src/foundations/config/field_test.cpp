// Tests of options that a struct inherits.
#include "config/field.hpp"

#include <gtest/gtest.h>

namespace etcdmon::config {
namespace {

struct Frame {
  int legs = 4;
};
struct Cover {
  std::string colour = "red";
};
struct Chair : Frame, Cover {};

TEST(Field, OfASecondBaseIsFoundInTheDerivedStruct) {
  const auto fields = inherited<Chair, Cover>({field("colour", &Cover::colour, "Its colour.")});
  Chair chair;
  EXPECT_EQ(fields.at(0).to_node(&chair).text, "red");
  EXPECT_TRUE(fields.at(0).store(&chair, Node::text_of("blue")));
  EXPECT_EQ(chair.colour, "blue");
  EXPECT_EQ(chair.legs, 4);
}

}  // namespace
}  // namespace etcdmon::config
