#include "api/access/login_pages.hpp"

#include <fmt/format.h>

#include "api/http/html_page.hpp"
#include "api/http/public_url.hpp"
#include "base/base64.hpp"
#include "base/html_text.hpp"
#include "net/percent_encoding.hpp"
#include "os/machine.hpp"

namespace etcdmon::api {

namespace {

// The quorum bar of the dashboard.
constexpr std::string_view kMark =
    R"(<svg width="42" height="32" aria-hidden="true"><path d="M1 4h10v24H1zM14 4h10v24H14zM32 4h10v24H32zM27 0h1.5v32H27z"/></svg>)";
constexpr std::string_view kLoginTitle = "etcd-monitor: log in";

net::Response framed_page(int status, std::string_view title, std::string_view content) {
  return html_page(
      status, title,
      fmt::format("<main class=\"login\">{}<h1>etcd-monitor</h1>\n{}</main>", kMark, content));
}

std::string host_line(const net::Request& request) {
  const auto host = request.header("host");
  return host ? fmt::format("<p class=\"second\">Log in to {}.</p>\n", html_escaped(*host)) : "";
}

std::string alert_line(std::string_view text) {
  return text.empty() ? "" : fmt::format("<p role=\"alert\">{}</p>\n", html_escaped(text));
}

std::string button_link(std::string_view link, std::string_view text) {
  return fmt::format("<a class=\"button wide\" href=\"{}\">{}</a>\n", html_escaped(link),
                     html_escaped(text));
}

}  // namespace

net::Response login_form_page(const net::Request& request, int status, const LoginForm& form) {
  const auto next = net::percent_encoded(form.next);
  auto body = host_line(request);
  for (const auto& [issuer, title] : form.issuers)
    body +=
        button_link(fmt::format("login?issuer={}&next={}", issuer, next), "Continue with " + title);
  if (!form.has_users) {
    body += alert_line(form.alert);
    if (form.issuers.empty())
      body +=
          "<p>There are no users yet. Create one with <code>etcd-monitor user add</code>.</p>\n";
    return framed_page(status, kLoginTitle, body);
  }
  if (!form.issuers.empty()) body += "<hr>\n";
  body += fmt::format(
      R"(<form method="post" action="login?next={}"><label>Name<input name="user" value="{}" autocomplete="username" autocapitalize="none" required{}></label>
<label>Password<input name="password" type="password" autocomplete="current-password" required{}></label>
{}<button class="first wide">Log in</button></form>
<p class="note">Need an account? An administrator can create one with <code>etcd-monitor user add</code>.</p>
)",
      next, html_escaped(form.user), form.user.empty() ? " autofocus" : "",
      form.user.empty() ? "" : " autofocus", alert_line(form.alert));
  return framed_page(status, kLoginTitle, body);
}

net::Response login_link_page(const net::Request& request, std::string_view code,
                              std::string_view next) {
  constexpr std::size_t kFormBytes = 16;  // see LoginLinks::redeem()
  return framed_page(
      200, kLoginTitle,
      fmt::format(
          R"({}<form method="post" action="login?next={}"><input type="hidden" name="code" value="{}">
<input type="hidden" name="form" value="{}">
<button class="first wide" autofocus>Log in</button></form>
)",
          host_line(request), net::percent_encoded(next), html_escaped(code),
          encode_base64(os::random_bytes(kFormBytes))));
}

net::Response account_page(const net::Request& request, std::string_view user,
                           std::string_view next) {
  return framed_page(200, "etcd-monitor: account",
                     fmt::format(R"(<p>Logged in as {}.</p>
{}<hr>
<form method="post" action="logout"><button class="wide">Log out</button>
<button class="wide" formaction="logout?everywhere=true">Log out everywhere</button></form>
)",
                                 html_escaped(user),
                                 button_link(relative_link(request, next), "Open the dashboard")));
}

net::Response login_problem_page(int status, std::string_view problem, std::string_view link,
                                 std::string_view link_text) {
  return framed_page(status, kLoginTitle, alert_line(problem) + button_link(link, link_text));
}

}  // namespace etcdmon::api
