// backup/credentials.hpp: finds the credentials for a bucket where AWS's programs look for them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <variant>

#include "backup/settings.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"

namespace etcdmon::backup {

struct Credentials {
  std::string access_key{};
  Secret secret_key{};
  Secret session_token{};             ///< of temporary credentials
  std::optional<WallTime> expires{};  ///< nullopt: never

  bool operator==(const Credentials&) const = default;
};

/// A service that issues temporary credentials.
struct CredentialService {
  enum class Kind : std::uint8_t {
    kWebIdentity,  ///< AWS's Security Token Service, for the token of a Kubernetes service account
    kContainer,    ///< of ECS tasks and EKS pods
    kInstance,     ///< the instance metadata service of EC2
  };

  Kind kind = Kind::kWebIdentity;
  std::string url{};
  std::string role{};          ///< kWebIdentity: its ARN
  std::string session_name{};  ///< kWebIdentity
  std::string token_file{};    ///< has the identity, or the authorization for a kContainer
  Secret token{};              ///< kContainer: the authorization, if there is no file

  bool operator==(const CredentialService&) const = default;
};

using CredentialSource = std::variant<Credentials, CredentialService>;

/// The environment variables and files of this process.
struct CredentialPlaces {
  std::function<std::string(const char* name)> variable;  ///< empty: not set
  std::function<std::optional<std::string>(const std::string& path)> file;

  static CredentialPlaces of_process();
};

/// Sends no request. In this order: the settings; the variables AWS_ACCESS_KEY_ID, …; a web
/// identity; the profile in the shared files; the container. Instance metadata is used only if
/// `instance_credentials` is set, and then nothing else.
/// Errors: kNotFound: there are none; kInvalidArgument: incomplete or not supported.
Result<CredentialSource> find_credentials(const BucketSettings& settings,
                                          const CredentialPlaces& places);

}  // namespace etcdmon::backup
