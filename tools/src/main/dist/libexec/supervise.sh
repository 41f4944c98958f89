#!/bin/sh
# Runs a program and restarts it if it is killed, or fails after running for a while. Otherwise exits
# with the program's status: after a clean stop, a usage error or a failure at start-up.
# Started by `weave launch`; the arguments are the program and its arguments.

AT_WORK_AFTER=10
PAUSE=1

program_id=
forward() {
    trap - TERM INT
    [ -z "$program_id" ] || kill -TERM "$program_id" 2>/dev/null
    wait "$program_id"
    status=$?
    # So early that it could not heed the signal: that is an end as wanted, too.
    [ "$status" -lt 128 ] || status=0
    exit "$status"
}
trap forward TERM INT
trap '' HUP

while :; do
    began=$(date +%s)
    "$@" &
    program_id=$!
    wait "$program_id"
    status=$?
    lasted=$(($(date +%s) - began))
    if [ "$status" -lt 128 ]; then
        if [ "$status" = 0 ] || [ "$status" = 2 ] || [ "$lasted" -lt "$AT_WORK_AFTER" ]; then
            exit "$status"
        fi
    fi
    echo "weaved exited with status $status after $lasted s; restarting it in $PAUSE s" >&2
    sleep "$PAUSE"
done
