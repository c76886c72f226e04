// _dl_find_object() of the C library, which the unwinder in the program calls. glibc has it
// since 2.35; with this one, the program also runs with 2.34.
#include <cstddef>

#include <dlfcn.h>
#include <link.h>

namespace {

struct Search {
  ElfW(Addr) address;
  dl_find_object* found;
};

// Stops at the object that contains the address.
int compare(dl_phdr_info* object, std::size_t, void* data) {
  const auto& search = *static_cast<Search*>(data);
  const ElfW(Phdr)* frames = nullptr;
  bool contains = false;
  for (int i = 0; i < object->dlpi_phnum; ++i) {
    const auto& part = object->dlpi_phdr[i];
    const auto begin = object->dlpi_addr + part.p_vaddr;
    if (part.p_type == PT_GNU_EH_FRAME) frames = &part;
    if (part.p_type != PT_LOAD || search.address - begin >= part.p_memsz) continue;
    contains = true;
    // NOLINTBEGIN(performance-no-int-to-ptr): the loader has these addresses as numbers
    search.found->dlfo_map_start = reinterpret_cast<void*>(begin);
    search.found->dlfo_map_end = reinterpret_cast<void*>(begin + part.p_memsz);
  }
  if (!contains || frames == nullptr) return 0;
  search.found->dlfo_eh_frame = reinterpret_cast<void*>(object->dlpi_addr + frames->p_vaddr);
  // NOLINTEND(performance-no-int-to-ptr)
  return 1;
}

}  // namespace

extern "C" __attribute__((visibility("hidden"))) int _dl_find_object(
    void* address, dl_find_object* result) noexcept {
  Search search{reinterpret_cast<ElfW(Addr)>(address), result};
  return dl_iterate_phdr(compare, &search) == 1 ? 0 : -1;
}
