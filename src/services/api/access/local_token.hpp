// api/access/local_token.hpp: the private file through which commands reach a monitor on their
// machine.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/settings.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"
#include "config/loader.hpp"
#include "os/file.hpp"

namespace etcdmon::api {

/// The content of the file.
struct LocalToken {
  Secret token{};
  std::string url{};  ///< the only address that may receive the token: "http://127.0.0.1:8080"
  std::vector<std::string> aliases{};  ///< names for that address: "http://localhost:8080"
  std::string certificate_file{};      ///< of the API, as an absolute path; empty: plain HTTP

  bool is_for(std::string_view monitor_url) const;
};

/// The URL of an API with these settings, as seen from its own machine.
std::string configured_url(const ApiSettings& api);
/// The content for a server that listens at `address`: "0.0.0.0:8080".
LocalToken describe_server(Secret token, ApiSettings api, std::string_view address);

/// Where the file of one port may be.
struct TokenPlace {
  enum class Kind : std::uint8_t {
    kService,  ///< systemd creates the directory; the service's group may read the file
    kHome,
    kShared,  ///< for containers, which have no home; other users can create this name first
  };

  Kind kind;
  os::Path file;
};
/// In the order in which the monitor tries them. They depend on the user and the home directory,
/// but not on other variables, which differ between a shell, sudo and cron.
std::vector<TokenPlace> token_places(std::uint16_t port, const config::Environment& environment);

/// nullopt: this user cannot read any. Blocks.
std::optional<LocalToken> read_local_token(const std::vector<TokenPlace>& places,
                                           const config::ReadFile& read_file = config::read_file);

/// Threads: one at a time; every call blocks.
class LocalTokenFile {
 public:
  /// Writes to the first place that this user owns. Errors: kPermissionDenied: there is none.
  Result<void> write(const LocalToken& content, const std::vector<TokenPlace>& places);
  /// Also removes the directories that write() has created, if they are empty.
  void remove();

  /// Whether it is the file of the systemd service.
  bool is_of_service() const { return place_ && place_->kind == TokenPlace::Kind::kService; }

 private:
  std::error_code write_to(const TokenPlace& place);
  std::error_code create_directories(const os::Path& directory);

  std::optional<TokenPlace> place_;
  std::string text_;
  std::vector<os::Path> created_;  ///< parents first
};

}  // namespace etcdmon::api
