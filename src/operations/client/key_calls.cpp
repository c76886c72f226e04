// Calls that read and change keys.
#include <iterator>
#include <utility>

#include "client/calls.hpp"
#include "client/client_runtime.hpp"
#include "client/errors.hpp"
#include "client/messages.hpp"
#include "etcd/kv.hpp"
#include "etcd/range_pages.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::client {

namespace {

void append(Page& page, wire::RangeResponse& part) {
  if (page.revision == 0) page.revision = part.header().revision();
  if (part.count() > 0) page.count = part.count();
  auto kvs = take(*part.mutable_kvs());
  if (page.kvs.empty()) {
    page.kvs = std::move(kvs);
  } else {
    page.kvs.insert(page.kvs.end(), std::make_move_iterator(kvs.begin()),
                    std::make_move_iterator(kvs.end()));
  }
}

// The request for the keys after `page`.
std::optional<List> next_request(List request, const Page& page) {
  if (page.kvs.empty() || page.count <= static_cast<std::int64_t>(page.kvs.size()))
    return std::nullopt;
  request.range.key = page.kvs.back().key + '\0';
  request.revision = page.revision;
  return request;
}

}  // namespace

Task<Result<KeyValue>> perform(ClientRuntime& runtime, Get request, Deadline deadline) {
  etcd::Kv kv(runtime.cluster());
  auto response = co_await kv.get(to_options(request), deadline);
  if (!response) co_return to_error(response.error(), CallKind::kRead);
  if (response->kvs().empty()) co_return KeyValue{.key = std::move(request.key)};
  co_return take(*response->mutable_kvs(0));
}

Task<Result<Page>> perform(ClientRuntime& runtime, List request, Deadline deadline) {
  if (!request.range.key.empty() && request.range.end.empty()) {
    co_return Error{ErrorCode::kInvalidArgument,
                    "List reads a range, but \"" + request.range.key +
                        "\" is one key: use KeyRange::prefix() or Get"};
  }
  etcd::RangePages parts(runtime.cluster(), to_options(request));
  Page page{.revision = request.revision};
  while (!parts.done()) {
    auto part = co_await parts.next(deadline);
    if (!part) co_return to_error(part.error(), CallKind::kRead);
    if (!*part) break;
    append(page, **part);
  }
  page.next = next_request(std::move(request), page);
  co_return page;
}

Task<Result<Page>> perform(ClientRuntime& runtime, SortedList request, Deadline deadline) {
  etcd::Kv kv(runtime.cluster());
  auto response = co_await kv.get(to_options(std::move(request)), deadline);
  if (!response) co_return to_error(response.error(), CallKind::kRead);
  Page page;
  append(page, *response);
  co_return page;
}

Task<Result<PutResponse>> perform(ClientRuntime& runtime, Put request, Deadline deadline) {
  etcd::Kv kv(runtime.cluster());
  auto response = co_await kv.put(to_options(std::move(request)), deadline);
  if (!response) co_return to_error(response.error(), CallKind::kChange);
  co_return take(*response);
}

Task<Result<DeleteResponse>> perform(ClientRuntime& runtime, Delete request, Deadline deadline) {
  etcd::Kv kv(runtime.cluster());
  auto response = co_await kv.del(to_options(std::move(request)), deadline);
  if (!response) co_return to_error(response.error(), CallKind::kChange);
  co_return take(*response);
}

Task<Result<TxnResponse>> perform(ClientRuntime& runtime, Txn request, Deadline deadline) {
  etcd::Kv kv(runtime.cluster());
  auto response = co_await kv.txn(to_message(std::move(request)), deadline);
  if (!response) co_return to_error(response.error(), CallKind::kChange);
  co_return take(*response);
}

Task<Result<SwapResponse>> perform(ClientRuntime& runtime, Swap request, Deadline deadline) {
  const auto key = request.read.key;
  Txn txn;
  txn.conditions.push_back(Compare::unchanged(request.read));
  txn.then.emplace_back(Put{key, std::move(request.value), request.lease});
  // A read after the change returns the new state.
  txn.then.emplace_back(Get{key});
  txn.otherwise.emplace_back(Get{key});
  auto response = co_await perform(runtime, std::move(txn), deadline);
  if (!response) co_return response.error();
  SwapResponse swap{.swapped = response->succeeded, .current = {.key = key}};
  auto& read = response->responses.back().kvs;
  if (!read.empty()) swap.current = std::move(read.front());
  co_return swap;
}

Task<Result<void>> perform(ClientRuntime& runtime, Compact request, Deadline deadline) {
  etcd::Kv kv(runtime.cluster());
  etcd::CompactOptions options{.revision = request.revision, .physical = request.wait};
  const auto response = co_await kv.compact(options, deadline);
  if (!response) co_return to_error(response.error(), CallKind::kChange);
  co_return Result<void>{};
}

}  // namespace etcdmon::client
