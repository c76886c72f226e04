// cli/alerts/requests.hpp: what `alerts`, `incident` and `silence` have in common.
#pragma once

#include <array>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "cli/command/time_flag.hpp"
#include "cli/target/monitor_options.hpp"

namespace etcdmon::cli {

inline constexpr std::array<std::string_view, 3> kSeverities = {"info", "warning", "critical"};

inline constexpr const char* kAlertNotes =
    "An id may be abbreviated to four or more characters. Run the command as the monitor's user, "
    "or with\na token.\n\nExit code 0: done; 1: failed; 2: invalid "
    "flags or arguments.";

/// For a filter, which an empty value turns off.
Parser<std::string> filter_of(std::span<const std::string_view> choices);

struct LimitOptions : QueryOptions {
  TextFlag limit{*this, {"limit", "count", "Maximum number of entries, 1 to 1000."}};
};

struct PeriodOptions : LimitOptions {
  ClusterFlag cluster{*this};
  TimeFlag from{*this, "from", "Start time"};
  TimeFlag to{*this, from};
};

struct NoteOptions : QueryOptions {
  TextFlag by{*this, {"by", "name", "Your name. Default: the system user."}};
  TextFlag comment{*this, {"comment", "text", "Shown to others, for example the reason."}};

  std::string author() const;
};

struct HandlingOptions : NoteOptions {
  TextFlag length{*this, {"for", "duration", "How long it lasts, for example 2h."}};
};

/// `who`: the field for the author.
nlohmann::json body_with_reason(const HandlingOptions& options, const char* who);

/// An empty list because of a misspelt rule would look like good news.
Result<void> check_rule_name(const MonitorClient& monitor, const std::string& rule);

/// `path` with the flags that are not empty. --alert may be abbreviated.
Result<std::string> with_filters(const MonitorClient& monitor, std::string path,
                                 std::initializer_list<const TextFlag*> flags);

/// Changes the object of each id, and prints "ID `changed`". Continues after a refusal.
Exit change_each(const QueryOptions& options, const Words& ids, std::string_view changed,
                 const std::function<Result<nlohmann::json>(const std::string&)>& change);

/// `kind`: "alerts" or "incidents".
Exit acknowledge_each(const MonitorClient& monitor, const HandlingOptions& options,
                      std::string_view kind);
Exit show_each(const MonitorClient& monitor, const QueryOptions& options, std::string_view kind,
               const std::function<std::string(const nlohmann::json& answer)>& to_text);

/// Prints `document` for -o json, and else `rows`, or `none` if they have only the headings.
Exit print_table(const QueryOptions& options, const nlohmann::json& document,
                 const std::vector<std::vector<std::string>>& rows, std::string_view none);

/// The subcommands of `alerts` for deliveries, dead letters and channels.
std::vector<Command> notification_commands();

}  // namespace etcdmon::cli
