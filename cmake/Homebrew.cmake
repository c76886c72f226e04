# Adds Homebrew's folders to the search paths. Packages that macOS has too are not linked into its prefix, so they are named.
execute_process(COMMAND brew --prefix OUTPUT_VARIABLE homebrew OUTPUT_STRIP_TRAILING_WHITESPACE)
if(homebrew)
  foreach(folder opt/curl opt/libarchive opt/libedit opt/libpq opt/ncurses opt/sqlite .)
    list(APPEND CMAKE_PREFIX_PATH ${homebrew}/${folder})
    include_directories(SYSTEM ${homebrew}/${folder}/include)
  endforeach()
  link_directories(${homebrew}/lib)
endif()
