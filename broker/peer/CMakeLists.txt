sluice_library(sluice_peer PCH service DEPENDS sluice_peer_frames sluice_service
  FAST "channel.cc entry_queue.cc link.cc links.cc long_frames.cc wire.cc")
