#include "alert/cause/diagnosis.hpp"  // expect: evaluation
#include "alert/headline/ranking.hpp"
