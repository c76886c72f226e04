// api/alerts/silences.hpp: /api/v1/silences: list, create and end silences.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <tl/expected.hpp>

#include "alert/routing/silence.hpp"
#include "api/alerts/alerting.hpp"
#include "api/alerts/rules.hpp"
#include "api/http/http_router.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "interfaces/view_source.hpp"

namespace etcdmon::api {

/// "pending", "active" or "expired".
std::string_view state_of(const alert::Silence& silence, WallTime now);

/// A silence needs the permission on all clusters that it can mute. Its author is the authenticated
/// caller.
///
/// Threads:  the loop only.
/// Lifetime: outlives the router that it was added to; so do the references.
class Silences {
 public:
  Silences(AlertService& service, const RuleSource& rules, const interfaces::ViewSource& views,
           const Clock& clock)
      : service_(service), rules_(rules), views_(views), clock_(clock) {}

  void add_to(HttpRouter& router);

  /// Those that the caller may see.
  std::vector<alert::Silence> visible_to(const Caller& caller) const;

  /// A change that is saved, or the response that refuses it.
  using Change = tl::expected<alert::Silence, net::Response>;
  /// Creates a silence, or replaces the one with its id.
  Task<Change> put(const net::Request& request, const Caller& caller, alert::Silence silence);
  Task<Change> expire(const net::Request& request, const Caller& caller, std::string id);

 private:
  Task<net::Response> list(const net::Request& request, const Caller& caller) const;
  Task<net::Response> create(const net::Request& request, const Caller& caller);
  /// The answer to `?dry_run=true`.
  Task<net::Response> show_effect(const net::Request& request, const Caller& caller,
                                  alert::Silence silence) const;
  Task<net::Response> end(const net::Request& request, const Caller& caller, std::string id);
  /// 403, unless the caller may mute all that the silence can mute.
  std::optional<net::Response> refuse(const net::Request& request, const Caller& caller,
                                      const alert::Silence& silence) const;
  /// The same for an existing silence; 404 if the caller knows none with this id.
  std::optional<net::Response> refuse_change(const net::Request& request, const Caller& caller,
                                             std::string_view id) const;
  /// What the silence names and does not exist: a mistyped name mutes nothing.
  std::vector<std::string> warnings_of(const alert::Silence& silence, const Caller& caller) const;

  void write_what_it_mutes(JsonWriter& out, const alert::Silence& silence) const;

  AlertService& service_;
  const RuleSource& rules_;
  const interfaces::ViewSource& views_;
  const Clock& clock_;
};

}  // namespace etcdmon::api
