# shellcheck shell=bash
# Runs the stages of .ci/run and of scripts/release, and keeps their times. Both read this file with `.`.
# A failed stage does not stop the later ones, so one run shows all failures.
stage_times=()
failed_stages=()

stage() {  # NAME COMMAND...
  echo "=== $1 ($(date -u +%H:%M:%S))"
  local begun=$SECONDS status=0
  "${@:2}" || status=$?
  stage_times+=("$(printf '%5d s  %s' $((SECONDS - begun)) "$1")")
  [ $status = 0 ] || failed_stages+=("$1")
}

# Prints the times, and one line with the result.
end_of_stages() {
  printf '%s\n' "${stage_times[@]}"
  if [ ${#failed_stages[@]} != 0 ]; then
    (IFS=';' && echo "=== FAILED after $SECONDS s: ${failed_stages[*]}")
    exit 1
  fi
  echo "=== all passed in $SECONDS s"
}

# The command gets only the processor time that the stages leave while they wait. `wait_for_idle_work` waits for it.
start_idle_work() {  # COMMAND...
  set -m
  chrt --idle 0 "$@" &
  idle_work=$!
  set +m
  trap 'kill -- -$idle_work 2>/dev/null || true' EXIT
}

wait_for_idle_work() {
  wait "$idle_work" || return
  trap - EXIT
}
