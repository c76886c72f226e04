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

bool LoginLinks::is_valid(std::string_view code, SteadyTime now) const {
  const auto found = std::ranges::find(links_, sha256(code), &Link::digest);
  return found != links_.end() && found->used_by.empty() && now < found->expires;
}

bool LoginLinks::redeem(std::string_view code, std::string_view form, SteadyTime now) {
  const auto found = std::ranges::find(links_, sha256(code), &Link::digest);
  if (found == links_.end() || now >= found->expires) return false;
  if (!found->used_by.empty()) return !form.empty() && found->used_by == sha256(form);
  found->used_by = sha256(form);
  found->expires = now + kRepeatWithin;
  return true;
}

}  // namespace etcdmon::auth
