#include "notify/email/mail_document.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::notify {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(MailDocument, HasATextAndAPageAndCannotInjectHeaders) {
  EmailOptions options;
  options.smtp_server = "mail.example.com";
  options.smtp_port = 465;
  options.from = "mon@example.com";
  const MailDocument document{.id = "report-1",
                              .subject = "Report for a\r\nBcc: x@y.z",
                              .text = "text",
                              .html = "<p>page</p>"};
  const auto mail = to_mail(options, {"Ann <ann@example.com>"}, document, WallTime{});
  EXPECT_EQ(mail.security, net::SmtpSecurity::kImplicit);
  EXPECT_THAT(mail.to, testing::ElementsAre("ann@example.com"));
  EXPECT_THAT(mail.message, HasSubstr("To: \"Ann\" <ann@example.com>\r\n"));
  EXPECT_THAT(mail.message, HasSubstr("Message-ID: <report-1@etcd-monitor>\r\n"));
  EXPECT_THAT(mail.message, HasSubstr("text/html; charset=UTF-8"));
  EXPECT_THAT(mail.message, Not(HasSubstr("\r\nBcc:")));
}

}  // namespace
}  // namespace etcdmon::notify
