# unlink_sources.cmake -- replaces the links to source files in the installed manual zk_manual with their paths.
#
# The pages are written to be read in the repository, and the source files are not installed.
file(GLOB_RECURSE zk_pages "${zk_manual}/*.md")
set(zk_source_path "((src|tests|unix|win|installer|\\.ci)/[^)#]*|CONTRIBUTING\\.md)")
foreach(zk_page IN LISTS zk_pages)
  file(READ "${zk_page}" zk_text)
  string(REGEX REPLACE "\\[([^][]*)\\]\\((\\.\\./)*${zk_source_path}[^)]*\\)" "\\1 (in the source: `\\3`)" zk_new "${zk_text}")
  if(NOT zk_new STREQUAL zk_text)
    file(WRITE "${zk_page}" "${zk_new}")
  endif()
endforeach()
