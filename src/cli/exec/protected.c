/* SPDX-License-Identifier: MIT */
#include "cli/exec/protected.h"

#include <fnmatch.h>
#include <stdcountof.h>
#include <stddef.h>

/* clang-format off */
static const char *const patterns[] = {
	/* The dynamic linker and the C library. */
	"LD_*", "GCONV_PATH", "GETCONF_DIR", "GLIBC_TUNABLES", "HOSTALIASES",
	"LOCALDOMAIN", "LOCPATH", "MALLOC_*", "NLSPATH", "RESOLV_*", "RES_OPTIONS",
	"TERMCAP", "TERMINFO*", "TMPDIR", "TZDIR",
	/* Shells, and where programs find their helpers and settings. */
	"PATH", "BASH*", "BROWSER", "CDPATH", "EDITOR", "ENV", "FPATH", "GLOBIGNORE",
	"HOME", "IFS", "LESSCLOSE", "LESSOPEN", "PAGER", "PROMPT_COMMAND", "PS[0-4]",
	"SHELL", "SHELLOPTS", "VISUAL", "XDG_*", "ZDOTDIR",
	/* Language runtimes. */
	"BUNDLE_GEMFILE", "CLASSPATH", "CORECLR_*", "DOTNET_ROOT",
	"DOTNET_STARTUP_HOOKS", "ERL_*FLAGS", "ERL_LIBS", "GEM_HOME", "GEM_PATH",
	"JAVA_HOME", "*JAVA_*OPTIONS", "JAVA_OPTS", "LUA_*", "NODE_OPTIONS",
	"NODE_PATH", "NPM_CONFIG_*", "PERL*", "PHPRC",
	"PHP_INI_SCAN_DIR", "PYTHONBREAKPOINT", "PYTHONEXECUTABLE", "PYTHONHOME",
	"PYTHONINSPECT", "PYTHONPATH", "PYTHONPLATLIBDIR", "PYTHONSTARTUP",
	"PYTHONPYCACHEPREFIX", "PYTHONUSERBASE", "PYTHONWARNINGS", "RUBY*",
	"TCLLIBPATH",
	/* Tools and libraries that run commands or load modules. */
	"*_ASKPASS", "GIO_*", "GIT_CONFIG*", "GIT_DIR", "GIT_EDITOR", "GIT_EXEC_PATH",
	"GIT_EXTERNAL_DIFF", "GIT_PAGER", "GIT_PROXY_COMMAND", "GIT_SSH*",
	"GIT_TEMPLATE_DIR", "GTK_*", "KRB5*", "OPENSSL_*", "QT_*PLUGIN_PATH",
	"RSYNC_RSH", "TAR_OPTIONS", "AWK*PATH", "GNUPGHOME", "GOFLAGS", "KUBECONFIG",
	"MAKEFILES", "MAKEFLAGS", "PIP_*",
	/* Proxies, trusted certificates and TLS secrets. */
	"ALL_PROXY", "HTTP*_PROXY", "*_CA_BUNDLE",
	"GIT_SSL_*", "NODE_EXTRA_CA_CERTS", "NODE_TLS_*", "SSLKEYLOGFILE",
	"SSL_CERT_DIR", "SSL_CERT_FILE",
	/* The service manager, local agents and rumor itself. */
	"CREDENTIALS_DIRECTORY", "DBUS_*", "LISTEN_FD*", "LISTEN_PID", "NOTIFY_SOCKET",
	"RUMOR_*", "SSH_AUTH_SOCK", "SYSTEMD_*", "WATCHDOG_PID", "WATCHDOG_USEC",
};
/* clang-format on */

bool
variable_is_protected(const char *name)
{
	for (size_t i = 0; i < countof(patterns); i++)
		if (fnmatch(patterns[i], name, FNM_CASEFOLD) == 0)
			return true;
	return false;
}
