# msys2.cmake -- configures a build on Windows with the compiler and the static libraries of MSYS2; build.cmd uses it.
#
# The flags are those of cross/mingw64.cmake.  The APR of MSYS2 is built without IPv6, and lacks APR_INET6.
add_compile_definitions(WIN32 _WIN32_WINNT=0x0601 __USE_MINGW_ANSI_STDIO=1 APR_INET6=AF_INET6)
add_link_options(-static)
set(CMAKE_FIND_LIBRARY_SUFFIXES .a)
set(OPENSSL_USE_STATIC_LIBS ON)
set(ZLIB_USE_STATIC_LIBS ON)

# MSYS2 has no package of llhttp.
set(ZK_HTTP OFF)
if(DEFINED ENV{LLHTTP_SOURCE_DIR})
  file(TO_CMAKE_PATH "$ENV{LLHTTP_SOURCE_DIR}" LLHTTP_SOURCE_DIR)
  set(ZK_HTTP ON)
endif()
