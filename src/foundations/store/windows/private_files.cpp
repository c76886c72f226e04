#include "os/windows/private_files.hpp"

#include <sqlite3.h>

#include "base/assert.hpp"
#include "store/detail/file_lock.hpp"

namespace etcdmon::store::detail {

void make_sqlite_files_private() {
  static const int kResult = [] {
    auto* const files = sqlite3_vfs_find(nullptr);
    return files->xSetSystemCall(files, "CreateFileW", os::windows::private_create_file());
  }();
  ETCDMON_ASSERT(kResult == SQLITE_OK);
}

}  // namespace etcdmon::store::detail
