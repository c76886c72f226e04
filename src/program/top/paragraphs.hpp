// top/paragraphs.hpp: texts that take as many rows as they need.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "model/advice.hpp"
#include "top/row.hpp"
#include "top/size.hpp"

namespace etcdmon::top {

/// `column`: where each line begins.
void add_lines(std::vector<Row>& rows, const Size& size, std::size_t column, std::string_view text,
               Style style);
/// "read-only" or "changes infra3 only"; empty: unknown.
std::string effect_text(const model::Advice& step);
/// What follows the command of the step.
void add_then(std::vector<Row>& rows, const Size& size, const model::Advice& step);
/// What to do, the command, where it runs, and what it changes.
void add_step(std::vector<Row>& rows, const Size& size, const model::Advice& step);

}  // namespace etcdmon::top
