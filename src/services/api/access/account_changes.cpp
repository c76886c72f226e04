#include "api/access/account_changes.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/access/audit_action.hpp"

namespace etcdmon::api {

namespace {

using Entries = std::vector<store::AuditEntry>;

std::string roles_text(std::vector<std::string> roles) {
  std::ranges::sort(roles);
  return roles.empty() ? "none" : fmt::format("{}", fmt::join(roles, ", "));
}

void add_entry(Entries& entries, std::string what, std::string name,
               const AuditDetails& details = {}) {
  entries.push_back({.what = std::move(what), .target = std::move(name)});
  add_details(entries.back(), details);
}

template <class Named>
const Named* find_named(const std::vector<Named>& all, const std::string& name) {
  const auto found = std::ranges::find(all, name, &Named::name);
  return found == all.end() ? nullptr : &*found;
}

// The first two are those of the commands `user` and `token`.
struct AccountWords {
  const char* added;
  const char* removed;
  const char* new_roles;
  const char* new_hash;
};

template <class Account, class Hash>
void compare_accounts(const std::vector<Account>& before, const std::vector<Account>& after,
                      Hash Account::* hash, const AccountWords& words, Entries& entries) {
  for (const auto& account : after) {
    const auto roles = roles_text(account.roles);
    const auto* const old = find_named(before, account.name);
    if (old == nullptr) {
      add_entry(entries, words.added, account.name, {{"roles", roles}});
      continue;
    }
    if (const auto previous = roles_text(old->roles); previous != roles)
      add_entry(entries, words.new_roles, account.name, {{"previous", previous}, {"roles", roles}});
    if (old->*hash != account.*hash) add_entry(entries, words.new_hash, account.name);
  }
  for (const auto& old : before) {
    if (find_named(after, old.name) == nullptr) add_entry(entries, words.removed, old.name);
  }
}

}  // namespace

Entries account_changes(const auth::AuthSettings& before, const auth::AuthSettings& after) {
  Entries entries;
  compare_accounts(before.users, after.users, &auth::UserSettings::password_hash,
                   {"user add", "user remove", "user roles", "user passwd"}, entries);
  compare_accounts(before.tokens, after.tokens, &auth::TokenSettings::hash,
                   {"token create", "token revoke", "token roles", "token replace"}, entries);
  for (const auto& role : after.roles) {
    const auto* const old = find_named(before.roles, role.name);
    if (old == nullptr)
      add_entry(entries, "role add", role.name);
    else if (old->clusters != role.clusters || old->actions != role.actions)
      add_entry(entries, "role change", role.name);
  }
  for (const auto& old : before.roles) {
    if (find_named(after.roles, old.name) == nullptr) add_entry(entries, "role remove", old.name);
  }
  return entries;
}

}  // namespace etcdmon::api
