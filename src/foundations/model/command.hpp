// model/command.hpp: a command of this program as a value. It has no flags that address a cluster:
// alert::own_command() adds them when it prints one.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace etcdmon::model {

/// How a command gets its settings.
enum class CommandFamily : std::uint8_t {
  kCluster,  ///< `bench`, `check`, `member` and `repair now`
  kBackup,
  kCtl,
  kApi,  ///< it asks the monitor, and does not connect to etcd
};

enum class Verb : std::uint8_t {
#define ETCDMON_VERB(name, family, words, traits) name,
#include "model/verbs.def"
};

struct VerbDefinition {
  CommandFamily family;
  std::string_view words;  ///< "member remove"; for `ctl`, the words after its flags
  bool only_reads;
  bool needs_root_role;
  bool asks_each_endpoint;  ///< and no other member
  bool needs_cluster_name;  ///< or else a monitor with several clusters would refuse it
};
const VerbDefinition& definition_of(Verb verb);

struct Argument {
  enum class Form : std::uint8_t {
    kText,
    kKey,    ///< any bytes: see key_argument()
    kShell,  ///< the shell expands it, so it is not quoted
  };

  Argument(std::string text) : value(std::move(text)) {}
  Argument(const char* text) : value(text) {}

  std::string flag;  ///< "peer-urls", if `value` is that of a flag
  std::string value;
  Form form = Form::kText;

  bool operator==(const Argument&) const = default;
};
using Arguments = std::vector<Argument>;

/// --name=value
Argument flag(std::string_view name, std::string value);
Argument key_word(std::string key);
Argument shell_text(std::string text);
/// nullptr: none is this flag.
const Argument* find_flag(const Arguments& arguments, std::string_view name);
/// For a POSIX shell. Each argument follows a space.
std::string to_text(const Arguments& arguments);

struct Command {
  Verb verb{};
  Arguments arguments{};
  std::vector<std::string> endpoints{};  ///< of the members that it is for; empty: the configured

  bool operator==(const Command&) const = default;
};

/// The words after "etcd-monitor" in a page of the documentation. The arguments stay as written.
Command parse_command(std::string_view words);

}  // namespace etcdmon::model
