#include "os/memory.hpp"

#include <memory>

#include "os/windows/system.hpp"

namespace etcdmon::os {

using namespace windows;

Expected<std::shared_ptr<const char>> map_file(const File& file, std::size_t size) {
  const auto mapping = own(
      ::CreateFileMappingW(handle_of(file.descriptor()), nullptr, PAGE_READONLY, 0, 0, nullptr));
  const void* const data =
      mapping ? ::MapViewOfFile(mapping.get(), FILE_MAP_READ, 0, 0, size) : nullptr;
  if (data == nullptr) return tl::unexpected(last_error());
  return std::shared_ptr<const char>(static_cast<const char*>(data), &::UnmapViewOfFile);
}

void* map_pages(std::size_t size) {
  return ::VirtualAlloc(nullptr, size, MEM_RESERVE | MEM_COMMIT, PAGE_READWRITE);
}

void unmap_pages(void* pages, std::size_t /*size*/) {
  ::VirtualFree(pages, 0, MEM_RELEASE);
}

}  // namespace etcdmon::os
