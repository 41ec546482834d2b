# Installs the client library with what builds of programs look for: headers, pkg-config files, CMake package.
include(CMakePackageConfigHelpers)

# Relative to the .pc file, so that the installation can be moved.
file(RELATIVE_PATH PADDOCK_PREFIX ${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig ${CMAKE_INSTALL_PREFIX})
foreach(name paddock paddock-st)
  string(REPLACE "-" "_" PADDOCK_LIBRARY ${name})
  set(PADDOCK_PACKAGE ${name})
  set(PADDOCK_DEFINITIONS "")
  if(name STREQUAL "paddock")
    set(PADDOCK_DEFINITIONS -DPADDOCK_THREADED)
  endif()
  configure_file(${PROJECT_SOURCE_DIR}/src/cmake/paddock.pc.in ${PROJECT_BINARY_DIR}/${name}.pc @ONLY)
endforeach()

configure_package_config_file(${PROJECT_SOURCE_DIR}/src/cmake/paddock-config.cmake.in
  ${PROJECT_BINARY_DIR}/paddock-config.cmake
  INSTALL_DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/paddock)
write_basic_package_version_file(${PROJECT_BINARY_DIR}/paddock-config-version.cmake
  VERSION ${PROJECT_VERSION} COMPATIBILITY AnyNewerVersion)

install(TARGETS paddock paddock_st EXPORT paddock-targets COMPONENT client
  RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR}
  LIBRARY DESTINATION ${CMAKE_INSTALL_LIBDIR}
  ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
install(TARGETS paddock_static EXPORT paddock-targets COMPONENT client ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
install(DIRECTORY ${PROJECT_SOURCE_DIR}/src/libpaddock/include/zookeeper
  ${PROJECT_SOURCE_DIR}/src/libpaddock/include/paddock DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}
  COMPONENT client FILES_MATCHING PATTERN "*.h")
install(EXPORT paddock-targets NAMESPACE paddock:: COMPONENT client
  DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/paddock)
install(FILES ${PROJECT_BINARY_DIR}/paddock-config.cmake
  ${PROJECT_BINARY_DIR}/paddock-config-version.cmake COMPONENT client
  DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/paddock)
install(FILES ${PROJECT_BINARY_DIR}/paddock.pc ${PROJECT_BINARY_DIR}/paddock-st.pc COMPONENT client
  DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
