#!/bin/sh
# Stands in for `node` on the PATH, and puts the adapters back if a script has replaced NODE_OPTIONS.
case $NODE_OPTIONS in
  *"$CONCLAVE_EXPLORE_PRELOAD"*) ;;
  *) export NODE_OPTIONS="$NODE_OPTIONS $CONCLAVE_EXPLORE_PRELOAD" ;;
esac
# The next `node` may be a version manager that searches the PATH itself, and must not find this file again.
PATH=:$PATH:
case $PATH in
  *":${0%/*}:"*) PATH=${PATH%%":${0%/*}:"*}:${PATH#*":${0%/*}:"} ;;
esac
PATH=${PATH#:}
PATH=${PATH%:}
exec node "$@"
