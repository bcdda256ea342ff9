# SPDX-License-Identifier: MIT
# Completes the command lines of rumor(1) in fish, which quotes what it inserts.

function __rumor_complete
    set -l words (commandline -opc)
    set -l token (commandline -ct)
    # This removes quotes, also one that is still open, and expands nothing.
    set -l typed (string unescape -- "$token")
    set -l lines ($words[1] complete -- $words[2..] "$typed" 2>/dev/null)
    switch "$lines[1]"
        case \tfiles
            # Of --option=file only the file is a path.
            set -l lead (string match -r -- '^--[^=]*=' "$typed")
            for path in (__fish_complete_path (string replace -- "$lead" '' "$typed"))
                echo "$lead$path"
            end
        case \tcommands
            # This function would run a command substitution.
            string match -q -- '*(*' "$token"; or __fish_complete_command
        case '*'
            # Fish would send these control characters to the terminal, and a completion
            # cannot ask for an escape. They are those of src/base/printable.c.
            set -l control '[\x{80}-\x{9f}\x{61c}\x{200e}\x{200f}\x{2028}-\x{202e}\x{2066}-\x{2069}]'
            # It would also insert a leading tilde unescaped, as a home directory.
            test -n "$token"; or set control "^~|$control"
            string match -rv -- $control $lines
    end
end

complete -c rumor -f -a '(__rumor_complete)'
