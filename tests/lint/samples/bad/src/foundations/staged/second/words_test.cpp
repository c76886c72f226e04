#include "staged/first/rule.hpp"
#include "staged/testing/scene.hpp"

struct Record {  // expect: members
  int field0 = 0;
  int field1{};
  int field2 = 0;
  int field3{};
  int field4 = 0;
  int field5{};
  int field6 = 0;
  int field7{};
  int field8 = 0;
  int field9{};
  int field10 = 0;
  int field11{};
  int field12 = 0;
  int field13{};
  int field14 = 0;
  int field15{};
  int field16 = 0;
  int field17{};
  int field18 = 0;
  int field19{};
  int field20 = 0;
  int field21{};
  int field22 = 0;
  int field23{};
  int field24 = 0;
  int field25{};
  int field26 = 0;
  int field27{};
  int field28 = 0;
  int field29{};
  int field30 = 0;
};
