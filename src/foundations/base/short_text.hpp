// base/short_text.hpp: shortens names and sentences to a number of characters.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace etcdmon {

/// Of UTF-8.
std::size_t count_characters(std::string_view text);

/// Keeps the start and the end: "k8s-prod…al-0001".
std::string shorten_name(std::string_view name, std::size_t room);

/// "infra1", "infra1 and infra2", "3 members".
std::string join_to_fit(const std::vector<std::string>& names, std::size_t room);

std::string first_sentence(std::string_view text);

/// With a full stop. Omits whole sentences at the end, or else words.
std::string shorten_sentence(std::string_view text, std::size_t room);

}  // namespace etcdmon
