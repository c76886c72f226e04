// alert/routing/message.hpp: the order and the sentences of a message, once its content is decided.
// Pure.
#pragma once

#include <vector>

#include "alert/routing/after_message.hpp"
#include "model/notification.hpp"

namespace etcdmon::alert {

/// In the order of the headline, except that what another one accounts for comes last.
void sort_worst_first(std::vector<Item>& items);

/// The alert as the channel knows it: with the page and the labels that `told` has.
model::NotifiedAlert as_told(Item item, const SentProblem* told, bool follows_outage = false);

/// `reader` has read the message. The result has no alerts if the channel takes none of them.
model::Notification make_message(model::NotificationKind kind, const Differences& difference,
                                 const std::vector<End>& ends, const Reader& reader,
                                 const Policy& policy, WallTime now);

}  // namespace etcdmon::alert
