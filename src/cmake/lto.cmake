# Enables link-time optimisation for the modules that handle requests (ZK_LTO, with GCC on ELF systems).
if(NOT CMAKE_C_COMPILER_ID STREQUAL "GNU" OR NOT CMAKE_EXECUTABLE_FORMAT STREQUAL "ELF")
  message(FATAL_ERROR "ZK_LTO requires GCC on an ELF system")
endif()

foreach(module base wire transport checksum auth tree session membership zab replica net peer server)
  target_compile_options(zk_${module} PRIVATE -flto)
endforeach()
target_link_options(zk_flags INTERFACE -flto=auto)

# libpaddock.a must link with any compiler, so it keeps only machine code.
foreach(module base wire transport)
  target_compile_options(zk_${module} PRIVATE -ffat-lto-objects)
endforeach()
add_custom_command(TARGET paddock_static POST_BUILD VERBATIM
  COMMAND ${CMAKE_OBJCOPY} -R .gnu.lto_* -R .gnu.debuglto_* $<TARGET_FILE:paddock_static>)
