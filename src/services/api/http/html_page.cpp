#include "api/http/html_page.hpp"

#include <fmt/format.h>

#include "api/http/dashboard.hpp"
#include "base/html_text.hpp"

namespace etcdmon::api {

bool accepts_html(const net::Request& request) {
  return request.header("accept").value_or("").find("text/html") != std::string_view::npos;
}

net::Response html_page(int status, std::string_view title, std::string_view content) {
  net::Response response;
  response.status = status;
  response.content_type = "text/html; charset=utf-8";
  response.headers = {{"Cache-Control", "no-store"}, {"Vary", "Accept"}};
  response.body = fmt::format(
      R"(<!doctype html><html lang="en"><head><meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1"><title>{}</title>
<link rel="icon" href="data:,"><link rel="stylesheet" href="..{}"></head><body>
{}</body></html>
)",
      html_escaped(title), dashboard_stylesheet(), content);
  return response;
}

}  // namespace etcdmon::api
