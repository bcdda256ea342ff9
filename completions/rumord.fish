# SPDX-License-Identifier: MIT
# Completes the long options of rumord(8) in fish, from its help, and files otherwise.

function __rumord_options
    set -l words (commandline -opc)
    $words[1] --help 2>/dev/null | string replace -rf -- '^ +(-., )?(--[a-z-]+)( \S+)?  +' '$2'\t
end

complete -c rumord -n 'string match -q -- "-*" (commandline -ct)' -a '(__rumord_options)'
