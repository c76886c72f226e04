// auth/users.hpp: users with passwords.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "auth/password.hpp"
#include "base/result.hpp"

namespace etcdmon::auth {

struct User {
  std::string name;
  PasswordHash password;
  std::vector<std::string> roles{};
};

/// Threads: immutable, may be shared.
class Users {
 public:
  Users() : unknown_user_(PasswordHash::of_unknown_user()) {}
  /// Errors: kInvalidArgument: a duplicate name, or one that is empty, longer than 255 bytes, or
  /// contains a colon or control characters, which HTTP Basic does not allow.
  static Result<Users> make(std::vector<User> users);

  /// Null: unknown user.
  const User* find(std::string_view name) const;
  /// The hash to compare with, also for unknown users, so that the duration does not reveal whether
  /// a user exists. The durations are equal if all hashes have the same cost; otherwise an unknown
  /// user has the highest cost.
  const PasswordHash& password_of(std::string_view name) const;
  bool empty() const { return users_.empty(); }

 private:
  std::vector<User> users_;
  PasswordHash unknown_user_;
};

bool is_user_name(std::string_view name);

}  // namespace etcdmon::auth
