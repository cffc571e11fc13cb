#!/bin/sh
# Prepares new namespaces, and runs a command in them. `unshare --net` starts this script.
#
#   sh namespace.sh NUMBER COMMAND...

# The lab often reads /proc/net/tcp, for which Linux walks through its table of connections. Since
# version 6.1, a network can ask that the networks created from it get a small table of their own.
if [ "$1" != inner ]; then
  { echo 4096 >/proc/sys/net/ipv4/tcp_child_ehash_entries; } 2>/dev/null
  exec unshare --net /bin/sh "$0" inner "$@"
fi
shift

# The network has only loopback, and every IPv4 address is local there: a program can listen on the
# address of its author's machine, and what it sends to any address stays on this one.
PATH=$PATH:/usr/sbin:/sbin ip -batch - <<END || exit
link set lo up
route add local 0.0.0.0/0 dev lo src 127.0.0.1
END

# Process IDs begin at the random NUMBER, since programs use them as random seeds and in file names.
if [ $$ -eq 1 ]; then
  { echo $(($1 % $(cat /proc/sys/kernel/pid_max))) >/proc/sys/kernel/ns_last_pid; } 2>/dev/null
fi
shift

# No `exec`: as the first process of a PID namespace, the shell reaps orphans, and when it exits,
# Linux kills all other processes.
"$@"
exit
