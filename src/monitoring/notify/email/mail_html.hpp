// notify/email/mail_html.hpp: a notification as the HTML part of a mail: pure.
#pragma once

#include <string>
#include <string_view>

#include "model/notification.hpp"

namespace etcdmon::notify {

/// For phones and wide windows, in light and dark mode. Colours and sizes are also in the elements
/// themselves, for mail programs that ignore style sheets.
std::string mail_html(const model::Notification& notification, std::string_view external_url);

}  // namespace etcdmon::notify
