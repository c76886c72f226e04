#include "api/http/http_router.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include <fmt/format.h>

#include "api/http/parameters.hpp"

namespace etcdmon::api {

namespace {

std::vector<std::string> split(std::string_view path) {
  std::vector<std::string> segments;
  while (!path.empty()) {
    path.remove_prefix(1);  // "/"
    const auto end = std::min(path.find('/'), path.size());
    segments.emplace_back(path.substr(0, end));
    path.remove_prefix(end);
  }
  return segments;
}

bool is_parameter(std::string_view segment) {
  return segment.size() > 2 && segment.front() == '{' && segment.back() == '}';
}

std::optional<PathParameters> match_pattern(const std::vector<std::string>& pattern,
                                            const std::vector<std::string>& path) {
  if (pattern.size() != path.size()) return std::nullopt;
  PathParameters parameters;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (is_parameter(pattern[i])) {
      if (path[i].empty()) return std::nullopt;
      parameters.set(pattern[i].substr(1, pattern[i].size() - 2), path[i]);
    } else if (pattern[i] != path[i]) {
      return std::nullopt;
    }
  }
  return parameters;
}

net::Response not_found(const net::Request& request) {
  return net::problem(404, net::reason_phrase(404),
                      fmt::format("no route {}; / lists all routes", request.path), request.path);
}

net::Response refuse_permission(const net::Request& request, const Caller& caller,
                                const Access& access, auth::Action missing) {
  const auto why = caller.why_read_only();
  if (why.empty() || missing == auth::Action::kRead)
    return forbidden(request, missing,
                     access.scope == Access::Scope::kMonitor ? "on all clusters" : "");
  auto response = net::problem(403, "Read-only access", why, request.path);
  response.headers.push_back({"Cache-Control", "no-store"});
  return response;
}

// Handlers read the first value only, except of lists: Prometheus may be set to send several
// `collect[]`, and clients of Alertmanager send several `filter`.
std::optional<net::Response> refuse_second_values(const net::Request& request) {
  std::map<std::string_view, std::string_view> values;
  for (const auto& [name, value] : request.query) {
    if (name.ends_with("[]") || name == "filter") continue;
    if (values.emplace(name, value).first->second == value) continue;
    return net::problem(
        400, net::reason_phrase(400),
        fmt::format("{} is set more than once: use one value, or a comma-separated list", name),
        request.path);
  }
  return std::nullopt;
}

}  // namespace

std::string_view PathParameters::operator[](std::string_view name) const {
  for (const auto& [known, value] : values_) {
    if (known == name) return value;
  }
  return {};
}

void PathParameters::set(std::string name, std::string value) {
  values_.emplace_back(std::move(name), std::move(value));
}

void HttpRouter::add_handler(Route route, Handler handler) {
  Path* path = nullptr;
  if (route.pattern.find('{') == std::string::npos) {
    path = &exact_[route.pattern];
  } else {
    auto found = std::ranges::find(patterns_, route.pattern, &std::pair<std::string, Path>::first);
    if (found == patterns_.end()) {
      found = patterns_.insert(found, {route.pattern, Path{split(route.pattern), {}}});
    }
    path = &found->second;
  }
  path->methods.push_back({route.method, routes_.size(), std::move(handler)});
  routes_.push_back(std::move(route));
}

net::Response HttpRouter::method_not_allowed(const Path& path, const net::Request& request) {
  std::string allow;
  for (const auto& method : path.methods) {
    if (!allow.empty()) allow += ", ";
    allow += method.name == "GET" ? "GET, HEAD" : method.name;
  }
  auto response = net::problem(405, net::reason_phrase(405),
                               fmt::format("{} supports {}", request.path, allow), request.path);
  response.headers.push_back({"Allow", std::move(allow)});
  return response;
}

Task<net::Response> HttpRouter::with_parameters(const Handler& handler, const net::Request& request,
                                                PathParameters parameters, const Caller& caller) {
  co_return co_await handler(request, parameters, caller);
}

const HttpRouter::Path* HttpRouter::find_path(const net::Request& request,
                                              PathParameters& parameters) const {
  if (const auto found = exact_.find(request.path); found != exact_.end()) return &found->second;
  if (patterns_.empty() || !request.path.starts_with('/')) return nullptr;
  const auto segments = split(request.path);
  for (const auto& [pattern, path] : patterns_) {
    auto found = match_pattern(path.segments, segments);
    if (!found) continue;
    parameters = *std::move(found);
    return &path;
  }
  return nullptr;
}

HttpRouter::Match HttpRouter::match(const net::Request& request) const {
  Match match;
  match.path = find_path(request, match.parameters);
  if (match.path == nullptr) return match;
  std::string_view method = request.method;
  if (method == "HEAD") method = "GET";
  const auto found = std::ranges::find(match.path->methods, method, &Method::name);
  if (found == match.path->methods.end()) return match;
  match.route = &routes_[found->route];
  match.handler = &found->handler;
  return match;
}

Task<net::Response> HttpRouter::answer(Match match, const net::Request& request,
                                       const Caller& caller) const {
  static const PathParameters kNone;
  if (match.path == nullptr) return answered(not_found(request));
  if (match.route == nullptr) return answered(method_not_allowed(*match.path, request));
  const auto& access = match.route->access;
  if (const auto missing = missing_permission(access, request, caller, views_.clusters()))
    return answered(refuse_permission(request, caller, access, *missing));
  if (auto refused = refuse_second_values(request)) return answered(*std::move(refused));
  if (const auto known = described_parameters(match.route->method, match.route->pattern)) {
    if (auto refused = refuse_mistyped_parameters(request, *known))
      return answered(*std::move(refused));
  }
  if (match.path->segments.empty()) return (*match.handler)(request, kNone, caller);
  return with_parameters(*match.handler, request, std::move(match.parameters), caller);
}

Task<net::Response> answered(net::Response response) {
  co_return response;
}

}  // namespace etcdmon::api
