// distribution/local_member.hpp: recognises an etcd host by the files of its installer.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon::distribution {

/// What a client needs to know about the member on this host. Such a member listens on loopback,
/// and accepts only clients with a certificate of its own CA.
struct LocalMember {
  std::string_view installer{};     ///< "Kubespray"
  std::string_view distribution{};  ///< empty: the files do not prove how etcd is run
  std::string ca_file{};
  std::string cert_file{};
  std::string key_file{};
  /// From the member's own settings; nullopt: they do not have one, or are not read.
  std::optional<std::chrono::milliseconds> election_timeout{};
};

/// Errors: kNotFound if the file does not exist.
using ReadFile = std::function<Result<std::string>(const std::string& path)>;

/// Recognises Kubespray, RKE2, k3s and kubeadm. nullopt: this host has the files of none of them.
/// Errors: nothing was found, but one of their files cannot be read, as by another user than root.
Result<std::optional<LocalMember>> find_local_member(const ReadFile& read_file);

}  // namespace etcdmon::distribution
