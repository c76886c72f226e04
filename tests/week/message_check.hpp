// week/message_check.hpp: compares what the users of each channel read with what is true.
#pragma once

#include <map>
#include <optional>
#include <ostream>
#include <set>
#include <string>
#include <vector>

#include "model/notification.hpp"
#include "week/problems.hpp"
#include "week/sentences.hpp"
#include "week/truth.hpp"

namespace etcdmon::week {

struct Mistake {
  std::string kind;  ///< the same for all of one cause
  std::string text;  ///< with time, channel and message

  friend std::ostream& operator<<(std::ostream& out, const Mistake& mistake) {
    return out << mistake.text;
  }
};

/// People who read the same channels.
struct Team {
  std::vector<std::string> channels;
  std::vector<std::string> clusters{};  ///< those that they operate; empty: all
};

/// A message must be sent when the level of a cluster rises or falls, or when an operator or a
/// reminder causes it. It must be true.
class MessageCheck {
 public:
  MessageCheck(const Truth& truth, std::vector<Team> teams);
  /// Before the first message.
  void set_teams(std::vector<Team> teams);

  /// `at`: when the channel accepted it.
  void receive(const model::Notification& notification, WallTime at);
  /// An operator acknowledged the alerts of a cluster.
  void acknowledge(const std::string& cluster, WallTime at) { acknowledged_at_[cluster] = at; }
  /// Nothing can be sent until then. Empty names: every channel, every cluster.
  void mute(const std::string& channel, const std::string& cluster, WallTime from, WallTime until);
  bool is_muted(const std::string& channel, const std::string& cluster, WallTime at) const;

  /// All mistakes until `now`.
  std::vector<Mistake> mistakes(WallTime now) const;

 private:
  struct OpenIncident {
    std::string cluster;
    Level level = Level::kFine;
    model::Severity severity = model::Severity::kInfo;
    bool has_wrong_data = false;
    WallTime first_message;
    WallTime last_message;
    std::set<std::string> known;    ///< problems that its messages named, since the last end
    std::set<std::string> named;    ///< what their titles said
    std::set<std::string> alerts;   ///< ids
    std::set<std::string> members;  ///< with a problem that a title named
    std::string page;               ///< that the last message left open
  };
  /// What the users of a channel believe about a cluster, from `since` on.
  struct Belief {
    WallTime since;
    Level level = Level::kFine;
    bool has_wrong_data = false;
    bool is_end = false;  ///< something was resolved
    std::string text;     ///< of the last message
  };
  struct Reader {
    bool knows(const Paragraph& paragraph) const;
    /// Whether applications are worse off than the last message to this chat said.
    bool is_corrected_by(const model::Notification& message, const std::string& cluster) const;
    void end(const Paragraph& paragraph);
    void forget_elsewhere(const Paragraph& paragraph);
    void follow_moves(const model::Notification& message);
    void note(const Paragraph& paragraph, WallTime at);

    std::map<std::string, OpenIncident> open;             ///< by key
    std::map<std::string, std::vector<Belief>> clusters;  ///< oldest first
    std::map<std::string, WallTime> last_message;         ///< by cluster
    std::map<std::string, model::Impact> last_impact;     ///< of that message
  };
  struct Mute {
    std::string channel;
    std::string cluster;
    WallTime from;
    WallTime until;
  };
  class Review;

  void check_truth(const model::Notification& message, const Paragraph& paragraph,
                   const Reader& reader);
  bool has_reason(const model::Notification& message, const Paragraph& paragraph,
                  const Reader& reader) const;
  void check_reason(const model::Notification& message, const std::vector<Paragraph>& paragraphs,
                    const Reader& reader);
  void add(std::string kind, const model::Notification& message, std::string_view text);
  bool rings_for_returned_outage(const model::Notification& message, const Paragraph& paragraph,
                                 const OpenIncident& known) const;

  const Truth& truth_;
  std::vector<Team> teams_;
  std::map<std::string, Reader> readers_;  ///< by channel
  std::map<std::string, WallTime> acknowledged_at_;
  std::vector<Mute> mutes_;
  std::vector<Mistake> mistakes_;
};

}  // namespace etcdmon::week
