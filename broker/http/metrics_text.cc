#include "broker/http/metrics_text.h"

#include <prometheus/text_serializer.h>

#include <ostream>

#include "broker/http/piece_buffer.h"

namespace sluice::broker {
namespace {

using prometheus::MetricFamily;

std::vector<SharedBytes> text_of(MetricFamily family, bool with_head) {
  if (family.metric.empty()) return {};
  PieceBuffer buffer(kTextPiece);
  std::ostream out(&buffer);
  std::vector<MetricFamily> one;
  one.push_back(std::move(family));
  prometheus::TextSerializer().Serialize(out, one);
  std::vector<SharedBytes> pieces = buffer.take();
  if (with_head || pieces.empty()) return pieces;
  // The serializer always begins with a HELP and a TYPE line, which a family may have only once.
  const std::string_view text = as_text(pieces.front());
  const std::size_t head = text.find('\n', text.find('\n') + 1) + 1;
  pieces.front() = pieces.front().slice(head, text.size() - head);
  return pieces;
}

}  // namespace

std::vector<SharedBytes> render_family(std::size_t nth, const NodeSnapshot& node, const ProcessStats& process) {
  return text_of(make_family(nth, node, process), true);
}

std::vector<SharedBytes> render_partitions(PartitionFigure figure, const std::vector<PartitionValue>& values,
                                           bool first) {
  return text_of(partition_family(figure, values), first);
}

}  // namespace sluice::broker
