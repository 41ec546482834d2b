# archive.cmake -- defines the program and the files of the archive for Linux, in a build with ZK_STATIC (build.sh does
# all of it).  They are the target and the install component `archive`, which a plain build and install omit.
add_executable(archive EXCLUDE_FROM_ALL ${CMAKE_CURRENT_LIST_DIR}/main.c)
set_target_properties(archive PROPERTIES OUTPUT_NAME zkserver RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/archive)
target_link_libraries(archive PRIVATE zk_static zk_version)
foreach(program zkserver zkcli zktool)
  add_library(${program}_main OBJECT EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/src/${program}/main.c)
  target_compile_definitions(${program}_main PRIVATE main=${program}_main)
  set_source_files_properties(${PROJECT_SOURCE_DIR}/src/${program}/main.c PROPERTIES
    COMPILE_OPTIONS -Wno-missing-prototypes)
  target_link_libraries(${program}_main PUBLIC zk_${program})
  target_link_libraries(archive PRIVATE ${program}_main)
endforeach()
if(ZK_NOTICES)
  target_link_options(archive PRIVATE LINKER:-Map=${PROJECT_BINARY_DIR}/maps/archive.map)
endif()

set(zk_in_archive COMPONENT archive EXCLUDE_FROM_ALL)
install(TARGETS archive RUNTIME DESTINATION bin ${zk_in_archive})
install(PROGRAMS ${zk_scripts} DESTINATION bin ${zk_in_archive})
zk_install_launcher(java/bin bin ${zk_in_archive})
install(DIRECTORY ${PROJECT_SOURCE_DIR}/conf/ DESTINATION conf ${zk_in_archive} PATTERN zoo_sample.cfg EXCLUDE)
# Tutorials start the sample unchanged as an ordinary user, or replace ZooKeeper's path in it.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/conf/zoo_sample.cfg)
file(READ ${PROJECT_SOURCE_DIR}/conf/zoo_sample.cfg zk_sample)
string(REPLACE "\ndataDir=/var/lib/paddock\n"
  "\n# The system empties /tmp: name another folder for data that matters.\ndataDir=/tmp/zookeeper\n"
  zk_sample "${zk_sample}")
file(WRITE ${PROJECT_BINARY_DIR}/archive/zoo_sample.cfg "${zk_sample}")
install(FILES ${PROJECT_BINARY_DIR}/archive/zoo_sample.cfg DESTINATION conf ${zk_in_archive})
zk_install_help(share/man share ${zk_in_archive})
install(PROGRAMS ${PROJECT_SOURCE_DIR}/unix/init/paddock.openrc DESTINATION share/openrc RENAME paddock ${zk_in_archive})
zk_install_manual(manual ${zk_in_archive})
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION . RENAME LICENSE.txt ${zk_in_archive})
zk_install_notices(. FATAL_ERROR ${zk_in_archive})
