# resources.cmake -- version information of programs and libraries, and the manifest of programs; nothing on
# other systems, and nothing for a project that includes this one.
#
#   zk_program_resources(zkserver "Paddock server")
#   zk_library_resources(paddock "Paddock client library")
#   zk_program_messages(zkserver)   the texts of events.mc for the event log
if(WIN32 AND NOT ZK_IS_EMBEDDED)
  enable_language(RC)
  if(MSVC) # not in the PATH outside a developer's prompt
    get_filename_component(zk_kits
      "[HKEY_LOCAL_MACHINE\\SOFTWARE\\Microsoft\\Windows Kits\\Installed Roots;KitsRoot10]" ABSOLUTE)
    file(GLOB zk_sdk_bins "${zk_kits}/bin/10.*/x64")
    list(SORT zk_sdk_bins ORDER DESCENDING)
    find_program(ZK_MESSAGE_COMPILER NAMES mc HINTS ${zk_sdk_bins} REQUIRED)
  else() # `mc` is a file manager elsewhere
    find_program(ZK_MESSAGE_COMPILER NAMES x86_64-w64-mingw32-windmc windmc REQUIRED)
  endif()
endif()

function(zk_resources name description file type more)
  set(RESOURCE_NAME ${name})
  set(RESOURCE_DESCRIPTION "${description}")
  set(RESOURCE_FILE ${file})
  set(RESOURCE_TYPE ${type})
  set(RESOURCE_MORE "${more}")
  configure_file(${PROJECT_SOURCE_DIR}/win/version.rc.in ${CMAKE_CURRENT_BINARY_DIR}/${name}.rc @ONLY)
  target_sources(${name} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${name}.rc)
endfunction()

function(zk_program_resources name description)
  if(WIN32 AND NOT ZK_IS_EMBEDDED)
    # By relative names: windres opens files in the ANSI code page, and CMake writes UTF-8.
    foreach(file paddock.ico program.manifest)
      configure_file(${PROJECT_SOURCE_DIR}/win/${file} ${CMAKE_CURRENT_BINARY_DIR}/${file} COPYONLY)
    endforeach()
    set(more "1 ICON \"paddock.ico\"")
    if(MSVC) # its linker makes a manifest of its own, into which CMake merges this one
      target_sources(${name} PRIVATE ${PROJECT_SOURCE_DIR}/win/program.manifest)
    else()
      string(APPEND more "\n1 24 \"program.manifest\"")
    endif()
    zk_resources(${name} "${description}" ${name}.exe VFT_APP "${more}")
  endif()
endfunction()

function(zk_library_resources name description)
  if(WIN32 AND NOT ZK_IS_EMBEDDED)
    zk_resources(${name} "${description}" ${CMAKE_SHARED_LIBRARY_PREFIX}${name}.dll VFT_DLL "")
  endif()
endfunction()

function(zk_program_messages name)
  if(NOT WIN32 OR ZK_IS_EMBEDDED)
    return()
  endif()
  set(folder ${CMAKE_CURRENT_BINARY_DIR}/${name}-messages)
  configure_file(${PROJECT_SOURCE_DIR}/win/events.mc ${folder}/events.mc COPYONLY) # for a relative name, as above
  add_custom_command(
    OUTPUT ${folder}/events.rc
    COMMAND ${ZK_MESSAGE_COMPILER} events.mc
    DEPENDS ${folder}/events.mc
    WORKING_DIRECTORY ${folder}
    VERBATIM)
  target_sources(${name} PRIVATE ${folder}/events.rc)
  set_source_files_properties(${folder}/events.rc PROPERTIES INCLUDE_DIRECTORIES ${folder})
endfunction()
