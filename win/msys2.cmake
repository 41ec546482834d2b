# msys2.cmake -- configures a build on Windows with the UCRT64 compiler of MSYS2: the toolchain file of build.cmd.
include("${CMAKE_CURRENT_LIST_DIR}/mingw.cmake")
set(CMAKE_C_COMPILER gcc)

# The output of libraries.cmake.  The linker cannot open a path that is not ASCII, but Ninja passes the files below the
# build directory by relative paths.
set(CMAKE_PREFIX_PATH "${CMAKE_BINARY_DIR}/libraries")
set(LLHTTP_SOURCE_DIR "${CMAKE_BINARY_DIR}/libraries/llhttp")

# The notices are collected from Debian's packages.
set(ZK_NOTICES OFF CACHE BOOL "install the licences of the libraries that are linked statically")
