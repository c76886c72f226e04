#include "ctl/commands/object_names.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "base/key_prefix.hpp"
#include "base/printable_text.hpp"
#include "bench/options.hpp"
#include "ctl/changes/deletion_scope.hpp"
#include "ctl/context/command_context.hpp"
#include "etcd/kv.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

using TargetMatch = recovery::KeyTarget::Match;

// What the arguments of a command name.
struct ObjectNames {
  std::string resource{};
  std::string name{};     ///< empty: all objects
  std::size_t words = 1;  ///< how many arguments these are
};

bool needs_one_object(std::string_view command) {
  return command == "del" || command == "put";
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

/// Asks files and the cluster which keys they have.
class KeyLookup {
 public:
  KeyLookup(CommandContext& context, std::string command, KeyPlaces places)
      : context_(context), command_(std::move(command)), places_(std::move(places)) {}

  /// The index of the first range with a key; their number if there is none.
  Task<Result<std::size_t>> first_with_keys(std::vector<etcd::KeyRange> ranges) {
    auto best = ranges.end();
    const auto look = [&](const snapshot::KeyEntry& entry) {
      best = std::find_if(ranges.begin(), best, [&entry](const etcd::KeyRange& each) {
        return recovery::range_has(each, entry.key);
      });
    };
    if (const auto done = visit_files(look); !done) co_return done.error();
    for (auto each = ranges.begin(); places_.has_cluster && each < best; ++each) {
      etcd::Kv kv(context_.cluster());
      etcd::GetOptions options{.range = *each,
                               .limit = 1,
                               .consistency = etcd::Consistency::kSerializable,
                               .keys_only = true};
      const auto reply = co_await kv.get(std::move(options), context_.deadline());
      // Without the permission to read them, there are none for this user.
      if (!reply && reply.error().code != ErrorCode::kPermissionDenied) co_return reply.error();
      if (reply && !reply->kvs().empty()) best = each;
    }
    co_return static_cast<std::size_t>(best - ranges.begin());
  }

  Task<Result<bool>> has_keys(etcd::KeyRange range) {
    std::vector<etcd::KeyRange> one;
    one.push_back(std::move(range));
    const auto first = co_await first_with_keys(std::move(one));
    if (!first) co_return first.error();
    co_return *first == 0;
  }

  Result<recovery::KubernetesRoots> roots_in_files() const {
    recovery::KubernetesRoots roots;
    const auto done = visit_files(
        [&roots](const snapshot::KeyEntry& entry) { roots.learn(entry.key, entry.value); });
    if (!done) return done.error();
    return roots;
  }

  /// The prefix of the objects of a resource. Empty: there are none.
  Task<Result<std::string>> find_objects(recovery::KubernetesRoots& roots, std::string resource) {
    const auto learned = co_await add_roots_in_cluster(roots);
    if (!learned) co_return learned.error();
    const auto root = roots.root_of_names();
    if (!root) co_return root.error();
    auto prefixes = recovery::resource_prefixes_below(*root, resource);
    std::vector<etcd::KeyRange> ranges;
    for (const auto& prefix : prefixes) ranges.push_back(etcd::KeyRange::prefix(prefix));
    // All objects may be deleted. Then it is the plural, below the root that has keys.
    for (std::size_t i = 0, count = prefixes.size(); i < count && command_ == "history"; ++i) {
      const auto prefix = prefixes[i];
      const auto stored = recovery::ObjectPath{.root = *root, .prefix = prefix}.resource();
      const auto name = std::string_view(stored).substr(0, stored.find('.'));
      if (!name.ends_with('s') || name.ends_with("ss")) continue;
      ranges.push_back(etcd::KeyRange::prefix(std::string(path_prefix(prefix, {}, 1))));
      prefixes.push_back(prefix);
    }
    const auto first = co_await first_with_keys(std::move(ranges));
    if (!first) co_return first.error();
    co_return *first < prefixes.size() ? prefixes[*first] : std::string();
  }

 private:
  Result<void> visit_files(const snapshot::KeyLog::Visitor& visit) const {
    for (const auto& file : places_.files)
      if (auto done = file->log.visit(etcd::KeyRange::all(), visit); !done) return done;
    return {};
  }

  // The search may miss one of several API servers, so it is not for commands that write.
  Task<Result<void>> add_roots_in_cluster(recovery::KubernetesRoots& roots) {
    if (command_ != "history" || !places_.has_cluster) co_return Result<void>{};
    const std::vector<etcd::KeyRange> everywhere(1, etcd::KeyRange::all());
    const auto possible = co_await read_possible_roots(context_, everywhere);
    if (!possible && possible.error().code == ErrorCode::kPermissionDenied)
      co_return Result<void>{};
    if (!possible) co_return possible.error();
    etcd::Kv kv(context_.cluster());
    for (const auto& root : *possible) {
      etcd::GetOptions options{.range = etcd::KeyRange::one(root + "namespaces/default")};
      const auto reply = co_await kv.get(std::move(options), context_.deadline());
      if (!reply) co_return reply.error();
      for (const auto& each : reply->kvs()) roots.learn(each.key(), each.value());
    }
    co_return Result<void>{};
  }

  CommandContext& context_;
  std::string command_;
  KeyPlaces places_;
};

std::string no_such_resource(const ObjectNames& names) {
  return fmt::format(
      "There are no Kubernetes objects of the resource {} here. Custom resources need their group: "
      "widgets.example.com",
      go_quoted(names.resource));
}

// A prefix if there is no name.
std::string key_of_object(std::string objects, const FlagValues& flags, const ObjectNames& names) {
  if (flags.is_set("namespace")) objects += flags.text("namespace") + '/';
  return objects + names.name;
}

Task<Result<void>> find_object_with_flags(KeyLookup& lookup, const FlagValues& flags,
                                          ObjectNames names, recovery::KeyTarget& target) {
  const auto objects = co_await lookup.find_objects(target.roots, names.resource);
  if (!objects) co_return objects.error();
  if (objects->empty()) co_return Error{ErrorCode::kNotFound, no_such_resource(names)};
  target.word = key_of_object(*objects, flags, names);
  if (names.name.empty()) target.match = TargetMatch::kPrefix;
  const auto path = target.roots.path_of(target.word);
  if (target.match == TargetMatch::kKey && path.is_parent()) {
    target.notes.push_back(fmt::format(
        "With -A, {} is only that object. Omit -A to include the objects that belong to it{}.",
        go_quoted(names.resource + '/' + names.name),
        path.resource() == "namespaces"
            ? fmt::format(", or name some of them: `configmaps -n {}`", printable_line(names.name))
            : ""));
  }
  co_return Result<void>{};
}

// For "namespace/shop" or "node/a". False: the word is rather a key or a prefix.
Task<Result<bool>> find_object_without_flags(KeyLookup& lookup, ObjectNames names,
                                             recovery::KeyTarget& target) {
  const auto& resource = names.resource;
  if (names.name.empty() || resource_prefixes(resource).empty()) co_return false;
  const auto is_plain = co_await lookup.has_keys(etcd::KeyRange::prefix(target.word));
  if (!is_plain) co_return is_plain.error();
  if (*is_plain && resource != "namespace" && resource != "namespaces" && resource != "ns")
    co_return false;
  const auto objects = co_await lookup.find_objects(target.roots, resource);
  if (!objects) co_return objects.error();
  if (objects->empty()) co_return false;
  auto key = *objects + names.name;
  const auto is_found = co_await lookup.has_keys(etcd::KeyRange::one(key));
  if (!is_found) co_return is_found.error();
  if (*is_plain && !*is_found) co_return false;
  target.is_found = *is_found;
  if (target.roots.path_of(key).is_parent()) {
    target.match = TargetMatch::kParent;
    target.parent = std::move(key);
  } else {
    target.word = std::move(key);
    if (!*is_found) target.notes.emplace_back("An object in a namespace needs -n NAMESPACE.");
  }
  co_return true;
}

// `prefers_prefix`: a list of deletions must not hide the other keys of a deletion.
Task<Result<void>> choose_key_or_prefix(KeyLookup& lookup, bool prefers_prefix,
                                        recovery::KeyTarget& target) {
  const auto is_key = co_await lookup.has_keys(etcd::KeyRange::one(target.word));
  if (!is_key) co_return is_key.error();
  auto longer = etcd::KeyRange::prefix(target.word);
  longer.key += '\0';
  const auto has_others = co_await lookup.has_keys(std::move(longer));
  if (!has_others) co_return has_others.error();
  const bool takes_key = *is_key && !(*has_others && prefers_prefix);
  target.match = takes_key ? TargetMatch::kKey : TargetMatch::kPrefix;
  target.is_found = *is_key || *has_others;
  if (takes_key && *has_others) {
    target.notes.push_back(
        fmt::format("{} is a key. Add --prefix to include the other keys that begin with it.",
                    go_quoted(target.word)));
  }
  co_return Result<void>{};
}

// `target`: has the argument, and kKey unless that is certainly a prefix.
Task<Result<void>> resolve_target(KeyLookup& lookup, const FlagValues& flags, ObjectNames names,
                                  bool prefers_prefix, recovery::KeyTarget& target) {
  if (has_object_names(flags)) {
    const auto found = co_await find_object_with_flags(lookup, flags, std::move(names), target);
    if (!found) co_return found;
  } else if (target.match == TargetMatch::kKey) {
    const auto is_object = co_await find_object_without_flags(lookup, std::move(names), target);
    if (!is_object) co_return is_object.error();
    if (*is_object) co_return Result<void>{};
    co_return co_await choose_key_or_prefix(lookup, prefers_prefix, target);
  }
  const auto is_found = co_await lookup.has_keys(target.keys().range);
  if (!is_found) co_return is_found.error();
  target.is_found = *is_found;
  co_return Result<void>{};
}

}  // namespace

bool has_object_names(const FlagValues& flags) {
  return flags.is_set("namespace") || flags.is_set("all-namespaces");
}

Task<std::optional<Exit>> replace_object_names(CommandContext& context, std::string command,
                                               Request& request) {
  auto& words = request.arguments;
  const bool is_named = has_object_names(request.flags);
  const auto names = names_in(command, request);
  KeyPlaces places{.has_cluster = !request.file};
  if (request.file) places.files.push_back(request.file);
  KeyLookup lookup(context, command, std::move(places));
  if (is_named) {
    if (auto wrong = check_names(command, request.flags, names)) co_return wrong;
  } else {
    const bool may_be_resource =
        reports_prefixes(command) && words.size() == 1 && !resource_prefixes(words[0]).empty();
    if (!may_be_resource) co_return std::nullopt;
    const auto is_prefix = co_await lookup.has_keys(etcd::KeyRange::prefix(words[0]));
    if (!is_prefix) co_return failed(is_prefix.error());
    if (*is_prefix) co_return std::nullopt;
  }
  auto roots = lookup.roots_in_files();
  if (!roots) co_return failed(roots.error());
  const auto objects = co_await lookup.find_objects(*roots, names.resource);
  if (!objects) co_return failed(objects.error());
  if (objects->empty()) {
    if (is_named) co_return Exit{ExitCode::kError, no_such_resource(names)};
    Terminal::note(
        fmt::format("No key begins with {}. {}.", go_quoted(words[0]), no_such_resource(names)));
    co_return std::nullopt;
  }
  if (names.name.empty() && !reports_prefixes(command)) {
    const auto set = request.flags.set(*request.flags.find("prefix"), "true");
    if (!set) co_return failed(set.error());
  }
  words.erase(words.begin(), words.begin() + static_cast<std::ptrdiff_t>(names.words));
  words.insert(words.begin(), key_of_object(*objects, request.flags, names));
  if (request.separator) *request.separator -= names.words - 1;
  co_return std::nullopt;
}

recovery::KeyScope scope_of_arguments(const Request& request) {
  const auto& flags = request.flags;
  const auto& words = request.arguments;
  const auto names = names_in({}, request);
  const bool is_resource = !resource_prefixes(names.resource).empty();
  if (words.empty() || flags.is_set("from-key")) return {};
  if (has_object_names(flags)) {
    if (!is_resource) return {};
    return {.resource = names.resource,
            .name_space = std::string(flags.text("namespace")),
            .name = names.name};
  }
  if (words.size() > 1) return {};
  const bool is_prefix = (flags.is_set("prefix") && flags.on("prefix")) || words[0].ends_with('/');
  if (is_prefix || !is_resource || names.name.empty())
    return {.word = words[0], .is_prefix = is_prefix};
  return {.word = words[0], .resource = names.resource, .name = names.name};
}

KeyPlaces KeyPlaces::of(const recovery::KeyHistory& history) {
  KeyPlaces places;
  for (const auto& part : history.parts) places.files.push_back(part.file);
  return places;
}

Task<Parsed<recovery::KeyTarget>> find_target(CommandContext& context, std::string command,
                                              const Request& request, KeyPlaces places) {
  const auto& flags = request.flags;
  const auto& words = request.arguments;
  const auto names = names_in(command, request);
  if (has_object_names(flags)) {
    if (auto wrong = check_names(command, flags, names)) co_return tl::unexpected(*wrong);
  }
  if (words.size() > (has_object_names(flags) ? names.words : 1))
    co_return misuse(command + " takes one key, prefix or object");
  recovery::KeyTarget target{.word = words.empty() ? std::string() : words[0]};
  if (!target.word.empty() && !target.word.ends_with('/') && !flags.on("prefix"))
    target.match = TargetMatch::kKey;
  // The benchmark deletes its keys after each run, so they match only if the user names them.
  if (auto own = bench::Options().data.prefix; (command == "deletions" || command == "undelete") &&
                                               own.starts_with(target.word) &&
                                               target.word.size() + 1 < own.size())
    target.ignored_prefix = std::move(own);
  const bool prefers_prefix = command == "deletions";
  KeyLookup lookup(context, std::move(command), std::move(places));
  auto roots = lookup.roots_in_files();
  if (!roots) co_return tl::unexpected(failed(roots.error()));
  target.roots = *std::move(roots);
  const auto found = co_await resolve_target(lookup, flags, names, prefers_prefix, target);
  if (!found) co_return tl::unexpected(failed(found.error()));
  co_return target;
}

}  // namespace etcdmon::ctl
