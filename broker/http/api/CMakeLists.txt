sluice_library(sluice_http_api DEPENDS sluice_http sluice_figures)
# Handlers run rarely, so their size counts more than their speed.
target_compile_options(sluice_http_api PRIVATE $<$<CONFIG:Release>:-Oz>)
sluice_embed(sluice_http_api api_files ${CMAKE_CURRENT_SOURCE_DIR}/openapi.json)
