// Answers of S3 and STS come from any service: no input may crash their readers, and any key that
// is escaped for XML is read back unchanged.
#include <cstdint>
#include <string>
#include <string_view>

#include "backup/bucket_client.hpp"
#include "backup/credential_request.hpp"
#include "backup/detail/xml.hpp"  // lint: allow(detail): the parser under test
#include "base/assert.hpp"

namespace {

std::string escaped(std::string_view text) {
  std::string xml;
  for (const char c : text) {
    if (c == '&')
      xml += "&amp;";
    else if (c == '<')
      xml += "&#x3C;";
    else
      xml += c;
  }
  return xml;
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace etcdmon;
  const std::string text(reinterpret_cast<const char*>(data), size);
  (void)backup::detail::parse_object_list(text);
  (void)backup::parse_role_credentials(text);
  ETCDMON_ASSERT(!backup::refusal_of({.status = 400, .body = text}).message.empty());
  for (const auto& upload : backup::detail::elements_of(text, "Upload"))
    ETCDMON_ASSERT(backup::detail::element_of(upload, "UploadId").size() <= upload.size());

  const auto list =
      backup::detail::parse_object_list("<ListBucketResult><Contents><Key>" + escaped(text) +
                                        "</Key><Size>7</Size></Contents></ListBucketResult>");
  ETCDMON_ASSERT(list && list->next_token.empty() && list->sizes.size() == 1);
  ETCDMON_ASSERT(list->sizes.contains(text));
  return 0;
}
