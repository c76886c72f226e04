// insight/report/document.hpp: a report as headings, figures and tables, which each format renders.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "insight/report/report.hpp"

namespace etcdmon::insight {

enum class Mark : std::uint8_t { kNone, kGood, kWarning, kBad };

struct Cell {
  std::string text;
  std::string detail{};  ///< in small letters below; may be empty
  Mark mark = Mark::kNone;
  bool is_number = false;  ///< aligned to the right
};

struct Section {
  std::string heading;
  std::string text;  ///< below the heading; may be empty
  std::vector<std::string> columns;
  std::vector<std::vector<Cell>> rows;
  std::string if_empty;  ///< instead of a table without rows
  std::string source;    ///< where the numbers come from; printed at the end of the document
};

struct Figure {
  std::string value;
  std::string name;
  Mark mark = Mark::kNone;
};

struct Document {
  std::string title;
  std::string period;
  std::string summary;  ///< the whole report in two sentences
  std::vector<Figure> figures;
  std::vector<Section> sections;
  std::string footer;
};

Document to_document(const Report& report);

}  // namespace etcdmon::insight
