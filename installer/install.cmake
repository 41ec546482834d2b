# install.cmake -- copies the scripts into the build folder, and defines what `cmake --install` copies:
#
#   bin/            programs, and the scripts of the target system, which run the programs beside them
#   etc/zookeeper/  the sample configuration, where the scripts look for zoo.cfg; conf/ on Windows
#   share/          man pages and bash completion; not on Windows
#   share/doc/      manual, licence and notices (documents.cmake); at the top on Windows
include(GNUInstallDirs)
include(${PROJECT_SOURCE_DIR}/installer/documents.cmake)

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
else()
  file(GLOB zk_samples CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/conf/*.cfg)
  install(FILES ${zk_samples} DESTINATION etc/zookeeper COMPONENT programs)
  foreach(section 1 5 8)
    file(GLOB zk_pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/unix/man/*.${section})
    install(FILES ${zk_pages} DESTINATION ${CMAKE_INSTALL_MANDIR}/man${section} COMPONENT programs)
  endforeach()
  set(zk_completions ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
  install(DIRECTORY ${PROJECT_SOURCE_DIR}/unix/completion/ DESTINATION ${zk_completions} COMPONENT programs)
  # bash looks for a file with the name of the command.
  install(FILES ${PROJECT_SOURCE_DIR}/unix/completion/zkserver DESTINATION ${zk_completions} RENAME zkServer.sh
    COMPONENT programs)
  install(FILES ${PROJECT_SOURCE_DIR}/unix/completion/zkcli DESTINATION ${zk_completions} RENAME zkCli.sh
    COMPONENT programs)
  include(${PROJECT_SOURCE_DIR}/installer/deb/deb.cmake)
endif()
