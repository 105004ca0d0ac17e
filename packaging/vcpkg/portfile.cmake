# An overlay port of vcpkg. It builds the SDK from the checkout that contains this file.
get_filename_component(checkout "${CMAKE_CURRENT_LIST_DIR}/../.." ABSOLUTE)
set(VCPKG_LIBRARY_LINKAGE dynamic)  # only a shared library can hide its Asio and fmt from the program

vcpkg_cmake_configure(SOURCE_PATH "${checkout}" OPTIONS -DSLUICE_BROKER=OFF -DCMAKE_INSTALL_RPATH_USE_LINK_PATH=OFF)
vcpkg_cmake_install()
vcpkg_cmake_config_fixup(CONFIG_PATH lib/cmake/Sluice)
if(NOT VCPKG_BUILD_TYPE)
  # The debug build shares the headers of the release build.
  file(REMOVE_RECURSE "${CURRENT_PACKAGES_DIR}/debug/include")
  vcpkg_replace_string("${CURRENT_PACKAGES_DIR}/debug/lib/pkgconfig/sluice.pc" "/../include" "/../../include")
endif()
vcpkg_install_copyright(FILE_LIST "${checkout}/LICENSE")
