# Adds the folders in which some systems keep libraries that they do not search themselves.

# Homebrew does not link what macOS has another version of.
if(APPLE AND NOT CMAKE_CROSSCOMPILING)
  find_program(ZK_BREW brew PATHS /opt/homebrew/bin /usr/local/bin)
  if(ZK_BREW)
    execute_process(COMMAND ${ZK_BREW} --prefix OUTPUT_VARIABLE brew OUTPUT_STRIP_TRAILING_WHITESPACE)
    foreach(formula apr openssl@3 cyrus-sasl krb5 libedit llhttp libdeflate jansson pcre2)
      list(APPEND CMAKE_PREFIX_PATH ${brew}/opt/${formula})
    endforeach()
  endif()
endif()

# RHEL 8 has OpenSSL 1.1.1, and EPEL puts version 3 beside it.
if(NOT OPENSSL_ROOT_DIR AND NOT DEFINED ENV{OPENSSL_ROOT_DIR})
  list(APPEND CMAKE_INCLUDE_PATH /usr/include/openssl3)
  list(APPEND CMAKE_LIBRARY_PATH /usr/lib64/openssl3)
endif()
