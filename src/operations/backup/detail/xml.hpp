// backup/detail/xml.hpp: reads the short XML answers of S3 and STS.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace etcdmon::backup::detail {

/// The XML inside all elements <name>…</name>.
std::vector<std::string> elements_of(std::string_view xml, std::string_view name);
/// The text of the first one, with references such as &amp; resolved; empty: there is none.
std::string element_of(std::string_view xml, std::string_view name);

/// A page of the answer to ListObjectsV2.
struct ObjectList {
  std::map<std::string, std::uint64_t> sizes{};  ///< by key
  std::map<std::string, std::string> etags{};    ///< by key, if the service lists them
  std::set<std::string> folders{};               ///< each ends with the delimiter
  std::string next_token{};                      ///< empty: this is the last page
};
/// Errors: kUnavailable: it is not a complete page. A missing object or a wrong size would make a
/// backup look lost or damaged.
Result<ObjectList> parse_object_list(std::string_view xml);

}  // namespace etcdmon::backup::detail
