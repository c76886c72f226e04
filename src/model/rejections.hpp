// model/rejections.hpp: requests that etcd has rejected because of the request itself.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

namespace etcdmon::model {

/// A wrong password, a missing permission or a compacted revision is not a failure of etcd, so it
/// counts neither for the error ratio nor for the objectives. The application that gets such
/// answers may still be down.
///
/// These are the rejections of one member's clients, without those of the monitor. Rates cover
/// NowWindows::rates.
struct Rejections {
  struct Kind {
    std::string_view code;    ///< of gRPC: "PermissionDenied"
    std::string_view method;  ///< "Range"; "other" for those that applications rarely call
    double total = 0;         ///< since this monitor began to watch the member
    double per_second = 0;
  };

  /// Requests that ended in any way. nullopt: there is only one page, so all rates are unknown.
  std::optional<double> answers_per_second{};
  std::vector<Kind> kinds{};  ///< those that have occurred
};

}  // namespace etcdmon::model
