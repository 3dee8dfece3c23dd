#!/bin/sh
# Stands in for python, python3 and pytest on PATH, to put the adapter back if the command has replaced PYTHONPATH.
folder=${0%/*}
adapters=${folder%/*/*}
case ":${PYTHONPATH-}:" in
  *":$adapters:"*) ;;
  *) export PYTHONPATH="${PYTHONPATH:+$PYTHONPATH:}$adapters" ;;
esac

# Python finds its own installation through PATH, and version managers search it again, so this folder has to leave it.
rest=$PATH: PATH=
while [ -n "$rest" ]; do
  entry=${rest%%:*} rest=${rest#*:}
  [ "${entry%/}" = "$folder" ] || PATH=$PATH$entry:
done
PATH=${PATH%:}
exec "${0##*/}" "$@"
