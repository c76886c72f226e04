// alert/routing/after_message.hpp: what a reader believes after a message. Pure.
#pragma once

#include <vector>

#include "alert/routing/difference.hpp"

namespace etcdmon::alert {

struct Listing {
  bool is_implied = false;  ///< it is only a consequence of another alert of the message
  /// Only good news lets a reader believe that a problem has become milder.
  bool is_good_news = false;
};
/// A message shows the alert as firing.
SentProblem& note_listed(Item item, Listing listing, const Policy& policy, Now now, Reader& reader);
/// The same for all that a message lists.
void note_listed(const Differences& difference, const Policy& policy, Now now, Reader& reader);

/// An alert that a message shows as resolved.
struct End {
  Item item;
  model::Severity highest = model::Severity::kInfo;  ///< as in ShownAlert
  bool is_implied = false;                           ///< its problem continues
};
/// A message has the good news of `difference`. Returns the ends that it states. A reader takes
/// what it does not list for over: consequences, what makes requests fail, and all of a thread that
/// it closes. Programs get the real end of each alert.
std::vector<End> note_ends(const Differences& difference, const Policy& policy, Now now,
                           Reader& reader);
/// An update shows Differences::updated. Returns the ends that it states.
std::vector<End> note_update(const Differences& difference, const Policy& policy, Now now,
                             Reader& reader);

/// Whether the channel shows the problem, and the message is about its cluster.
bool is_last_word_on(const RoutedProblem& problem, const model::Notification& message,
                     const Reader& reader);

/// People believe the newest message about a cluster. If it states a milder impact than a known
/// problem had that is not present now, that problem is news again when it returns. Pagers and
/// programs keep each alert until they get its end.
void note_omitted(const model::Notification& message, const Policy& policy, Reader& reader);

/// Forgets what needs no end, and what is too old to be a relapse if it returns.
void forget_settled(const Policy& policy, Timer& timer, Reader& reader);

}  // namespace etcdmon::alert
