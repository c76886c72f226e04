#include "async/when_all.hpp"

#include <utility>

#include "async/first_value.hpp"

namespace etcdmon::async {

Task<> when_all(std::vector<Task<>> tasks) {
  static constexpr bool kNever = false;
  return detail::run_until_done(std::move(tasks), kNever);
}

}  // namespace etcdmon::async
