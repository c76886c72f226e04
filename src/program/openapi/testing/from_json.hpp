// openapi/testing/from_json.hpp: lets tests pass a JSON document where an answer is expected.
#pragma once

#include <concepts>

#include "openapi/answers.hpp"

namespace etcdmon::openapi {

template <std::derived_from<Object> Answer>
void from_json(const nlohmann::json& document, Answer& answer) {
  answer = read<Answer>(document);
}

}  // namespace etcdmon::openapi
