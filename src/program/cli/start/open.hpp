// cli/start/open.hpp: the link that `open` prints.
#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon::cli {

/// A page of the dashboard, as a browser reaches it.
struct DashboardPage {
  std::string root;  ///< "https://example.org/etcd", without a slash at the end
  std::string path;  ///< "/ui/alerts?tab=rules"

  std::string login_link(std::string_view code) const;
};

/// Errors: kInvalidArgument: it is not an HTTP URL.
Result<DashboardPage> parse_dashboard_page(std::string_view url);

}  // namespace etcdmon::cli
