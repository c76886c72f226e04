// model/rejections.hpp: requests that etcd has rejected because of the request itself.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace etcdmon::model {

/// With fewer failed or rejected requests than this, their share says nothing about applications.
/// etcd does not count by client, and one run of `doctor` or a start with a login causes several.
inline constexpr double kFewRequests = 20;

/// What a code and a method prove. They are the same from etcd 3.4 to 3.7.
enum class RejectionReason : std::uint8_t {
  kPassword,    ///< InvalidArgument of Authenticate
  kToken,       ///< Unauthenticated
  kPermission,  ///< PermissionDenied
  kRevision,    ///< OutOfRange, except for the TTL of a lease
  kLease,       ///< NotFound of a write
  kInvalid,     ///< any other: the request has no token, or is too large, for example
};
std::string_view describe(RejectionReason reason);  ///< "wrong user name or password"

/// A wrong password, a missing permission or a lost lease is not a failure of etcd, so it counts
/// neither for the error ratio nor for the objectives. The application that gets such answers may
/// still be down.
///
/// These are the rejections of one member's clients, without those of the monitor, or the sum of
/// several members. Rates cover NowWindows::rates.
struct Rejections {
  struct Kind {
    std::string_view code;    ///< of gRPC: "PermissionDenied"
    std::string_view method;  ///< "Range"; "other" for those that applications rarely call
    double total = 0;         ///< since this monitor began to watch the member
    double per_second = 0;

    RejectionReason reason() const;
  };

  /// Requests that ended in any way. nullopt: there is only one page, so all rates are unknown.
  std::optional<double> answers_per_second{};
  std::vector<Kind> kinds{};     ///< those that have occurred
  double latest_per_second = 0;  ///< of all kinds, between the last two pages

  /// Adds another member, unless its rates are unknown. The most frequent kind then comes first.
  void add(const Rejections& other);
  double per_second() const;
  /// How many the rates stand for. `window`: NowWindows::rates, in seconds.
  double count(double window) const;
  /// Of the answers, 0 to 1.
  double share() const;
  /// The reason to look into first.
  RejectionReason leading_reason() const;
};

}  // namespace etcdmon::model
