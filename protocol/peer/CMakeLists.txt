sluice_library(sluice_peer_frames LEVEL fast DEPENDS sluice_native)
