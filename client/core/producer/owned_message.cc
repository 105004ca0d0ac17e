#include <sluice/owned_message.h>

namespace sluice {

OwnedMessage::operator Message() const {
  std::vector<Header> views;
  views.reserve(headers.size());
  for (const OwnedHeader& header : headers) views.push_back({header.key, header.value});
  return {key, value, views.empty() ? HeaderList() : HeaderList(std::move(views)), partition, timestamp_ms, due_ms};
}

}  // namespace sluice
