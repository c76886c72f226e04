// base/function_deleter.hpp: deletes the objects of C libraries.
#pragma once

namespace etcdmon {

/// The deleter of a unique_ptr whose object is freed by a function:
/// `std::unique_ptr<SSL, FunctionDeleter<SSL_free>>`. The pointer keeps the size of a raw pointer.
template <auto& Free>
struct FunctionDeleter {
  template <class T>
  void operator()(T* object) const {
    Free(object);
  }
};

}  // namespace etcdmon
