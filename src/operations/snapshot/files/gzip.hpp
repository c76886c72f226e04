// snapshot/files/gzip.hpp: compresses and decompresses gzip. No other code calls zlib or
// libdeflate.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

struct z_stream_s;  // NOLINT(readability-identifier-naming): zlib's name

namespace etcdmon::snapshot {

/// Uses the fastest level: the others take several times as long, and save little more.
///
/// Errors: throws std::bad_alloc.
class Deflater {
 public:
  enum class Framing : std::uint8_t { kGzip, kNone };

  explicit Deflater(Framing framing = Framing::kGzip);
  Deflater(const Deflater&) = delete;
  Deflater& operator=(const Deflater&) = delete;
  ~Deflater();

  /// Appends the output so far to `out`. It holds back a part until finish().
  void add(std::string_view bytes, std::string& out);
  /// Adds the last bytes, and ends the stream.
  void finish(std::string_view bytes, std::string& out);
  /// Blocks that depend on no others and end at a whole byte, so that a stream can have any of them
  /// in any order. Requires Framing::kNone.
  std::string independent_blocks(std::string_view bytes);

 private:
  void run(std::string_view bytes, int flush, std::string& out);

  std::unique_ptr<z_stream_s> stream_;
};

/// Reads one member of a gzip file, and checks its CRC.
///
/// Errors: throws std::bad_alloc.
class Inflater {
 public:
  Inflater();
  Inflater(const Inflater&) = delete;
  Inflater& operator=(const Inflater&) = delete;
  ~Inflater();

  /// Removes what it has used from `input`, and returns how much of `output` it has filled. If that
  /// is not all of it, the input is used up, the member has ended, or it is damaged.
  std::size_t read(std::string_view& input, std::span<char> output);
  bool has_ended() const { return has_ended_; }
  /// In zlib's words. Empty: none was found so far.
  std::string_view damage() const { return damage_; }
  /// For files to which another member was appended.
  void begin_next_member();

 private:
  std::unique_ptr<z_stream_s> stream_;
  bool has_ended_ = false;
  std::string_view damage_;
};

/// Reads one member of a gzip file that is in memory, three times as fast as an Inflater, and
/// checks its CRC. Removes it from `input`. nullopt: it is damaged, or its content is not of this
/// size.
///
/// Errors: throws std::bad_alloc.
std::optional<std::string> inflate_at_once(std::string_view& input, std::size_t size);

/// The content of gzip data that this program has made.
std::string gunzip(std::string_view data);

}  // namespace etcdmon::snapshot
