// CMake needs a source for the target of each precompiled header.
