#include "api/benchmark/benchmarks.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"
#include "base/json_check.hpp"
#include "base/json_writer.hpp"
#include "bench/options.hpp"
#include "bench/report/targets.hpp"
#include "benchmarks/comparison.hpp"
#include "config/suggest.hpp"

namespace etcdmon::api {

namespace {

using nlohmann::json;

const async::BlockingPool::Options kComparisonThreads{
    .name = "comparisons", .threads = 1, .queue = 8};

std::string replaced(std::string text, char from, char to) {
  std::ranges::replace(text, from, to);
  return text;
}

net::Response bad_request(const net::Request& request, const std::vector<std::string>& errors) {
  return net::problem(400, "Invalid benchmark", fmt::format("{}", fmt::join(errors, "; ")),
                      request.path, "\"errors\":" + JsonWriter().value(errors).take());
}

std::vector<std::string> known_flags() {
  std::vector<std::string> names{"preset"};
  for (const auto& flag : bench::option_flags()) names.push_back(flag.name);
  for (const auto& flag : config::flags_of(bench::report::SloTargets::schema()))
    names.push_back(flag.name);
  return names;
}

// The keys of the body are the flags of `bench`, with underscores.
void read_field(const std::string& key, const json& value, BenchmarkParameters& parameters,
                std::vector<std::string>& errors) {
  if (value.is_null()) return;
  if (value.is_structured()) {
    errors.push_back(fmt::format("{}: must be a single value", key));
    return;
  }
  auto text = value.is_string() ? value.get<std::string>() : value.dump();
  // It would truncate the argument of the child process.
  if (text.find('\0') != std::string::npos) {
    errors.push_back(fmt::format("{}: must not contain a NUL character", key));
    return;
  }
  if (text.empty() && (key == "cluster" || key == "type")) {
    errors.push_back(fmt::format("{0}: is empty; set a value, or omit {0}", key));
    return;
  }
  if (key == "cluster") {
    parameters.cluster = std::move(text);
    return;
  }
  if (key == "type") {
    parameters.workload = std::move(text);
    return;
  }
  // A role in the monitor must not lend etcd's credentials for these.
  if (key == "prefix" || key == "compact" || key == "force") {
    errors.push_back(fmt::format(
        "{0}: is not available in the API; run `etcd-monitor bench --{0}` instead", key));
    return;
  }
  const auto flag = replaced(key, '_', '-');
  const auto known = known_flags();
  if (std::ranges::find(known, flag) == known.end() || key != replaced(flag, '-', '_')) {
    const auto near = replaced(config::closest(flag, known), '-', '_');
    errors.push_back(near.empty() ? fmt::format("{}: unknown field", key)
                                  : fmt::format("{}: unknown field; did you mean {}?", key, near));
    return;
  }
  parameters.flags.emplace_back(flag, std::move(text));
}

void add_errors(const std::vector<config::Issue>& issues, std::vector<std::string>& errors) {
  for (const auto& issue : issues) {
    auto key = issue.origin.source;
    if (key.starts_with("--")) key = replaced(key.substr(2), '-', '_');
    errors.push_back(fmt::format("{}: {}", key, issue.message));
  }
}

// Finds everything that `bench` would reject, before its process is started.
void check_parameters(const BenchmarkParameters& parameters, std::vector<std::string>& errors) {
  std::vector<config::FlagValue> flags;
  bench::Options options;
  for (const auto& [name, value] : parameters.flags) {
    flags.push_back({name, value});
    if (name != "preset") continue;
    if (const auto* preset = bench::find_preset(value)) {
      bench::apply_preset(options, *preset);
    } else {
      errors.push_back(fmt::format("preset: \"{}\" is not one of s, m, l, xl", value));
    }
  }
  add_errors(bench::apply_flags(options, flags), errors);
  bench::report::SloTargets targets;
  config::Loader loader(targets, config::read_file);
  loader.apply_flags(flags);
  add_errors(loader.issues(), errors);
  if (!errors.empty()) return;
  auto spec =
      bench::spec_of(options, parameters.workload.empty() ? "mixed" : parameters.workload, 1);
  spec.endpoints = {net::Endpoint{.host = "localhost", .port = 1}};
  errors = bench::validation_errors(spec);
}

std::vector<std::string> parse_parameters(const std::string& body,
                                          BenchmarkParameters& parameters) {
  std::vector<std::string> errors;
  if (const auto fault = body.empty() ? std::nullopt : json_fault(body))
    return {fmt::format("invalid body: {}", *fault)};
  const auto document = body.empty() ? json::object() : json::parse(body);
  if (!document.is_object()) return {"invalid body: it is not a JSON object"};
  for (const auto& [key, value] : document.items()) read_field(key, value, parameters, errors);
  check_parameters(parameters, errors);
  return errors;
}

net::Response not_found(const net::Request& request, std::string_view id) {
  return net::problem(404, "Unknown benchmark",
                      fmt::format("there is no benchmark {}; {} lists them", id, Benchmarks::kPath),
                      request.path);
}

net::Response not_loaded(const net::Request& request, std::string_view id, const Error& error) {
  return error.code == ErrorCode::kNotFound ? not_found(request, id) : refusal(request, error);
}

}  // namespace

void Benchmarks::add_to(HttpRouter& router) {
  const std::string one = std::string(kPath) + "/{id}";
  using auth::Action;
  router.add({"POST", std::string(kPath), Access::any_cluster(Action::kOperate),
              "start a benchmark", HttpRouter::Changes::kNothingSaved},
             this, &Benchmarks::start);
  router.add({"GET", std::string(kPath), Access::any_cluster(Action::kRead), "latest benchmarks"},
             this, &Benchmarks::list);
  router.add({"GET", one, Access::any_cluster(Action::kRead), "progress and result of a benchmark"},
             this, &Benchmarks::show);
  router.add({"DELETE", one, Access::any_cluster(Action::kOperate), "cancel a benchmark",
              HttpRouter::Changes::kNothingSaved},
             this, &Benchmarks::cancel);
}

const BenchmarkRun* Benchmarks::find(std::string_view id, const Caller& caller) const {
  for (const auto* run : runner_.runs()) {
    if (run->id == id && caller.may_see(run->parameters.cluster)) return run;
  }
  return nullptr;
}

Task<Result<BenchmarkRun>> Benchmarks::load(std::string id, const Caller& caller) {
  if (const auto* const listed = find(id, caller)) co_return *listed;
  auto run = co_await runner_.find_recorded(std::move(id));
  if (run && !caller.may_see(run->parameters.cluster))
    co_return Error{ErrorCode::kNotFound, "no such benchmark"};
  co_return run;
}

std::optional<net::Response> Benchmarks::choose_benchmark_cluster(const net::Request& request,
                                                                  const Caller& caller,
                                                                  std::string& name) const {
  if (name.empty()) name = cluster_of(request, views_.clusters());
  if (!name.empty() && !caller.may(auth::Action::kOperate, name))
    return forbidden(request, auth::Action::kOperate);
  const auto names = caller.visible(views_.clusters());
  if (std::ranges::find(names, name) != names.end()) return std::nullopt;
  const auto known = fmt::format("{}", fmt::join(names, ", "));
  if (name.empty()) {
    return net::problem(400, "Cluster required",
                        fmt::format("set \"cluster\"; clusters: {}", known), request.path);
  }
  return net::problem(404, "Unknown cluster",
                      fmt::format("there is no cluster \"{}\"; clusters: {}", name, known),
                      request.path);
}

net::Response Benchmarks::start(const net::Request& request, const Caller& caller) {
  const auto type = request.header("content-type").value_or("application/json");
  if (!type.starts_with("application/json") && !request.body.empty()) {
    return net::problem(415, "Unsupported Media Type", "send the body as application/json",
                        request.path);
  }
  BenchmarkParameters parameters;
  const auto errors = parse_parameters(request.body, parameters);
  if (!errors.empty()) return bad_request(request, errors);
  if (auto refused = choose_benchmark_cluster(request, caller, parameters.cluster))
    return *std::move(refused);
  const auto started = runner_.start(std::move(parameters));
  if (!started) {
    const bool busy = started.error().code == ErrorCode::kAlreadyExists;
    return net::problem(busy ? 409 : 500,
                        busy ? "Another benchmark is running" : "Cannot start the benchmark",
                        started.error().message, request.path);
  }
  const auto* const run = find(*started, Caller::unrestricted());
  auto response = json_response(202, to_json(*run, true));
  response.headers.push_back({"Location", location_of(*run)});
  return response;
}

net::Response Benchmarks::list(const Caller& caller) const {
  JsonWriter out;
  out.begin_object().key("benchmarks").begin_array();
  for (const auto* run : runner_.runs()) {
    if (caller.may_see(run->parameters.cluster)) out.json(to_json(*run, false));
  }
  return json_response(200, out.end_array().end_object().take());
}

Task<net::Response> Benchmarks::show(const net::Request& request, const Caller& caller,
                                     std::string_view id) {
  const auto run = co_await load(std::string(id), caller);
  if (!run) co_return not_loaded(request, id, run.error());
  const auto against = request.parameter("against");
  if (!against) co_return json_response(200, to_json(*run, true));
  const auto before = co_await load(std::string(*against), caller);
  if (!before) co_return not_loaded(request, *against, before.error());
  if (!comparisons_) comparisons_.emplace(kComparisonThreads);
  auto compared = *run;
  auto job = [was = *before, is = compared] { return benchmarks::compare_benchmarks(was, is); };
  auto comparison = co_await comparisons_->run(std::move(job));
  if (!comparison) {
    const bool busy = comparison.error().code == ErrorCode::kResourceExhausted;
    co_return net::problem(busy ? 503 : 400, "Cannot compare", comparison.error().message,
                           request.path);
  }
  compared.comparison = *std::move(comparison);
  co_return json_response(200, to_json(compared, true));
}

net::Response Benchmarks::cancel(const net::Request& request, const Caller& caller,
                                 std::string_view id) {
  const auto* const run = find(id, caller);
  if (run == nullptr) return not_found(request, id);
  if (!caller.may(auth::Action::kOperate, run->parameters.cluster))
    return forbidden(request, auth::Action::kOperate);
  const bool running = run->state == BenchmarkRun::State::kRunning;
  if (running) runner_.cancel(id);
  return json_response(running ? 202 : 200, to_json(*find(id, caller), true));
}

}  // namespace etcdmon::api
