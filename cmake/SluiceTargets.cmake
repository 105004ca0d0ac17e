# How every target of the project is compiled, and the two functions that make one.

find_program(SLUICE_CCACHE ccache)
if(SLUICE_CCACHE AND NOT SLUICE_UNITY)  # a whole folder is rarely the same twice
  set(CMAKE_C_COMPILER_LAUNCHER ${SLUICE_CCACHE})
  set(CMAKE_CXX_COMPILER_LAUNCHER ${SLUICE_CCACHE})
endif()
find_program(SLUICE_MOLD mold)
if(SLUICE_MOLD AND CMAKE_CXX_COMPILER_ID MATCHES "Clang|GNU")
  add_link_options(-fuse-ld=mold)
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
# The files of a folder then share their unnamed namespace: two that define the same name there don't compile.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0 CACHE STRING "How many files SLUICE_UNITY compiles as one; 0: all of a target")
if(SLUICE_UNITY)
  set(CMAKE_UNITY_BUILD ON)
endif()
if(SLUICE_SANITIZE)
  add_compile_options(-fsanitize=${SLUICE_SANITIZE} -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${SLUICE_SANITIZE})
  if(SLUICE_SANITIZE MATCHES "address,undefined")
    # The address sanitizer stops at the same accesses, and these checks take a quarter of the time to compile.
    add_compile_options(-fno-sanitize=null,object-size)
  endif()
endif()
if(SLUICE_FUZZ)
  add_compile_options(-fsanitize-coverage=inline-8bit-counters,pc-table)
endif()

# The classes of all *.proto files: what has to be generated before a source can be read alone.
add_custom_target(messages)

# sluice_library(NAME [DEPENDS target...] [EXCLUDE file...] [FOLDERS folder...]): the library of the current folder, all of
# its *.cc, *.c and *.proto files, and the *.cc files of these folders below it.
function(sluice_library name)
  cmake_parse_arguments(ARG "" "" "DEPENDS;EXCLUDE;FOLDERS" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc ${CMAKE_CURRENT_SOURCE_DIR}/*.c)
  foreach(folder ${ARG_FOLDERS})
    file(GLOB below CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*.cc)
    list(APPEND sources ${below})
  endforeach()
  foreach(file ${ARG_EXCLUDE})
    list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/${file})
  endforeach()
  file(GLOB protos CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.proto)
  if(NOT sources AND NOT protos)
    file(GENERATE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/${name}_empty.cc CONTENT "")
    set(sources ${CMAKE_CURRENT_BINARY_DIR}/${name}_empty.cc)
  endif()
  add_library(${name} STATIC ${sources})
  set_target_properties(${name} PROPERTIES POSITION_INDEPENDENT_CODE ON)  # libsluice.so takes from it
  target_link_libraries(${name} PUBLIC sluice_flags ${ARG_DEPENDS})
  if(SLUICE_SANITIZE AND name MATCHES "^sluice_(base|io|sim|journal|log|raft|net)$")
    # The tests spend their time here. For the other folders, optimising takes more time than it saves.
    target_compile_options(${name} PRIVATE -O1)
  endif()
  if(SLUICE_FUZZ AND CMAKE_CURRENT_SOURCE_DIR MATCHES "/protocol/")
    # Decoders compare with magic numbers, which the fuzzers learn from this.
    target_compile_options(${name} PRIVATE -fsanitize-coverage=inline-8bit-counters,pc-table,trace-cmp)
  endif()
  if(protos)
    # The messages' classes lie in the build directory under their sources' paths: "broker/core/commands.pb.h".
    set(maker ${PROJECT_SOURCE_DIR}/scripts/proto_messages)
    foreach(proto ${protos})
      file(RELATIVE_PATH stem ${PROJECT_SOURCE_DIR} ${proto})
      string(REGEX REPLACE "\\.proto$" "" stem ${PROJECT_BINARY_DIR}/${stem})
      add_custom_command(
        OUTPUT ${stem}.pb.cc ${stem}.pb.h
        COMMAND protoc --plugin=protoc-gen-sluice=${maker} --sluice_out=${PROJECT_BINARY_DIR} -I ${PROJECT_SOURCE_DIR} ${proto}
        DEPENDS ${protos} ${maker}
        COMMENT "Generating ${stem}.pb.h"
        VERBATIM)
      target_sources(${name} PRIVATE ${stem}.pb.cc ${stem}.pb.h)
      list(APPEND made ${stem}.pb.h)
    endforeach()
    add_custom_target(${name}_messages DEPENDS ${made})
    add_dependencies(messages ${name}_messages)
  endif()
endfunction()

# sluice_embed(TARGET FUNCTION [file...]): adds a function that returns these files (broker/http/api/embedded_files.h).
function(sluice_embed target function)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${function}.cc)
  set(maker ${PROJECT_SOURCE_DIR}/scripts/embed_files)
  list(JOIN ARGN "\n" names)
  file(CONFIGURE OUTPUT ${source}.names CONTENT "${names}")  # changes when the list does
  add_custom_command(OUTPUT ${source} COMMAND Python3::Interpreter ${maker} ${source} ${function} ${ARGN}
    DEPENDS ${ARGN} ${maker} ${source}.names VERBATIM)
  target_sources(${target} PRIVATE ${source})
  set_source_files_properties(${source} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()

# sluice_test(NAME DEPENDS target... [LABELS label...]): a GoogleTest executable of the current folder's *.cc files.
# Labels: sim (runs seeds of a simulator), threads (has several threads: worth the thread sanitizer).
function(sluice_test name)
  cmake_parse_arguments(ARG "" "" "DEPENDS;SOURCES;LABELS" ${ARGN})
  if(ARG_SOURCES)
    set(sources ${ARG_SOURCES})
  else()
    file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
  endif()
  if(NOT sources)
    return()
  endif()
  add_executable(${name} ${sources})
  target_link_libraries(${name} PRIVATE sluice_flags ${ARG_DEPENDS} GTest::gtest GTest::gtest_main)
  if(NOT "sim" IN_LIST ARG_LABELS)
    target_compile_options(${name} PRIVATE -O0)  # what is tested is optimised; the tests themselves had better compile fast
  elseif(TARGET sluice_allocator)
    target_link_libraries(${name} PRIVATE sluice_allocator)  # glibc's takes a quarter of a simulator's time
  endif()
  target_compile_definitions(${name} PRIVATE SLUICE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
  add_test(NAME ${name} COMMAND ${name} WORKING_DIRECTORY ${PROJECT_BINARY_DIR})
  set_tests_properties(${name} PROPERTIES TIMEOUT 900 LABELS "${ARG_LABELS}")
endfunction()
