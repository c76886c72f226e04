#include "api/http/dashboard.hpp"

#include <algorithm>
#include <string>

#include "alert/words/runbooks/runbooks.hpp"
#include "api/http/gzip.hpp"
#include "api/http/html_page.hpp"
#include "api/http/parameters.hpp"
#include "api/http/public_url.hpp"
#include "distribution/distribution.hpp"
#include "snapshot/files/gzip.hpp"

namespace etcdmon::api {

namespace {

constexpr std::string_view kPage = "/ui/";
constexpr std::string_view kAssets = "/ui/assets/";
constexpr std::string_view kManual = "/docs/";
constexpr std::string_view kRunbooks = "/docs/runbooks/";

net::Response redirect_to(const net::Request& request, std::string_view path) {
  net::Response response;
  response.status = 303;
  response.headers = {{"Location", relative_link(request, path)},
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
  const bool has_hash_in_name = file.path.starts_with(kAssets);
  net::Response response;
  response.content_type = file.content_type;
  response.headers = {
      {"ETag", std::string(file.etag)},
      {"Cache-Control", has_hash_in_name ? "public, max-age=31536000, immutable" : "no-cache"},
      {"Vary", has_hash_in_name ? "Accept-Encoding" : "Accept, Accept-Encoding"}};
  const auto known = request.header("if-none-match");
  if (known && matches_etag(*known, file.etag)) {
    response.status = 304;
  } else if (is_page) {
    response.body = with_relative_assets(request, snapshot::gunzip(file.gzip));
  } else if (takes_gzip(request)) {
    response.headers.push_back({"Content-Encoding", "gzip"});
    response.body = file.gzip;
  } else {
    response.body = snapshot::gunzip(file.gzip);
  }
  return response;
}

net::Response refused(const net::Request& request, int status, std::string_view why) {
  auto response = net::problem(status, net::reason_phrase(status), why, request.path);
  if (status == 405) response.headers.push_back({"Allow", "GET, HEAD"});
  return response;
}

const DashboardFile* find_manual_file(std::string_view path) {
  const auto files = manual_files();
  const auto found = std::ranges::find(files, path, &DashboardFile::path);
  return found == files.end() ? nullptr : &*found;
}

// ".md" is optional.
const alert::Runbook* find_runbook_at(std::string_view path) {
  if (!path.starts_with(kRunbooks)) return nullptr;
  if (path.ends_with(".md")) path.remove_suffix(3);
  return alert::find_runbook(path.substr(kRunbooks.size()));
}

// The table of contents of a folder. Empty: `path` is not a folder that has one.
std::string contents_of_folder(std::string path) {
  if (!path.ends_with('/')) path += '/';
  if (path == kManual) path += "guide/";
  path += "README.md";
  return find_manual_file(path) != nullptr || find_runbook_at(path) != nullptr ? path : "";
}

net::Response generic_runbook(const alert::Runbook& runbook) {
  net::Response response;
  response.content_type = "text/plain; charset=utf-8";
  response.headers = {{"Cache-Control", "no-store"}, {"Vary", "Accept"}};
  response.body = alert::runbook_for(runbook, distribution::unknown());
  return response;
}

std::optional<net::Response> manual_response(const net::Request& request) {
  if (const auto contents = contents_of_folder(request.path); !contents.empty())
    return redirect_to(request, contents);
  const auto* file = find_manual_file(request.path);
  if (file == nullptr) file = find_manual_file(request.path + ".md");
  const auto* const runbook = find_runbook_at(request.path);
  const bool is_picture = file != nullptr && !file->path.ends_with(".md");
  if (accepts_html(request) && !is_picture) {
    auto page = file_response(request, dashboard_files().front());
    // The page then leads to the table of contents.
    if (file == nullptr && runbook == nullptr && page.status == 200) page.status = 404;
    return page;
  }
  if (file != nullptr) return file_response(request, *file);
  // A standby has this text even if the active monitor does not respond.
  if (runbook != nullptr && request.parameter("generic")) return generic_runbook(*runbook);
  if (request.path.starts_with(kRunbooks)) return std::nullopt;
  return refused(request, 404, "the manual has no such page; /docs/ lists its pages");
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
  if (request.path == "/" && reads && accepts_html(request)) return redirect_to(request, kPage);
  if (reads && (request.path == "/docs" || request.path.starts_with(kManual)))
    return manual_response(request);
  if (request.path != "/ui" && !request.path.starts_with(kPage)) return std::nullopt;
  if (!reads) return refused(request, 405, "the dashboard supports GET and HEAD");
  if (request.path == "/ui") return redirect_to(request, kPage);
  const auto files = dashboard_files();
  if (!request.path.starts_with(kAssets)) return file_response(request, files.front());
  const auto found = std::ranges::find(files, request.path, &DashboardFile::path);
  if (found != files.end()) return file_response(request, *found);
  return refused(request, 404, "this file belongs to a different version: reload the page");
}

}  // namespace etcdmon::api
