# unit_template.cmake -- embeds unix/paddock@.service in the module zkserver, whose `install` makes units of it.
set(unit_template ${PROJECT_SOURCE_DIR}/unix/paddock@.service)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${unit_template})
file(READ ${unit_template} unit_bytes HEX)
string(REGEX REPLACE "([0-9a-f][0-9a-f])" "0x\\1," unit_bytes "${unit_bytes}")
file(CONFIGURE OUTPUT unit_template.c CONTENT "const char zk_unit_template[] = {${unit_bytes} 0};\n")
target_sources(zk_zkserver PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/unit_template.c)
