# forget-compiler.cmake -- discards the CMake cache of the directory build, if build.cmd could not configure with it.
#
#   cmake [-DTOOLSET=ClangCL] -P win/forget-compiler.cmake       TOOLSET is that of Visual Studio; MSYS2 has none
#
# CMake keeps the toolset, the libraries and the compiler's version of the first configuration, even after an upgrade.
cmake_minimum_required(VERSION 4.4)
set(build "${CMAKE_CURRENT_SOURCE_DIR}/build")
if(NOT EXISTS "${build}/CMakeCache.txt")
  return()
endif()

load_cache("${build}" READ_WITH_PREFIX old_ CMAKE_GENERATOR_TOOLSET)
include("${build}/CMakeFiles/${CMAKE_VERSION}/CMakeCCompiler.cmake" OPTIONAL) # another CMake detects the version again
include("${CMAKE_CURRENT_LIST_DIR}/../src/cmake/compiler.cmake")

# Without the output of libraries.cmake, the configuration can be that of another environment, such as MINGW64.
if(ZK_COMPILER_IS_TOO_OLD OR NOT "${old_CMAKE_GENERATOR_TOOLSET}" STREQUAL "${TOOLSET}"
    OR (NOT TOOLSET AND NOT EXISTS "${build}/libraries/complete"))
  file(RENAME "${build}/CMakeCache.txt" "${build}/CMakeCache.txt.old")
  file(REMOVE_RECURSE "${build}/CMakeFiles")
  message("Discarding the CMake cache, because it is for another compiler or other libraries.\n"
    "If you have set options, set them again. Their values are in build\\CMakeCache.txt.old")
endif()
