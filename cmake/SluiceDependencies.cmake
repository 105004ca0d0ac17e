# The dependencies of each part. ./dev installs them on Debian from scripts/packages.
# vcpkg.json, conanfile.py and docs/develop/linking.md repeat those of the SDK.
include(SluiceFind)

# ---- The SDK ----
find_package(Threads REQUIRED)
sluice_find_package(fmt "libfmt-dev fmt-devel fmt" 9)
sluice_find_package(OpenSSL "libssl-dev openssl-devel openssl" 3)
sluice_find_files(asio "libasio-dev asio-devel asio" asio/io_context.hpp)
sluice_find_files(expected "libexpected-dev expected-devel cpp-expected" tl/expected.hpp)
sluice_find_files(lz4 "liblz4-dev lz4-devel lz4-c" lz4frame.h lz4)
sluice_find_files(zstd "libzstd-dev libzstd-devel zstd" zstd.h zstd)
sluice_find_files(snappy "libsnappy-dev snappy-devel snappy" snappy.h snappy)
sluice_find_files(libdeflate "libdeflate-dev libdeflate-devel libdeflate" libdeflate.h deflate)
sluice_find_files(isal "libisal-dev isa-l-devel isa-l" isa-l/crc.h isal)
target_link_libraries(sluice_flags INTERFACE sluice_with_expected)
add_library(sluice_asio INTERFACE)
target_compile_definitions(sluice_asio INTERFACE ASIO_STANDALONE ASIO_NO_DEPRECATED
  ASIO_RECYCLING_ALLOCATOR_CACHE_SIZE=8 ASIO_HAS_CO_AWAIT ASIO_HAS_STD_COROUTINE
  ASIO_HAS_STD_ALIGNED_ALLOC  # which it else finds out by what was included before it
  ASIO_HAS_THREAD_KEYWORD_EXTENSION)  # else a thread that outlives main() uses a deleted key; the default on x86-64
target_link_libraries(sluice_asio INTERFACE sluice_with_asio Threads::Threads)

# ---- Tools ----
function(sluice_check_python result program)
  execute_process(COMMAND ${program} -c "import google.protobuf.compiler.plugin_pb2" RESULT_VARIABLE status ERROR_QUIET)
  if(NOT status EQUAL 0)
    set(${result} FALSE PARENT_SCOPE)
  endif()
endfunction()

if(SLUICE_CLI)
  set(suitable CMAKE_CXX_COMPILER_ID STREQUAL Clang AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 19)
  sluice_need("clang 19 or later as the compiler" "clang-19 clang clangxx" ${suitable})
  find_program(SLUICE_PROTOC protoc NO_CMAKE_FIND_ROOT_PATH)
  sluice_need(protoc "protobuf-compiler protobuf-compiler libprotobuf" SLUICE_PROTOC)
  find_program(SLUICE_PYTHON python3 HINTS /usr/bin VALIDATOR sluice_check_python NO_CMAKE_FIND_ROOT_PATH)
  sluice_need("Python 3 with Protobuf" "python3-protobuf python3-protobuf protobuf" SLUICE_PYTHON)
else()
  set(suitable NOT CMAKE_CXX_COMPILER_ID STREQUAL GNU OR CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 12)
  sluice_need("g++ 12 or later as the compiler (for example CXX=g++-12)" "g++-12 gcc-c++ gxx" ${suitable})
endif()
if(PROJECT_IS_TOP_LEVEL AND NOT (${suitable}))
  sluice_forget_compiler()
endif()
if(SLUICE_CLI OR SLUICE_LEVELS)
  sluice_need(mold "mold mold mold" SLUICE_MOLD)
endif()
if(SLUICE_CLI OR SLUICE_TESTS)
  find_package(PkgConfig QUIET)
  sluice_need(pkg-config "pkg-config pkgconf-pkg-config pkg-config" PKG_CONFIG_FOUND)
  sluice_find_files(robin_map "robin-map-dev robin-map-devel tsl_robin_map" tsl/robin_map.h)
  target_link_libraries(sluice_flags INTERFACE sluice_with_robin_map)
endif()

# ---- All programs ----
if(SLUICE_CLI)
  sluice_find_package(CLI11 "libcli11-dev cli11-devel cli11")
  sluice_find_package(nlohmann_json "nlohmann-json3-dev json-devel nlohmann_json")
  sluice_find_package(simdjson "libsimdjson-dev simdjson-devel simdjson")
  sluice_find_module(YAML yaml-0.1 "libyaml-dev libyaml-devel yaml")
  sluice_find_module(RE2 re2 "libre2-dev re2-devel re2")
  sluice_find_module(NGHTTP2 libnghttp2 "libnghttp2-dev libnghttp2-devel libnghttp2")
  sluice_find_module(URIPARSER liburiparser "liburiparser-dev uriparser-devel uriparser")
  # cjose's .pc file requires jansson's, which Debian's package does not bring.
  sluice_find_files(cjose "libcjose-dev cjose-devel -" cjose/cjose.h cjose)
  sluice_find_files(protozero "libprotozero-dev protozero-devel -" protozero/pbf_reader.hpp)
  target_link_libraries(sluice_flags INTERFACE sluice_with_protozero)

  find_library(LLHTTP_LIBRARY llhttp)
  find_path(LLHTTP_INCLUDE_DIR llhttp.h)
  find_path(LLHTTP_SOURCES llhttp.c PATHS /usr/share/llhttp NO_CMAKE_FIND_ROOT_PATH)
  if(LLHTTP_LIBRARY AND LLHTTP_INCLUDE_DIR)
    add_library(sluice_llhttp INTERFACE IMPORTED)
    target_include_directories(sluice_llhttp INTERFACE ${LLHTTP_INCLUDE_DIR})
    target_link_libraries(sluice_llhttp INTERFACE ${LLHTTP_LIBRARY})
    file(REMOVE ${PROJECT_BINARY_DIR}/llhttp.h)  # an earlier run's copy would hide the library's header
  elseif(LLHTTP_SOURCES)
    # Debian 12 has only llhttp's sources, in the package node-llhttp. They fit any architecture.
    add_library(sluice_llhttp STATIC ${LLHTTP_SOURCES}/api.c ${LLHTTP_SOURCES}/http.c ${LLHTTP_SOURCES}/llhttp.c)
    # The checks of single files find the header in the build directory, too.
    configure_file(${LLHTTP_SOURCES}/../include/llhttp/llhttp.h ${PROJECT_BINARY_DIR}/llhttp.h COPYONLY)
    target_include_directories(sluice_llhttp PUBLIC ${PROJECT_BINARY_DIR})
    target_compile_definitions(sluice_llhttp PRIVATE LLHTTP_STRICT_MODE=1)
    # Its generated code calls its own functions through pointers of another type.
    target_compile_options(sluice_llhttp PRIVATE -fvisibility=hidden $<$<C_COMPILER_ID:Clang>:-fno-sanitize=function>)
    set_target_properties(sluice_llhttp PROPERTIES POSITION_INDEPENDENT_CODE ON)
  endif()
  sluice_need("llhttp (older releases of Debian and Ubuntu have it in node-llhttp)" "libllhttp-dev llhttp-devel -" TARGET sluice_llhttp)
endif()

# ---- The broker ----
if(SLUICE_BROKER OR SLUICE_TESTS)
  sluice_find_module(URING liburing "liburing-dev liburing-devel liburing")
  sluice_find_files(boost "libboost-dev boost-devel libboost-headers" boost/intrusive/list.hpp)
  target_link_libraries(sluice_flags INTERFACE sluice_with_boost)
endif()
if(SLUICE_BROKER)
  sluice_find_package(tomlplusplus "libtomlplusplus-dev tomlplusplus-devel tomlplusplus")
  sluice_find_module(LDNS ldns "libldns-dev ldns-devel -")
  sluice_find_module(PROMETHEUS prometheus-cpp-core "prometheus-cpp-dev - prometheus-cpp")
  # It must be the flavour with OpenSSL, because it shares our CAs.
  sluice_find_files(libcurl "libcurl4-openssl-dev libcurl-devel libcurl" curl/curl.h curl)
  sluice_find_files(pugixml "libpugixml-dev pugixml-devel pugixml" pugixml.hpp pugixml)
  if(PKG_CONFIG_FOUND)
    pkg_check_modules(RAFT QUIET IMPORTED_TARGET raft=0.22.1)
  endif()
  sluice_need("libraft 0.22.1 (older versions lose acknowledged writes)" "libraft-dev raft-devel -" RAFT_FOUND)
  # The broker's allocator. mimalloc 3.0 never reuses memory that another thread freed, so glibc's takes its place.
  find_package(mimalloc QUIET)
  add_library(sluice_allocator INTERFACE)
  if(mimalloc_FOUND AND NOT mimalloc_VERSION MATCHES "^3\\.0" AND NOT SLUICE_SANITIZE)
    target_link_libraries(sluice_allocator INTERFACE mimalloc)
  endif()
endif()

# ---- The gateway ----
if(SLUICE_BROKER AND SLUICE_GATEWAY)
  sluice_find_module(PROTOBUF protobuf "libprotobuf-dev protobuf-devel libprotobuf")
  find_path(SLUICE_OTLP_SCHEMAS opentelemetry/proto/trace/v1/trace.proto PATHS /usr/include NO_CMAKE_FIND_ROOT_PATH)
  sluice_need("opentelemetry-proto (not with -DSLUICE_GATEWAY=OFF)" "opentelemetry-proto - -" SLUICE_OTLP_SCHEMAS)
endif()

# ---- The tests ----
if(SLUICE_TESTS)
  sluice_find_package(GTest "libgtest-dev gtest-devel gtest")
  sluice_find_package(rapidcheck "librapidcheck-dev rapidcheck-devel -")
endif()

sluice_stop_if_missing()
