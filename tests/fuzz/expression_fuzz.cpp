// Expressions and templates of users' rules: whatever is written, they are refused or evaluated.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "promql/evaluate.hpp"
#include "promql/memory_source.hpp"
#include "promql/parser.hpp"
#include "promql/template.hpp"

using namespace etcdmon;

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  static const auto kSource = [] {
    promql::MemorySource made(60'000);
    for (const auto* series : {R"(a{x="1"})", R"(a{x="2"})", R"(b{x="1", le="+Inf"})", "c"}) {
      if (!made.add(series, "0+1x5 _ 3 stale 0x3 NaN Inf")) std::abort();
    }
    return made;
  }();
  if (const auto root = promql::parse(text)) {
    for (const promql::Millis at :
         {promql::Millis{0}, promql::Millis{300'000}, promql::Millis{900'000}}) {
      const auto value = promql::Evaluator(kSource, at).evaluate(**root);
      // A vector is what was promised, and no element is without labels.
      if (!value) continue;
      if (value->is_scalar != ((*root)->type == promql::Type::kScalar)) {
        const bool text_or_range =
            (*root)->type == promql::Type::kString || (*root)->type == promql::Type::kRange;
        if (!text_or_range) std::abort();
      }
      for (const auto& element : value->vector) {
        if (!element.labels) std::abort();
      }
    }
  }
  const promql::Labels labels{{"x", "1"}};
  if (const auto made = promql::Template::parse(text)) (void)made->render({labels, 0.5, "up"});
  if (const auto steps = promql::parse_steps(text.substr(0, 64));
      steps && steps->size() > 2'000'000)
    std::abort();
  return 0;
}
