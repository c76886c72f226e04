#include "backup/detail/xml.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::backup::detail {
namespace {

TEST(XmlText, HasItsReferencesResolved) {
  const struct {
    std::string xml;
    const char* text;
  } table[] = {{"a&amp;b&lt;&gt;&quot;&apos;", "a&b<>\"'"},
               {"&#43;&#x2B;", "++"},
               {"&amp;lt;", "&lt;"},
               {"&unknown; & &#0; &#; &#x110000; &amp", "&unknown; & &#0; &#; &#x110000; &amp"}};
  for (const auto& [xml, text] : table)
    EXPECT_EQ(element_of("<Key>" + xml + "</Key>", "Key"), text);
}

TEST(ObjectListPage, HasSizesAndTheNextToken) {
  const auto list = parse_object_list(
      "<ListBucketResult xmlns=\"x\"><IsTruncated>true</IsTruncated><Contents><Key>a&amp;amp;</Key>"
      "<Size>7</Size></Contents><NextContinuationToken>1+&#47;</NextContinuationToken>"
      "</ListBucketResult>");
  ASSERT_TRUE(list);
  EXPECT_THAT(list->sizes, testing::ElementsAre(testing::Pair("a&amp;", 7U)));
  EXPECT_EQ(list->next_token, "1+/");
}

TEST(ObjectListPage, IsRejectedUnlessItIsComplete) {
  for (const auto* xml : {
           "",
           "<html>Log in</html>",
           "<ListBucketResult><Contents><Key>a</Key><Size>7</Size></Contents><Cont",
           "<ListBucketResult><Contents><Key>a</Key></Contents></ListBucketResult>",
           "<ListBucketResult><Contents><Key>a</Key><Size>-1</Size></Contents></ListBucketResult>",
           "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>",
       }) {
    EXPECT_FALSE(parse_object_list(xml)) << xml;
  }
}

}  // namespace
}  // namespace etcdmon::backup::detail
