# Build the helper of the Windows setup: a library, which the unit tests use on every system, and
# the program zksetup, which the setup contains.
add_library(zk_setup STATIC manifest.c files.c data.c properties.c)
target_link_libraries(zk_setup PUBLIC zk_config zk_base)
target_include_directories(zk_setup PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
if(WIN32)
  add_executable(zksetup main.c machine.c programs.c)
  target_include_directories(zksetup PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(zksetup PRIVATE zk_setup)
  zk_program_resources(zksetup "Paddock setup steps")
endif()
