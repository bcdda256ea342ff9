# SPDX-License-Identifier: MIT
# Read by GNU make after the Makefile of a build. "make tidy-flags FILES=..." prints a line
# for each C file or header: its path and its compiler flags, separated by tabs.
#
# The flags are those of the first program or library that lists the file as a source. A
# file that none lists gets the default flags and the directory of the public header.

tidy_lists := $(sort $(filter-out DIST_SOURCES,$(filter %_SOURCES,$(.VARIABLES))))
tidy_target = $(firstword $(foreach list,$(tidy_lists), \
	$(if $(filter $1,$($(list))),$(list:_SOURCES=))))
tidy_target_flags = $(if $1, \
	$(or $($1_CPPFLAGS),$(AM_CPPFLAGS)) $(or $($1_CFLAGS),$(AM_CFLAGS)), \
	$(AM_CPPFLAGS) -I$(top_srcdir)/src/client $(AM_CFLAGS))
# The build may have a flag that only GCC knows.
tidy_for_clang = $(filter-out -fzero-init-padding-bits=%,$1)

.PHONY: tidy-flags $(FILES:%=tidy-flags/%)
tidy-flags: $(FILES:%=tidy-flags/%)
$(FILES:%=tidy-flags/%): tidy-flags/%:
	@printf '%s\t' '$*' $(DEFS) $(DEFAULT_INCLUDES) \
		$(call tidy_for_clang,$(call tidy_target_flags,$(call tidy_target,$*))) \
		$(CPPFLAGS) && echo
