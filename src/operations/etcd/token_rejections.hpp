// etcd/token_rejections.hpp: finds members that reject the JWT tokens of other members. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "model/observation.hpp"

namespace etcdmon::etcd {

/// Members with different signing keys accept only their own tokens. One rejection does not show
/// that, since a token also expires: but then its issuer rejects it too, and the next one works.
///
/// Members are identified by host and port.
class TokenRejections {
 public:
  /// `issuer` has made the token that all members get from now on.
  void on_login(std::string issuer);
  /// The answer of a member to a call with that token. `method` must be a constant.
  void on_answer(const std::string& member, std::string_view method, bool is_rejected);
  /// The member has accepted the token of another one.
  void forget(const std::string& member) { members_.erase(member); }

  bool needs_own_token(const std::string& member) const;
  bool empty() const { return members_.empty(); }
  std::vector<model::TokenRejection> confirmed() const;

 private:
  struct Member {
    std::string issuer{};
    std::string_view method{};  ///< some methods do not check the token
    int last_login = 0;         ///< that made the rejected token
    int tokens = 0;             ///< rejected in a row
  };

  std::string issuer_;
  int logins_ = 0;
  std::map<std::string, Member> members_;
};

}  // namespace etcdmon::etcd
