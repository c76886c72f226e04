# shellcheck shell=bash disable=SC2154 # the variables are those of sysroot.sh
# The libraries that sysroot.sh builds. A recipe runs in the unpacked source package and installs into $root.

# In build order: Debian's source package, its suite ("-" if nothing is compiled), what links it, targets.
# The versions are those of the Linux build, except where only a newer one can be cross-compiled.
# For the other libraries, the static Linux program takes the archives of the packages that every build needs.
libraries() {
  cat <<'TABLE'
mingw          -         program  windows
darwin         -         program  macos
libcxx         -         program  portable
headers        -         program  windows,macos
openssl        bookworm  program  windows,macos
zlib           bookworm  program  windows,macos
libdeflate     trixie    program  windows,macos
nghttp2        bookworm  program  windows,macos
fmtlib         bookworm  program  windows,macos,portable
protobuf       bookworm  program  windows,macos,portable
abseil         bookworm  program  windows,macos,portable
re2            bookworm  program  windows,macos,portable
yaml-cpp       bookworm  program  windows,macos,portable
snappy         bookworm  program  windows,macos,portable
sqlite3        bookworm  program  windows,macos
hiredis        trixie    program  windows,macos
ncurses        bookworm  program  macos,static
libedit        bookworm  program  macos
xz-utils       bookworm  program  windows,macos,static
libzstd        bookworm  program  windows,macos,static
libarchive     bookworm  program  windows,macos,static
curl           trixie    program  windows,macos,static
postgresql-17  trixie    program  windows,macos,static
googletest     bookworm  tests    windows,portable
rapidcheck     bookworm  tests    windows,portable
TABLE
}

# notice SOURCE VERSION FILE: records a part of the program and its licence, for third-party.sh and sbom.py.
notice() {
  install -D -m 644 "$3" "$root/notices/$1/copyright"
  echo "$2" >"$root/notices/$1/version"
}

# unpack SUITE FOLDER PACKAGE...: the files of binary packages.
unpack() {
  ETCDMON_SUITE=$1 "$here/scripts/fetch/suite-apt.sh" apt download "${@:3}"
  local package
  for package in "${@:3}"; do dpkg --extract "$package"_*.deb "$2"; done
}

# package_notice PACKAGE FOLDER: the notice of a package that is unpacked in FOLDER.
package_notice() { notice "$1" "$(dpkg --field "$1"_*.deb Version)" "$2/usr/share/doc/$1/copyright"; }

cmake_configure() {
  cmake -S . -B out -G Ninja "${toolchain[@]}" --install-prefix "$root" -DCMAKE_INSTALL_LIBDIR=lib \
    -DCMAKE_BUILD_TYPE=Release -DCMAKE_{C,CXX}_FLAGS_RELEASE="$optimize" -DCMAKE_CXX_STANDARD=17 -DCMAKE_UNITY_BUILD_BATCH_SIZE=0 \
    -DBUILD_SHARED_LIBS=OFF -DBUILD_TESTING=OFF "$@"
}

cmake_install() {
  cmake_configure "$@"
  cmake --build out --target install
}

autoconf_configure() {
  ./configure --build="$(uname -m)-linux-gnu" --host="$host" --prefix="$root" CC="$cc" CFLAGS="$optimize" CPPFLAGS="-I$root/include" \
    LDFLAGS="-L$root/lib" AR=llvm-ar-19 RANLIB=llvm-ranlib-19 NM=llvm-nm-19 "$@"
}

recipe_mingw() {
  unpack trixie "$root/system" {g++,gcc}-mingw-w64-ucrt64 gcc-mingw-w64-base mingw-w64-ucrt64-dev mingw-w64-common
  rm -r "${root:?}/system/usr/bin" # clang is the compiler
  package_notice gcc-mingw-w64-base "$root/system"
  package_notice mingw-w64-common "$root/system"
}

# zig distributes Apple's open-source C headers and the list of libSystem's symbols. The program uses the Mac's own libc++. It is linked
# against the release that macOS 14 has, so a function that is missing there fails the link.
recipe_darwin() {
  local usr=$root/system/usr libc
  libc=$("$here/scripts/get-conda.sh" "$here/.deps/zig" zig=0.15.2)/../lib/zig/libc
  CONDA_SUBDIR=osx-arm64 CONDA_OVERRIDE_OSX=14.0 "$here/scripts/get-conda.sh" libcxx libcxx=16
  unpack bookworm llvm libc++-19-dev libc++abi-19-dev
  rm -rf "$usr"
  mkdir -p "$usr/lib"
  cp -r "$libc/include/any-macos-any" "$usr/include"
  rm "$usr"/include/{zlib,zconf}.h
  cp -r llvm/usr/lib/llvm-19/include/c++ "$usr/include"
  sed -i 's/^#define _LIBCPP_HAS_NO_VENDOR_AVAILABILITY_ANNOTATIONS$/#define _LIBCPP_HAS_NO_TIME_ZONE_DATABASE/' "$usr/include/c++/v1/__config_site"
  for name in System m dl pthread; do cp "$libc/darwin/libSystem.tbd" "$usr/lib/lib$name.tbd"; done
  llvm-install-name-tool-19 -id /usr/lib/libc++.1.dylib libcxx/lib/libc++.1.0.dylib
  cp libcxx/lib/libc++.1.0.dylib "$usr/lib/libc++.dylib"
  package_notice libc++-19-dev llvm
}

recipe_libcxx() {
  unpack bookworm "$root/system" libc++-19-dev libc++abi-19-dev
}

# Libraries that consist of headers.
recipe_headers() {
  local packages=(libboost1.81-dev nlohmann-json3-dev libexpected-dev libkainjow-mustache-dev) package
  unpack bookworm . "${packages[@]}"
  cp -rlf usr/include "$root"
  for package in "${packages[@]}"; do package_notice "$package" .; done
}

recipe_openssl() {
  # OpenSSL trusts the certificates in this folder, so only administrators may be able to create it.
  local platform=(darwin64-arm64-cc --openssldir=/etc/ssl -DOPENSSL_NO_APPLE_CRYPTO_RANDOM)
  [ "$target" != windows ] || platform=(mingw64 "--openssldir=C:/Program Files/Common Files/SSL")
  CC=$cc CFLAGS=$optimize AR=llvm-ar-19 RANLIB=llvm-ranlib-19 ./Configure "${platform[@]}" \
    no-{shared,module,dso,engine,legacy,tests,makedepend,autoload-config,async,comp,cmp,cms,ct,ts,dtls,srp,srtp,ssl-trace} \
    no-{aria,bf,blake2,camellia,cast,dsa,ec2m,gost,idea,md4,mdc2,ocb,rc2,rc4,rmd160,seed,siphash,siv,sm2,sm3,sm4,whirlpool}
  make build_libs
  cp libssl.a libcrypto.a "$root/lib"
  install -D -m 644 -t "$root/include/openssl" include/openssl/*.h
}

recipe_zlib() {
  sed -i 's/ || defined(TARGET_OS_MAC)//' zutil.h # it means Mac OS 9
  CHOST=$(uname -m)-linux-gnu CC=$cc CFLAGS=$optimize AR=llvm-ar-19 RANLIB=llvm-ranlib-19 ./configure --static --prefix="$root"
  make install
}

recipe_libdeflate() {
  cmake_install -DLIBDEFLATE_BUILD_{SHARED_LIB,GZIP}=OFF
}

recipe_nghttp2() {
  # It does not compile if it finds both of MinGW's clocks.
  cmake_install -DENABLE_{LIB_ONLY,STATIC_LIB}=ON -DENABLE_{SHARED_LIB,DOC}=OFF -DHAVE_GETTICKCOUNT64=0
}

recipe_fmtlib() {
  cmake_install -DFMT_{DOC,TEST}=OFF
}

recipe_protobuf() {
  cmake_configure -Dprotobuf_{BUILD_TESTS,BUILD_PROTOC_BINARIES,WITH_ZLIB}=OFF
  cmake --build out --target libprotobuf-lite
  cmake --install out --component libprotobuf-lite
  cmake --install out --component protobuf-headers
}

recipe_abseil() {
  # Only the name of the local time zone needs CoreFoundation, and the program does not ask Abseil for it.
  sed -i 's/^#if defined(__APPLE__)$/#if 0/' absl/time/internal/cctz/src/time_zone_lookup.cc
  cmake_configure -DCoreFoundation=System
  cmake --build out --target time
  find out -name 'libabsl_*.a' -exec llvm-ar-19 qcL libabsl_time.a {} +
  cp libabsl_time.a "$root/lib"
  find absl \( -name '*.h' -o -name '*.inc' \) -exec cp --parents -t "$root/include" {} +
}

recipe_re2() {
  make REBUILD_TABLES=1 re2/{perl_groups,unicode_casefold,unicode_groups}.cc
  cmake_install -DRE2_BUILD_TESTING=OFF
}

recipe_yaml_cpp() {
  cmake_install -DYAML_CPP_BUILD_{TESTS,TOOLS,CONTRIB}=OFF -DCMAKE_UNITY_BUILD=ON
}

recipe_snappy() {
  sed -i '/snappy-static PROPERTIES OUTPUT_NAME/d' CMakeLists.txt # Debian's second archive has the name of the first
  cmake_install -DSNAPPY_BUILD_{TESTS,BENCHMARKS}=OFF
}

recipe_sqlite3() {
  # The build system generates one portable source file.
  make -f Makefile.linux-gcc TOP=. BCC=clang-19 sqlite3.c
  # shellcheck disable=SC2086 # lists of options
  $cc $optimize -DSQLITE_OMIT_LOAD_EXTENSION -DSQLITE_ENABLE_LOCKING_STYLE=0 -DSQLITE_WITHOUT_ZONEMALLOC -DSQLITE_SECURE_DELETE -DHAVE_USLEEP -c sqlite3.c
  llvm-ar-19 rcs "$root/lib/libsqlite3.a" sqlite3.o
  cp sqlite3.h "$root/include"
}

recipe_hiredis() {
  cmake_install -DDISABLE_TESTS=ON -DENABLE_NUGET=OFF
}

recipe_ncurses() {
  # The built-in descriptions are for hosts without a terminal database.
  local platform=(--enable-mixed-case --with-terminfo-dirs=/etc/terminfo:/lib/terminfo:/usr/share/terminfo cf_cv_working_poll=yes
    "--with-fallbacks=linux,screen,screen-256color,tmux,tmux-256color,vt100,vt220,xterm,xterm-256color"
    --with-tic-path=/usr/bin/tic --with-infocmp-path=/usr/bin/infocmp --with-xterm-kbs=del)
  # The folders of a Mac's terminal database have hexadecimal names, since its file system ignores case.
  [ "$target" != macos ] || platform=(--disable-mixed-case --with-terminfo-dirs=/usr/share/terminfo cf_cv_working_poll=no)
  autoconf_configure "${platform[@]}" --with-default-terminfo-dir=/usr/share/terminfo \
    --with-build-cc=clang-19 --with-ospeed=int --enable-widec --enable-overwrite --disable-db-install \
    --without-{ada,cxx,cxx-binding,debug,gpm,manpages,progs,shared,tests}
  make -C include install
  make -C ncurses install
}

recipe_libedit() {
  ln -sf libncursesw.a "$root/lib/libncurses.a"
  find . -exec touch --reference=configure {} + # after Debian's patches, make would call automake
  autoconf_configure --disable-{shared,examples,dependency-tracking}
  make -C src install
}

recipe_xz_utils() {
  cmake_configure -DCREATE_{XZ,LZMA}_SYMLINKS=OFF
  cmake --build out --target liblzma
  cmake --install out --component liblzma_Development
}

recipe_libzstd() {
  make -C lib libzstd.a CC="$cc" CFLAGS="$optimize" AR=llvm-ar-19 ZSTD_NO_ASM=1 ZSTD_LIB_{DICTBUILDER,DEPRECATED}=0 ZSTD_LEGACY_SUPPORT=0
  cp lib/libzstd.a "$root/lib"
  cp lib/zstd{,_errors}.h "$root/include"
}

recipe_libarchive() {
  sed -i '/^ *CHECK_C_SOURCE_RUNS(/d' CMakeLists.txt # it would run a program to learn the calling convention of zlib
  sed -i '/define ARCHIVE_.*_USE_Apple_CommonCrypto/d' libarchive/*_private.h # for encrypted archives, which the program refuses
  cmake_configure -DENABLE_{ACL,BZip2,CAT,CNG,CPIO,EXPAT,ICONV,LIBB2,LIBXML2,LZ4,OPENSSL,PCREPOSIX,TAR,TEST,WERROR,XATTR}=OFF \
    -DPOSIX_REGEX_LIB=NONE -DWINDOWS_VERSION=WIN10
  cmake --build out --target archive_static
  cp out/libarchive/libarchive*.a "$root/lib/libarchive.a"
  cp libarchive/archive{,_entry}.h "$root/include"
}

recipe_curl() {
  # Only IPv4 literals on NAT64 networks need the frameworks of Apple's SDK.
  sed -i 's/if(APPLE AND NOT ENABLE_ARES)/if(FALSE)/; /define CURL_MACOS_CALL_COPYPROXIES/d' CMakeLists.txt lib/curl_setup.h
  cmake_install -DCMAKE_UNITY_BUILD=ON -DCURL_USE_OPENSSL=ON -DOPENSSL_USE_STATIC_LIBS=ON -DCURL_CA_{BUNDLE,PATH}=none -DCURL_CA_FALLBACK=ON \
    -DBUILD_{CURL_EXE,EXAMPLES,LIBCURL_DOCS,MISC_DOCS}=OFF -DCURL_{BROTLI,ZLIB,ZSTD,USE_LIBPSL,USE_LIBSSH2}=OFF -DUSE_{LIBIDN2,NGHTTP2}=OFF \
    -DENABLE_CURL_MANUAL=OFF -DPICKY_COMPILER=OFF \
    -DCURL_DISABLE_{ALTSVC,COOKIES,DICT,DOH,FILE,FTP,GOPHER,HSTS,IMAP,IPFS,LDAP,MQTT,NTLM,POP3,RTSP,SMB,TELNET,TFTP,WEBSOCKETS}=ON
}

recipe_postgresql_17() {
  local libraries=''
  [ "$target" != windows ] || libraries='-lws2_32 -lcrypt32'
  # Apple's headers declare strchrnul(), but macOS 14 does not have it.
  ac_cv_have_decl_strchrnul=no autoconf_configure --with-ssl=openssl --without-{icu,readline,zlib} --with-system-tzdata=/usr/share/zoneinfo LIBS="$libraries" PG_SYSROOT=none \
    --sysconfdir="$([ "$target" = windows ] && echo /Progra~1 || echo /etc)/postgresql"
  make -C src/backend generated-headers
  make -C src/port libpgport_shlib.a
  make -C src/common libpgcommon_shlib.a
  # On Windows, the Makefile's own libpq.a is the import library of a DLL.
  # shellcheck disable=SC2016 # variables of make
  echo 'static.a: $(OBJS); $(AR) qcL $@ $^ ../../*/libpg*_shlib.a' | make -C src/interfaces/libpq -f Makefile -f - WIN32RES= static.a
  cp src/interfaces/libpq/static.a "$root/lib/libpq.a"
  if [ "$target" = windows ]; then
    # libpq has its own, incompatible versions of these functions.
    for symbol in pthread_{mutex_init,mutex_lock,mutex_unlock,getspecific,setspecific,self}; do
      llvm-objcopy-19 --redefine-sym="$symbol=pq_$symbol" "$root/lib/libpq.a"
    done
  fi
  install -D -m 644 -t "$root/include/postgresql" src/interfaces/libpq/libpq-fe.h src/include/{postgres_ext,pg_config_ext}.h
}

recipe_googletest() {
  cmake_install -DCMAKE_CXX_FLAGS_RELEASE=-w
}

recipe_rapidcheck() {
  cmake_install -DCMAKE_CXX_FLAGS_RELEASE=-w -DCMAKE_UNITY_BUILD=ON
}
