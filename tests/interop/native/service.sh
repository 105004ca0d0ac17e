#!/usr/bin/env bash
# service.sh PATH/TO/sluice: a release's command line in the trial of a growing cluster.
# ../access_programs.py describes the parameters and the output. Each record has a command of its own, which knows all hosts.
set -euo pipefail
export SLUICE_BROKER="sluice://$NAME:$SECRET@$HOSTS?ca=file:$CA"

produce() {
  local nth=0
  while "$1" produce "$TOPIC" --timeout "$((PATIENCE_MS / 1000))" --key-delimiter : <<<"$nth:$GROUP-$nth"; do
    echo "acknowledged $GROUP-$((nth++))"
    sleep 0.5
  done
  echo "error sluice produce has failed"
}

if [[ $ROLES = produce* ]]; then produce "$1" & fi
exec "$1" consume "$TOPIC" --timeout "$((PATIENCE_MS / 1000))" --follow --group "$GROUP" --from start --format 'consumed %v\n'
