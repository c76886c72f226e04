#include "config/yaml.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include "base/json_text.hpp"
#include "config/encoding.hpp"
#include "config/misplaced_secret.hpp"
#include "config/suggest.hpp"

namespace etcdmon::config {

namespace {

constexpr std::size_t kMaxValues = 100'000;
constexpr std::size_t kMaxLevels = 100;
constexpr const char* kBadKey = "a key must be a single word";
constexpr std::string_view kMergeKey = "<<";

// yaml-cpp counts lines from 0 and uses -1 for "no line".
int line_of(const YAML::Mark& mark) {
  return mark.line + 1;
}

// Its message does not quote the file.
struct Unsupported : YAML::ParserException {
  using ParserException::ParserException;
};

[[noreturn]] void fail(const YAML::Mark& mark, const std::string& why) {
  throw Unsupported(mark, why);
}

// The text is valid YAML, but more than is accepted.
struct LimitExceeded : YAML::ParserException {
  using ParserException::ParserException;
};

[[noreturn]] void refuse_values(const YAML::Mark& mark) {
  throw LimitExceeded(mark, "more than 100,000 values, which is the limit for one file");
}

// Adds the keys that the section does not have itself, as the merge key `<<` asks for. The first of
// several sections has precedence.
void merge(Node& section, const std::vector<Node>& merged) {
  if (merged.empty()) return;
  std::set<std::string> known;
  for (const auto& child : section.children) known.insert(child.key);
  for (const auto& from : merged) {
    for (const auto& child : from.children) {
      if (known.insert(child.key).second) section.children.push_back(child);
    }
  }
}

// Builds the tree from yaml-cpp's events, because yaml-cpp's own tree loses quotes and repeated
// keys.
class TreeBuilder final : public YAML::EventHandler {
 public:
  bool has_document() const { return documents_ > 0; }
  Node take() { return std::move(root_); }

  void OnDocumentStart(const YAML::Mark& mark) override {
    if (++documents_ > 1) fail(mark, "a second document starts here; only one is allowed");
  }
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    complete(mark, anchor, Node::null());
  }

  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto it = anchors_.find(anchor);
    if (it == anchors_.end()) fail(mark, "this alias refers to a value that contains it");
    values_ += it->second.values;
    complete(mark, 0, it->second.node);
  }

  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    if (tag == "?" || tag.empty()) {
      complete(mark, anchor, Node::plain(value));
    } else if (tag == "!" || tag == "tag:yaml.org,2002:str") {
      complete(mark, anchor, Node::text_of(value));
    } else {
      fail(mark, "tags are not supported; put a value that begins with ! in quotes");
    }
  }

  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    open(mark, anchor, Node::list());
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    open(mark, anchor, Node::map());
  }
  void OnMapEnd() override { close(); }

 private:
  struct Open {
    Node node;
    YAML::Mark mark;
    YAML::anchor_t anchor = 0;
    std::size_t values_before = 0;
    bool has_key = false;
    std::string key;
    int key_line = 0;
    bool key_merges = false;
    std::vector<Node> merged;  ///< sections whose keys are added
  };
  struct Anchored {
    Node node;
    std::size_t values = 0;
  };

  void open(const YAML::Mark& mark, YAML::anchor_t anchor, Node node) {
    if (wants_key()) fail(mark, kBadKey);
    count(mark);
    if (open_.size() == kMaxLevels)
      throw LimitExceeded(mark, fmt::format("nested more than {} levels deep", kMaxLevels));
    open_.push_back(Open{.node = std::move(node),
                         .mark = mark,
                         .anchor = anchor,
                         .values_before = values_,
                         .key = {},
                         .merged = {}});
  }

  void close() {
    Open done = std::move(open_.back());
    open_.pop_back();
    merge(done.node, done.merged);
    if (done.anchor != 0) {
      const auto size = values_ - done.values_before;
      // Nested anchors copy the same values many times.
      anchored_values_ += size;
      if (anchored_values_ > kMaxValues)
        throw LimitExceeded(done.mark, "more than 100,000 values in anchors, which is the limit");
      anchors_[done.anchor] = Anchored{done.node, size};
    }
    attach(done.mark, std::move(done.node));
  }

  void complete(const YAML::Mark& mark, YAML::anchor_t anchor, Node node) {
    count(mark);
    if (anchor != 0) anchors_[anchor] = Anchored{node, 1};
    attach(mark, std::move(node));
  }

  void attach(const YAML::Mark& mark, Node node) {
    if (open_.empty()) {
      node.line = line_of(mark);
      root_ = std::move(node);
      return;
    }
    auto& parent = open_.back();
    if (wants_key()) {
      if (node.kind != Node::Kind::kPlain && node.kind != Node::Kind::kText) {
        fail(mark, kBadKey);
      }
      parent.has_key = true;
      parent.key_merges = node.kind == Node::Kind::kPlain && node.text == kMergeKey;
      parent.key = std::move(node.text);
      parent.key_line = line_of(mark);
      return;
    }
    const bool in_map = parent.node.kind == Node::Kind::kMap;
    node.line = in_map ? parent.key_line : line_of(mark);
    node.key = in_map ? std::exchange(parent.key, {}) : std::string{};
    parent.has_key = false;
    if (in_map && parent.key_merges)
      take_merged(mark, std::move(node), parent.merged);
    else
      parent.node.children.push_back(std::move(node));
  }

  // One section, or a list of sections, of which the first has precedence.
  static void take_merged(const YAML::Mark& mark, Node node, std::vector<Node>& merged) {
    const auto is_section = [](const Node& one) { return one.kind == Node::Kind::kMap; };
    if (is_section(node)) {
      merged.push_back(std::move(node));
    } else if (node.kind == Node::Kind::kList && std::ranges::all_of(node.children, is_section)) {
      for (auto& section : node.children) merged.push_back(std::move(section));
    } else {
      fail(mark, "<< needs a section, for example <<: *anchor");
    }
  }

  bool wants_key() const {
    return !open_.empty() && open_.back().node.kind == Node::Kind::kMap && !open_.back().has_key;
  }

  void count(const YAML::Mark& mark) {
    if (++values_ > kMaxValues) refuse_values(mark);
  }

  Node root_;
  std::vector<Open> open_;
  std::map<YAML::anchor_t, Anchored> anchors_;
  std::size_t values_ = 0;
  std::size_t anchored_values_ = 0;  ///< values copied for anchors
  int documents_ = 0;
};

std::string_view line_in(std::string_view text, int line) {
  for (int i = 1; i < line; ++i) {
    const auto end = text.find('\n');
    if (end == std::string_view::npos) return {};
    text.remove_prefix(end + 1);
  }
  return text.substr(0, text.find('\n'));
}

bool begins_with_tab(std::string_view line) {
  const auto first = line.find_first_not_of(' ');
  return first != std::string_view::npos && line[first] == '\t';
}

// After a colon, yaml-cpp quotes the text, which may be a secret.
std::string message_of(const YAML::Exception& error) {
  if (dynamic_cast<const Unsupported*>(&error) != nullptr) return error.msg;
  if (error.msg.starts_with(YAML::ErrorMsg::UNKNOWN_ANCHOR))
    return "the referenced anchor is not defined; put a value that begins with * in quotes";
  return error.msg.substr(0, error.msg.find(": "));
}

// yaml-cpp's messages do not mention tabs, and it reports some errors on the line after them.
std::string reason_of(const YAML::Exception& error, std::string_view text, int line) {
  if (begins_with_tab(line_in(text, line)))
    return "tabs are not allowed for indentation; use spaces";
  if (line_in(text, line).starts_with("```")) return "``` is Markdown syntax; remove this line";
  for (const int near : {line, line - 1}) {
    const auto sign = near > 0 ? first_punctuation(line_in(text, near)) : std::string_view();
    if (!sign.empty())
      return fmt::format("{}; line {} contains a character that is not ASCII{}", message_of(error),
                         near, bytes_hint(sign));
  }
  return message_of(error);
}

}  // namespace

tl::expected<Node, YamlError> parse_yaml(std::string_view bytes) {
  const auto text = decode_text(bytes);
  // yaml-cpp accepts invalid UTF-8, which could not be printed unchanged. YAML does not allow NUL.
  if (const auto bad = std::min(invalid_utf8_at(text), text.find('\0'));
      bad != std::string_view::npos) {
    const auto before = std::string_view(text).substr(0, bad);
    return tl::unexpected(YamlError{1 + static_cast<int>(std::ranges::count(before, '\n')),
                                    "invalid YAML: this is not UTF-8; save the file as UTF-8"});
  }
  std::istringstream stream{text};
  try {
    TreeBuilder builder;
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(builder)) {
    }
    Node root = builder.has_document() ? builder.take() : Node::map();
    if (root.kind == Node::Kind::kNull) root.kind = Node::Kind::kMap;
    return root;
  } catch (const LimitExceeded& error) {
    return tl::unexpected(YamlError{line_of(error.mark), error.msg});
  } catch (const YAML::Exception& error) {
    const int line = std::max(0, line_of(error.mark));
    return tl::unexpected(YamlError{line, "invalid YAML: " + reason_of(error, text, line)});
  }
}

}  // namespace etcdmon::config
