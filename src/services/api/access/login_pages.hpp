// api/access/login_pages.hpp: the pages below /auth/. All arguments are text, not HTML.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "net/http_server_message.hpp"

namespace etcdmon::api {

struct LoginForm {
  std::string next;   ///< the path of the page after the login
  std::string alert;  ///< why the last attempt failed
  std::string user;   ///< the name that was typed
  bool has_users = false;
  std::map<std::size_t, std::string> issuers{};  ///< titles, by index in the configuration
};

/// Offers a password login and the issuers.
net::Response login_form_page(const net::Request& request, int status, const LoginForm& form);
/// For a valid link. Only its button uses the code, which a link preview does not press.
net::Response login_link_page(const net::Request& request, std::string_view code,
                              std::string_view next);
/// For a browser that is logged in, with buttons that log out here and everywhere.
net::Response account_page(const net::Request& request, std::string_view user,
                           std::string_view next);
/// Says what went wrong, and links to a login page.
net::Response login_problem_page(int status, std::string_view problem, std::string_view link,
                                 std::string_view link_text);

}  // namespace etcdmon::api
