# The simulator.  `sim` runs the state machine as it is built; `sim_mutants` is the same with all known
# faults, each of which can be activated (--mutation NAME) to test scenarios and checkers.
file(GLOB sim_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.c
  ${CMAKE_CURRENT_SOURCE_DIR}/checkers/*.c ${CMAKE_CURRENT_SOURCE_DIR}/scenarios/*.c)
list(FILTER sim_sources EXCLUDE REGEX "/main\\.c$")
add_library(zk_sim STATIC EXCLUDE_FROM_ALL ${sim_sources})
target_link_libraries(zk_sim PUBLIC zk_replica zk_store)
target_include_directories(zk_sim PUBLIC ${PROJECT_SOURCE_DIR}/tests)

add_executable(sim EXCLUDE_FROM_ALL main.c)
target_link_libraries(sim PRIVATE zk_sim)

# Only the files that have a mutation are compiled again; the linker takes them in place of those in the libraries.
# Run cmake again after giving a file its first one.
file(GLOB module_sources ${PROJECT_SOURCE_DIR}/src/*/*.c ${PROJECT_SOURCE_DIR}/src/*/*/*.c)
set(mutated_sources)
foreach(source ${sim_sources} ${module_sources})
  file(STRINGS ${source} mutations REGEX "ZK_MUTA(TION|NTS)" LIMIT_COUNT 1)
  if(mutations)
    list(APPEND mutated_sources ${source})
  endif()
endforeach()
add_executable(sim_mutants EXCLUDE_FROM_ALL main.c ${mutated_sources})
target_link_libraries(sim_mutants PRIVATE zk_sim)
target_compile_definitions(sim_mutants PRIVATE ZK_MUTANTS=1)
