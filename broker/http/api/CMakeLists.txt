sluice_library(sluice_http_api PCH json DEPENDS sluice_http sluice_figures)
sluice_embed(sluice_http_api api_files ${CMAKE_CURRENT_SOURCE_DIR}/openapi.json)
