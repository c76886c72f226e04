// os/windows/macros.hpp: removes macros of Windows that are ordinary names in this program. It is
// part of the precompiled header, because Asio includes the headers of Windows everywhere.
#pragma once

#include <winsock2.h>  // includes windows.h, which must not come first

#undef DELETE
#undef near
#undef far
// Later headers of Windows use these two, which were defined as `near` and `far`.
#undef NEAR
#undef FAR
#define NEAR  // NOLINT(readability-identifier-naming)
#define FAR   // NOLINT(readability-identifier-naming)
