# The flags of every target, and the functions that make libraries, programs and tests.
include(SluiceUnits)

# The compiler is a sixth faster if its heap has huge pages and grows in large steps.
set(SLUICE_COMPILER_HEAP glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864:glibc.malloc.mmap_threshold=33554432:glibc.malloc.tcache_count=512)
find_program(SLUICE_CCACHE ccache)
set(cache "")
if(SLUICE_CCACHE)
  # Without these settings ccache refuses precompiled headers, and preprocesses each new unit once more.
  set(cache CCACHE_DEPEND=1 CCACHE_SLOPPINESS=pch_defines,time_macros ${SLUICE_CCACHE})
endif()
if(NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER env GLIBC_TUNABLES=${SLUICE_COMPILER_HEAP} ${cache})
endif()
find_program(SLUICE_MOLD mold)
if(SLUICE_MOLD AND CMAKE_CXX_COMPILER_ID MATCHES "Clang|GNU")
  add_link_options(-fuse-ld=mold)
endif()

if(PROJECT_IS_TOP_LEVEL AND CMAKE_BUILD_TYPE STREQUAL "Release")
  # The packages must not depend on the checkout's path. Line tables and run paths count too, because they change the build id.
  add_compile_options(-ffile-prefix-map=${PROJECT_SOURCE_DIR}=.)
  set(CMAKE_BUILD_RPATH_USE_ORIGIN ON)
endif()

add_library(sluice_flags INTERFACE)
target_compile_options(sluice_flags INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor -Wold-style-cast -Wcast-align -Wunused
  -Woverloaded-virtual $<$<BOOL:${SLUICE_WERROR}>:-Werror> -fno-omit-frame-pointer)
target_include_directories(sluice_flags INTERFACE ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ 12 sees dangling pointers and overflows in the standard library that are not there.
  target_compile_options(sluice_flags INTERFACE -Wno-error=dangling-pointer -Wno-error=stringop-overflow
    -Wno-error=array-bounds -Wno-error=maybe-uninitialized -Wno-error=restrict -Wno-error=nonnull)
endif()
if(SLUICE_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  target_compile_options(sluice_flags INTERFACE -Wno-shadow)  # g++ finds many names that shadow those of unrelated files
endif()
if(SLUICE_SANITIZE)
  add_compile_options(-fsanitize=${SLUICE_SANITIZE} -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${SLUICE_SANITIZE})
  if(SLUICE_SANITIZE MATCHES "address,undefined")
    # The address sanitizer stops at the same accesses, and these checks take a quarter of the time to compile.
    add_compile_options(-fno-sanitize=null,object-size)
    add_compile_options($<$<CXX_COMPILER_ID:Clang>:-fsanitize-ignorelist=${CMAKE_CURRENT_LIST_DIR}/unchecked.txt>)
  endif()
endif()
if(SLUICE_FUZZ)
  add_compile_options(-fsanitize-coverage=inline-8bit-counters,pc-table)
endif()

# The classes of all *.proto files: what has to be generated before a source can be read alone.
add_custom_target(sluice_messages)

# Adds the target NAME_messages. The classes lie in the build directory under their sources' paths: "broker/core/commands.pb.h".
# A build of the SDK alone copies them from the repository, so it needs neither protoc nor Python.
function(sluice_messages name)
  set(script ${PROJECT_SOURCE_DIR}/scripts/proto_messages)
  set(plugin ${CMAKE_CURRENT_BINARY_DIR}/protoc-gen-sluice)
  if(SLUICE_CLI)
    file(GENERATE OUTPUT ${plugin} CONTENT "#!/bin/sh\nexec '${SLUICE_PYTHON}' '${script}'\n"
      FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE)
  endif()
  set(made "")
  foreach(proto ${ARGN})
    sluice_message_stem(stem ${proto})
    if(SLUICE_CLI)
      add_custom_command(
        OUTPUT ${stem}.pb.cc ${stem}.pb.h
        COMMAND ${SLUICE_PROTOC} --plugin=${plugin} --sluice_out=${PROJECT_BINARY_DIR} -I ${PROJECT_SOURCE_DIR}
                --dependency_out=${stem}.d ${proto}
        DEPENDS ${proto} ${script}
        DEPFILE ${stem}.d
        COMMENT "Generating ${stem}.pb.h"
        VERBATIM)
    else()
      cmake_path(GET stem FILENAME file)
      configure_file(generated/${file}.pb.h ${stem}.pb.h COPYONLY)
      configure_file(generated/${file}.pb.cc ${stem}.pb.cc COPYONLY)
    endif()
    list(APPEND made ${stem}.pb.h)
  endforeach()
  add_custom_target(${name}_messages DEPENDS ${made})
  add_dependencies(sluice_messages ${name}_messages)
endfunction()

# sluice_library(NAME [DEPENDS target...] [PRIVATE target...] [FILES pattern...] [EXCLUDE pattern...] [PCH name]
#                [LEVEL fast|small|plain] [FAST unit...] [SMALL unit...] [PLAIN unit...])
#
# Makes a static library of the current folder and its subfolders, or of FILES. A subfolder with a CMakeLists.txt is left out.
# LEVEL is the level of the files that no unit names. It is `small` by default. SluiceUnits.cmake explains units and levels.
function(sluice_library name)
  cmake_parse_arguments(ARG "" "LEVEL;PCH" "DEPENDS;PRIVATE;FILES;EXCLUDE;FAST;SMALL;PLAIN" ${ARGN})
  sluice_default(ARG_LEVEL small)
  string(TOUPPER ${ARG_LEVEL} ARG_LEVEL)
  sluice_default(ARG_PCH base)
  sluice_find_sources(sources "${ARG_FILES}" "${ARG_EXCLUDE}")
  set(protos ${sources})
  list(FILTER protos INCLUDE REGEX "\\.proto$")
  if(protos)
    sluice_messages(${name} ${protos})
  endif()
  sluice_divide("${sources}" ${ARG_LEVEL})

  # Each level has its own archive. NAME is the archive of the default level, and brings the others along.
  set(others "")
  foreach(level FAST SMALL PLAIN)
    if(NOT sources_${level})
      continue()
    endif()
    string(TOLOWER ${name}_${level} archive)
    set(pch ${ARG_PCH})
    if(level STREQUAL ARG_LEVEL)
      set(archive ${name})
    else()
      list(APPEND others ${archive})
      if(NOT SLUICE_${level}_FLAGS STREQUAL SLUICE_${ARG_LEVEL}_FLAGS AND (level STREQUAL "PLAIN" OR NOT pch MATCHES "^(service|none)$"))
        set(pch base)  # these few units are not worth another large header
      endif()
    endif()
    add_library(${archive} STATIC ${sources_${level}})
    target_link_libraries(${archive} PUBLIC ${ARG_DEPENDS} PRIVATE sluice_flags ${ARG_PRIVATE})
    set_target_properties(${archive} PROPERTIES POSITION_INDEPENDENT_CODE ON)  # libsluice.so takes from it
    sluice_compile(${archive} ${level} ${pch})
    if(protos)
      add_dependencies(${archive} ${name}_messages)
    endif()
    if(SLUICE_FUZZ AND CMAKE_CURRENT_SOURCE_DIR MATCHES "/protocol/")
      # Decoders compare with magic numbers, which the fuzzers learn from this.
      target_compile_options(${archive} PRIVATE -fsanitize-coverage=inline-8bit-counters,pc-table,trace-cmp)
    endif()
  endforeach()
  target_link_libraries(${name} INTERFACE ${others})
  set_target_properties(${name} PROPERTIES SLUICE_ARCHIVES "${name};${others}")
endfunction()

# sluice_program(NAME [DEPENDS target...] [FILES pattern...] [PCH name] [LEVEL level] [UNITS unit...])
#
# Makes a program of the current folder, or of FILES. All its files have one level, which is `plain` by default.
function(sluice_program name)
  cmake_parse_arguments(ARG "" "LEVEL;PCH" "DEPENDS;FILES;EXCLUDE;UNITS" ${ARGN})
  sluice_default(ARG_LEVEL plain)
  string(TOUPPER ${ARG_LEVEL} ARG_LEVEL)
  sluice_default(ARG_PCH base)
  sluice_default(ARG_FILES *.cc)
  set(ARG_${ARG_LEVEL} ${ARG_UNITS})
  sluice_find_sources(sources "${ARG_FILES}" "${ARG_EXCLUDE}")
  sluice_divide("${sources}" ${ARG_LEVEL})
  add_executable(${name} ${sources_${ARG_LEVEL}})
  target_link_libraries(${name} PRIVATE sluice_flags ${ARG_DEPENDS})
  sluice_compile(${name} ${ARG_LEVEL} ${ARG_PCH})
  sluice_link_by_level(${name})
endfunction()

# sluice_test(NAME DEPENDS target... [LABELS label...] [COVERS folder...] [SHARDS count] ...): a program of GoogleTest.
# It also takes the arguments of sluice_program.
#   LABELS  sim: it runs seeds of a simulator. threads: it has several threads, so it is worth the thread sanitizer.
#           waits: it mostly waits for real timers, so it takes only half a core.
#   COVERS  `./dev test FOLDER` runs it for these folders, and for the folder that its own folder mirrors.
#   SHARDS  so many processes share its tests.
function(sluice_test name)
  cmake_parse_arguments(ARG "" "SHARDS;LEVEL;PCH" "DEPENDS;LABELS;COVERS;FILES;EXCLUDE;UNITS" ${ARGN})
  sluice_default(ARG_SHARDS 1)
  if("sim" IN_LIST ARG_LABELS AND TARGET sluice_allocator)
    list(APPEND ARG_DEPENDS sluice_allocator)  # glibc's takes a quarter of a simulator's time
    set(environment MIMALLOC_LARGE_OS_PAGES=1 MIMALLOC_ALLOW_DECOMMIT=0)  # each seed reuses the memory of the last one
  endif()
  sluice_default(ARG_LEVEL plain)
  sluice_default(ARG_PCH test)
  sluice_program(${name} PCH ${ARG_PCH} LEVEL ${ARG_LEVEL} FILES ${ARG_FILES} EXCLUDE ${ARG_EXCLUDE} UNITS ${ARG_UNITS}
    DEPENDS ${ARG_DEPENDS} sluice_test_main)
  target_compile_definitions(${name} PRIVATE SLUICE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
  if(SLUICE_FUZZ)
    target_compile_options(${name} PRIVATE -fno-sanitize-coverage=inline-8bit-counters,pc-table)  # no fuzzer runs this code
  endif()
  add_dependencies(unit_tests ${name})
  if("threads" IN_LIST ARG_LABELS)
    add_dependencies(thread_tests ${name})
  endif()

  file(RELATIVE_PATH mirrored ${PROJECT_SOURCE_DIR}/tests ${CMAKE_CURRENT_SOURCE_DIR})
  list(TRANSFORM ARG_COVERS PREPEND covers:)
  set(labels ${ARG_LABELS} program:${name} covers:${mirrored} ${ARG_COVERS})
  foreach(nth RANGE 1 ${ARG_SHARDS})
    math(EXPR index "${nth} - 1")
    set(test ${name})
    if(ARG_SHARDS GREATER 1)
      set(test ${name}.${nth})
    endif()
    add_test(NAME ${test} COMMAND ${name} WORKING_DIRECTORY ${PROJECT_BINARY_DIR})
    set_tests_properties(${test} PROPERTIES TIMEOUT 900 LABELS "${labels}"
      ENVIRONMENT "GTEST_TOTAL_SHARDS=${ARG_SHARDS};GTEST_SHARD_INDEX=${index};${environment}")
    if("sim" IN_LIST ARG_LABELS)
      set_tests_properties(${test} PROPERTIES COST 100 TIMEOUT 3000)  # they take longest, so they start first
    endif()
  endforeach()
endfunction()

# sluice_embed(TARGET FUNCTION [file...]): adds a function that returns these files (broker/http/api/embedded_files.h).
function(sluice_embed target function)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${function}.cc)
  set(maker ${PROJECT_SOURCE_DIR}/scripts/embed_files)
  list(JOIN ARGN "\n" names)
  file(CONFIGURE OUTPUT ${source}.names CONTENT "${names}")  # changes when the list does
  add_custom_command(OUTPUT ${source} COMMAND ${SLUICE_PYTHON} ${maker} ${source} ${function} ${ARGN}
    DEPENDS ${ARGN} ${maker} ${source}.names VERBATIM)
  target_sources(${target} PRIVATE ${source})
  set_source_files_properties(${source} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()
