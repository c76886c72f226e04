// api/alertmanager/requests.hpp: parses the requests of Alertmanager's API v2.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "alert/routing/alert_routing.hpp"
#include "alert/routing/silence.hpp"
#include "base/result.hpp"
#include "net/http_server_message.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::api::alertmanager {

/// Which alerts a client asks for.
struct AlertQuery {
  std::vector<promql::LabelMatcher> filter{};
  std::optional<promql::LabelMatcher> receiver{};  ///< a pattern for the label "receiver"
  bool active = true;                              ///< also alerts that nothing suppresses
  bool silenced = true;
  bool inhibited = true;
  bool muted = true;  ///< also groups that are muted by a mute time

  /// Errors: kInvalidArgument.
  static Result<AlertQuery> read(const net::Request& request);

  bool selects(const promql::Labels& labels, const alert::AlertRouting& routing) const;
  bool selects_receiver(std::string_view name) const;
};

/// The parameters `filter`, each a matcher. Errors: kInvalidArgument.
Result<std::vector<promql::LabelMatcher>> read_filter(const net::Request& request);

/// Which silences a client asks for.
struct SilenceQuery {
  std::vector<promql::LabelMatcher> filter{};
  std::vector<std::string_view> states{};

  /// Errors: kInvalidArgument.
  static Result<SilenceQuery> read(const net::Request& request);

  /// The silence itself has the matchers of the filter.
  bool selects(const alert::Silence& silence, std::string_view state) const;
};

/// The body of POST /api/v2/silences. Its id is empty for a new silence. Errors: kInvalidArgument.
Result<alert::Silence> read_silence(const net::Request& request);

}  // namespace etcdmon::api::alertmanager
