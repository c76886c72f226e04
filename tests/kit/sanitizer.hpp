// kit/sanitizer.hpp: whether this build has AddressSanitizer, which changes the use of memory.
#pragma once

namespace etcdmon::kit {

// g++ defines a macro, clang a feature.
constexpr bool kAddressSanitizer =
#if defined(__SANITIZE_ADDRESS__)
    true;
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
    true;
#else
    false;
#endif
#else
    false;
#endif

}  // namespace etcdmon::kit
