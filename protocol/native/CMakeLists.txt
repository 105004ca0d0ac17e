sluice_library(sluice_native DEPENDS sluice_base EXCLUDE generated
  FAST "frame.cc batches.cc values.cc publish.proto request.proto session.proto subscribe.proto work.proto")
