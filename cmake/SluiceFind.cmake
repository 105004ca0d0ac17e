# Looks for dependencies, and collects the missing ones, so that one message can name them all.
#
# PACKAGES is one string with three words: a dependency's package in Debian and Ubuntu, in Fedora, and in conda-forge.
# `-` means that we know of no package there.

# Notes NAME as missing, unless the condition in the further arguments holds.
function(sluice_need name packages)
  if(${ARGN})
    return()
  endif()
  set_property(GLOBAL APPEND PROPERTY SLUICE_MISSING ${name})
  separate_arguments(packages)
  set(systems debian fedora conda)
  foreach(system package IN ZIP_LISTS systems packages)
    if(package STREQUAL "-")
      set_property(GLOBAL APPEND PROPERTY SLUICE_UNPACKAGED_${system} ${name})
    else()
      set_property(GLOBAL APPEND PROPERTY SLUICE_PACKAGES_${system} ${package})
    endif()
  endforeach()
endfunction()

# Finds a CMake package. An optional third argument is its oldest version.
function(sluice_find_package name packages)
  find_package(${name} ${ARGN} QUIET)
  set(found ${name}_FOUND)
  if(ARGN)
    string(APPEND name " ${ARGN} or later")
  endif()
  sluice_need(${name} ${packages} ${found})
endfunction()

# Makes the target PkgConfig::PREFIX of a module of pkg-config.
function(sluice_find_module prefix module packages)
  if(PKG_CONFIG_FOUND)
    pkg_check_modules(${prefix} QUIET IMPORTED_TARGET ${module})
  endif()
  sluice_need(${module} ${packages} ${prefix}_FOUND)
endfunction()

# sluice_find_files(NAME PACKAGES HEADER [LIBRARY]) makes the target sluice_with_NAME.
# Distributions, vcpkg and Conan disagree about the CMake packages of these libraries, but they agree about the files.
function(sluice_find_files name packages header)
  string(TOUPPER SLUICE_${name} prefix)
  find_path(${prefix}_INCLUDE_DIR ${header})
  add_library(sluice_with_${name} INTERFACE IMPORTED)
  set_target_properties(sluice_with_${name} PROPERTIES INTERFACE_INCLUDE_DIRECTORIES ${${prefix}_INCLUDE_DIR})
  set(found ${prefix}_INCLUDE_DIR)
  if(ARGN)
    find_library(${prefix}_LIBRARY ${ARGN})
    target_link_libraries(sluice_with_${name} INTERFACE ${${prefix}_LIBRARY})
    list(APPEND found AND ${prefix}_LIBRARY)
  endif()
  sluice_need(${name} ${packages} ${found})
endfunction()

function(sluice_stop_if_missing)
  get_property(missing GLOBAL PROPERTY SLUICE_MISSING)
  if(NOT missing)
    return()
  endif()
  list(JOIN missing ", " missing)
  set(text "Sluice needs these dependencies, and did not find them: ${missing}.\n")
  set(systems debian fedora conda)
  set(commands "Debian, Ubuntu: sudo apt install" "Fedora: sudo dnf install" "Without root: micromamba install -c conda-forge")
  foreach(system command IN ZIP_LISTS systems commands)
    get_property(packages GLOBAL PROPERTY SLUICE_PACKAGES_${system})
    get_property(unpackaged GLOBAL PROPERTY SLUICE_UNPACKAGED_${system})
    if(packages)
      list(REMOVE_DUPLICATES packages)
      list(JOIN packages " " packages)
      string(APPEND text "  ${command} ${packages}\n")
    endif()
    if(packages AND unpackaged)
      list(JOIN unpackaged ", " unpackaged)
      string(APPEND text "    and install from source: ${unpackaged}\n")
    endif()
  endforeach()
  string(APPEND text "If they are in a folder of your own, add -DCMAKE_PREFIX_PATH=FOLDER.\n")
  if(SLUICE_BROKER)
    string(APPEND text "On Debian, ./dev setup installs everything, including the packages from backports. "
      "These parts need fewer dependencies:\n"
      "  only the C++ SDK: cmake -S . -B build -DSLUICE_BROKER=OFF\n"
      "  the SDK and the command line: cmake -S . -B build -DSLUICE_BROKER=OFF -DSLUICE_CLI=ON\n")
  endif()
  message(FATAL_ERROR "${text}See docs/develop/linking.md.")
endfunction()
