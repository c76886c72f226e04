#include "model/rejections.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>

namespace etcdmon::model {

namespace {

// In the order of RejectionReason.
constexpr auto kRejectionReasons = std::to_array<std::string_view>(
    {"wrong user name or password", "invalid or expired token", "permission denied",
     "compacted or future revision", "lease not found", "invalid request or no login"});

}  // namespace

std::string_view describe(RejectionReason reason) {
  return kRejectionReasons.at(static_cast<std::size_t>(reason));
}

RejectionReason Rejections::Kind::reason() const {
  if (code == "Unauthenticated") return RejectionReason::kToken;
  if (code == "PermissionDenied") return RejectionReason::kPermission;
  if (code == "NotFound") return RejectionReason::kLease;
  if (code == "OutOfRange" && method != "LeaseGrant") return RejectionReason::kRevision;
  return method == "Authenticate" ? RejectionReason::kPassword : RejectionReason::kInvalid;
}

void Rejections::add(const Rejections& other) {
  if (!other.answers_per_second) return;
  answers_per_second = answers_per_second.value_or(0) + *other.answers_per_second;
  latest_per_second += other.latest_per_second;
  for (const auto& kind : other.kinds) {
    const auto same = std::ranges::find_if(kinds, [&kind](const Kind& known) {
      return known.code == kind.code && known.method == kind.method;
    });
    if (same == kinds.end()) {
      kinds.push_back(kind);
    } else {
      same->total += kind.total;
      same->per_second += kind.per_second;
    }
  }
  std::ranges::stable_sort(kinds, std::greater(), &Kind::per_second);
}

double Rejections::per_second() const {
  double sum = 0;
  for (const auto& kind : kinds) sum += kind.per_second;
  return sum;
}

double Rejections::count(double window) const {
  double sum = 0;
  // The rates of a monitor that has just started cover less than the window.
  for (const auto& kind : kinds) sum += std::min(kind.total, kind.per_second * window);
  return sum;
}

double Rejections::share() const {
  const double answers = answers_per_second.value_or(0);
  return answers > 0 ? std::min(1.0, per_second() / answers) : 0;
}

RejectionReason Rejections::leading_reason() const {
  // A client with a wrong password also sends its other requests with an old token, or with none.
  constexpr double kWeightOfLogins = 3;
  std::array<double, kRejectionReasons.size()> rates{};
  for (const auto& kind : kinds) {
    const auto reason = kind.reason();
    rates.at(static_cast<std::size_t>(reason)) +=
        kind.per_second * (reason == RejectionReason::kPassword ? kWeightOfLogins : 1);
  }
  return static_cast<RejectionReason>(std::ranges::max_element(rates) - rates.begin());
}

}  // namespace etcdmon::model
