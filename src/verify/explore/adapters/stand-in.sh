#!/bin/sh
# Stands in for node, python, python3 or pytest on PATH, and puts the adapters back after a command has replaced their variable.
# It cannot reach a program that is started by its full path, as under Yarn and tox.
# The names of its own variables have a prefix, since an assignment would change an exported variable of the same name.
conclave_folder=${0%/*}
if [ "${0##*/}" = node ]; then
  case $NODE_OPTIONS in
    *"$CONCLAVE_EXPLORE_PRELOAD"*) ;;
    *) export NODE_OPTIONS="$NODE_OPTIONS $CONCLAVE_EXPLORE_PRELOAD" ;;
  esac
else
  # The adapters come first, so that a sitecustomize.py of the project does not hide theirs.
  conclave_adapters=${conclave_folder%/*/*/*}
  case $PYTHONPATH: in
    "$conclave_adapters":*) ;;
    *) export PYTHONPATH="$conclave_adapters${PYTHONPATH:+:$PYTHONPATH}" ;;
  esac
fi

# Python finds its own installation through PATH, and version managers search it again, so this folder has to leave it.
conclave_rest=$PATH: conclave_path=
while [ -n "$conclave_rest" ]; do
  conclave_entry=${conclave_rest%%:*} conclave_rest=${conclave_rest#*:}
  [ "${conclave_entry%/}" = "$conclave_folder" ] || conclave_path=$conclave_path$conclave_entry:
done
PATH=${conclave_path%:}

# In `python $(which pytest)`, the argument must be the real program.
for conclave_word do
  shift
  if [ "$conclave_word" = "${conclave_folder%/*}/pytest/pytest" ]; then
    conclave_word=$(PATH=${PATH#*"${conclave_word%/*}":} && command -v pytest)
  fi
  set -- "$@" "$conclave_word"
done
exec "${0##*/}" "$@"
