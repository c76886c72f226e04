#include "series/newest_rows.hpp"

#include <cmath>
#include <limits>
#include <random>
#include <vector>

#include <gtest/gtest.h>

namespace etcdmon::series {
namespace {

constexpr double kNone = std::numeric_limits<double>::quiet_NaN();

SteadyTime time_of(std::size_t row) {
  return SteadyTime{} + std::chrono::seconds(10 * row);
}

// The values of a column in these rows. Neighbouring runs must differ.
std::vector<double> column_of(const NewestRows& rows, std::size_t column, std::size_t first,
                              std::size_t end) {
  std::vector<double> out;
  rows.for_each_run(column, first, end, [&](std::size_t row, std::size_t count, double value) {
    EXPECT_EQ(row, first + out.size());
    EXPECT_GT(count, 0U);
    if (!out.empty()) {
      EXPECT_FALSE(out.back() == value || (std::isnan(out.back()) && std::isnan(value)));
    }
    out.insert(out.end(), count, value);
  });
  return out;
}

void expect_values(const std::vector<double>& found, const std::vector<double>& expected) {
  ASSERT_EQ(found.size(), expected.size());
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (std::isnan(expected[i]))
      EXPECT_TRUE(std::isnan(found[i])) << i;
    else
      EXPECT_EQ(found[i], expected[i]) << i;
  }
}

TEST(NewestRows, GivesBackWhatWasAppended) {
  std::mt19937 random(7);
  NewestRows rows;
  for (const std::size_t columns : {1U, 63U, 64U, 65U, 195U}) {
    rows.clear();
    std::vector<std::vector<double>> appended;
    std::vector<double> row(columns, kNone);
    for (std::size_t i = 0; i < 20; ++i) {
      for (auto& value : row) {
        if (random() % 4 == 0)
          value = random() % 5 == 0 ? kNone : static_cast<double>(random() % 3);
      }
      rows.append(time_of(i), row);
      appended.push_back(row);
    }
    ASSERT_EQ(rows.rows(), appended.size());
    EXPECT_EQ(rows.times().back(), time_of(19));
    for (std::size_t column = 0; column < columns; ++column) {
      const std::size_t first = random() % 20;
      const std::size_t end = first + random() % (21 - first);
      std::vector<double> expected;
      for (std::size_t i = first; i < end; ++i) expected.push_back(appended[i][column]);
      expect_values(column_of(rows, column, first, end), expected);
      expect_values({rows.last(column)}, {row[column]});
    }
  }
}

TEST(NewestRows, HasNoValuesInUnknownColumns) {
  NewestRows rows;
  rows.append(time_of(0), std::vector<double>{1, 2});
  expect_values({rows.last(2)}, {kNone});
  expect_values(column_of(rows, 2, 0, 1), {kNone});
}

TEST(NewestRows, NeedsLittleMemoryForConstantValues) {
  NewestRows rows;
  const std::vector<double> row(1000, 5.5);
  constexpr std::size_t kRows = 20;
  for (std::size_t i = 0; i < kRows; ++i) rows.append(time_of(i), row);
  EXPECT_LT(rows.memory_bytes(), kRows * row.size() * sizeof(double) / 4);
}

}  // namespace
}  // namespace etcdmon::series
