#include "snapshot/files/extract.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "os/file.hpp"
#include "snapshot/files/decompress.hpp"
#include "snapshot/files/gzip.hpp"
#include "snapshot/files/libarchive.hpp"

namespace etcdmon::snapshot {

namespace {

using namespace std::string_view_literals;

// Holds both meta pages of a database with the largest page size.
constexpr std::size_t kPieceSize = 128U << 10U;

constexpr std::string_view kGzipMagic = "\x1f\x8b";

enum class Packing : std::uint8_t { kGzip, kZstdOrXz, kZip, kTar, kUnsupported, kEncrypted };

struct Format {
  Packing packing;
  std::string_view name;
  std::string_view magic;
  std::size_t offset = 0;
};
constexpr std::array kFormats{
    Format{Packing::kGzip, "gzip", kGzipMagic},
    Format{Packing::kZstdOrXz, "zstd", "\x28\xb5\x2f\xfd"},
    Format{Packing::kZstdOrXz, "zstd", "\x50\x2a\x4d\x18"},  // a skippable frame, as pzstd writes
    Format{Packing::kZstdOrXz, "xz", "\xfd\x37zXZ"},
    Format{Packing::kZip, "zip", "PK\x03\x04"},
    Format{Packing::kTar, "tar", "ustar", 257},
    Format{Packing::kUnsupported, "bzip2", "BZh"},
    Format{Packing::kUnsupported, "lz4", "\x04\x22\x4d\x18"},
    Format{Packing::kUnsupported, "7z", "7z\xbc\xaf"},
    Format{Packing::kEncrypted, "age", "age-encryption.org/"},
    Format{Packing::kEncrypted, "age", "-----BEGIN AGE ENCRYPTED FILE"},
    Format{Packing::kEncrypted, "OpenPGP", "-----BEGIN PGP MESSAGE"},
    Format{Packing::kEncrypted, "OpenSSL", "Salted__"}};

bool has_at(std::string_view bytes, std::size_t offset, std::string_view magic) {
  return bytes.size() > offset && bytes.substr(offset).starts_with(magic);
}

const Format* format_of(std::string_view bytes) {
  const auto* const found = std::ranges::find_if(kFormats, [bytes](const Format& format) {
    return has_at(bytes, format.offset, format.magic);
  });
  return found == kFormats.end() ? nullptr : found;
}

// For content that is no database. A name never makes a file usable; it only decides whether a
// search may ignore the file.
Error no_database(std::string_view name, std::string_view bytes) {
  if (const auto* const format = format_of(bytes)) {
    const bool is_encrypted = format->packing == Packing::kEncrypted;
    return {ErrorCode::kUnimplemented,
            fmt::format("it is {} with {}: {} it first", is_encrypted ? "encrypted" : "packed",
                        format->name, is_encrypted ? "decrypt" : "unpack")};
  }
  const auto ends_name = [name](std::string_view ending) { return name.ends_with(ending); };
  if (std::ranges::any_of(std::array{".gpg"sv, ".enc"sv}, ends_name))
    return {ErrorCode::kUnimplemented, "it seems to be encrypted: decrypt it first"};
  constexpr std::array kEndings{".db", ".gz",  ".tgz", ".zip", ".zst",
                                ".xz", ".bz2", ".lz4", ".age"};
  const bool is_backup = std::ranges::any_of(kEndings, ends_name) && !bytes.starts_with("SQLite");
  return {is_backup ? ErrorCode::kDataLoss : ErrorCode::kInvalidArgument,
          bytes.empty() ? "the file is empty" : "not a bbolt file, so not an etcd database"};
}

Error read_failure(std::error_code error) {
  return {ErrorCode::kUnavailable, error.message()};
}

// A stream in pieces of kPieceSize, whose first piece can be inspected before it is consumed.
class Pieces {
 public:
  explicit Pieces(ReadBytes read) : read_(std::move(read)) {}

  Result<std::string_view> peek() {
    while (!has_ended_ && size_ < buffer_.size()) {
      ETCDMON_TRY(const auto got, read_(buffer_.data() + size_, buffer_.size() - size_));
      has_ended_ = got == 0;
      size_ += got;
    }
    return std::string_view(buffer_.data(), size_);
  }
  Result<std::string_view> next() {
    auto piece = peek();
    size_ = 0;
    return piece;
  }
  /// Without a sink, this only makes the decompressor compare the checksum at the end.
  Result<void> drain(const DatabaseSink& sink = {}) {
    while (true) {
      ETCDMON_TRY(const auto piece, next());
      if (piece.empty()) return {};
      if (!sink) continue;
      if (auto taken = sink(piece); !taken) return taken;
    }
  }

 private:
  ReadBytes read_;
  std::string buffer_ = std::string(kPieceSize, '\0');
  std::size_t size_ = 0;
  bool has_ended_ = false;
};

// A small file can expand until the disk is full.
ReadBytes limited(ReadBytes read, const UnpackOptions& options) {
  return [read = std::move(read), &options, total = std::uint64_t{0}](
             char* into, std::size_t size) mutable -> Result<std::size_t> {
    if (options.stop != nullptr && *options.stop)
      return Error{ErrorCode::kCancelled, "interrupted"};
    ETCDMON_TRY(const auto got, read(into, size));
    total += got;
    if (total <= options.max_bytes) return got;
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("it unpacks to more than the limit of {}: unpack it first",
                             human_bytes(options.max_bytes))};
  };
}

ReadBytes file_reader(const os::File& source) {
  return [&source, offset = std::uint64_t{0}](char* into,
                                              std::size_t size) mutable -> Result<std::size_t> {
    const auto got = source.read_at(offset, {into, size});
    if (!got) return read_failure(got.error());
    offset += *got;
    return *got;
  };
}

// libarchive does not verify gzip's CRC, which is the only checksum of a member's database.
// Like gzip, it reads appended members, and ignores other data at the end.
ReadBytes gzip_reader(Pieces& file) {
  return [&file, inflater = std::make_shared<Inflater>(), input = std::string_view()](
             char* into, std::size_t size) mutable -> Result<std::size_t> {
    while (true) {
      const auto got = inflater->read(input, {into, size});
      if (!inflater->damage().empty()) return unpack_failure("invalid gzip data or CRC");
      if (got > 0) return got;
      if (input.empty()) {
        ETCDMON_TRY(input, file.next());
      }
      if (!inflater->has_ended()) {
        if (input.empty()) return unpack_failure(nullptr);
        continue;
      }
      if (input.empty() || !kGzipMagic.starts_with(input.substr(0, kGzipMagic.size()))) return got;
      inflater->begin_next_member();
    }
  };
}

// RKE, for example, adds its state file to the snapshot.
Result<void> extract_entry(const Archive& file, const UnpackOptions& options,
                           const DatabaseSink& sink) {
  const auto read = limited(file.reader(), options);
  std::optional<std::string> found;
  Error missing{ErrorCode::kInvalidArgument, "the archive does not contain an etcd database"};
  while (true) {
    ETCDMON_TRY(auto* const entry, file.next_entry());
    if (entry == nullptr) return found ? Result<void>{} : missing;
    if (file.api->is_encrypted(entry) != 0)
      return Error{ErrorCode::kUnimplemented, "the archive has a password: unpack it first"};
    const char* const path = file.api->entry_name(entry);
    const auto name = printable_line(path == nullptr ? "a file" : path);
    Pieces content([&read](char* into, std::size_t size) { return read(into, size); });
    ETCDMON_TRY(const auto begin, content.peek());
    const bool is_database = begins_like_database(begin);
    if (is_database && found) {
      return Error{ErrorCode::kUnimplemented,
                   fmt::format("the archive contains several databases, {} and {}: unpack the one "
                               "to use",
                               *found, name)};
    }
    if (is_database) {
      found = name;
    } else if (auto why = no_database(name, begin); why.code != ErrorCode::kInvalidArgument) {
      missing = with_context(std::move(why), name);
    }
    if (auto done = content.drain(is_database ? sink : DatabaseSink()); !done) return done;
  }
}

Result<void> extract_from_zip(int descriptor, const UnpackOptions& options,
                              const DatabaseSink& sink) {
  ETCDMON_TRY(const auto file, Archive::create());
  file.api->support_zip(file.handle.get());
  if (file.api->open_descriptor(file.handle.get(), descriptor, kPieceSize) != ARCHIVE_OK)
    return file.failure();
  return extract_entry(file, options, sink);
}

struct TarInput {
  Pieces& pieces;
  Result<std::string_view> last = std::string_view();

  static la_ssize_t read(archive* /*unused*/, void* self, const void** bytes) {
    auto& input = *static_cast<TarInput*>(self);
    if (input.last) input.last = input.pieces.next();
    if (!input.last) return -1;
    *bytes = input.last->data();
    return static_cast<la_ssize_t>(input.last->size());
  }
};

Result<void> extract_from_tar(Pieces& pieces, const UnpackOptions& options,
                              const DatabaseSink& sink) {
  TarInput input{pieces};
  ETCDMON_TRY(const auto file, Archive::create());
  file.api->support_tar(file.handle.get());
  const int status = file.api->open(file.handle.get(), &input, nullptr, &TarInput::read, nullptr);
  auto done = status == ARCHIVE_OK ? extract_entry(file, options, sink) : file.failure();
  if (!input.last) return input.last.error();
  return done;
}

Result<void> extract_from_stream(Pieces& pieces, std::string_view name,
                                 const UnpackOptions& options, const DatabaseSink& sink) {
  ETCDMON_TRY(const auto begin, pieces.peek());
  const auto* const format = format_of(begin);
  if (format != nullptr && format->packing == Packing::kTar)
    return extract_from_tar(pieces, options, sink);
  return begins_like_database(begin) ? pieces.drain(sink) : no_database(name, begin);
}

}  // namespace

bool begins_like_database(std::string_view bytes) {
  constexpr std::string_view kMagic = "\xed\xda\x0c\xed";
  constexpr std::size_t kPageHeader = 16;
  // An archive that does not compress may have a meta page at any offset.
  if (format_of(bytes) != nullptr) return false;
  // Either of the two meta pages may be damaged.
  for (std::size_t page_size = 1024; page_size < kPieceSize; page_size *= 2)
    if (has_at(bytes, page_size + kPageHeader, kMagic)) return true;
  return has_at(bytes, kPageHeader, kMagic);
}

Result<void> extract_database(const os::File& source, std::string_view name,
                              const UnpackOptions& options, const DatabaseSink& sink) {
  if (const auto error = source.rewind()) return read_failure(error);
  Pieces file(file_reader(source));
  ETCDMON_TRY(const auto begin, file.peek());
  const auto* const format = format_of(begin);
  const auto is = [format](Packing packing) {
    return format != nullptr && format->packing == packing;
  };
  if (is(Packing::kZip)) return extract_from_zip(source.descriptor(), options, sink);
  if (!is(Packing::kGzip) && !is(Packing::kZstdOrXz))
    return extract_from_stream(file, name, options, sink);

  ETCDMON_TRY(auto read, is(Packing::kGzip) ? Result<ReadBytes>(gzip_reader(file))
                                            : zstd_or_xz_reader(file_reader(source)));
  Pieces unpacked(limited(std::move(read), options));
  auto done = extract_from_stream(unpacked, name.substr(0, name.rfind('.')), options, sink);
  if (!done && done.error().code != ErrorCode::kInvalidArgument) return done;
  // Damage can make a database look like another kind of file.
  if (auto intact = unpacked.drain(); !intact) return intact;
  return done;
}

}  // namespace etcdmon::snapshot
