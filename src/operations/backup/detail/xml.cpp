#include "backup/detail/xml.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/integer_text.hpp"

namespace etcdmon::backup::detail {

namespace {

// `name` is what stands between & and ;. Services write characters beyond ASCII as UTF-8.
std::optional<char> referenced_character(std::string_view name) {
  using Entity = std::pair<std::string_view, char>;
  constexpr std::array kEntities{Entity{"amp", '&'}, Entity{"lt", '<'}, Entity{"gt", '>'},
                                 Entity{"quot", '"'}, Entity{"apos", '\''}};
  const auto* const entity = std::ranges::find(kEntities, name, &Entity::first);
  if (entity != kEntities.end()) return entity->second;
  if (!name.starts_with('#')) return std::nullopt;
  const auto code = name.starts_with("#x") ? parse_integer<std::uint64_t>(name.substr(2), 16)
                                           : parse_integer<std::uint64_t>(name.substr(1));
  if (!code || *code == 0 || *code > 0x7F) return std::nullopt;
  return static_cast<char>(*code);
}

std::string resolve_references(std::string_view xml) {
  constexpr std::size_t kLongestReference = 10;
  std::string text;
  while (!xml.empty()) {
    const auto end =
        xml.front() == '&' ? xml.substr(0, kLongestReference).find(';') : std::string_view::npos;
    const auto character =
        end == std::string_view::npos ? std::nullopt : referenced_character(xml.substr(1, end - 1));
    text += character.value_or(xml.front());
    xml.remove_prefix(character ? end + 1 : 1);
  }
  return text;
}

}  // namespace

std::vector<std::string> elements_of(std::string_view xml, std::string_view name) {
  const auto open = fmt::format("<{}>", name);
  const auto close = fmt::format("</{}>", name);
  std::vector<std::string> texts;
  for (auto at = xml.find(open); at != std::string_view::npos; at = xml.find(open, at)) {
    at += open.size();
    const auto end = xml.find(close, at);
    if (end == std::string_view::npos) break;
    texts.emplace_back(xml.substr(at, end - at));
  }
  return texts;
}

std::string element_of(std::string_view xml, std::string_view name) {
  const auto texts = elements_of(xml, name);
  return texts.empty() ? std::string() : resolve_references(texts.front());
}

Result<ObjectList> parse_object_list(std::string_view xml) {
  const Error invalid{ErrorCode::kUnavailable,
                      "the response is not a complete list of objects; check `backup.s3.endpoint`"};
  if (xml.find("</ListBucketResult>") == std::string_view::npos) return invalid;
  ObjectList list{.next_token = element_of(xml, "NextContinuationToken")};
  if (list.next_token.empty() && element_of(xml, "IsTruncated") == "true") return invalid;
  for (const auto& object : elements_of(xml, "Contents")) {
    const auto size = parse_integer<std::uint64_t>(element_of(object, "Size"));
    if (!size) return invalid;
    const auto key = element_of(object, "Key");
    list.sizes[key] = *size;
    if (auto etag = element_of(object, "ETag"); !etag.empty()) list.etags[key] = std::move(etag);
  }
  for (const auto& folder : elements_of(xml, "CommonPrefixes"))
    list.folders.insert(element_of(folder, "Prefix"));
  return list;
}

}  // namespace etcdmon::backup::detail
