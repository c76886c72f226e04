// api/http/html_page.hpp: the frame of the pages below /auth/. Their links are relative.
#pragma once

#include <string>
#include <string_view>

#include "net/http_server_message.hpp"

namespace etcdmon::api {

/// The client is a browser. Programs get text, or a problem document instead of an error page.
bool accepts_html(const net::Request& request);

/// `content` is HTML, `title` is text.
net::Response html_page(int status, std::string_view title, std::string_view content);

}  // namespace etcdmon::api
