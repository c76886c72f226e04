#include "api/alerts/dead_letters.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/answer.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;

struct FakeDeadLetterService final : DeadLetterService {
  Task<Result<std::vector<store::DeadLetter>>> dead_letters(std::size_t limit) override {
    asked = limit;
    std::vector<store::DeadLetter> letters;
    for (int i = 7; i > 4; --i) {
      if (i != gone) letters.push_back(letter_of(i));
    }
    if (letters.size() > limit) letters.resize(limit);
    co_return letters;
  }
  // Newer letters have higher numbers.
  static store::DeadLetter letter_of(int number) {
    store::DeadLetter letter{.id = fmt::format("spool-{}", number),
                             .attempts = 2,
                             .died_at = WallTime(1'760'000'000s + number * 1s)};
    letter.why = "HTTP 404";
    letter.notification.channel = "slack";
    letter.notification.dedup_key = "0a";
    auto& alert = letter.notification.alerts.emplace_back();
    alert.rule = "QuorumLost";
    alert.severity = model::Severity::kCritical;
    return letter;
  }
  Task<Result<void>> retry_dead_letter(std::string id) override { return note("retry " + id, id); }
  Task<Result<void>> drop_dead_letter(std::string id) override { return note("drop " + id, id); }

  Task<Result<void>> note(std::string what, std::string id) {
    if (id != "spool-7") co_return Error{ErrorCode::kNotFound, "no such dead letter"};
    done.push_back(std::move(what));
    co_return Result<void>{};
  }

  std::size_t asked = 0;
  int gone = 0;  ///< number of a letter that was deleted meanwhile
  std::vector<std::string> done;
};

struct DeadLettersTest : testing::Test {
  DeadLettersTest() { letters.add_to(router); }

  net::Response ask(std::string method, const std::string& target) {
    return test::answer_of(
        router.dispatch(test::request_to(std::move(method), target), Caller::unrestricted()));
  }

  FakeDeadLetterService service;
  DeadLetters letters{service};
  test::FakeViews views;
  HttpRouter router{views};
};

constexpr const char* kPath = "/api/v1/alerts/dead-letters";

TEST_F(DeadLettersTest, ListsLetters) {
  const auto answer = ask("GET", std::string(kPath) + "?limit=5");
  ASSERT_EQ(answer.status, 200) << answer.body;
  EXPECT_EQ(service.asked, 6U);
  const auto letter = json::parse(answer.body)["dead_letters"][0];
  EXPECT_EQ(letter["id"], "spool-7");
  EXPECT_EQ(letter["channel"], "slack");
  EXPECT_EQ(letter["why"], "HTTP 404");
  EXPECT_EQ(letter["attempts"], 2);
  EXPECT_EQ(letter["severity"], "critical");
  EXPECT_EQ(letter["alerts"][0]["rule"], "QuorumLost");
  EXPECT_EQ(ask("GET", std::string(kPath) + "?limit=0").status, 400);
}

TEST_F(DeadLettersTest, PagesStayCompleteIfALetterIsDeleted) {
  const auto page = [this](const std::string& cursor) {
    return json::parse(ask("GET", std::string(kPath) + "?limit=1&cursor=" + cursor).body);
  };
  const auto first = page("");
  EXPECT_EQ(first["dead_letters"][0]["id"], "spool-7");
  const auto second = page(first["next_cursor"]);
  EXPECT_EQ(second["dead_letters"][0]["id"], "spool-6");
  service.gone = 6;
  const auto third = page(second["next_cursor"]);
  EXPECT_EQ(third["dead_letters"][0]["id"], "spool-5");
  EXPECT_EQ(third["next_cursor"], nullptr);
  EXPECT_EQ(ask("GET", std::string(kPath) + "?cursor=7").status, 400);
}

TEST_F(DeadLettersTest, RetriesAndDeletesLetters) {
  const auto one = std::string(kPath) + "/spool-7";
  EXPECT_EQ(ask("POST", one + "/retry").status, 200);
  EXPECT_EQ(ask("DELETE", one).status, 200);
  EXPECT_THAT(service.done, testing::ElementsAre("retry spool-7", "drop spool-7"));
  EXPECT_EQ(ask("DELETE", std::string(kPath) + "/spool-8").status, 404);
}

}  // namespace
}  // namespace etcdmon::api
