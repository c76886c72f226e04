#include "auth/login_links.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "base/base64.hpp"
#include "base/digest.hpp"
#include "os/machine.hpp"

namespace etcdmon::auth {

Secret LoginLinks::create(SteadyTime now) {
  constexpr std::size_t kMaxLinks = 64;
  constexpr std::size_t kCodeBytes = 24;
  if (links_.size() >= kMaxLinks) links_.pop_front();
  auto code = encode_base64(os::random_bytes(kCodeBytes));
  links_.push_back({.digest = sha256(code), .expires = now + kLifetime});
  return Secret(std::move(code));
}

bool LoginLinks::redeem(std::string_view code, SteadyTime now) {
  const auto found = std::ranges::find(links_, sha256(code), &Link::digest);
  if (found == links_.end()) return false;
  const bool is_valid = now < found->expires;
  links_.erase(found);
  return is_valid;
}

}  // namespace etcdmon::auth
