# CPack reads this file at each run. The packages get the time of the commit, so two builds of it are equal.
if("$ENV{SOURCE_DATE_EPOCH}" STREQUAL "")
  execute_process(COMMAND git -C ${CMAKE_CURRENT_LIST_DIR} log -1 --no-show-signature --format=%ct
    OUTPUT_VARIABLE seconds OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  if(NOT seconds)
    file(TIMESTAMP ${CMAKE_CURRENT_LIST_FILE} seconds %s UTC)  # `git archive` gives each file the time of the commit
  endif()
  set(ENV{SOURCE_DATE_EPOCH} ${seconds})
endif()
if(PRINT)  # for scripts/archive
  message(STATUS $ENV{SOURCE_DATE_EPOCH})
endif()
