# static.cmake -- links unix/static.c into the programs of a build with ZK_STATIC.
add_library(zk_static_object OBJECT ${PROJECT_SOURCE_DIR}/unix/static.c)
target_link_libraries(zk_static_object PRIVATE zk_flags zk_deps)

add_library(zk_static INTERFACE)
target_sources(zk_static INTERFACE $<TARGET_OBJECTS:zk_static_object>)
target_link_options(zk_static INTERFACE
  LINKER:--wrap=dlopen,--wrap=iconv_open,--wrap=X509_get_default_cert_file,--wrap=EVP_rc2_40_cbc)
foreach(program zkserver zkcli zktool)
  target_link_libraries(${program} PRIVATE zk_static)
endforeach()
