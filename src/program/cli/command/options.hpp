// cli/command/options.hpp: the typed flags of a command, each declared once.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "app/load_settings.hpp"
#include "cli/command/exit.hpp"
#include "cli/command/parsers.hpp"

namespace etcdmon::cli {

class AnyFlag;

struct StartUp {
  app::LoadRequest request;
  app::Loaded loaded;  ///< its `flags` are only those of the settings
};

/// What a command runs with. Derive from it and add flags as members; parsing, defaults, help and
/// completion follow from them:
///
///     struct LogOptions : Options {
///       Flag<int> lines{*this, {"lines", "number", "Lines to print.", "20"}, number_in(1, 99)};
///     };
class Options {
 public:
  Options() = default;
  Options(const Options&) = delete;
  Options& operator=(const Options&) = delete;
  virtual ~Options() = default;

  std::string command;              ///< the name of the innermost subcommand
  std::string whole_command;        ///< with its parents: "silence add"
  Words arguments;                  ///< after that name
  config::ParsedFlags given;        ///< to pass the command line on, or to quote it
  bool has_implied_config = false;  ///< `given` names the service's file, but the user did not
  StartUp start;                    ///< defaults, unless there is a SettingsFlags member

  const app::Settings& settings() const { return start.loaded.settings; }

  /// The command's own flags, then those of the settings that it uses.
  std::vector<config::FlagSpec> flags() const;
  /// The names of the flags that the short help describes. By default, these are the flags that
  /// are not shared, and the settings that a SettingsFlags member names individually.
  virtual Words main_flags() const;
  /// Whether a SettingsFlags member has this name.
  bool uses(std::string_view settings) const;
  /// Whether -o takes this value.
  bool has_format(const std::string& name) const;
  /// The value of --cluster, or null.
  const std::string* chosen_cluster() const { return given.last("cluster"); }

  /// Sets the flags from `given`, and loads the settings.
  Issues read(config::Environment environment);

 protected:
  virtual std::vector<config::FlagSpec> own_flags() const;
  /// Adds errors that concern several flags. A flag with an invalid value is empty here.
  virtual void check(Issues&) {}
  /// Changes how the settings are loaded.
  virtual void adjust(app::LoadRequest&) const {}

 private:
  friend class AnyFlag;
  friend struct SettingsFlags;

  std::vector<config::FlagSpec> settings_flags() const;

  std::vector<AnyFlag*> flags_;
  Words settings_;
};

/// The group of the flags with which commands reach the monitor.
inline constexpr const char* kServerFlags = "Server";

inline constexpr const char* kAllSettings = "*";
/// For Options::adjust(): keeps the loader from reading a configuration file.
inline constexpr const char* kNoConfigFile = "--config=/dev/null";

/// The command reads the configuration, and takes the settings' flags with these names or groups.
struct SettingsFlags {
  SettingsFlags(Options& owner, std::initializer_list<const char*> names);
};

struct FlagText {
  std::string name;
  std::string value;  ///< "duration"
  std::string doc;
  std::string default_value{};  ///< as a user would write it; empty: none
  std::string variable{};       ///< for the help only
  std::string group = "Flags";
};

/// Lifetime: a member of `owner`.
class AnyFlag {
 public:
  AnyFlag(Options& owner, FlagText text);
  AnyFlag(const AnyFlag&) = delete;
  AnyFlag& operator=(const AnyFlag&) = delete;
  virtual ~AnyFlag() = default;

  const std::string& name() const { return spec_.name; }
  bool is_given() const { return !typed_.empty(); }
  /// The last given value, else the default; empty if there is neither.
  const std::string& text() const { return is_given() ? typed_.back() : spec_.default_value; }
  /// The values of a repeated flag.
  const Words& all() const { return typed_; }
  config::Issue issue(std::string message) const;

 private:
  friend class Options;

  virtual Result<void> parse() { return {}; }
  virtual bool accepts(const std::string& /*value*/) const { return false; }

  config::FlagSpec spec_;
  Words typed_;
};

/// Has a value if it is given or has a default.
template <class T>
class Flag : public AnyFlag, public std::optional<T> {
 public:
  Flag(Options& owner, FlagText text, Parser<T> parser = any_text)
      : AnyFlag(owner, std::move(text)), parser_(std::move(parser)) {}

 private:
  Result<void> parse() override {
    ETCDMON_TRY(auto parsed, parser_(text()));
    this->emplace(std::move(parsed));
    return {};
  }
  bool accepts(const std::string& value) const override { return parser_(value).has_value(); }

  Parser<T> parser_;
};

using TextFlag = Flag<std::string>;

struct Switch : AnyFlag {
  Switch(Options& owner, std::string name, std::string doc, std::string group = "Flags");
  operator bool() const { return text() == "true"; }  // NOLINT(google-explicit-constructor)
};

/// -o; config/flag_aliases.hpp has its other names. The first format is the default.
struct OutputFlag : TextFlag {
  explicit OutputFlag(Options& owner, const Words& formats = {"simple", "json"});
  bool is_json() const { return text() == "json"; }
};

/// The command does not run for a cluster that the configuration or the monitor lacks.
struct ClusterFlag : TextFlag {
  enum class Default { kAll, kOnlyOne };
  explicit ClusterFlag(Options& owner, Default usual = Default::kAll);
};

/// Of a command that only has -o.
struct PrintOptions : Options {
  OutputFlag output{*this};
};

/// The flags of the settings, and those that every command has.
std::vector<config::FlagSpec> settings_and_general_flags();

bool has_flag(const std::vector<config::FlagSpec>& flags, std::string_view name);

}  // namespace etcdmon::cli
