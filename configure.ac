# SPDX-License-Identifier: MIT
AC_PREREQ([2.71])
AC_INIT([rumord], [0.8.0], [], [rumord])
AC_CONFIG_SRCDIR([src/gossip/node.h])
AC_CONFIG_AUX_DIR([build-aux])
AC_CONFIG_MACRO_DIRS([m4])
AC_CONFIG_HEADERS([config.h])
AM_INIT_AUTOMAKE([1.16 foreign subdir-objects no-dist-gzip dist-xz -Wall -Werror])
AM_SILENT_RULES([yes])

CC=$(CC=$CC "$srcdir/tools/find-compiler" "$ac_tool_prefix") || AC_MSG_ERROR([no suitable C compiler])
AC_PROG_CC
AC_USE_SYSTEM_EXTENSIONS
# The size of time_t stays that of the system, because libevent takes struct timeval.
AC_SYS_LARGEFILE
AM_PROG_AR
AC_PROG_SED
LT_INIT([disable-static])
PKG_PROG_PKG_CONFIG([0.29])
AC_REQUIRE_AUX_FILE([tap-driver.sh])
AC_PROG_AWK

# --- options ------------------------------------------------------------

AC_ARG_ENABLE([werror],
  [AS_HELP_STRING([--enable-werror], [treat compiler warnings as errors])])
AC_ARG_ENABLE([sanitizers],
  [AS_HELP_STRING([--enable-sanitizers@<:@=LIST@:>@],
    [build with sanitizers, by default address,undefined])])
AC_ARG_ENABLE([coverage],
  [AS_HELP_STRING([--enable-coverage], [build for gcov or llvm-cov])])
AC_ARG_ENABLE([fuzzers],
  [AS_HELP_STRING([--enable-fuzzers],
    [build the fuzz targets with libFuzzer (needs CC=clang-22); without it they only replay their corpus])])
AC_ARG_ENABLE([static-programs],
  [AS_HELP_STRING([--enable-static-programs],
    [link the programs statically (needs --disable-shared)])], [], [enable_static_programs=no])
AC_ARG_ENABLE([lto],
  [AS_HELP_STRING([--disable-lto],
    [build rumord without link-time optimization, also if CFLAGS has -O2 or -O3])])
AC_ARG_ENABLE([web],
  [AS_HELP_STRING([--disable-web], [omit rumor-web])], [], [enable_web=yes])
AC_ARG_ENABLE([consul],
  [AS_HELP_STRING([--disable-consul], [omit rumor-consul])], [], [enable_consul=yes])
AC_ARG_WITH([lmdb],
  [AS_HELP_STRING([--without-lmdb], [omit the import of the state of rumord 0.1])],
  [], [with_lmdb=yes])
for choice in "--enable-web=$enable_web" "--enable-consul=$enable_consul" "--with-lmdb=$with_lmdb" \
  "--enable-static-programs=$enable_static_programs"
do
  AS_CASE([$choice], [*=yes | *=no], [], [AC_MSG_ERROR([$choice: expected yes or no])])
done
AM_CONDITIONAL([WEB], [test "$enable_web" = yes])
AM_CONDITIONAL([CONSUL], [test "$enable_consul" = yes])
AM_CONDITIONAL([HTTP], [test "$enable_web" = yes || test "$enable_consul" = yes])
AM_CONDITIONAL([LMDB], [test "$with_lmdb" = yes])
AM_CONDITIONAL([STATIC_PROGRAMS], [test "$enable_static_programs" = yes])
AC_ARG_WITH([systemdsystemunitdir],
  [AS_HELP_STRING([--with-systemdsystemunitdir=DIR], [where systemd units go, or no])],
  [], [with_systemdsystemunitdir=auto])
AC_ARG_WITH([sysusersdir],
  [AS_HELP_STRING([--with-sysusersdir=DIR], [where sysusers.d files go, or no])],
  [], [with_sysusersdir=auto])

# --- libraries ----------------------------------------------------------

# Neither libevent nor libevent_pthreads, whose pkg-config file requires it: libevent is a
# second copy of these two libraries, and may be installed at another patch level.
PKG_CHECK_MODULES([LIBEVENT], [libevent_core >= 2.1.12])
AM_COND_IF([HTTP],
  [PKG_CHECK_MODULES([EVHTTP], [libevent_extra >= 2.1.12], [],
     [AC_MSG_ERROR([libevent_extra 2.1.12 or later is missing; install it, or use --disable-web --disable-consul])])])
PKG_CHECK_MODULES([JANSSON], [jansson >= 2.14])
AM_COND_IF([LMDB],
  [PKG_CHECK_MODULES([LMDB], [lmdb >= 0.9.22],
     [AC_DEFINE([HAVE_LMDB], [1], [Define to 1 to import the state of rumord 0.1.])],
     [AC_MSG_ERROR([LMDB 0.9.22 or later is missing; install it, or use --without-lmdb])])])
PKG_CHECK_MODULES([SODIUM], [libsodium >= 1.0.18])
PKG_CHECK_MODULES([XXHASH], [libxxhash >= 0.8.0])
PKG_CHECK_MODULES([CHECK], [check >= 0.15.2], [have_check=yes], [have_check=no])
AM_CONDITIONAL([HAVE_CHECK], [test "$have_check" = yes])
# See tests/unit/support/marks.c.
AS_VAR_APPEND([CHECK_LIBS], [" -Wl,--wrap=_mark_point"])

AC_CHECK_FUNCS([mallinfo2 malloc_trim])
AC_CHECK_HEADER([sys/queue.h], [],
  [AC_MSG_ERROR([sys/queue.h is missing; on Alpine Linux, install bsd-compat-headers])])
AC_CHECK_HEADER([linux/rtnetlink.h], [],
  [AC_MSG_ERROR([the kernel headers are missing; on Alpine Linux, install linux-headers])])

# A mismatch links without a warning, and then every timer is wrong.
AC_CACHE_CHECK([whether libevent has the same time_t], [rumord_cv_libevent_time_t],
  [saved_CFLAGS=$CFLAGS saved_LIBS=$LIBS
   CFLAGS="$CFLAGS $LIBEVENT_CFLAGS" LIBS="$LIBEVENT_LIBS $LIBS"
   AC_RUN_IFELSE([AC_LANG_PROGRAM([[
       #include <string.h>
       #include <event2/event.h>
     ]], [[
       struct timeval now[2];

       memset(now, 0xff, sizeof(now));
       event_base_gettimeofday_cached(event_base_new(), now);
       return now[0].tv_usec == -1 || now[1].tv_sec != -1 ? 42 : 0;
     ]])],
     [rumord_cv_libevent_time_t=yes],
     [AS_IF([test "$ac_status" = 42],
        [rumord_cv_libevent_time_t=no], [rumord_cv_libevent_time_t=unknown])],
     [rumord_cv_libevent_time_t=unknown])
   CFLAGS=$saved_CFLAGS LIBS=$saved_LIBS])
AS_IF([test "$rumord_cv_libevent_time_t" = no],
  [AC_MSG_ERROR([libevent was built with another size of time_t; use the same _TIME_BITS for both])])

# Below the prefix, where systemd looks as well. What it names itself may be in /lib: a
# link on most hosts, which a copy of the installed tree would replace by a folder.
AS_CASE([$with_systemdsystemunitdir],
  [auto | yes], [systemdsystemunitdir='${prefix}/lib/systemd/system'],
  [systemdsystemunitdir=$with_systemdsystemunitdir])
AS_CASE([$with_sysusersdir],
  [auto | yes], [sysusersdir='${prefix}/lib/sysusers.d'],
  [sysusersdir=$with_sysusersdir])
AC_SUBST([systemdsystemunitdir])
AC_SUBST([sysusersdir])

# Debian's zsh does not look for functions of the site in /usr.
AS_IF([test "$prefix" = /usr && test -e /etc/debian_version],
  [zshcompletiondir='${datadir}/zsh/vendor-completions'],
  [zshcompletiondir='${datadir}/zsh/site-functions'])
AC_SUBST([zshcompletiondir])
AM_CONDITIONAL([INSTALL_UNITS], [test "$systemdsystemunitdir" != no])
AM_CONDITIONAL([INSTALL_SYSUSERS], [test "$sysusersdir" != no])

# --- compiler flags: ours apart from the user's CFLAGS -------------------

# RUMORD_IF_SUPPORTED(FLAG, THEN, ELSE): for a flag that depends on the processor or the linker
AC_DEFUN([RUMORD_IF_SUPPORTED],
  [AC_MSG_CHECKING([whether $CC supports $1])
   saved_CFLAGS=$CFLAGS
   CFLAGS="$CFLAGS -Werror $1"
   AC_LINK_IFELSE([AC_LANG_PROGRAM], [is_supported=yes], [is_supported=no])
   CFLAGS=$saved_CFLAGS
   AC_MSG_RESULT([$is_supported])
   AS_IF([test "$is_supported" = yes], [$2], [$3])])

OUR_CPPFLAGS=
OUR_CFLAGS="-std=c23 -Wall -Wextra -Wpedantic -Wconversion -Wsign-conversion -Wshadow \
-Wstrict-prototypes -Wmissing-prototypes -Wcast-qual -Wcast-align -Wpointer-arith \
-Wwrite-strings -Wundef -Wformat=2 -Wvla -Wswitch-enum -Wnull-dereference \
-Wimplicit-fallthrough -Wdouble-promotion"
OUR_LDFLAGS=-Wl,--as-needed
# clang warns even of the countof of its own header. An initializer must clear all of a union,
# such as that of struct message, which only GCC has to be told.
AC_CHECK_DECL([__clang__], [AS_VAR_APPEND([OUR_CFLAGS], [" -Wno-c2y-extensions"])],
  [AS_VAR_APPEND([OUR_CFLAGS], [" -fzero-init-padding-bits=unions"])])
AS_IF([test "$enable_werror" = yes], [AS_VAR_APPEND([OUR_CFLAGS], [" -Werror"])])

AS_CASE([$enable_sanitizers], [yes], [enable_sanitizers=address,undefined], [''], [enable_sanitizers=no])
AS_IF([test "$enable_sanitizers" != no],
  [AS_VAR_APPEND([OUR_CFLAGS],
     [" -fsanitize=$enable_sanitizers -fno-sanitize-recover=all -fno-omit-frame-pointer"])
   AS_VAR_APPEND([OUR_LDFLAGS], [" -fsanitize=$enable_sanitizers"])
   AC_DEFINE([SANITIZED], [1], [Define to 1 when built with sanitizers.])],
  [AS_VAR_APPEND([OUR_CFLAGS], [" -fstack-protector-strong -ftrivial-auto-var-init=zero"])
   for flag in -fstack-clash-protection -fcf-protection; do
     RUMORD_IF_SUPPORTED([$flag], [AS_VAR_APPEND([OUR_CFLAGS], [" $flag"])])
   done
   AS_CASE([" $CPPFLAGS $CFLAGS "], [*" -O0 "* | *_FORTIFY_SOURCE*], [],
     [OUR_CPPFLAGS="-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3"])
   AS_VAR_APPEND([OUR_LDFLAGS], [" -Wl,-z,relro -Wl,-z,now"])])
AS_IF([test "$enable_coverage" = yes],
  [AS_VAR_APPEND([OUR_CFLAGS], [" --coverage -O0"])
   AS_VAR_APPEND([OUR_LDFLAGS], [" --coverage"])])
AS_IF([test "$enable_fuzzers" = yes],
  [AS_VAR_APPEND([OUR_CFLAGS], [" -fsanitize=fuzzer-no-link"])])
AM_CONDITIONAL([FUZZERS], [test "$enable_fuzzers" = yes])
AM_COND_IF([STATIC_PROGRAMS],
  [AS_IF([test "$enable_shared" != no],
     [AC_MSG_ERROR([--enable-static-programs needs --disable-shared])])
   AC_COMPILE_IFELSE([AC_LANG_SOURCE([[
       #include <limits.h>
       #if __GLIBC__ == 2 && __GLIBC_MINOR__ < 34
       #error This glibc loads modules even for /etc/passwd and DNS.
       #endif
     ]])], [], [AC_MSG_ERROR([--enable-static-programs needs glibc 2.34 or later])])
   AC_DEFINE([STATIC_PROGRAMS], [1], [Define to 1 if the programs are linked statically.])
   # -static-pie keeps address space layout randomization. libtool would drop -static, but it passes
   # the compiler's other spelling on.
   AC_CACHE_CHECK([how to link static programs], [rumord_cv_static_flag],
     [saved_CFLAGS=$CFLAGS saved_LDFLAGS=$LDFLAGS saved_LIBS=$LIBS
      CFLAGS="$CFLAGS -fPIE $LIBEVENT_CFLAGS $JANSSON_CFLAGS $SODIUM_CFLAGS"
      LIBS="$EVHTTP_LIBS $LIBEVENT_LIBS $JANSSON_LIBS $LMDB_LIBS $SODIUM_LIBS -lm $LIBS"
      rumord_cv_static_flag=none
      for flag in -static-pie --static; do
        LDFLAGS="$OUR_LDFLAGS $flag $saved_LDFLAGS"
        AC_LINK_IFELSE([AC_LANG_PROGRAM([[
            #include <event2/event.h>
            #include <jansson.h>
            #include <sodium.h>
          ]], [[return !event_base_new() || !json_object() || sodium_init();]])],
          [rumord_cv_static_flag=$flag])
        test "$rumord_cv_static_flag" = none || break
      done
      CFLAGS=$saved_CFLAGS LDFLAGS=$saved_LDFLAGS LIBS=$saved_LIBS])
   AS_CASE([$rumord_cv_static_flag],
     [-static-pie], [static_summary="yes, with PIE"; AS_VAR_APPEND([OUR_CFLAGS], [" -fPIE"])],
     [--static], [static_summary="yes, without PIE"],
     [AC_MSG_ERROR([$CC cannot link a static program; install the static versions (.a) of the C library and the other libraries. config.log has the linker's errors.])])
   AS_VAR_APPEND([OUR_LDFLAGS], [" $rumord_cv_static_flag"])],
  [static_summary=no])
AS_CASE([$enable_lto],
  [yes],
    [RUMORD_IF_SUPPORTED([-flto=auto], [],
       [AC_MSG_ERROR([--enable-lto needs a compiler and linker that support -flto=auto])])],
  [no], [],
  [''],
    [enable_lto=no
     AS_CASE(["$enable_sanitizers $enable_coverage$enable_fuzzers: $CFLAGS "], [*yes*:*], [],
       ["no "*" -O"[[23]]" "*], [RUMORD_IF_SUPPORTED([-flto=auto], [enable_lto=yes])])],
  [AC_MSG_ERROR([--enable-lto=$enable_lto: expected yes or no])])
AM_CONDITIONAL([LTO], [test "$enable_lto" = yes])
AC_SUBST([OUR_CPPFLAGS])
AC_SUBST([OUR_CFLAGS])
AC_SUBST([OUR_LDFLAGS])

AC_CONFIG_FILES([Makefile])
AC_OUTPUT

AC_MSG_NOTICE([
  rumord $PACKAGE_VERSION
  prefix       $prefix
  compiler     $CC $CFLAGS
  rumor-web    $enable_web
  rumor-consul $enable_consul
  LMDB import  $with_lmdb
  static       $static_summary
  LTO          $enable_lto
  sanitizers   $enable_sanitizers
  units in     $systemdsystemunitdir
  unit tests   $have_check])
