#include "staged/first/rule.hpp"
#include "staged/loose.hpp"          // expect: part
#include "staged/second/words.hpp"   // expect: part
#include "staged/testing/scene.hpp"  // expect: part
