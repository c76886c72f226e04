// config/loader.hpp: sets declared options from a file, environment variables and flags.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "config/flags.hpp"
#include "config/issue.hpp"
#include "config/node.hpp"
#include "config/schema.hpp"

namespace etcdmon::config {

/// Returns the content of a file. Errors: kNotFound if it does not exist, others if it cannot be
/// read.
using ReadFile = std::function<Result<std::string>(const std::string& path)>;
using Environment = std::map<std::string, std::string>;

/// The environment variables of this process.
Environment process_environment();

/// Reads a file of up to 1 MiB. Directories and larger files are errors.
Result<std::string> read_file(const std::string& path);

/// Sets `options`, which starts with its defaults. Later sources override earlier ones: call
/// apply_yaml(), apply_environment(), apply_flags() and check() in this order. A value out of
/// bounds is an issue, it is not clamped. Do not use the options if issues() is not empty at the
/// end.
///
/// Lifetime: `options` must outlive it.
class Loader {
 public:
  template <class T>
  Loader(T& options, ReadFile read) : Loader(schema_of<T>(), &options, std::move(read)) {}

  /// `source` is the name of the file in issues.
  void apply_yaml(std::string_view text, const std::string& source);
  /// Ignores empty variables. Unknown variables are not errors, because Kubernetes sets
  /// ETCD_MONITOR_… variables for a Service called etcd-monitor. Probable typing errors are
  /// warnings.
  void apply_environment(const Environment& environment);
  /// Ignores flags that are not in the schema; the caller handles them.
  void apply_flags(std::span<const FlagValue> flags);
  /// Runs the checks of the option structs, except of those that already have an invalid value.
  void check();

  const std::vector<Issue>& issues() const { return issues_; }
  const std::vector<std::string>& warnings() const { return warnings_; }
  /// The files from which secrets were read. If one changes, the configuration has changed.
  const std::vector<std::string>& files() const { return files_; }
  /// Where the value at `path` was set; its source is empty for a default.
  Origin origin_of(const std::string& path) const;

 private:
  struct Target;

  Loader(const Schema& schema, void* options, ReadFile read);

  void read_section(const Schema& schema, void* owner, const Node& map, const std::string& path);
  void read_variant(const Schema& schema, void* owner, const Node& map, const std::string& path);
  void read_key(const Target& target, void* owner, const Node& entry, const std::string& path);
  void read_sections(const Field& field, void* owner, const Node& list, const std::string& path);
  void read_values(const Field& field, void* owner, const Node& list, const std::string& path);
  void store(const Field& field, void* owner, const Node& value, const std::string& path);
  void store_secret_file(const Field& field, void* owner, const Node& value,
                         const std::string& path);

  void apply_binding(const Binding& binding, const std::string& value, bool append);
  /// Finds the struct and path of the option.
  bool resolve(const Binding& binding, void*& owner, std::string& path);
  void store_list(const Field& field, void* owner, const std::string& value,
                  const std::string& path);

  void check_section(const Schema& schema, void* owner, const std::string& path);
  std::string entry_path(const Field& field, const std::string& parent, std::size_t index) const;
  void add_issue(const std::string& path, int line, std::string message);

  const Schema* schema_;
  void* options_;
  ReadFile read_;
  std::vector<Binding> bindings_;

  std::string source_;      ///< the file, flag or variable that is being applied
  bool shows_path_ = true;  ///< false for flags and variables, whose name identifies the option
  std::map<std::string, Origin> origins_;
  std::set<std::string> invalid_sections_;  ///< paths of structs with an invalid value
  std::set<std::string> single_entries_;    ///< paths of lists that were set as a single section
  std::vector<Issue> issues_;
  std::vector<std::string> warnings_;
  std::vector<std::string> files_;
};

}  // namespace etcdmon::config
