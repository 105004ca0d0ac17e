#include "broker/core/topics/topic_author.h"

#include "broker/core/cluster/cluster.pb.h"

namespace sluice::broker {

std::string encode_topic_author(const RowAttributes& attributes) {
  pb::TopicAuthor author;
  store_attributes(attributes, author);
  return author.SerializeAsString();
}

RowAttributes decode_topic_author(std::string_view value) {
  pb::TopicAuthor author;
  return author.ParseFromArray(value.data(), static_cast<int>(value.size())) ? load_attributes(author)
                                                                             : RowAttributes();
}

}  // namespace sluice::broker
