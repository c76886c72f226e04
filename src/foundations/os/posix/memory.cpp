#include "os/memory.hpp"

#include <memory>
#include <sys/mman.h>

#include "os/posix/system.hpp"

namespace etcdmon::os {

Expected<std::shared_ptr<const char>> map_file(const File& file, std::size_t size) {
  void* const data = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file.descriptor(), 0);
  if (data == MAP_FAILED) return tl::unexpected(posix::last_error());
  return std::shared_ptr<const char>(static_cast<char*>(data),
                                     [size](char* at) { unmap_pages(at, size); });
}

void* map_pages(std::size_t size) {
  void* const pages =
      ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (pages == MAP_FAILED) return nullptr;
#ifdef MADV_NOHUGEPAGE
  ::madvise(pages, size, MADV_NOHUGEPAGE);
#endif
  return pages;
}

void unmap_pages(void* pages, std::size_t size) {
  ::munmap(pages, size);
}

}  // namespace etcdmon::os
