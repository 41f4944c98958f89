#!/bin/sh
# Replaces a running daemon by a handover; run by `systemctl reload weaved`. The arguments are the running
# daemon's process id, then the new daemon's program and its arguments. Exits with 0 when the running
# daemon has exited, and with 1 if the new one fails; the running daemon then continues.
previous=${1:?usage: reload.sh <pid> <program> [<argument>...]}
program=$2
shift 2

# A drop-in may have replaced ExecStart only. The new daemon would then lack that line's flags.
case $(tr '\0' ' ' <"/proc/$previous/cmdline") in
    *".Weaved $* ") ;;
    *)
        echo "weaved: the running daemon has other arguments than '$*'; use systemctl restart weaved" >&2
        exit 1
        ;;
esac

"$program" "$@" &
next=$!

# The shell reaps the new daemon, if it has exited, while it waits for sleep.
while kill -0 "$previous" 2>/dev/null && kill -0 "$next" 2>/dev/null; do
    sleep 0.1
done
if ! kill -0 "$next" 2>/dev/null; then
    echo "weaved: the new daemon did not start; its messages are above" >&2
    exit 1
fi
