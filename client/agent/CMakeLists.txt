# The agent of `sluice service run`. It is a part of the program `sluice`, and includes nothing of the command line.
sluice_library(sluice_agent LEVEL plain PCH client DEPENDS sluice_client sluice_telemetry
  PRIVATE sluice_platform sluice_native sluice_web nlohmann_json::nlohmann_json simdjson::simdjson
  FAST "capture/entry_*.cc capture/log_*.cc capture/text_marks.cc")
