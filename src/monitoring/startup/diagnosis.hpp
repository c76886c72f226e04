// startup/diagnosis.hpp: why members do not start, and the fix that keeps their data. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "distribution/settings_text.hpp"
#include "model/command.hpp"

namespace etcdmon::startup {

struct Site;
struct StartFacts;

struct Evidence {
  std::string text;
  std::string logged_by{};  ///< the member whose log has this text; empty: it is not a quote

  bool operator==(const Evidence&) const = default;
};

enum class SettingForm : std::uint8_t { kFlag, kVariable, kYaml };

struct SettingChange {
  std::string name;   ///< of the flag, without dashes
  std::string now;    ///< empty: not set, or unknown
  std::string value;  ///< empty: remove the setting
  std::string line;   ///< in the form of the file: "ETCD_NAME=m3"
  SettingForm form = SettingForm::kFlag;

  bool operator==(const SettingChange&) const = default;
};

/// What a step does to a member. fixes/needs.cpp says what has to be known before each.
enum class Action : std::uint8_t {
  kNone,        ///< it only reads, or adds a file
  kChangeHost,  ///< it cannot harm the data
  kStart,       ///< a stopped member, as it is
  kRestart,     ///< with other settings
  kChangeOwner,
  kChangeMembers,
  kSetAside,  ///< or to start it with an empty directory
  kRestore,
  kCreateCluster,
};

/// Finds a member again in later facts, although a fix may change its ID and its URLs.
struct MemberPlace {
  std::string host{};
  std::string name{};

  bool operator==(const MemberPlace&) const = default;
};

/// A sentence, and the command or the settings that carry it out. A step with neither is for the
/// user to do, since it depends on tools that we do not know.
struct FixStep {
  std::string text{};
  std::string host{};  ///< where the command runs or the file is; empty: where this program ran
  std::string command{};
  std::string file{};  ///< empty: `text` says where the settings are
  std::vector<SettingChange> settings{};
  Action action = Action::kNone;
  const Site* site = nullptr;  ///< which the action concerns; valid as long as the facts are
  std::string undo{};          ///< a sentence: how to undo the step, or that it cannot be undone
  MemberPlace about{};         ///< empty: no single member
  /// It needs no judgement, and its command or its settings are all of it: `--fix` may run it.
  bool is_automatic = false;
  std::optional<model::Command> own{};         ///< `command` as a value, if it is `member`
  distribution::SettingsText settings_text{};  ///< which has `settings`

  bool operator==(const FixStep&) const = default;
};

/// What to do, in a few sentences. Members get one fix if theirs have the same key.
struct Summary {
  Summary() = default;
  /// For sentences that do not name the member: they are their own key.
  Summary(std::string sentences) : text(sentences), key(std::move(sentences)) {}
  Summary(const char* sentences) : Summary(std::string(sentences)) {}
  Summary(std::string_view kind, std::string sentences) : text(std::move(sentences)), key(kind) {}

  /// Adds sentences that do not name the member.
  void operator+=(std::string_view sentences) {
    text += sentences;
    key += sentences;
  }

  std::string text;
  std::string key;
};

struct Fix {
  Summary summary{};
  std::vector<FixStep> steps{};  ///< in this order
  /// A sentence with its conditions, which stands for the steps if their needs are not met.
  std::string mention{};
  std::string outcome{};  ///< what the user should see afterwards; empty: unknown
  std::string undo{};     ///< from its steps; empty: it changes nothing
};

/// Sentences on how to undo these steps; empty: they change nothing.
std::string describe_undo(const std::vector<FixStep>& steps);

inline constexpr std::string_view kUnknownCause = "unknown";

/// One cause, of one or several members. Those that only wait for them have no finding of their
/// own.
struct StartFinding {
  std::string_view cause = kUnknownCause;  ///< see docs/reference/start-causes.md
  std::vector<std::string> members{};
  std::string headline{};
  std::vector<Evidence> evidence{};
  Fix fix{};
  /// What the headline adds to the cause and the member, such as a flag or a path.
  std::string particulars{};
};

enum class Progress : std::uint8_t {
  kUnknown,
  kDown,
  kStarting,  ///< it runs, and does not take part in raft yet
  kWaiting,   ///< for a quorum
  kUnasked,   ///< its log shows that it has started, but it could not be asked
  kServing,   ///< it has just answered through a quorum
};
std::string_view name_of(Progress progress);

struct SiteSummary {
  std::string name;
  std::string host;
  Progress progress = Progress::kUnknown;
  bool was_asked = false;   ///< false: it may be serving
  std::string not_asked{};  ///< why not; may be empty
  std::vector<std::string> unread{};
};

/// A place that the user has named, and that is not a member.
struct OtherAddress {
  std::string address;
  std::string note;
  bool is_other_cluster = false;
  bool answers = true;  ///< false: a member that is meant to be there may be missing
};

/// Something that matters, but was not found out. It is neither a finding nor "no trouble".
struct OpenQuestion {
  std::string text;
  std::vector<FixStep> steps;  ///< the first one finds out
};

struct StartDiagnosis {
  std::vector<SiteSummary> sites;  ///< in the order of the facts
  std::vector<OtherAddress> addresses;
  bool knows_all_members = false;
  std::optional<std::int64_t> revision, keys;  ///< of the quorum, if there is just one
  std::vector<std::string> earlier;            ///< sentences: with what that quorum was compared
  std::vector<StartFinding> findings;
  std::vector<OpenQuestion> questions;
};

/// It names a cause only from evidence of that cause, and otherwise kUnknownCause. Texts may
/// contain whatever members and hosts have sent; commands quote it.
StartDiagnosis diagnose_start(const StartFacts& facts);

}  // namespace etcdmon::startup
