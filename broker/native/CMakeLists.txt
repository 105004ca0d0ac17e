# Of the broker, this library needs only the interface (broker/api). So listeners and their tests link no service.
sluice_library(sluice_native_listener DEPENDS sluice_core sluice_figures sluice_connection sluice_native
  FAST "session.cc call.cc handlers.cc requests.cc subscriptions.cc work*.cc handlers/publish.cc")
