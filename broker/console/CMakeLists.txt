# The console's pages, as a library that only the program sluiced links. So nothing else needs npm.
add_library(sluice_pages STATIC EXCLUDE_FROM_ALL)
target_link_libraries(sluice_pages PRIVATE sluice_flags)
find_program(SLUICE_NPM npm NO_CMAKE_FIND_ROOT_PATH)
set(here ${CMAKE_CURRENT_BINARY_DIR})
if(SLUICE_CONSOLE AND SLUICE_NPM AND NOT SLUICE_SANITIZE)
  set(maker ${PROJECT_SOURCE_DIR}/scripts/pages)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/src/*)
  # chunk.js has what app.js and deferred.js share.
  set(pages index.html app.js chunk.js deferred.js app.css icon.svg licenses.txt)
  list(TRANSFORM pages PREPEND ${here}/pages/)
  add_custom_command(OUTPUT ${here}/node_modules/.package-lock.json COMMAND ${maker} install ${here}
    DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/package-lock.json COMMENT "Installing the npm packages of the console" VERBATIM)
  add_custom_command(OUTPUT ${pages} COMMAND ${maker} bundle ${here}
    DEPENDS ${sources} ${maker} ${here}/node_modules/.package-lock.json COMMENT "Bundling the pages of the console" VERBATIM)
endif()
sluice_embed(sluice_pages page_files ${pages})
