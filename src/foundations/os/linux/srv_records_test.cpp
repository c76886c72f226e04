#include "os/linux/srv_records.hpp"

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace etcdmon::os {

namespace {

// Builds a DNS answer.
class Answer {
 public:
  explicit Answer(std::uint8_t records) {
    bytes_ = {0x12, 0x34, 0x81, 0x80, 0, 1, 0, records, 0, 0, 0, 0};
    name({"_etcd-client", "_tcp", "a"});
    add({0, 33, 0, 1});
  }

  Answer& srv(std::uint16_t priority, std::uint16_t weight, std::uint16_t port,
              std::initializer_list<std::string_view> target) {
    add({0xc0, 12, 0, 33, 0, 1, 0, 0, 0, 60});
    std::size_t length = 7;
    for (const auto label : target) length += label.size() + 1;
    add16(static_cast<std::uint16_t>(length));
    add16(priority);
    add16(weight);
    add16(port);
    name(target);
    return *this;
  }

  const std::vector<std::uint8_t>& bytes() const { return bytes_; }

 private:
  void name(std::initializer_list<std::string_view> labels) {
    for (const auto label : labels) {
      bytes_.push_back(static_cast<std::uint8_t>(label.size()));
      bytes_.insert(bytes_.end(), label.begin(), label.end());
    }
    bytes_.push_back(0);
  }
  void add(std::initializer_list<std::uint8_t> bytes) {
    bytes_.insert(bytes_.end(), bytes.begin(), bytes.end());
  }
  void add16(std::uint16_t value) {
    add({static_cast<std::uint8_t>(value >> 8U), static_cast<std::uint8_t>(value & 0xffU)});
  }

  std::vector<std::uint8_t> bytes_;
};

TEST(SrvAnswer, IsParsedUnlessItIsTruncated) {
  Answer answer(2);
  answer.srv(0, 0, 2379, {}).srv(1, 9, 2381, {"etcd-1", "example"});
  const auto last = parse_srv_records(answer.bytes()).value().at(1);
  EXPECT_EQ(fmt::format("{} {} {}:{}", last.priority, last.weight, last.host, last.port),
            "1 9 etcd-1.example:2381");
  for (std::size_t size = 0; size < answer.bytes().size(); ++size)
    EXPECT_FALSE(parse_srv_records(std::span(answer.bytes()).first(size))) << size;
}

}  // namespace

}  // namespace etcdmon::os
