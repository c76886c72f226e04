// notify/webhook/template.hpp: fills in the Mustache templates that operators write: pure.
#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"
#include "notify/detail/json_text.hpp"

namespace etcdmon::notify {

/// conda-forge has no package of the Mustache library, so its builds refuse templates.
#if __has_include(<kainjow/mustache.hpp>)
inline constexpr bool kHasTemplates = true;
#else
inline constexpr bool kHasTemplates = false;
#endif

/// Replaces {{title}} and {{#alerts}} … {{/alerts}} in `text` by the members of `values`. Empty
/// text and null count as false; the last element of a list has `last`. Values are escaped for the
/// `content_type` (JSON, forms, XML, HTML), except in triple braces: {{{title}}}.
/// Errors: kInvalidArgument, with the place in the template, or with its largest size;
///         kUnimplemented without kHasTemplates.
Result<std::string> fill_template(const std::string& text, const detail::Json& values,
                                  std::string_view content_type);

}  // namespace etcdmon::notify
