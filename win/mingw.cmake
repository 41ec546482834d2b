# mingw.cmake -- sets the flags of every build with MinGW-w64; the toolchain files msys2.cmake and cross/mingw64.cmake
# include it.

# Windows 7 is the oldest supported system; newer functions are looked up at run time.
# apr.h requires WIN32, which a strict -std=c23 does not define.
# The C99 printf family is required, because that of msvcrt supports neither %zu nor %lld.
set(CMAKE_C_FLAGS_INIT "-DWIN32 -D_WIN32_WINNT=0x0601 -D__USE_MINGW_ANSI_STDIO=1 -DAPR_DECLARE_STATIC")

# Everything is linked statically, including libgcc and the thread library: a service does not have the compiler's PATH.
set(CMAKE_EXE_LINKER_FLAGS_INIT "-static")
set(CMAKE_SHARED_LINKER_FLAGS_INIT "-static")
