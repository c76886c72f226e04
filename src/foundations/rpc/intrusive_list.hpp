// rpc/intrusive_list.hpp: a doubly linked list whose elements contain the links.
#pragma once

#include "base/assert.hpp"

namespace etcdmon::rpc {

/// A base class of the elements. An element that can be in several lists at the same time needs one
/// base class with its own Tag for each.
template <class Tag>
class IntrusiveNode {
 public:
  IntrusiveNode() = default;
  ~IntrusiveNode() { ETCDMON_ASSERT(next_ == nullptr); }
  IntrusiveNode(const IntrusiveNode&) = delete;
  IntrusiveNode& operator=(const IntrusiveNode&) = delete;

 private:
  template <class, class>
  friend class IntrusiveList;

  IntrusiveNode* prev_ = nullptr;
  IntrusiveNode* next_ = nullptr;
};

/// Adding and removing is O(1) and does not allocate memory. The list does not own its elements.
///
/// Lifetime: remove elements before destroying them; asserted.
template <class T, class Tag>
class IntrusiveList {
 public:
  IntrusiveList() { root_.prev_ = root_.next_ = &root_; }
  ~IntrusiveList() {
    ETCDMON_ASSERT(empty());
    root_.prev_ = root_.next_ = nullptr;
  }
  IntrusiveList(const IntrusiveList&) = delete;
  IntrusiveList& operator=(const IntrusiveList&) = delete;

  bool empty() const { return root_.next_ == &root_; }
  /// The list must not be empty.
  T& front() { return static_cast<T&>(*root_.next_); }
  const T& front() const { return static_cast<const T&>(*root_.next_); }
  const T& back() const { return static_cast<const T&>(*root_.prev_); }

  void push_back(T& element) {
    auto& hook = static_cast<IntrusiveNode<Tag>&>(element);
    ETCDMON_ASSERT(hook.next_ == nullptr);
    hook.prev_ = root_.prev_;
    hook.next_ = &root_;
    root_.prev_->next_ = &hook;
    root_.prev_ = &hook;
  }
  T& pop_front() {
    T& element = front();
    remove(element);
    return element;
  }
  static bool contains(const T& element) {
    return static_cast<const IntrusiveNode<Tag>&>(element).next_ != nullptr;
  }
  /// Removes the element from the list with this tag that contains it, if any.
  static void remove(T& element) {
    auto& hook = static_cast<IntrusiveNode<Tag>&>(element);
    if (hook.next_ == nullptr) return;
    hook.prev_->next_ = hook.next_;
    hook.next_->prev_ = hook.prev_;
    hook.prev_ = hook.next_ = nullptr;
  }

 private:
  IntrusiveNode<Tag> root_;
};

}  // namespace etcdmon::rpc
