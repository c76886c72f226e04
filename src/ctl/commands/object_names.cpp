#include "ctl/commands/object_names.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "base/key_prefix.hpp"
#include "ctl/changes/deletion_scope.hpp"
#include "ctl/context/command_context.hpp"
#include "etcd/kv.hpp"
#include "recovery/history/database_file.hpp"
#include "recovery/history/kubernetes_roots.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

// What the arguments of a command name.
struct ObjectNames {
  std::string resource{};
  std::string name{};     ///< empty: all objects
  std::size_t words = 1;  ///< how many arguments these are
};

bool needs_one_object(std::string_view command) {
  return command == "del" || command == "history" || command == "put";
}

bool reports_prefixes(std::string_view command) {
  return command == "du" || command == "top-keys";
}

// "pods", "pods/web" or "pods web", as in kubectl.
ObjectNames names_in(std::string_view command, const Request& request) {
  const auto& words = request.arguments;
  const auto count = std::min(request.separator.value_or(words.size()), words.size());
  if (count == 0) return {};
  const auto slash = words[0].find('/');
  ObjectNames names{.resource = words[0].substr(0, slash)};
  if (slash != std::string::npos) {
    names.name = words[0].substr(slash + 1);
  } else if (count == 2 && command != "put") {
    names.name = words[1];
    names.words = 2;
  }
  return names;
}

std::optional<Exit> check_names(std::string_view command, const FlagValues& flags,
                                const ObjectNames& names) {
  if (flags.is_set("namespace") && flags.on("all-namespaces"))
    return bad_arguments("-n and -A cannot be set at the same time, choose one");
  if (flags.is_set("namespace") && flags.text("namespace").empty())
    return bad_arguments("-n needs the name of a namespace");
  if (names.resource.empty())
    return bad_arguments(
        fmt::format("-n and -A need a Kubernetes resource: `{} pods -n default`", command));
  if (resource_prefixes(names.resource).empty())
    return bad_arguments(
        fmt::format("{} is not the name of a Kubernetes resource, such as pods or "
                    "widgets.example.com. Omit -n and -A to specify a key",
                    go_quoted(names.resource)));
  if (names.name.empty() && needs_one_object(command))
    return bad_arguments(
        fmt::format("{0} needs the name of one object: `{0} pods/web -n default`", command));
  return std::nullopt;
}

// Without the permission to read them, there are none for this user.
Task<Result<bool>> begins_a_key(CommandContext& context, const Request& request,
                                std::string prefix) {
  if (request.file) {
    const auto keys = request.file->log.keys_at(etcd::KeyRange::prefix(prefix), 0);
    if (!keys) co_return keys.error();
    co_return !keys->empty();
  }
  etcd::Kv kv(context.cluster());
  etcd::GetOptions options{.range = etcd::KeyRange::prefix(prefix),
                           .limit = 1,
                           .consistency = etcd::Consistency::kSerializable,
                           .keys_only = true};
  const auto reply = co_await kv.get(std::move(options), context.deadline());
  if (reply) co_return !reply->kvs().empty();
  if (reply.error().code == ErrorCode::kPermissionDenied) co_return false;
  co_return reply.error();
}

// The search in a cluster may miss one of several API servers, so it is not for commands that
// write.
Task<Result<recovery::KubernetesRoots>> find_roots(CommandContext& context,
                                                   std::string_view command,
                                                   const Request& request) {
  if (request.file) co_return recovery::KubernetesRoots::in(recovery::KeyHistory::of(request.file));
  recovery::KubernetesRoots roots;
  if (command != "history") co_return roots;
  const std::vector<etcd::KeyRange> everywhere(1, etcd::KeyRange::all());
  const auto possible = co_await read_possible_roots(context, everywhere);
  if (!possible && possible.error().code == ErrorCode::kPermissionDenied) co_return roots;
  if (!possible) co_return possible.error();
  etcd::Kv kv(context.cluster());
  for (const auto& root : *possible) {
    etcd::GetOptions options{.range = etcd::KeyRange::one(root + "namespaces/default")};
    const auto reply = co_await kv.get(std::move(options), context.deadline());
    if (!reply) co_return reply.error();
    for (const auto& each : reply->kvs()) roots.learn(each.key(), each.value());
  }
  co_return roots;
}

// Empty: there are no objects of this resource.
Task<Result<std::string>> find_objects(CommandContext& context, const Request& request,
                                       std::string root, std::string resource) {
  if (request.file)
    co_return recovery::resource_prefix_in(recovery::KeyHistory::of(request.file), root, resource);
  for (auto& prefix : recovery::resource_prefixes_below(root, resource)) {
    const auto found = co_await begins_a_key(context, request, prefix);
    if (!found) co_return found.error();
    if (*found) co_return std::move(prefix);
  }
  co_return std::string();
}

// For a resource whose objects may all be deleted: its plural, below the root that has keys.
Task<Result<std::string>> guess_objects(CommandContext& context, const Request& request,
                                        std::string root, std::string resource) {
  for (auto& prefix : recovery::resource_prefixes_below(root, resource)) {
    const auto stored = recovery::ObjectPath{.root = root, .prefix = prefix}.resource();
    const auto name = std::string_view(stored).substr(0, stored.find('.'));
    if (!name.ends_with('s') || name.ends_with("ss")) continue;
    const auto found =
        co_await begins_a_key(context, request, std::string(path_prefix(prefix, {}, 1)));
    if (!found) co_return found.error();
    if (*found) co_return std::move(prefix);
  }
  co_return std::string();
}

}  // namespace

bool has_object_names(const FlagValues& flags) {
  return flags.is_set("namespace") || flags.is_set("all-namespaces");
}

Task<std::optional<Exit>> replace_object_names(CommandContext& context, std::string_view command,
                                               Request& request) {
  auto& words = request.arguments;
  const bool is_named = has_object_names(request.flags);
  const auto names = names_in(command, request);
  if (is_named) {
    if (auto wrong = check_names(command, request.flags, names)) co_return wrong;
  } else {
    const bool may_be_resource =
        reports_prefixes(command) && words.size() == 1 && !resource_prefixes(words[0]).empty();
    if (!may_be_resource) co_return std::nullopt;
    const auto is_prefix = co_await begins_a_key(context, request, words[0]);
    if (!is_prefix) co_return failed(is_prefix.error());
    if (*is_prefix) co_return std::nullopt;
  }
  const auto roots = co_await find_roots(context, command, request);
  if (!roots) co_return failed(roots.error());
  const auto root = roots->root_of_names();
  if (!root) co_return failed(root.error());
  auto objects = co_await find_objects(context, request, *root, names.resource);
  if (objects && objects->empty() && command == "history")
    objects = co_await guess_objects(context, request, *root, names.resource);
  if (!objects) co_return failed(objects.error());
  if (objects->empty()) {
    auto text = fmt::format(
        "There are no Kubernetes objects of the resource {} here. Custom resources need their "
        "group: "
        "widgets.example.com",
        go_quoted(names.resource));
    if (is_named) co_return Exit{ExitCode::kError, std::move(text)};
    Terminal::note(fmt::format("No key begins with {}. {}.", go_quoted(words[0]), text));
    co_return std::nullopt;
  }
  auto key = *objects;
  if (request.flags.is_set("namespace")) key += request.flags.text("namespace") + '/';
  key += names.name;
  if (names.name.empty() && !reports_prefixes(command)) {
    const auto set = request.flags.set(*request.flags.find("prefix"), "true");
    if (!set) co_return failed(set.error());
  }
  words.erase(words.begin(), words.begin() + static_cast<std::ptrdiff_t>(names.words));
  words.insert(words.begin(), std::move(key));
  if (request.separator) *request.separator -= names.words - 1;
  co_return std::nullopt;
}

}  // namespace etcdmon::ctl
