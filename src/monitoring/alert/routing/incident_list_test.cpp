#include "alert/routing/incident_list.hpp"

#include <gtest/gtest.h>

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kListBegan{1'760'000'000s};

IncidentRecord listed_incident(std::string id, std::optional<WallTime> ended_at = {}) {
  return {.incident = {.id = std::move(id), .started_at = kListBegan, .ended_at = ended_at}};
}

TEST(IncidentList, ForgetsTheOldestThatHaveEnded) {
  IncidentList list;
  for (std::size_t i = 0; i < IncidentList::kMostEnded + 5; ++i)
    list.put(listed_incident(std::to_string(i), kListBegan + i * 1ms), kListBegan + 1min);
  EXPECT_EQ(list.take_changes().size(), IncidentList::kMostEnded + 5);
  EXPECT_EQ(list.all().size(), IncidentList::kMostEnded + 5) << "they can be reopened";
  list.put(listed_incident("open"), kListBegan + 11min);
  EXPECT_EQ(list.all().size(), IncidentList::kMostEnded + 1);
  EXPECT_EQ(list.take_changes().at("4"), std::nullopt);
  EXPECT_NE(list.find("5"), nullptr);
}

TEST(IncidentList, KeepsNotesUntilThereAreTooMany) {
  IncidentList list;
  list.put(listed_incident("0a"), kListBegan);
  const model::IncidentNote note{.at = kListBegan, .by = "ann", .text = "on it"};
  EXPECT_TRUE(list.add_note("0a", note));
  EXPECT_TRUE(list.add_note("0a", note));
  EXPECT_EQ(list.find("0a")->notes.size(), 1U) << "of several alerts at once";
  for (std::size_t i = 1; i < IncidentList::kMostNotes; ++i)
    EXPECT_TRUE(list.add_note("0a", {.at = kListBegan, .by = "ann", .text = std::to_string(i)}));
  EXPECT_EQ(list.add_note("0a", note).error().code, ErrorCode::kResourceExhausted);
  EXPECT_EQ(list.add_note("0d", note).error().code, ErrorCode::kNotFound);
  const auto saved = list.take_changes().at("0a").value_or(IncidentRecord{});
  EXPECT_EQ(saved.incident.notes.size(), IncidentList::kMostNotes);
}

TEST(IncidentList, KeepsWhatTheEvaluationDoesNotKnow) {
  IncidentList list;
  const auto ended = listed_incident("0a", kListBegan + 1min);
  list.put(ended, kListBegan);
  ASSERT_TRUE(list.add_note("0a", {.at = kListBegan, .by = "ann", .text = "on it"}));
  list.set_outcome("0a", {.ended_by = "m1 was elected."});
  const auto before = *list.find("0a");
  static_cast<void>(list.take_changes());
  list.put(ended, kListBegan);
  EXPECT_EQ(*list.find("0a"), before);
  EXPECT_FALSE(list.has_changes()) << "nothing needs to be saved";

  list.put(listed_incident("0a"), kListBegan);
  list.set_outcome("0a", {.ended_by = "m1 was elected."});
  EXPECT_EQ(list.find("0a")->notes, before.notes);
  EXPECT_EQ(list.find("0a")->analysis, std::nullopt) << "it was reopened";
}

}  // namespace
}  // namespace etcdmon::alert
