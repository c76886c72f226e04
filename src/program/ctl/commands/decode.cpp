// `ctl decode`: prints Kubernetes objects as JSON or YAML.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "config/node.hpp"
#include "ctl/command_line/command_table.hpp"
#include "ctl/commands/arguments.hpp"
#include "ctl/commands/commands.hpp"
#include "ctl/context/command_context.hpp"
#include "ctl/files/key_pages.hpp"
#include "ctl/text/go_json_writer.hpp"
#include "etcd/redact.hpp"
#include "recovery/history/stored_object.hpp"
#include "snapshot/kubernetes.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

using Json = nlohmann::ordered_json;

/// Indenting is recursive, and its output grows with the square of the depth.
constexpr int kMaxObjectDepth = 200;

// NOLINTNEXTLINE(misc-no-recursion): limited by kMaxObjectDepth
config::Node to_node(const Json& value) {
  if (value.is_string()) return config::Node::text_of(value.get<std::string>());
  if (!value.is_structured()) return config::Node::plain(value.dump());
  auto node = value.is_array() ? config::Node::list() : config::Node::map();
  for (const auto& item : value.items()) {
    if (value.is_array())
      node.add(to_node(item.value()));
    else
      node.set(item.key(), to_node(item.value()));
  }
  return node;
}

// `json`: valid. As indented JSON or as YAML, without the last newline. nullopt: it is too deep.
std::optional<std::string> indented_object(const std::string& json, bool as_yaml) {
  bool is_too_deep = false;
  const auto object =
      Json::parse(json, [&is_too_deep](int depth, Json::parse_event_t, const Json&) {
        is_too_deep = is_too_deep || depth > kMaxObjectDepth;
        return !is_too_deep;
      });
  if (is_too_deep) return std::nullopt;
  if (!as_yaml) return object.dump(2);
  auto yaml = config::to_yaml(to_node(object));
  yaml.pop_back();
  return yaml;
}

/// Prints values. Errors go to standard error, so that standard output contains only objects.
class Decoder {
 public:
  Decoder(Printer& printer, std::string format, bool as_manifest)
      : printer_(printer), format_(std::move(format)), as_manifest_(as_manifest) {}

  bool is_empty() const { return seen_ == 0; }

  void print(const wire::KeyValue& kv) {
    ++seen_;
    if (!printer_.shows_secrets() && etcd::is_secret(kv))
      return skip(kv, "it is a Secret, hidden on a terminal: --show-secrets prints it");
    auto json = snapshot::kubernetes_json(kv.value());
    if (!json) return skip(kv, json.error().message);
    if (as_manifest_) {
      auto manifest = recovery::manifest_of(kv.value());
      if (!manifest) return skip(kv, "it cannot be fully decoded, so a manifest would lose fields");
      json = *std::move(manifest);
    }
    if (format_ != "json") return print_indented(kv, *json);
    std::string line;
    GoJsonWriter out(line);
    out.open('{').field("key", std::string_view(kv.key())).field("mod_revision", kv.mod_revision());
    out.key("object");
    line += *json + "}";
    printer_.line(line);
  }

  Exit exit() const {
    if (skipped_ == 0) return {};
    return {ExitCode::kError, fmt::format("{} of {} values were not decoded", skipped_, seen_)};
  }

 private:
  void print_indented(const wire::KeyValue& kv, const std::string& json) {
    const auto text = indented_object(json, format_ == "yaml");
    if (!text) {
      return skip(
          kv, fmt::format("it has more than {} levels of nesting: use -w json", kMaxObjectDepth));
    }
    printer_.line(format_ == "yaml" && seen_ - skipped_ > 1 ? "---\n" + *text : *text);
  }

  void skip(const wire::KeyValue& kv, std::string_view reason) {
    ++skipped_;
    Terminal::note(
        fmt::format("{}: {}", kv.key().empty() ? "standard input" : go_quoted(kv.key()), reason));
  }

  Printer& printer_;
  std::string format_;
  bool as_manifest_;
  std::size_t seen_ = 0;
  std::size_t skipped_ = 0;
};

Task<Exit> decode_input(CommandContext& context, const FlagValues& flags, Decoder& decoder) {
  for (const auto& flag : find_command_spec("decode")->flags) {
    if (flags.is_set(flag.name) && flag.name != "manifest")
      co_return bad_arguments(fmt::format("--{} needs a key as the argument", flag.name));
  }
  auto text = co_await context.terminal().read_rest();
  if (!text) co_return failed(text.error());
  // `etcdctl get --print-value-only` adds a newline to the value.
  if (text->ends_with('\n') && !snapshot::kubernetes_json(*text)) text->pop_back();
  wire::KeyValue kv;
  kv.set_value(*std::move(text));
  decoder.print(kv);
  co_return decoder.exit();
}

}  // namespace

Task<Exit> run_decode(CommandContext& context, const Request& request, Printer& printer) {
  const auto& flags = request.flags;
  const auto format = flags.text("write-out");
  if (format != "simple" && format != "json" && format != "yaml")
    co_return Exit{ExitCode::kBadFeature,
                   "decode supports the output formats simple (indented JSON), json (one line per "
                   "key) and yaml"};
  Decoder decoder(printer, std::string(format), flags.on("manifest"));
  if (request.arguments.empty()) co_return co_await decode_input(context, flags, decoder);
  auto range = parse_range(flags, request.arguments);
  if (!range) co_return std::move(range).error();
  const auto consistency = parse_consistency(flags);
  if (!consistency) co_return consistency.error();
  const bool is_one_key = range->end.empty();
  const etcd::GetOptions options{.range = *std::move(range),
                                 .limit = flags.number("limit"),
                                 .revision = std::max<std::int64_t>(0, flags.number("rev")),
                                 .consistency = *consistency};
  auto pages =
      request.file ? KeyPages(*request.file, options) : KeyPages(context.cluster(), options);
  while (!pages.done()) {
    const auto page = co_await pages.next(context.deadline());
    if (!page) co_return failed(page.error());
    for (const auto& kv : page->kvs()) decoder.print(kv);
    if (!printer.flush()) co_return output_closed();
  }
  if (is_one_key && decoder.is_empty())
    co_return Exit{ExitCode::kError,
                   fmt::format("{} does not exist", go_quoted(request.arguments.front()))};
  co_return decoder.exit();
}

}  // namespace etcdmon::ctl
