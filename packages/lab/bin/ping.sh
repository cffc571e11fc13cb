#!/bin/sh
# The `ping` that the lab lends to programs which ask it whether their neighbors live. The true one
# would say that they all do: each address of a loopback network answers, whoever has it.
#
# It prints what the ping of iputils prints. Beside it lie `dead`, the IPs that do not answer, a line
# each, and `calls`, to which it adds the IP and the answer of each call, and who calls.
here=${0%/*}
count=0 wait=1 interval=1 quiet='' host=''

while [ $# -gt 0 ]; do
  OPTIND=1
  while getopts 'aAbBCdDfhLnOqrRUvV346c:e:F:i:I:l:m:M:N:p:Q:s:S:t:T:w:W:' option; do
    case $option in
      c) count=$OPTARG ;;
      i) interval=$OPTARG ;;
      q) quiet=yes ;;
      w | W) wait=$OPTARG ;;
      V) echo 'ping from iputils (lent by the grader)' && exit 0 ;;
      '?') exit 2 ;;
    esac
  done
  shift $((OPTIND - 1))
  # Options may stand behind the address as well.
  [ $# -eq 0 ] || { host=$1 && shift; }
done
if [ -z "$host" ]; then
  echo 'ping: usage error: Destination address required' >&2
  exit 1
fi

is_dead() {
  while read -r dead; do [ "$dead" != "$host" ] || return 0; done 2>/dev/null <"$here/dead"
  return 1
}

sent=0 received=0
finish() {
  lost=$((sent == 0 ? 0 : 100 - 100 * received / sent))
  printf '\n--- %s ping statistics ---\n' "$host"
  printf '%d packets transmitted, %d received, %d%% packet loss, time %dms\n' \
    $sent $received $lost $((sent > 0 ? (sent - 1) * 1000 : 0))
  if [ $received -gt 0 ]; then
    echo 'rtt min/avg/max/mdev = 0.045/0.045/0.045/0.000 ms'
    exit 0
  fi
  echo
  exit 1
}
trap finish INT

echo "PING $host ($host) 56(84) bytes of data."
if is_dead; then answer=dead; else answer=alive; fi
echo "$host $answer${PING_CALLER:+ $PING_CALLER}" >>"$here/calls"
while :; do
  sent=$((sent + 1))
  if is_dead; then
    # The true one waits for ten seconds, if nothing else is said. One is enough to be silent.
    case $wait in 0 | 0.* | .*) sleep "$wait" ;; *) sleep 1 ;; esac
  else
    received=$((received + 1))
    [ -n "$quiet" ] || echo "64 bytes from $host: icmp_seq=$sent ttl=64 time=0.045 ms"
  fi
  [ "$sent" != "$count" ] || finish
  sleep "$interval"
done
