// etcd/address_book.hpp: which member an address stands for. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "model/member.hpp"

namespace etcdmon::etcd {

enum class AddressKind : std::uint8_t {
  kExclusive,  ///< it leads to one member, as far as is known
  kShared,     ///< a Service or load balancer: several members advertise it or have answered there
  kForeign,    ///< another cluster answers there, and no member advertises it to other machines
};

/// A member is its id. The member list and the answers show which addresses lead to it.
///
/// An address that one member advertises stays exclusive if another one answers there, because
/// containers inherit each other's IP addresses. Addresses are compared by host and port.
class AddressBook {
 public:
  AddressBook() = default;
  explicit AddressBook(std::vector<model::MemberEntry> members) : members_(std::move(members)) {}

  void set_members(std::vector<model::MemberEntry> members) { members_ = std::move(members); }
  /// A member of this cluster has answered. True if it had not answered there before.
  bool add_answer(const std::string& url, MemberId member);
  /// A member of another cluster has answered. True the first time.
  bool add_foreign_answer(const std::string& url);

  const std::vector<model::MemberEntry>& members() const { return members_; }
  AddressKind kind_of(const std::string& url) const;
  /// The member's exclusive addresses according to the list, the best one first. If it advertises
  /// only shared addresses or `localhost`, these include the host of its peer URL.
  std::vector<std::string> own_addresses(const model::MemberEntry& member) const;
  bool has_answered_at_own_address(const model::MemberEntry& member) const;

 private:
  struct Answers {
    std::vector<MemberId> members;
    bool foreign = false;
  };

  bool is_advertised_by_several(const std::string& url) const;
  std::vector<std::string> candidates(const model::MemberEntry& member) const;

  std::vector<model::MemberEntry> members_;
  std::map<std::string, Answers> answers_;  ///< by host and port
};

/// True if the URL leads to the machine that uses it.
bool is_local_address(const std::string& url);
/// True if host and port are equal, whatever the scheme.
bool same_authority(const std::string& a, const std::string& b);

}  // namespace etcdmon::etcd
