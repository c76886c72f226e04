// api/http/http_router.hpp: finds the handler for a request's method and path, and checks its
// access.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <unordered_map>
#include <utility>
#include <vector>

#include "api/access/access.hpp"
#include "api/http/caller.hpp"
#include "api/http/cluster_parameter.hpp"
#include "async/task.hpp"
#include "interfaces/view_source.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api {

/// The values of the `{name}` segments of a route's pattern.
class PathParameters {
 public:
  /// Empty for a name that the pattern does not have.
  std::string_view operator[](std::string_view name) const;
  void set(std::string name, std::string value);

 private:
  std::vector<std::pair<std::string, std::string>> values_;
};

/// The cluster of choose_cluster(). A handler with this parameter runs only if there is one.
struct RequestedCluster {
  std::string name;
};

/// A task that is already complete.
Task<net::Response> answered(net::Response response);

/// Routes are exact paths, or patterns in which `{name}` stands for one segment; exact paths take
/// precedence. HEAD uses the handler of GET. Responds 404 for an unknown path, 405 with `Allow` for
/// a known path with another method, and 403 if the caller lacks the permission that the route
/// requires: no handler runs without it.
///
/// Threads:  the loop only.
/// Lifetime: `views` outlives it.
class HttpRouter {
  struct Path;

 public:
  /// The request, parameters and caller live until the returned task ends.
  using Handler =
      std::function<Task<net::Response>(const net::Request&, const PathParameters&, const Caller&)>;

  /// What a route that is no GET changes.
  enum class Changes : std::uint8_t {
    kState,         ///< what must survive a restart: AccessControl responds after it is saved
    kNothingSaved,  ///< only what ends with the process: logins, benchmarks
  };

  struct Route {
    std::string method;
    std::string pattern;
    Access access;
    std::string about;  ///< one line for the index page and the OpenAPI document
    Changes changes = Changes::kState;
    bool has_dry_run = false;  ///< with `?dry_run=true`, the handler changes nothing
  };

  /// What a request leads to; valid until a route is added.
  struct Match {
    const Route* route = nullptr;  ///< null: answer() responds 404 or 405
    const Handler* handler = nullptr;
    const Path* path = nullptr;
    PathParameters parameters{};
  };

  explicit HttpRouter(const interfaces::ViewSource& views) : views_(views) {}

  /// Serves the route with a function that returns a response, or a task for one. The type of each
  /// parameter selects its argument: the request, the caller, the PathParameters, the
  /// RequestedCluster, or (a string) the segment `{id}`.
  void add(Route route, auto function) {
    add_handler(std::move(route), handler_for(std::function(std::move(function))));
  }
  /// The same for a method.
  template <class Endpoints, class Answer, class... Parameters>
  void add(Route route, Endpoints* endpoints, Answer (Endpoints::*method)(Parameters...)) {
    add(std::move(route), std::function<Answer(Parameters...)>(std::bind_front(method, endpoints)));
  }
  template <class Endpoints, class Answer, class... Parameters>
  void add(Route route, Endpoints* endpoints, Answer (Endpoints::*method)(Parameters...) const) {
    add(std::move(route), std::function<Answer(Parameters...)>(std::bind_front(method, endpoints)));
  }

  Match match(const net::Request& request) const;
  /// Whether answer() would run a handler. `match` is that of the request.
  bool permits(const Match& match, const net::Request& request, const Caller& caller) const {
    return match.route != nullptr &&
           !missing_permission(match.route->access, request, caller, views_.clusters());
  }
  /// `match` is that of the request.
  Task<net::Response> answer(Match match, const net::Request& request, const Caller& caller) const;
  /// match() and answer().
  Task<net::Response> dispatch(const net::Request& request, const Caller& caller) const {
    return answer(match(request), request, caller);
  }

  const std::vector<Route>& routes() const { return routes_; }

 private:
  struct Method {
    std::string name;
    std::size_t route;  ///< in routes_
    Handler handler;
  };
  struct Path {
    std::vector<std::string> segments;  ///< of a pattern
    std::vector<Method> methods;        ///< in the order added
  };
  struct Hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const {
      return std::hash<std::string_view>{}(text);
    }
  };

  using Arguments = std::tuple<const net::Request&, const PathParameters&, const Caller&,
                               const RequestedCluster&>;

  template <class Parameter>
  static Parameter argument(const Arguments& all) {
    using Type = std::remove_cvref_t<Parameter>;
    if constexpr (std::is_convertible_v<Type, std::string_view>)
      return Type(std::get<const PathParameters&>(all)["id"]);
    else
      return std::get<const Type&>(all);
  }
  template <class Answer, class... Parameters>
  Handler handler_for(std::function<Answer(Parameters...)> function) const {
    static_assert(std::is_same_v<Answer, net::Response> ||
                      !(std::is_same_v<Parameters, const RequestedCluster&> || ...),
                  "a task outlives the cluster, so it must take it by value");
    return [function = std::move(function), views = &views_](
               const net::Request& request, const PathParameters& path, const Caller& caller) {
      RequestedCluster cluster;
      if ((std::is_same_v<std::remove_cvref_t<Parameters>, RequestedCluster> || ...)) {
        if (auto refused = choose_cluster(request, *views, caller, cluster.name))
          return answered(*std::move(refused));
      }
      [[maybe_unused]] const Arguments all{request, path, caller, cluster};
      if constexpr (std::is_same_v<Answer, net::Response>)
        return answered(function(argument<Parameters>(all)...));
      else
        return function(argument<Parameters>(all)...);
    };
  }

  void add_handler(Route route, Handler handler);
  const Path* find_path(const net::Request& request, PathParameters& parameters) const;
  static net::Response method_not_allowed(const Path& path, const net::Request& request);
  static Task<net::Response> with_parameters(const Handler& handler, const net::Request& request,
                                             PathParameters parameters, const Caller& caller);

  const interfaces::ViewSource& views_;
  std::vector<Route> routes_;
  std::unordered_map<std::string, Path, Hash, std::equal_to<>> exact_;
  std::vector<std::pair<std::string, Path>> patterns_;
};

}  // namespace etcdmon::api
