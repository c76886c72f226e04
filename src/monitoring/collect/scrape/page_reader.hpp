// collect/scrape/page_reader.hpp: reads the lines of a page that are kept; fast while they are the
// same as on the last page.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "collect/scrape/dictionary.hpp"

namespace etcdmon::collect {

/// Consecutive kept lines of one family, or of one peer's histogram: their text before the value,
/// and what they mean.
struct LineBlock {
  std::string heads;                        ///< of all lines, concatenated
  std::vector<std::uint16_t> head_lengths;  ///< by line
  std::vector<Meaning> meanings;            ///< by line
};

/// Shares equal blocks between members. With one version of etcd nearly all blocks are equal, which
/// saves memory and keeps them in the processor's cache. Also provides a buffer for all readers.
///
/// Threads:  one owner (the loop).
/// Lifetime: shared by its readers.
class LinePool {
 public:
  explicit LinePool(Dictionary dictionary = Dictionary()) : dictionary_(std::move(dictionary)) {}

  const Dictionary& dictionary() const { return dictionary_; }
  std::shared_ptr<const LineBlock> intern(LineBlock block);
  std::vector<double>& values() { return values_; }
  std::size_t blocks() const { return blocks_.size(); }

 private:
  void purge();

  Dictionary dictionary_;
  std::unordered_multimap<std::size_t, std::weak_ptr<const LineBlock>> blocks_;
  std::size_t purge_at_ = 256;
  std::vector<double> values_;
};

/// Reads the pages of one member.
///
/// It remembers the lines of the last page. While the next page has the same ones, it only compares
/// the kept lines and parses their numbers, and skips the text between them. Otherwise, and for
/// every kRelearnEvery-th page, it parses the whole page. So a new line that replaces others of the
/// same length may be found late: call forget() after a restart of the member. A page with
/// malformed lines is always parsed in full, so that they are counted each time.
///
/// Threads: one owner.
class PageReader {
 public:
  static constexpr unsigned kRelearnEvery = 256;
  /// Further kept lines are dropped. No etcd has so many, but another server may.
  static constexpr std::size_t kMaxLines = 16'384;

  explicit PageReader(std::shared_ptr<LinePool> pool) : pool_(std::move(pool)) {}

  struct Outcome {
    bool relearned = false;       ///< the page was parsed in full: the slots may have changed
    std::uint64_t malformed = 0;  ///< lines of this page
    /// The value of each slot; valid until a reader of the same pool reads again.
    std::span<const double> values;
  };
  Outcome read(std::string_view page);
  /// The next page is parsed in full.
  void forget() { remembered_ = false; }

  /// Calls f(slot, meaning) for each slot of the last page, in order.
  template <class F>
  void for_each_slot(const F& f) const {
    std::size_t slot = 0;
    for (const auto& run : runs_) {
      for (const auto& meaning : run.block->meanings) f(slot++, meaning);
    }
  }
  /// Calls f(slot, head) for each slot. The head is the text of its line before the value.
  template <class F>
  void for_each_head(const F& f) const {
    std::size_t slot = 0;
    for (const auto& run : runs_) {
      std::string_view heads = run.block->heads;
      for (const std::size_t length : run.block->head_lengths) {
        f(slot++, heads.substr(0, length));
        heads.remove_prefix(length);
      }
    }
  }
  std::size_t slots() const { return slots_; }
  std::size_t memory_bytes() const { return sizeof(*this) + runs_.capacity() * sizeof(Run); }

 private:
  /// A block and the gap before it: its number of lines, and its bytes on the last page.
  struct Run {
    std::shared_ptr<const LineBlock> block;
    std::uint32_t gap_bytes = 0;
    std::uint32_t gap_lines = 0;
  };

  bool read_known(std::string_view page);
  std::uint64_t learn(std::string_view page);
  void add_run(LineBlock& block, std::string_view gap);

  std::shared_ptr<LinePool> pool_;
  std::vector<Run> runs_;
  std::size_t slots_ = 0;
  std::size_t last_gap_bytes_ = 0;
  std::size_t last_gap_lines_ = 0;
  unsigned since_learned_ = 0;
  bool remembered_ = false;
};

}  // namespace etcdmon::collect
