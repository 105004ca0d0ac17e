# shellcheck shell=bash
# Runs the stages of .ci/run and of scripts/release, and keeps their times. Both read this file with `.`.
# A failed stage does not stop the later ones, so one run shows all failures.
stage_times=()
failed_stages=()
failed_logs=()
idle_pids=() idle_names=() idle_logs=()

stage() {  # NAME COMMAND...
  echo "=== $1 ($(date -u +%H:%M:%S))"
  local begun=$SECONDS status=0 log
  log=$(mktemp)
  # A process that the stage has left behind may hold the pipe, so the last line shows that the log is complete.
  { "${@:2}" || status=$?; echo "=== end of: $1"; } > >(tee "$log") 2>&1
  until grep -aqF "=== end of: $1" "$log"; do sleep 0.05; done
  unlisted_skips "$log" || status=1
  stage_times+=("$(printf '%5d s  %s' $((SECONDS - begun)) "$1")")
  if [ $status = 0 ]; then
    rm "$log"
  else
    failed_stages+=("$1")
    failed_logs+=("$log")
  fi
}

# A skipped test has proved nothing. So its line must match a pattern of .ci/skips.
unlisted_skips() {  # LOG
  local found
  found=$(grep -aE '^skipped |: SKIPPED ' "$1" | grep -avEf <(grep -v -e '^#' -e '^$' .ci/skips)) || return 0
  sed 's/^/FAILED: .ci\/skips does not list: /' <<<"$found" | tee -a "$1"
  return 1
}

# Prints the commit at which a stage has passed: that of its own line `STAGE COMMIT`, or else the one for all stages.
checked_commit() {  # FILE STAGE
  awk -v stage="$2" '/^#/ { next } NF == 1 { all = $1 } NF == 2 && $1 == stage { own = $2 } END { print own != "" ? own : all }' "$1"
}

# Runs the stages of the table whose folders have changed since they passed, and names the others.
chosen_stages() {  # TABLE CHECKED_FILE
  local line name command folders lines
  mapfile -t lines < <(grep -v -e '^#' -e '^$' "$1" | sed 's/ *| */|/g')
  for line in "${lines[@]}"; do
    IFS='|' read -r name command folders <<<"$line"
    # shellcheck disable=SC2086 # they are lists of words
    if git diff --quiet "$(checked_commit "$2" "$name")" -- $folders; then
      stage_times+=("   left out  $name, because its folders are unchanged: $command")
    else
      stage "$name: $command" $command
    fi
  done
}

first_failure() {  # LOG
  { grep -a -m 1 -A 14 -E '^FAILED|: Failure$|error: ' "$1" || tail -n 8 "$1"; } | sed '/^ok /d; /unittest.case.py/,+1d' | cut -c 1-240
}

# Prints the times, the first failure of each stage, and one line with the result. A viewer may show only the end of a long log.
end_of_stages() {
  printf '%s\n' "${stage_times[@]}"
  if [ ${#failed_stages[@]} != 0 ]; then
    for log in "${failed_logs[@]}"; do first_failure "$log"; done
    (IFS=';' && echo "=== FAILED after $SECONDS s: ${failed_stages[*]}")
    exit 1
  fi
  echo "=== all passed in $SECONDS s"
}

# Starts a stage that gets only the processor time which the others leave while they wait. It must not build in their directory.
idle_stage() {  # NAME COMMAND...
  local log
  log=$(mktemp)
  # Linux can share the cores between sessions before it looks at priorities, and each class of tests has its own session.
  setsid sh -c '{ echo 19 >/proc/self/autogroup; } 2>/dev/null; exec chrt --idle 0 "$@"' sh "${@:2}" >"$log" 2>&1 &
  idle_pids+=($!) idle_names+=("$1") idle_logs+=("$log")
  trap 'kill -- "${idle_pids[@]/#/-}" 2>/dev/null || true' EXIT
}

await_with_log() {  # PID LOG
  local status=0
  wait "$1" || status=$?
  cat "$2" && rm "$2"
  return $status
}

# The time of such a stage is what remained of it.
finish_idle_stages() {
  local nth
  for nth in "${!idle_pids[@]}"; do
    stage "the rest of ${idle_names[nth]}" await_with_log "${idle_pids[nth]}" "${idle_logs[nth]}"
    unset 'idle_pids[nth]' 'idle_names[nth]' 'idle_logs[nth]'
  done
}
