#include "model/peer_fault.hpp"

#include <array>
#include <cstddef>

namespace etcdmon::model {

const PeerFaultText& text_of(PeerFault fault) {
  constexpr std::string_view kSameFirstSettings =
      "All members need the same `--initial-cluster` and `--initial-cluster-token`, which etcd "
      "reads only at its first start.";
  static constexpr auto kTexts = std::to_array<PeerFaultText>({
      {"name-not-resolved", "The host name in the peer URL of {} does not resolve.",
       "Correct the name or the DNS record. Running members retry by themselves."},
      {"wrong-scheme",
       "The peer port of {} does not use the scheme, http or https, of the peer URL.",
       "Use the scheme of the peer URL in `--listen-peer-urls`, and restart the member."},
      {"peer-certificate-expired", "The peer certificate of {} has expired.",
       "Renew the certificate with the same CA. etcd reads the new file without a restart."},
      {"clock-wrong", "The peer certificate of {} is not valid yet, so a clock is wrong.",
       "Synchronise the clocks of all members, and of the machine that issues certificates."},
      {"peer-certificate-address", "The peer certificate of {} lacks the member's address.",
       "Issue the certificate with all names and addresses of the member. etcd reads the new file "
       "without a restart."},
      {"peer-certificate-authority",
       "The peer certificate of {} is from a CA that other members do not trust.",
       "Issue the certificate from the CA in `--peer-trusted-ca-file` of the other members. etcd "
       "reads the new file without a restart. To replace a CA, give all members both CAs first."},
      {"peer-certificate-usage",
       "The peer certificate of {} is not valid for both servers and clients.",
       "Issue the certificate with both extended key usages, serverAuth and clientAuth. etcd reads "
       "the new file without a restart."},
      {"peer-not-reached", "Nothing accepts connections on the peer port of {}.",
       "Check whether etcd runs there, listens on that address, and is not behind a firewall."},
      {"peer-not-reached", "The peer port of {} cannot be reached.",
       "Check whether the host is up, has that address, and is not behind a firewall."},
      {"peer-certificate-rejected", "A peer certificate is rejected by {}.",
       "Read the log of the member that rejects the certificate. It says whether the certificate "
       "has expired, lacks an address or clientAuth, or is from another CA."},
      {"added-with-state-new", "{} was added, but was then started as a member of a new cluster.",
       "It needs `--initial-cluster-state=existing`, which etcd reads only at its first start. Do "
       "not add it again."},
      {"lists-differ",
       "{} have different lists in --initial-cluster, so they form different clusters.",
       kSameFirstSettings},
      {"tokens-differ",
       "{} have different values of --initial-cluster-token, so they form different clusters.",
       kSameFirstSettings},
  });
  static_assert(kTexts.size() == static_cast<std::size_t>(PeerFault::kTokensDiffer) + 1);
  return kTexts.at(static_cast<std::size_t>(fault));
}

}  // namespace etcdmon::model
