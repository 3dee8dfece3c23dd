# Completion of conclave for bash 3.2 and later. "conclave autocomplete" writes this file.

_conclave_autocomplete() {
  local program=$1 word=${2-} kind='' line
  # The name may be an alias or a function. Then the installation that wrote this file answers.
  type -P -- "$program" >/dev/null || program=@INSTALLED@
  COMPREPLY=()
  while IFS= read -r line; do
    if [[ -z $kind ]]; then kind=$line; else COMPREPLY+=("$line"); fi
  done <<<"$(command "$program" __complete bash "${COMP_LINE:0:COMP_POINT}" "$word" 2>/dev/null </dev/null)"

  # If COMPREPLY is empty, "-o default" lets bash complete files.
  case $kind in
    words)
      _conclave_options +o default
      if [[ ${#COMPREPLY[@]} == 1 && ${COMPREPLY[0]} == *= ]]; then _conclave_options -o nospace; fi
      ;;
    folder) _conclave_options +o default -o dirnames ;;
    program) _conclave_programs "$word" ;;
  esac
}

_conclave_programs() {
  local name
  # compgen may expand a path, so it gets only plain names. A path is completed as a file.
  [[ $1 != *[![:alnum:]_.+-]* ]] || return 0
  while IFS= read -r name; do
    if [[ -n $name && $name != *[![:alnum:]_.+-]* ]]; then COMPREPLY+=("$name"); fi
  done <<<"$(compgen -c -- "$1")"
}

# Bash 3.2 has no compopt, so it offers files whenever no word fits.
_conclave_options() {
  builtin compopt "$@" 2>/dev/null || true
}

complete -o default -F _conclave_autocomplete conclave
