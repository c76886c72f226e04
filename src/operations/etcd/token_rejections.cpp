#include "etcd/token_rejections.hpp"

#include <utility>

#include "etcd/detail/paths.hpp"

namespace etcdmon::etcd {

namespace {

constexpr int kConfirmedTokens = 2;

}  // namespace

void TokenRejections::on_login(std::string issuer) {
  issuer_ = std::move(issuer);
  ++logins_;
}

void TokenRejections::on_answer(const std::string& member, std::string_view method,
                                bool is_rejected) {
  if (member == issuer_) {
    if (is_rejected)
      std::erase_if(members_,
                    [](const auto& each) { return each.second.tokens < kConfirmedTokens; });
    return;
  }
  if (is_rejected) {
    auto& known = members_[member];
    known.issuer = issuer_;
    known.method = method;
    if (std::exchange(known.last_login, logins_) != logins_) ++known.tokens;
    return;
  }
  const auto known = members_.find(member);
  if (known != members_.end() && (method == known->second.method || method == path::kRange))
    members_.erase(known);
}

bool TokenRejections::needs_own_token(const std::string& member) const {
  const auto known = members_.find(member);
  return known != members_.end() && known->second.tokens >= kConfirmedTokens;
}

std::vector<model::TokenRejection> TokenRejections::confirmed() const {
  std::vector<model::TokenRejection> all;
  for (const auto& [member, known] : members_) {
    if (known.tokens >= kConfirmedTokens) all.push_back({.member = member, .issuer = known.issuer});
  }
  return all;
}

}  // namespace etcdmon::etcd
