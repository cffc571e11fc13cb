#!/bin/sh
# Runs a command with nothing but the mounts of a table. `unshare --mount` starts this script.
#
#   sh confine.sh TABLE ROOT COMMAND...

if ! mount --all --no-mtab --no-canonicalize --fstab "$1"; then
  echo 'the sandbox could not be set up' >&2
  exit 125
fi
shift

# The first process of a PID namespace must reap orphans, and ignores most signals, so the shell
# keeps that role. Otherwise the command replaces the shell, and the grader sees how it has ended.
[ $$ -eq 1 ] || exec chroot "$@"
chroot "$@"
exit
