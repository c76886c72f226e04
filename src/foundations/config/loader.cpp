#include "config/loader.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/service_copy.hpp"
#include "config/list.hpp"
#include "config/misplaced_secret.hpp"
#include "config/secret_text.hpp"
#include "config/suggest.hpp"
#include "config/yaml.hpp"
#include "os/file.hpp"
#include "os/permissions.hpp"
#include "os/process.hpp"

namespace etcdmon::config {

namespace {

using Shape = Field::Shape;
using Kind = Node::Kind;

constexpr std::string_view kFileSuffix = "_file";

std::string join(const std::string& path, std::string_view key) {
  return path.empty() ? std::string(key) : fmt::format("{}.{}", path, key);
}

std::string parent_of(const std::string& path) {
  const auto dot = path.rfind('.');
  return dot == std::string::npos ? std::string{} : path.substr(0, dot);
}

std::vector<std::string> keys_of(const Schema& schema) {
  std::vector<std::string> keys;
  for (const auto& field : schema.fields()) {
    keys.push_back(field.name);
    if (field.secret) keys.push_back(field.name + std::string(kFileSuffix));
    if (!field.single_key.empty()) keys.push_back(field.single_key);
  }
  return keys;
}

}  // namespace

Result<std::string> read_file(const std::string& path) {
  constexpr std::size_t kLongest = 1U << 20U;
  const auto fail = [&path](ErrorCode code, std::string_view why) {
    return Error{code, fmt::format("cannot read {}: {}", path, why), Cause::kLocal};
  };
  const auto file = os::File::open(readable_path(path));
  auto text = file ? file->read_to_end(kLongest) : tl::unexpected(file.error());
  if (text) return std::move(*text);
  const auto error = text.error();
  if (error == std::errc::is_a_directory)
    return fail(ErrorCode::kInvalidArgument, "it is a directory");
  if (error == std::errc::file_too_large)
    return fail(ErrorCode::kResourceExhausted, "it is larger than 1 MiB");
  const auto code = error == std::errc::no_such_file_or_directory ? ErrorCode::kNotFound
                    : os::file_status(path)                       ? ErrorCode::kPermissionDenied
                                                                  : ErrorCode::kUnavailable;
  auto failure = fail(code, os::read_failure(path, error));
  if (error == std::errc::permission_denied) failure.reason = ErrorReason::kFileDenied;
  return failure;
}

/// The field that a key sets, and the form of its value.
struct Loader::Target {
  enum class Form { kPlain, kFile, kSingle };
  const Field* field = nullptr;
  Form form = Form::kPlain;

  static std::optional<Target> find(const Schema& schema, std::string_view key) {
    for (const auto& field : schema.fields()) {
      if (field.name == key) return Target{&field, Form::kPlain};
      if (!field.single_key.empty() && field.single_key == key)
        return Target{&field, Form::kSingle};
      if (field.secret && key == field.name + std::string(kFileSuffix))
        return Target{&field, Form::kFile};
    }
    return std::nullopt;
  }
};

Loader::Loader(const Schema& schema, void* options, ReadFile read)
    : schema_(&schema), options_(options), read_(std::move(read)), bindings_(bindings_of(schema)) {}

Origin Loader::origin_of(const std::string& path) const {
  const auto it = origins_.find(path);
  return it == origins_.end() ? Origin{} : it->second;
}

void Loader::add_issue(const std::string& path, int line, std::string message) {
  issues_.push_back(Issue{{source_, line}, shows_path_ ? path : std::string{}, std::move(message)});
  invalid_sections_.insert(parent_of(path));
}

// --- the file ---

void Loader::apply_yaml(std::string_view text, const std::string& source) {
  source_ = source;
  shows_path_ = true;
  const auto root = parse_yaml(text);
  if (!root) {
    add_issue({}, root.error().line, root.error().message);
    return;
  }
  read_section(*schema_, options_, *root, {});
}

void Loader::read_section(const Schema& schema, void* owner, const Node& map,
                          const std::string& path) {
  if (!path.empty()) origins_[path] = Origin{source_, map.line};
  if (map.kind == Kind::kNull) return;
  if (map.kind != Kind::kMap) {
    add_issue(path, map.line,
              fmt::format("must be a section with keys and values, not {}", name_of(map.kind)));
    return;
  }
  if (!schema.variants().empty()) return read_variant(schema, owner, map, path);
  std::map<const Field*, const Node*> sources;
  for (const auto& entry : map.children) {
    const auto entry_path = join(path, entry.key);
    const auto target = Target::find(schema, entry.key);
    if (!target) {
      auto [key, message] = unknown_key_error(entry, keys_of(schema));
      add_issue(key.empty() ? path : join(path, key), entry.line, std::move(message));
      invalid_sections_.insert(path);
      continue;
    }
    const auto [other, first] = sources.emplace(target->field, &entry);
    if (first) {
      read_key(*target, owner, entry, entry_path);
    } else if (other->second->key == entry.key) {
      add_issue(entry_path, entry.line,
                fmt::format("is already set on line {}; remove one of them", other->second->line));
    } else {
      add_issue(entry_path, entry.line,
                fmt::format("sets the same option as `{}` on line {}; remove one of them",
                            other->second->key, other->second->line));
    }
  }
}

// Without a valid type, it is unknown which other keys are allowed.
void Loader::read_variant(const Schema& schema, void* owner, const Node& map,
                          const std::string& path) {
  const auto* const type = map.find(kTypeKey);
  const auto& variant = type == nullptr ? schema : schema.variant_named(type->text);
  if (&variant != &schema) return read_section(variant, owner, map, path);
  std::vector<std::string> types;
  for (const auto& each : schema.variants()) types.push_back(each.title());
  const auto fault =
      type == nullptr
          ? "is required"
          : without_secrets(fmt::format("\"{}\" is not a known type", type->text), *type);
  add_issue(join(path, kTypeKey), (type == nullptr ? map : *type).line,
            fmt::format("{}; use one of {}", fault, fmt::join(types, ", ")));
}

void Loader::read_key(const Target& target, void* owner, const Node& entry,
                      const std::string& path) {
  const Field& field = *target.field;
  if (target.form == Target::Form::kFile) {
    store_secret_file(field, owner, entry, path);
    return;
  }
  switch (field.shape) {
    case Shape::kValue:
      store(field, owner, entry, path);
      return;
    case Shape::kValues:
      read_values(field, owner, entry, path);
      return;
    case Shape::kSection:
      read_section(field.nested(), field.section(owner, 0), entry, path);
      return;
    case Shape::kSections:
      break;
  }
  if (target.form == Target::Form::kSingle) {
    single_entries_.insert(join(parent_of(path), field.name));
    field.clear(owner);
    field.append(owner);
    read_section(field.nested(), field.section(owner, 0), entry, path);
    return;
  }
  read_sections(field, owner, entry, path);
}

void Loader::read_sections(const Field& field, void* owner, const Node& list,
                           const std::string& path) {
  field.clear(owner);
  if (list.kind == Kind::kNull) return;
  if (list.kind != Kind::kList) {
    add_issue(path, list.line,
              fmt::format("must be a list with one `- …` per entry, not {}", name_of(list.kind)));
    return;
  }
  for (const auto& item : list.children) {
    const auto index = field.count(owner);
    field.append(owner);
    read_section(field.nested(), field.section(owner, index), item,
                 fmt::format("{}[{}]", path, index));
  }
}

void Loader::read_values(const Field& field, void* owner, const Node& list,
                         const std::string& path) {
  origins_[path] = Origin{source_, list.line};
  field.clear(owner);
  if (list.kind == Kind::kNull) return;
  if (list.kind != Kind::kList) {
    add_issue(path, list.line,
              fmt::format("must be a list such as [a, b], not {}", name_of(list.kind)));
    return;
  }
  for (std::size_t i = 0; i < list.children.size(); ++i) {
    store(field, owner, list.children[i], fmt::format("{}[{}]", path, i));
  }
}

void Loader::store(const Field& field, void* owner, const Node& value, const std::string& path) {
  origins_[path] = Origin{source_, value.line};
  // Whatever opens the file would quote its "path".
  if (!field.secret && field.name.ends_with(kFileSuffix) && is_file_content(value.text)) {
    add_issue(path, value.line, "must be the path of a file, not its content");
    return;
  }
  auto stored = field.store(owner, value);
  // Spaces and quotes belong to a secret only if its option allows them, as a password does.
  if (const auto bare = unquoted(value.text); !stored && field.secret && !bare.empty())
    stored = field.store(owner, Node::text_of(std::string(bare)));
  if (!stored) {
    const auto hint = field.secret ? std::string() : bytes_hint(value.text);
    add_issue(path, value.line, without_secrets(stored.error().message + hint, value));
  }
}

void Loader::store_secret_file(const Field& field, void* owner, const Node& value,
                               const std::string& path) {
  const auto name = Codec<std::string>::parse(value);
  if (!name || name->empty()) {
    add_issue(path, value.line,
              name ? "has no value; set the path of a file" : name.error().message);
    return;
  }
  auto text = read_(*name);
  if (!text) {
    add_issue(path, value.line, secret_file_error(text.error(), *name, field.name));
    issues_.back().reason = text.error().reason;
    return;
  }
  files_.push_back(*name);
  text = decode_secret(*text).reveal();
  if (text->empty()) {
    add_issue(path, value.line, fmt::format("the file {} is empty", *name));
    return;
  }
  Node secret = Node::text_of(*std::move(text));
  secret.line = value.line;
  store(field, owner, secret, path);
}

// --- flags and environment ---

void Loader::apply_environment(const Environment& environment) {
  shows_path_ = false;
  std::vector<std::string> known;
  std::map<const Field*, std::string> sources;
  for (const auto& binding : bindings_) {
    known.push_back(binding.flag.environment);
    const auto it = environment.find(binding.flag.environment);
    if (it == environment.end() || it->second.empty()) continue;
    source_ = it->first;
    const auto [other, first] = sources.emplace(&binding.field(), it->first);
    if (!first) {
      add_issue({}, 0,
                fmt::format("sets the same option as {}; use only one of them", other->second));
      continue;
    }
    const bool is_secret = binding.field().secret && !binding.reads_file;
    apply_binding(binding, is_secret ? decode_secret(it->second).reveal() : it->second, false);
  }
  for (const auto& [name, value] : environment) {
    if (!name.starts_with(kEnvironmentPrefix) || std::ranges::find(known, name) != known.end())
      continue;
    const auto near = closest(name, known);
    if (!near.empty() && edit_distance(name, near) <= 2) {
      warnings_.push_back(
          fmt::format("{} is unknown and has no effect; did you mean {}?", name, near));
    }
  }
}

void Loader::apply_flags(std::span<const FlagValue> flags) {
  shows_path_ = false;
  std::map<const Field*, std::string> sources;
  for (const auto& flag : flags) {
    const auto binding =
        std::ranges::find(bindings_, flag.name, [](const Binding& b) { return b.flag.name; });
    if (binding == bindings_.end()) continue;
    source_ = "--" + flag.name;
    const auto [other, first] = sources.emplace(&binding->field(), flag.name);
    if (!first && other->second != flag.name) {
      add_issue({}, 0,
                fmt::format("sets the same option as --{}; use only one of them", other->second));
      continue;
    }
    apply_binding(*binding, flag.value, !first);
  }
}

bool Loader::resolve(const Binding& binding, void*& owner, std::string& path) {
  owner = options_;
  for (const auto* step : binding.chain) {
    if (step == &binding.field()) break;
    if (step->shape == Shape::kSections) {
      const auto count = step->count(owner);
      if (count > 1) {
        add_issue(
            path, 0,
            fmt::format("works only with one entry in `{}`, but there are {}; set `{}` in the "
                        "configuration file",
                        step->name, count, binding.field().name));
        return false;
      }
      if (count == 0) step->append(owner);
      path = entry_path(*step, path, 0);
    } else {
      path = join(path, step->name);
    }
    owner = step->section(owner, 0);
  }
  path = join(path, binding.field().name);
  return true;
}

void Loader::apply_binding(const Binding& binding, const std::string& value, bool append) {
  const Field& field = binding.field();
  void* owner = nullptr;
  std::string path;
  if (!resolve(binding, owner, path)) return;
  // A service may be given a copy of a secret whose configured file only root can read.
  const auto is_replaced_file = [&path](const Issue& issue) {
    return issue.path == path + "_file" && issue.reason == ErrorReason::kFileDenied;
  };
  if (field.secret && std::erase_if(issues_, is_replaced_file) > 0 && issues_.empty())
    invalid_sections_.clear();
  if (binding.reads_file) {
    store_secret_file(field, owner, Node::plain(value), path);
  } else if (field.shape == Shape::kValues) {
    if (!append) field.clear(owner);
    store_list(field, owner, value, path);
  } else if (!field.flag_unit.empty()) {
    if (value.empty() || value.find_first_not_of("0123456789") != std::string::npos) {
      add_issue(path, 0,
                fmt::format("\"{}\" is not a whole number; give the number of {} without a unit",
                            value, field.flag_unit));
      return;
    }
    store(field, owner, Node::plain(value + field.flag_unit), path);
  } else {
    store(field, owner, Node::plain(value), path);
  }
}

void Loader::store_list(const Field& field, void* owner, const std::string& value,
                        const std::string& path) {
  origins_[path] = Origin{source_, 0};
  const auto items = split_list(value);
  if (items.empty()) add_issue(path, 0, "needs a value");
  for (const auto& item : items) {
    const auto node = Node::plain(item);
    if (const auto stored = field.store(owner, node); !stored) {
      const auto hint = field.secret ? std::string() : bytes_hint(item);
      add_issue(path, 0, without_secrets(stored.error().message + hint, node));
    }
  }
}

// --- rules across fields ---

void Loader::check() {
  shows_path_ = true;
  check_section(*schema_, options_, {});
}

std::string Loader::entry_path(const Field& field, const std::string& parent,
                               std::size_t index) const {
  const auto list = join(parent, field.name);
  return single_entries_.contains(list) ? join(parent, field.single_key)
                                        : fmt::format("{}[{}]", list, index);
}

void Loader::check_section(const Schema& schema, void* owner, const std::string& path) {
  for (const auto& field : schema.variant_of(owner).fields()) {
    if (field.shape == Shape::kSection) {
      check_section(field.nested(), field.section(owner, 0), join(path, field.name));
    } else if (field.shape == Shape::kSections) {
      for (std::size_t i = 0; i < field.count(owner); ++i) {
        check_section(field.nested(), field.section(owner, i), entry_path(field, path, i));
      }
    }
  }
  if (invalid_sections_.contains(path)) return;
  for (auto& error : schema.check(owner)) {
    const auto path_of_error = error.key.empty() ? path : join(path, error.key);
    auto origin_path = path_of_error;
    while (!origin_path.empty() && !origins_.contains(origin_path))
      origin_path = parent_of(origin_path);
    for (const auto& field : schema.variant_of(owner).fields()) {
      if (field.nested == nullptr)
        error.message = without_secrets(std::move(error.message), field.to_node(owner));
    }
    issues_.push_back(Issue{origin_of(origin_path), path_of_error, std::move(error.message)});
  }
}

Environment process_environment() {
  Environment environment;
  for (const std::string_view text : os::environment()) {
    const auto equals = text.find('=');
    if (equals != std::string_view::npos)
      environment.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  return environment;
}

}  // namespace etcdmon::config
