// api/alertmanager/alertmanager_api.hpp: /api/v2: Alertmanager's API, for amtool and Grafana.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "alert/routing/alert_routing.hpp"
#include "api/alertmanager/requests.hpp"
#include "api/alerts/alerting.hpp"
#include "api/alerts/silences.hpp"
#include "api/http/http_router.hpp"
#include "api/http/public_url.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "interfaces/view_source.hpp"
#include "model/alert.hpp"

namespace etcdmon::api::alertmanager {

struct ListedAlert {
  model::AlertPtr alert;
  alert::AlertRouting routing;  ///< with at least one target
  WallTime updated_at;
};

/// Lists the firing alerts and channels of the monitor, and changes its silences, with the same
/// permissions as /api/v1.
///
/// Threads:  the loop only.
/// Lifetime: outlives the router that it was added to; so do the references.
class AlertmanagerApi {
 public:
  AlertmanagerApi(AlertService& service, Silences& silences, const interfaces::ViewSource& views,
                  const Clock& clock, PublicUrl url)
      : service_(service),
        silences_(silences),
        views_(views),
        clock_(clock),
        url_(std::move(url)) {}

  void add_to(HttpRouter& router);

 private:
  Task<net::Response> list_alerts(const net::Request& request, const Caller& caller) const;
  Task<net::Response> list_groups(const net::Request& request, const Caller& caller) const;
  Task<net::Response> list_silences(const net::Request& request, const Caller& caller) const;
  Task<net::Response> save_silence(const net::Request& request, const Caller& caller);
  net::Response show_silence(const net::Request& request, const Caller& caller,
                             std::string_view id) const;
  Task<net::Response> end_silence(const net::Request& request, const Caller& caller,
                                  std::string id);
  net::Response receivers() const;

  /// The firing alerts that the caller may see and the query selects.
  Task<std::vector<ListedAlert>> select(AlertQuery query, const Caller& caller) const;

  AlertService& service_;
  Silences& silences_;
  const interfaces::ViewSource& views_;
  const Clock& clock_;
  PublicUrl url_;
};

/// Clients of Alertmanager read errors as a JSON string, not as a problem document.
Task<net::Response> with_text_errors(Task<net::Response> answer);

}  // namespace etcdmon::api::alertmanager
