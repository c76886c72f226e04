#include "api/metrics/metrics_body.hpp"

#include <set>
#include <sstream>

#include <gtest/gtest.h>

#include "api/http/gzip.hpp"
#include "api/testing/views.hpp"
#include "net/testing/loop.hpp"
#include "snapshot/files/gzip.hpp"

namespace etcdmon::api {
namespace {

std::shared_ptr<MetricsBody> body_of_clusters(int count) {
  std::vector<model::ClusterViewPtr> views;
  for (int i = 0; i < count; ++i) {
    auto view = test::example_view();
    view.cluster = "c" + std::to_string(i);
    views.push_back(test::shared(std::move(view)));
  }
  return std::make_shared<MetricsBody>(std::move(views), TextFormat::kOpenMetrics,
                                       [](ExpositionWriter&) {});
}

std::string read_whole(net::BodyStream& body) {
  std::string whole;
  while (true) {
    const auto piece = body.next().value_or("cut short");
    EXPECT_LT(piece.size(), 2 * MetricsBody::kPiece);
    whole += piece;
    if (piece.empty() || piece == "cut short") return whole;
  }
}

TEST(MetricsBody, HasEachFamilyAndEachSeriesOnce) {
  const auto samples_of = [](int clusters) {
    const auto text = read_whole(*body_of_clusters(clusters));
    EXPECT_TRUE(text.ends_with("# EOF\n"));
    std::istringstream lines(text);
    std::set<std::string> seen;
    int samples = 0;
    for (std::string line; std::getline(lines, line);) {
      EXPECT_TRUE(seen.insert(line).second) << line;
      samples += line.starts_with('#') ? 0 : 1;
    }
    return samples;
  };
  const int of_one = samples_of(1);
  for (const int clusters : {0, 64, 130}) EXPECT_EQ(samples_of(clusters), clusters * of_one);
}

TEST(MetricsBody, IsCompressedWhileItIsSent) {
  net::Response response;
  response.stream = body_of_clusters(130);
  Loop loop{1};
  Gzip gzip;
  const auto compressed = net::test::run(loop, gzip.compress(std::move(response)));
  EXPECT_EQ(snapshot::gunzip(read_whole(*compressed.stream)), read_whole(*body_of_clusters(130)));
}

TEST(MetricsReaders, AbandonTheOldestBeyondTheLimit) {
  MetricsReaders readers;
  std::vector<std::shared_ptr<MetricsBody>> bodies;
  for (std::size_t i = 0; i < MetricsReaders::kMax; ++i) {
    readers.add(body_of_clusters(1));  // its client has finished
    readers.add(bodies.emplace_back(body_of_clusters(1)));
  }
  readers.add(bodies.emplace_back(body_of_clusters(1)));
  EXPECT_FALSE(bodies[0]->next());
  EXPECT_TRUE(bodies[1]->next());
}

}  // namespace
}  // namespace etcdmon::api
