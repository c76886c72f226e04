// cli/monitor/bundle.hpp: the parts of `bundle`: the archive, and what is removed from its files.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <system_error>

#include <nlohmann/json.hpp>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "config/node.hpp"
#include "os/file.hpp"
#include "snapshot/files/gzip.hpp"

namespace etcdmon::cli {

/// Writes a .tar.gz file. The destructor removes it unless finish() has succeeded.
class TarArchive {
 public:
  /// `time`: that of all entries. Only the owner can read the file.
  TarArchive(std::string path, WallTime time);
  ~TarArchive();
  TarArchive(const TarArchive&) = delete;
  TarArchive& operator=(const TarArchive&) = delete;

  /// Errors: kAlreadyExists, kUnavailable.
  Result<void> create();
  /// `name`: at most 155 bytes before its last slash, and 100 after it. finish() reports errors.
  void add(std::string_view name, std::string_view content);
  Result<void> finish();

 private:
  void write(std::string_view bytes, bool is_last = false);

  std::string path_;
  WallTime time_;
  os::File file_;
  snapshot::Deflater deflater_;
  std::error_code error_;  ///< of the first write that failed
};

/// Replaces a text that may contain a secret, a key or a value.
inline constexpr std::string_view kRedacted = "<redacted>";

/// Alerts, next steps and notes may quote keys, values or the answers of other services. So this
/// keeps only texts that cannot: times, ids, states, `names` (of members and clusters), and the
/// sentences of verdicts and events that are made from the members' status alone.
nlohmann::json redact_api_texts(nlohmann::json page, const std::set<std::string>& names);

/// Options that are not secrets by their type may contain one: a header, a URL, a program's
/// arguments. So free text stays only if it is the default, or describes the clusters or the
/// routing.
config::Node redact_configuration(const config::Node& settings);

}  // namespace etcdmon::cli
