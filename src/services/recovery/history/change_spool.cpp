#include "recovery/history/change_spool.hpp"

#include <algorithm>
#include <cstring>

#include <fmt/format.h>

namespace etcdmon::recovery {

namespace {

constexpr std::size_t kSpoolBufferBytes = std::size_t{8} << 20U;

// The key and the value follow it.
struct SpooledEntry {
  std::int64_t revision = 0;
  std::int64_t create_revision = 0;
  std::int64_t version = 0;  ///< 0: a deletion
  std::int64_t lease = 0;
  std::uint32_t key_size = 0;
  std::uint32_t value_size = 0;
};

}  // namespace

snapshot::KeyEntry ChangeSpool::at(std::uint64_t offset) const {
  SpooledEntry head;
  std::memcpy(&head, bytes().data() + offset, sizeof head);
  const auto rest = bytes().substr(offset + sizeof head);
  return {.key = rest.substr(0, head.key_size),
          .value = rest.substr(head.key_size, head.value_size),
          .revision = head.revision,
          .create_revision = head.create_revision,
          .version = head.version,
          .lease = head.lease,
          .is_deletion = head.version == 0};
}

void ChangeSpoolWriter::prepend(const snapshot::KeyEntry& entry) {
  const SpooledEntry head{entry.revision,
                          entry.create_revision,
                          entry.is_deletion ? 0 : entry.version,
                          entry.lease,
                          static_cast<std::uint32_t>(entry.key.size()),
                          static_cast<std::uint32_t>(entry.value.size())};
  spool_->offsets_.push_back(bytes());
  spool_->memory_.append(reinterpret_cast<const char*>(&head), sizeof head)
      .append(entry.key)
      .append(entry.value);
}

Result<void> ChangeSpoolWriter::limit_memory() {
  return spool_->memory_.size() < kSpoolBufferBytes ? Result<void>() : flush();
}

Result<void> ChangeSpoolWriter::flush() {
  const auto cannot_write = [this](std::error_code error) {
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("cannot write a temporary file to {}: {}. Set "
                             "`backup.scratch_directory` to another directory",
                             directory_, error.message())};
  };
  auto& file = spool_->file_;
  if (!file) {
    auto created = os::TemporaryFile::create(directory_ + "/.etcd-monitor-");
    if (!created) return cannot_write(created.error());
    file.emplace(std::move(*created)).hide();
  }
  space_.bytes = spool_->memory_.size();
  if (auto granted = grant_space(directory_, space_); !granted) {
    granted.error().message += ". `backup.scratch_directory` selects another directory";
    return granted;
  }
  if (const auto error = file->file().write(spool_->memory_)) return cannot_write(error);
  written_ += spool_->memory_.size();
  spool_->memory_.clear();
  return {};
}

Result<std::shared_ptr<const ChangeSpool>> ChangeSpoolWriter::finish() && {
  std::ranges::reverse(spool_->offsets_);
  if (spool_->file_) {
    if (const auto flushed = flush(); !flushed) return flushed.error();
    spool_->memory_.shrink_to_fit();
    ETCDMON_TRY(spool_->mapping_, snapshot::MappedFile::open(spool_->file_->path()));
  }
  return std::move(spool_);
}

}  // namespace etcdmon::recovery
