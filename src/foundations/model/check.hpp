// model/check.hpp: the kinds of verdicts, with what follows from each for health and alerts.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace etcdmon::model {

/// One enumerator for each row of model/checks.def: kMemberUnreachable, …
enum class Check : std::uint8_t {
#define CHECK(name, subject, effect, report, restore) k##name,
#include "model/checks.def"
  kCount
};

/// What a verdict is about, and how Verdict::subject names it.
enum class CheckSubject : std::uint8_t {
  kCluster,      ///< empty
  kMember,       ///< the member's name, else its id, else its endpoint; empty where etcd names none
  kEndpoint,     ///< the URL as it was configured
  kCertificate,  ///< the member and the URL that show it, or CertificateFacts::kOwn
  kMonitor,      ///< this process: empty
};

/// What a verdict of severity warning or critical causes.
enum class CheckEffect : std::uint8_t {
  kUnhealthy,  ///< the cluster, and the member it names, are unhealthy; an alert rule reports it
  kAlertOnly,  ///< an alert rule reports it; health concerns etcd, not this monitor, its
               ///< configuration, versions or certificates
  kInfoOnly,   ///< nothing: its verdicts always have severity info
};

struct CheckDefinition {
  Check check;
  std::string_view
      name;  ///< "MemberUnreachable": also the alert's name and the runbook's file name
  CheckSubject subject;
  CheckEffect effect;
};
const CheckDefinition& definition_of(Check check);

std::string_view name_of(Check check);
std::optional<Check> parse_check(std::string_view name);

}  // namespace etcdmon::model
