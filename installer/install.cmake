# install.cmake -- adds the scripts and the java launcher to the build folder, and defines what `cmake --install` copies:
#
#   bin/            programs, and the scripts of the target system, which run the programs beside them
#   etc/zookeeper/  the sample configuration, where the scripts look for zoo.cfg; conf/ on Windows
#   share/          man pages, bash completion, and the java launcher in paddock/java; not on Windows
#   share/doc/      manual, licence and notices (documents.cmake); at the top on Windows
include(GNUInstallDirs)
include(${PROJECT_SOURCE_DIR}/installer/documents.cmake)

# Install the java launcher in DESTINATION, as a relative link to zkserver in SERVER_DESTINATION.  Further arguments are
# those of install().
function(zk_install_launcher destination server_destination)
  get_filename_component(from ${destination} ABSOLUTE BASE_DIR "${CMAKE_INSTALL_PREFIX}/")
  get_filename_component(to ${server_destination}/zkserver ABSOLUTE BASE_DIR "${CMAKE_INSTALL_PREFIX}/")
  file(RELATIVE_PATH target ${from} ${to})
  string(MAKE_C_IDENTIFIER ${target} stage)
  file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/links/${stage})
  file(CREATE_LINK ${target} ${PROJECT_BINARY_DIR}/links/${stage}/java RESULT ignored SYMBOLIC)
  install(FILES ${PROJECT_BINARY_DIR}/links/${stage}/java DESTINATION ${destination} ${ARGN})
endfunction()

if(WIN32)
  file(GLOB zk_scripts CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/win/scripts/*.cmd)
else()
  file(GLOB zk_scripts CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/unix/scripts/*.sh)
endif()
foreach(script ${zk_scripts})
  get_filename_component(name ${script} NAME)
  # configure_file, not file(COPY), because the next build copies an edited script again.
  configure_file(${script} ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${name} COPYONLY)
endforeach()

install(TARGETS zkserver zkcli zktool RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT programs)
install(PROGRAMS ${zk_scripts} DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT programs)
if(WIN32)
  file(GLOB zk_samples CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/conf/*.cfg)
  install(FILES ${zk_samples} DESTINATION conf COMPONENT programs)
  install(FILES ${PROJECT_SOURCE_DIR}/installer/win/README.txt DESTINATION . COMPONENT documents)
  add_custom_target(stage VERBATIM COMMAND ${CMAKE_COMMAND} -DBUILD=${PROJECT_BINARY_DIR} -DCONFIG=$<CONFIG>
    -DDEST=${PROJECT_BINARY_DIR}/stage -P ${PROJECT_SOURCE_DIR}/installer/win/stage.cmake)
  add_dependencies(stage zkserver zkcli zktool zksetup paddock paddock_st paddock_static)
else()
  file(GLOB zk_samples CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/conf/*.cfg)
  install(FILES ${zk_samples} DESTINATION etc/zookeeper COMPONENT programs)
  file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/java/bin)
  file(CREATE_LINK ../../bin/zkserver ${PROJECT_BINARY_DIR}/java/bin/java RESULT ignored SYMBOLIC)
  zk_install_launcher(share/paddock/java/bin ${CMAKE_INSTALL_BINDIR} COMPONENT programs)
  zk_install_help(${CMAKE_INSTALL_MANDIR} ${CMAKE_INSTALL_DATADIR} COMPONENT programs)
  include(${PROJECT_SOURCE_DIR}/installer/deb/deb.cmake)
  if(ZK_STATIC AND CMAKE_SYSTEM_NAME STREQUAL Linux)
    include(${PROJECT_SOURCE_DIR}/src/cmake/static.cmake)
    include(${PROJECT_SOURCE_DIR}/installer/archive/archive.cmake)
  endif()
endif()
