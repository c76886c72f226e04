#include "etcd/snapshot.hpp"

#include <memory>
#include <utility>
#include <vector>

#include "async/when_all.hpp"
#include "etcd/checksummed_file.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcd/detail/paths.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

// The server sends pieces of 32 KiB. They are written in larger batches, because waking the writing
// thread takes up to a millisecond when the member uses the same cores.
constexpr std::size_t kBatch = 4U << 20U;

struct Download {
  std::unique_ptr<rpc::MessageStream> stream;
  bool more = true;
  std::uint64_t received = 0;
  std::uint64_t remaining = 0;
  std::string version{};
  wire::SnapshotResponse piece{};  ///< reused, to keep its memory
};

Error incomplete_snapshot() {
  return {ErrorCode::kDataLoss, "the server ended the snapshot before it was complete",
          Cause::kProtocol};
}

// A buffer whose data starts at a page boundary, for ChecksummedFile's direct I/O.
class Batch {
 public:
  Batch() { memory_.reserve(kBatch + kBatch / 8 + ChecksummedFile::kPage); }

  void clear() {
    const auto over = reinterpret_cast<std::uintptr_t>(memory_.data()) % ChecksummedFile::kPage;
    memory_.assign(ChecksummedFile::kPage - over, '\0');
    begin_ = memory_.size();
  }
  void add(std::string_view bytes) { memory_ += bytes; }
  std::size_t size() const { return memory_.size() - begin_; }
  std::string_view bytes() const { return std::string_view(memory_).substr(begin_); }

 private:
  std::string memory_;
  std::size_t begin_ = 0;
};

// Fills `batch`; at the end of the snapshot it is shorter, then empty.
Task<Result<void>> receive(Download& download, Batch& batch) {
  batch.clear();
  while (download.more && batch.size() < kBatch) {
    auto message = co_await download.stream->next();
    if (!message) co_return std::move(message).error();
    download.more = message->has_value();
    if (!download.more) break;
    if (!download.piece.ParseFromString(**message)) co_return incomplete_snapshot();
    if (!download.piece.version().empty()) download.version = download.piece.version();
    download.remaining = download.piece.remaining_bytes();
    download.received += download.piece.blob().size();
    batch.add(download.piece.blob());
  }
  co_return Result<void>{};
}

// Shared with the pool's job, which continues after its caller was cancelled.
using SharedBatch = std::shared_ptr<Batch>;

Task<Result<void>> write(async::BlockingPool& pool, std::shared_ptr<ChecksummedFile> file,
                         SharedBatch batch) {
  auto job = [file = std::move(file), batch = std::move(batch)] {
    return file->write(batch->bytes());
  };
  return pool.run(std::move(job));
}

Task<Result<std::unique_ptr<rpc::MessageStream>>> open(ClusterConnection& connection,
                                                       Deadline deadline) {
  ClusterConnection::StreamOptions options(path::kSnapshot, {}, rpc::Connection::HalfClose::kYes);
  options.deadline = deadline;
  return connection.open(std::move(options));
}

}  // namespace

Task<Result<SavedSnapshot>> save_snapshot(ClusterConnection& connection, async::BlockingPool& pool,
                                          SaveSnapshotOptions options) {
  auto create = [path = options.path] { return ChecksummedFile::create(path); };
  auto created = co_await pool.run(std::move(create));
  if (!created) co_return std::move(created).error();
  const auto file = *std::move(created);
  auto stream = co_await open(connection, options.deadline);
  if (!stream) co_return std::move(stream).error();

  Download download{.stream = *std::move(stream)};
  auto full = std::make_shared<Batch>();
  auto next = std::make_shared<Batch>();
  // One batch is received while the other is written.
  do {
    std::vector<Task<Result<void>>> both;
    both.push_back(receive(download, *next));
    both.push_back(write(pool, file, full));
    const auto results = co_await async::when_all(std::move(both));
    for (const auto& result : results) {
      if (!result) co_return result.error();
    }
    if (options.on_progress)
      options.on_progress(download.received, download.received + download.remaining);
    if (options.grant_space && next->size() > 0) {
      const auto granted = options.grant_space(next->size() + download.remaining);
      if (!granted) co_return granted.error();
    }
    std::swap(full, next);
  } while (full->size() > 0);
  if (download.remaining > 0 || download.received == 0) co_return incomplete_snapshot();
  auto finish = [file] { return file->finish(); };
  const auto finished = co_await pool.run(std::move(finish));
  if (!finished) co_return finished.error();
  co_return SavedSnapshot{file->size(), std::move(download.version)};
}

Task<Result<void>> stream_snapshot(ClusterConnection& connection, const SnapshotSink& sink) {
  auto stream = co_await open(connection, Deadline::max());
  if (!stream) co_return std::move(stream).error();
  Download download{.stream = *std::move(stream)};
  Batch batch;
  while (download.more) {
    auto done = co_await receive(download, batch);
    if (done && batch.size() > 0)
      done = sink(batch.bytes(), download.received + download.remaining);
    if (!done) co_return done;
  }
  if (download.remaining > 0 || download.received == 0) co_return incomplete_snapshot();
  co_return Result<void>{};
}

}  // namespace etcdmon::etcd
