#include "api/http/dashboard.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "api/http/gzip.hpp"
#include "api/http/html_page.hpp"
#include "api/http/parameters.hpp"
#include "api/http/public_url.hpp"

namespace etcdmon::api {

namespace {

constexpr std::string_view kPage = "/ui/";
constexpr std::string_view kAssets = "/ui/assets/";

net::Response redirect_to_dashboard(const net::Request& request) {
  net::Response response;
  response.status = 303;
  response.headers = {{"Location", relative_link(request, kPage)},
                      {"Cache-Control", "no-store"},
                      {"Vary", "Accept"}};
  return response;
}

std::string with_relative_assets(const net::Request& request, std::string page) {
  const auto link = relative_link(request, kAssets);
  for (auto at = page.find(kAssets); at != std::string::npos;
       at = page.find(kAssets, at + link.size()))
    page.replace(at, kAssets.size(), link);
  return page;
}

net::Response file_response(const net::Request& request, const DashboardFile& file) {
  const bool is_page = file.path == kPage;
  net::Response response;
  response.content_type = file.content_type;
  response.headers = {
      {"ETag", std::string(file.etag)},
      {"Cache-Control", is_page ? "no-cache" : "public, max-age=31536000, immutable"},
      {"Vary", "Accept-Encoding"}};
  const auto known = request.header("if-none-match");
  if (known && matches_etag(*known, file.etag)) {
    response.status = 304;
  } else if (is_page) {
    response.body = with_relative_assets(request, gunzip(file.gzip));
  } else if (takes_gzip(request)) {
    response.headers.push_back({"Content-Encoding", "gzip"});
    response.body = file.gzip;
  } else {
    response.body = gunzip(file.gzip);
  }
  return response;
}

net::Response refused(const net::Request& request, int status, std::string_view why) {
  auto response = net::problem(status, net::reason_phrase(status), why, request.path);
  if (status == 405) response.headers.push_back({"Allow", "GET, HEAD"});
  return response;
}

}  // namespace

std::string_view dashboard_stylesheet() {
  const auto files = dashboard_files();
  const auto found = std::ranges::find_if(
      files, [](const DashboardFile& file) { return file.path.ends_with(".css"); });
  return found != files.end() ? found->path : std::string_view();
}

std::optional<net::Response> dashboard_response(const net::Request& request) {
  const bool reads = request.method == "GET" || request.method == "HEAD";
  if (request.path == "/" && reads && accepts_html(request)) return redirect_to_dashboard(request);
  if (request.path != "/ui" && !request.path.starts_with(kPage)) return std::nullopt;
  if (!reads) return refused(request, 405, "the dashboard supports GET and HEAD");
  if (request.path == "/ui") return redirect_to_dashboard(request);
  const auto files = dashboard_files();
  if (!request.path.starts_with(kAssets)) return file_response(request, files.front());
  const auto found = std::ranges::find(files, request.path, &DashboardFile::path);
  if (found != files.end()) return file_response(request, *found);
  return refused(request, 404, "this file belongs to a different version: reload the page");
}

}  // namespace etcdmon::api
