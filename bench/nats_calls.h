// The calls of nats.c that the loads share. A failure ends the process.
#pragma once

#include <fmt/format.h>
#include <nats/nats.h>

#include <cstdlib>

#include "bench/messaging.h"

namespace sluice::bench {

inline void wanted(natsStatus status, std::string_view what) {
  if (status == NATS_OK) return;
  fmt::print(stderr, "{}: {}\n", what, natsStatus_GetText(status));
  std::_Exit(1);
}

/// Each caller gets its own connection, which stays open until the process ends.
inline natsConnection* connect(const Target& target, bool send_asap) {
  natsOptions* options = nullptr;
  natsConnection* connection = nullptr;
  wanted(natsOptions_Create(&options), "options");
  wanted(natsOptions_SetURL(options, fmt::format("nats://127.0.0.1:{}", target.port).c_str()), "address");
  wanted(natsOptions_SetSendAsap(options, send_asap), "SendAsap");
  wanted(natsConnection_Connect(&connection, options), "connect");
  natsOptions_Destroy(options);
  return connection;
}
inline jsCtx* jetstream(natsConnection* connection) {
  jsCtx* js = nullptr;
  wanted(natsConnection_JetStream(&js, connection, nullptr), "JetStream");
  return js;
}
inline void make_stream(const Target& target) {
  jsStreamConfig config;
  wanted(jsStreamConfig_Init(&config), "stream");
  const char* subjects[] = {target.topic.c_str()};
  config.Name = target.topic.c_str();
  config.Subjects = subjects;
  config.SubjectsLen = 1;
  config.Storage = js_FileStorage;
  wanted(js_AddStream(nullptr, jetstream(connect(target, false)), &config, nullptr, nullptr), "stream");
}
inline std::string_view body_of(natsMsg* message) {
  return {natsMsg_GetData(message), static_cast<std::size_t>(natsMsg_GetDataLength(message))};
}

}  // namespace sluice::bench
