#include "notify/secret_mask.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "notify/exec/exec.hpp"
#include "notify/webhook/webhook.hpp"

namespace etcdmon::notify {
namespace {

TEST(SecretMask, HidesTheArgumentsOfAProgram) {
  const struct {
    std::vector<std::string> arguments;
    std::string output;
    std::string shown;
  } table[] = {
      {{"--token=abc"}, "unrecognized arguments: --token=abc", "unrecognized arguments: <secret>"},
      {{"--token=abc"}, "abc has expired; see abcd", "<secret> has expired; see abcd"},
      {{"--token", "abc"}, "unknown option --token abc", "unknown option --token <secret>"},
      {{"-pabc"}, "['-pabc']", "['<secret>']"},
      {{"--retries", "1"}, "no printer", "no printer"},
      {{"https://ann:pw@pager/k3y"},
       "https://ann:pw@pager/k3y: pager denies pw and k3y",
       "<secret>: pager denies <secret> and <secret>"},
      {{"-c", "page -H 'Key: abc'"}, "invalid key abc", "invalid key <secret>"},
      {{"a+b"}, "GET /?key=a%2Bb", "GET /?key=<secret>"},
      {{"abcdefgh", "efghijkl"}, "xabcdefghijklx", "x<secret>x"},
      {{"--retry", "1", "--max-time", "127"},
       "no route to 127.0.0.1 after 1 ms",
       "no route to 127.0.0.1 after 1 ms"},
      {{"-u", "ann:pw"}, "sent YW5uOnB3 to Elephant", "sent <secret> to Elephant"},
      {{"--user=anna", "--password=pw"}, "sent YW5uYTpwdw==.", "sent <secret>."},
      {{"--netrc"},
       "> Authorization: Basic Ym9iOnB3\r\n< HTTP/1.1 401",
       "> Authorization: <secret> < HTTP/1.1 401"},
      {{"--fail"},
       "% Total" + std::string(200, '-') + "\r  0     0\ncurl: (7) Failed to connect\n",
       "0 0 curl: (7) Failed to connect"},
      {{"a-long-token-at-the-limit"},
       "a-long-token-at-the-limit" + std::string(190, '.'),
       "<secret>" + std::string(190, '.')},
      {{"a-long-token-at-the-limit"},
       std::string(190, '.') + "a-long-token-at-the-limit",
       std::string(190, '.') + "<secret>"}};
  for (const auto& [arguments, output, shown] : table) {
    ExecOptions options;
    options.command = {Secret("/usr/bin/notifier")};
    for (const auto& argument : arguments) options.command.emplace_back(argument);
    const auto outcome =
        SecretMask(options).apply({.why = "/usr/bin/notifier: exit code 1", .answer = output});
    EXPECT_EQ(outcome.why, "/usr/bin/notifier: exit code 1: " + shown);
    EXPECT_EQ(outcome.answer, "");
  }
}

TEST(SecretMask, HidesWhatAServiceSendsBack) {
  WebhookOptions options;
  options.url = Secret("https://hooks.example.com/in/short?key=word");
  options.headers = {Secret("X-Key: Bearer tiny")};
  options.body = Secret(R"({"token": "inbody"})");
  options.username = "ann";
  options.password = Secret("pw");
  const SecretMask mask(options);
  for (const std::string secret : {"short", "word", "tiny", "inbody", "pw", "YW5uOnB3"}) {
    EXPECT_EQ(mask.apply({.why = "HTTP 400", .answer = "got \"" + secret + "\""}).why,
              "HTTP 400: got \"<secret>\"");
  }
  const std::string own = "POST https://hooks.example.com: connection refused";
  EXPECT_EQ(mask.apply({.why = own}).why, own);
}

TEST(SecretMask, QuotesTheAnswerInOneShortLine) {
  const auto outcome =
      SecretMask(WebhookOptions())
          .apply(outcome_of_reply(
              {.status = 400, .body = " no\nsuch\x1b[31m channel\r\n" + std::string(900, 'x')},
              {}));
  EXPECT_THAT(outcome.why, testing::StartsWith("HTTP 400: no such [31m channel"));
  EXPECT_LT(outcome.why.size(), 230U);
}

}  // namespace
}  // namespace etcdmon::notify
