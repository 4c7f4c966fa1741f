"""Copies the lines of a surface whose names the manual of a release shows.

Usage: documented.py COMMIT <ALL >DOCUMENTED, from the repository's root; see .ci/compatibility.
"""

import re
import subprocess
import sys

PAGES = ["README.md", "docs/README.md", "docs/guide", "docs/operations", "docs/reference"]
MANUAL = subprocess.check_output(["git", "grep", "-hI", "", sys.argv[1], "--", *PAGES], text=True)
WORDS = set(re.findall(r"[\w-]+", MANUAL))
METERS = {name.replace(".", "_") for name in re.findall(r"holdfast(?:\.\w+)+", MANUAL)}


def has_command(words):
    """A subcommand may follow its parent, or stand alone in a list of the parent's."""
    return len(words) < 2 or all(word in WORDS for word in words) and (
        " ".join(words) in MANUAL or f"`{words[-1]}`" in MANUAL or f"`{words[-1]} " in MANUAL)


def is_documented(line):
    kind, *words = line.split()
    match kind:
        case "command":
            return has_command(words[1:])
        case "argument":
            return has_command(words[1:-1])
        case "flag":
            flag = next(word for word in words if word.startswith("-"))
            return flag in WORDS and has_command(words[1:words.index(flag)])
        case "json":
            fields = next((word for word in reversed(words) if word.startswith(".")), "")
            return set(re.findall(r"\w+", fields)) <= WORDS
        case "meter":
            return words[0] in MANUAL
        case "prometheus":
            return any(words[0].startswith(meter) for meter in METERS)
        case "property":
            return words[0].rsplit(".", 1)[-1] in WORDS
        case "workload":
            return words[0] in WORDS
        case _:  # The probes list exit codes, routes and configuration keys from the manual.
            return True


sys.stdout.writelines(filter(is_documented, sys.stdin))
