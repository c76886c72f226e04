#include "alert/cause/diagnosis.hpp"   // expect: evaluation
#include "alert/problem/ranking.hpp"  // expect: evaluation
