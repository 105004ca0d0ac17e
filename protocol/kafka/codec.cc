#include "protocol/kafka/codec.h"

#include "protocol/kafka/codec_templates.h"
#include "protocol/kafka/messages.h"

namespace sluice::kafka {

SLUICE_KAFKA_OTHER_APIS(SLUICE_KAFKA_BROKER_CODEC)

}  // namespace sluice::kafka
