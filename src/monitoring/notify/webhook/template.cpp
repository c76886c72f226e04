#include "notify/webhook/template.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "net/percent_encoding.hpp"

#if __has_include(<kainjow/mustache.hpp>)
#include <kainjow/mustache.hpp>

namespace etcdmon::notify {

namespace {

namespace mustache = kainjow::mustache;
using detail::Json;

constexpr std::size_t kMaxTemplate = 32U << 10U;

mustache::data data_of(const Json& value) {
  if (value.is_object()) {
    mustache::data object;
    for (const auto& [name, member] : value.items()) object.set(name, data_of(member));
    return object;
  }
  if (value.is_array()) {
    mustache::data list{mustache::data::type::list};
    for (std::size_t i = 0; i < value.size(); ++i) {
      auto entry = data_of(value[i]);
      if (entry.is_object()) entry.set("last", i + 1 == value.size());
      list.push_back(entry);
    }
    return list;
  }
  if (value.is_boolean()) return mustache::data(value.get<bool>());
  auto text = value.is_string() ? value.get<std::string>() : value.dump();
  if (value.is_null() || text.empty()) return mustache::data(false);
  return mustache::data(text);
}

std::string json_escaped(const std::string& text) {
  const auto quoted = detail::text_of(Json(text));
  return quoted.substr(1, quoted.size() - 2);
}

// Without partials, so that a value is never used as a template.
class ValueContext final : public mustache::context<std::string> {
 public:
  explicit ValueContext(const mustache::data* values) : context(values) {}
  const mustache::data* get_partial(const std::string& /*name*/) const override { return nullptr; }

  // Inside a list, its name means the current element. Otherwise {{#alerts}} in {{#alerts}} would
  // repeat the text for each pair of alerts, and each further level multiply it again.
  const mustache::data* get(const std::string& name) const override {
    const auto* const found = context::get(name);
    if (found == nullptr || !found->is_non_empty_list()) return found;
    const auto& list = found->list_value();
    const auto current = std::ranges::find_if(sections_, [&](const mustache::data* section) {
      return std::ranges::any_of(list, [&](const auto& element) { return &element == section; });
    });
    return current == sections_.end() ? found : *current;
  }
  void push(const mustache::data* section) override {
    sections_.push_back(section);
    context::push(section);
  }
  void pop() override {
    sections_.pop_back();
    context::pop();
  }

 private:
  std::vector<const mustache::data*> sections_;
};

}  // namespace

Result<std::string> fill_template(const std::string& text, const Json& values,
                                  std::string_view content_type) {
  // The parser copies the text of each section, also of nested ones.
  if (text.size() > kMaxTemplate) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("it has more than {} bytes", kMaxTemplate), Cause::kLocal};
  }
  mustache::mustache parsed(text);
  const auto is = [&](std::string_view word) {
    return content_type.find(word) != std::string_view::npos;
  };
  if (is("json"))
    parsed.set_custom_escape(json_escaped);
  else if (is("form"))
    parsed.set_custom_escape([](const std::string& value) { return net::percent_encoded(value); });
  else if (!is("xml") && !is("html"))
    parsed.set_custom_escape([](const std::string& value) { return value; });
  const auto data = data_of(values);
  ValueContext context(&data);
  auto filled = parsed.is_valid() ? parsed.render(context) : std::string();
  if (parsed.is_valid()) return filled;
  return Error{ErrorCode::kInvalidArgument, parsed.error_message(), Cause::kLocal};
}

}  // namespace etcdmon::notify

#else

etcdmon::Result<std::string> etcdmon::notify::fill_template(const std::string& /*text*/,
                                                            const detail::Json& /*values*/,
                                                            std::string_view /*content_type*/) {
  return Error{ErrorCode::kUnimplemented,
               "needs the Mustache library, which this build does not have: remove `body`, or use "
               "a program that was built on Debian",
               Cause::kLocal};
}

#endif
