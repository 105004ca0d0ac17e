// The functions of codec.h for Produce and Fetch. They have their own file, because the build optimises them for speed.
#include "protocol/kafka/codec_templates.h"
#include "protocol/kafka/messages.h"

namespace sluice::kafka {

SLUICE_KAFKA_RECORD_APIS(SLUICE_KAFKA_BROKER_CODEC)

}  // namespace sluice::kafka
