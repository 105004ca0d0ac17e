"""The recipe of the C++ SDK for Conan 2. docs/develop/linking.md shows its use."""
import os
import re

from conan import ConanFile
from conan.errors import ConanInvalidConfiguration
from conan.tools.build import check_min_cppstd
from conan.tools.cmake import CMake, cmake_layout
from conan.tools.files import copy, load, rmdir

required_conan_version = ">=2.0"


class Sluice(ConanFile):
    name = "sluice"
    description = "The C++ SDK of the Sluice message broker"
    license = "Apache-2.0"
    package_type = "shared-library"
    settings = "os", "arch", "compiler", "build_type"
    requires = ("asio/[>=1.22 <2]", "fmt/[>=9 <13]", "isa-l/[>=2.30 <3]", "libdeflate/[>=1.14 <2]", "lz4/[>=1.9 <2]",
                "openssl/[>=3 <5]", "snappy/[>=1.1.9 <2]", "tl-expected/[>=1 <2]", "zstd/[>=1.5 <2]")
    generators = "CMakeDeps", "CMakeToolchain"
    exports_sources = ("CMakeLists.txt", "LICENSE", "cmake/*", "protocol/*", "client/CMakeLists.txt", "client/core/*", "client/include/*",
                       "packaging/exported.map", "packaging/library/*")

    def set_version(self) -> None:
        [self.version] = re.findall(r"project\(sluice VERSION (\S+)", load(self, os.path.join(self.recipe_folder, "CMakeLists.txt")))

    def validate(self) -> None:
        if self.settings.os != "Linux":
            raise ConanInvalidConfiguration(f"Sluice's SDK needs Linux, and this profile is for {self.settings.os}")
        check_min_cppstd(self, 20)

    def layout(self) -> None:
        cmake_layout(self, build_folder="build/conan")

    def build(self) -> None:
        cmake = CMake(self)
        cmake.configure({"SLUICE_BROKER": "OFF", "CMAKE_INSTALL_RPATH_USE_LINK_PATH": "OFF"})
        cmake.build()

    def package(self) -> None:
        CMake(self).install()
        copy(self, "LICENSE", self.source_folder, os.path.join(self.package_folder, "licenses"))
        for folder in ("cmake", "pkgconfig"):  # Conan writes its own from package_info()
            rmdir(self, os.path.join(self.package_folder, "lib", folder))

    def package_info(self) -> None:
        self.cpp_info.libs = ["sluice"]
        self.cpp_info.defines = ["ASIO_HAS_THREAD_KEYWORD_EXTENSION"]  # see cmake/SluiceDependencies.cmake
        self.cpp_info.set_property("cmake_file_name", "Sluice")
        self.cpp_info.set_property("cmake_target_name", "Sluice::sluice")
