#include "snapshot/files/decompress.hpp"

#include <memory>
#include <string>
#include <utility>

#include "snapshot/files/libarchive.hpp"

namespace etcdmon::snapshot {

namespace {

struct CompressedInput {
  ReadBytes source;
  std::string buffer = std::string(std::size_t{128} << 10U, '\0');
  Result<std::size_t> last = std::size_t{0};

  static la_ssize_t read(archive* /*unused*/, void* self, const void** bytes) {
    auto& input = *static_cast<CompressedInput*>(self);
    if (input.last) input.last = input.source(input.buffer.data(), input.buffer.size());
    *bytes = input.buffer.data();
    return input.last ? static_cast<la_ssize_t>(*input.last) : -1;
  }
  // libarchive reports a failed read as damage.
  Error cause_of(const Error& failure) const { return last ? failure : last.error(); }
};

}  // namespace

bool can_read_zstd_and_xz() {
  return libarchive().has_value();
}

Result<ReadBytes> zstd_or_xz_reader(ReadBytes compressed) {
  const auto input = std::make_shared<CompressedInput>();
  input->source = std::move(compressed);
  ETCDMON_TRY(const auto file, Archive::create());
  for (const auto support : {file.api->support_zstd, file.api->support_xz, file.api->support_raw,
                             file.api->support_empty})
    support(file.handle.get());
  if (file.api->open(file.handle.get(), input.get(), nullptr, &CompressedInput::read, nullptr) !=
      ARCHIVE_OK)
    return input->cause_of(file.failure());
  const auto entry = file.next_entry();
  if (!entry) return input->cause_of(entry.error());
  if (*entry == nullptr) return ReadBytes([](char*, std::size_t) { return std::size_t{0}; });
  return ReadBytes(
      [input, read = file.reader()](char* into, std::size_t size) -> Result<std::size_t> {
        auto got = read(into, size);
        if (!got) return input->cause_of(got.error());
        return got;
      });
}

}  // namespace etcdmon::snapshot
