// os/memory.hpp: mapped files and pages.
#pragma once

#include <memory>

#include "os/file.hpp"

namespace etcdmon::os {

/// Maps the first `size` bytes read-only, until the last copy of the pointer is destroyed. The file
/// may be closed before.
Expected<std::shared_ptr<const char>> map_file(const File& file, std::size_t size);

/// Small pages, which take no memory until they are used. Null: out of memory.
void* map_pages(std::size_t size);
void unmap_pages(void* pages, std::size_t size);

/// A hint to keep this much freed memory instead of returning it to the system.
void keep_freed_memory(int bytes);

}  // namespace etcdmon::os
