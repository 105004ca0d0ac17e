// Objects that all users of one name share. An object ends with its last user.
// Thread safety: one thread. This outlives its objects. Owner: client/gateway.
#pragma once

#include <memory>
#include <string>
#include <unordered_map>
#include <utility>

namespace sluice::gateway {

template <class Object>
class SharedByName {
 public:
  /// `args` make the object if there is none.
  template <class... Args>
  std::shared_ptr<Object> get(const std::string& name, Args&&... args) {
    if (auto found = find(name)) return found;
    std::shared_ptr<Object> made(new Object(std::forward<Args>(args)...), [this, name](Object* object) {
      objects_.erase(name);
      delete object;
    });
    objects_[name] = made;
    return made;
  }
  std::shared_ptr<Object> find(const std::string& name) const {
    const auto found = objects_.find(name);
    return found == objects_.end() ? nullptr : found->second.lock();
  }
  /// `visit` must not make or end an object.
  template <class Visit>
  void for_each(Visit visit) const {
    for (const auto& entry : objects_) visit(*entry.second.lock());
  }
  std::size_t size() const { return objects_.size(); }

 private:
  std::unordered_map<std::string, std::weak_ptr<Object>> objects_;
};

}  // namespace sluice::gateway
