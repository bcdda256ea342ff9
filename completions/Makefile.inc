# SPDX-License-Identifier: MIT
# What shells read to complete command lines; configure finds the place for zsh.
bashcompletiondir = $(datadir)/bash-completion/completions
fishcompletiondir = $(datadir)/fish/vendor_completions.d

nodist_bashcompletion_DATA = completions/rumor completions/rumord
dist_zshcompletion_DATA = completions/_rumor completions/_rumord
dist_fishcompletion_DATA = completions/rumor.fish completions/rumord.fish
EXTRA_DIST += completions/rumor.bash completions/rumord.bash
CLEANFILES += completions/rumor completions/rumord

# The names under which bash-completion looks for them.
completions/rumor: completions/rumor.bash
	$(AM_V_GEN)$(MKDIR_P) $(@D) && cp $(srcdir)/completions/rumor.bash $@
completions/rumord: completions/rumord.bash
	$(AM_V_GEN)$(MKDIR_P) $(@D) && cp $(srcdir)/completions/rumord.bash $@
