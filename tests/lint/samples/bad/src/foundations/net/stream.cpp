#include <csignal>   // expect: system-header
#include <unistd.h>  // expect: system-header

#include "os/posix/system.hpp"  // expect: platform

#ifdef _WIN32             // expect: platform
#elif defined(__APPLE__)  // expect: platform
#endif
using testing::MatchesRegex;  // expect: platform
