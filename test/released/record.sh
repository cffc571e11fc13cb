#!/usr/bin/env bash
# Lets a built release write its files: record.sh CHECKOUT FOLDER. README.md says what FOLDER holds
# before and afterwards.
set -euo pipefail
checkout=$(realpath "$1") folder=$(realpath "$2")
# Some files name their own folder, so it is a neutral one.
work=/tmp/course
mkdir "$work"
trap 'kill $(jobs -p) 2> /dev/null || true; rm -rf "$work"' EXIT
cp -r "$folder/." "$work"
cd "$work"

launcher() { echo "$checkout/packages/${1/hearsay/lab}/bin/$1.js"; }
run() { node "$(launcher "$1")" "${@:2}"; }
start() { node "$(launcher "$1")" "${@:2}" --quiet <&0 & }
logged() { for _ in $(seq 300); do grep -qs -e "$1" "$2" && return; sleep 0.1; done; false; }
end_all() { kill "$1" $(jobs -pr); wait || true; }
show() { node --input-type=module -e "$1"; }

print_help() { printf '$ %s\n%s\n\n' "$*" "$(run "$@" --help)"; }
parts_of() { run "$@" --help | sed -n '/^Options:/,/^Examples:/s/^  \([a-z][a-z-]*\) .*/\1/p'; }

record_surfaces() {
  {
    for command in seed peer 'peer keygen' 'peer search' 'peer get' bench lab; do
      print_help $command
    done
    for part in $(parts_of lab); do print_help lab "$part"; done
    print_help hearsay
    for part in $(parts_of hearsay); do print_help hearsay "$part"; done
    for group in map course; do
      for part in $(parts_of hearsay $group); do print_help hearsay $group "$part"; done
    done
  } > help.txt
  node -p "const { bin, scripts } = require('$checkout/package.json');
    JSON.stringify({ bin, scripts }, undefined, 2)" > scripts.json
  show "const { RECORDS } = await import('$(find "$checkout/packages/common/dist" -name records.js)');
    for (const [event, { fields }] of Object.entries(RECORDS))
      console.log(event, ...Object.entries(fields).map((field) => field.join(':')));" > events.txt
  tar -C "$checkout" --owner 0 --group 0 -czf shipped.tar.gz adapters rubrics scenarios
  mkdir -p library/dist
  (cd "$checkout/dist/library" && find . -name '*.d.ts' |
    xargs cp --parents -t "$work/library/dist")
}

# Three peers: one has all defaults, one logs JSON and sends a text, and one is killed.
record_network() {
  echo 127.0.0.1:9301 > config.txt
  start seed --data-dir public-test-data
  logged seed-started logs/seedlog_9301.txt
  start peer --port 9311
  start peer --port 9313 --gossip-count 1
  local killed=$!
  logged 'listed peer=127.0.0.1:9313' logs/seedlog_9301.txt
  start peer --port 9312 --log-format json --liveness-interval 300ms --gossip-count 1 --stdin \
    < <(logged 'neighbor=127.0.0.1:9312' logs/peerlog_9311.txt && echo 'Grüße, "all" of you')
  logged Grüße logs/peerlog_9311.txt
  kill -9 $killed
  logged 'removed peer=127.0.0.1:9313' logs/seedlog_9301.txt
  # The data file is kept as it is while peers are listed.
  cp -r public-test-data kept
  end_all -TERM
  rm -r public-test-data && mv kept public-test-data
}

record_keys() {
  for name in first second; do
    # Valid from 2020 to 2119, so that the tests do not depend on the date.
    NODE_OPTIONS='--import data:text/javascript,Date.now=()=>1577923200000' \
      run peer keygen --key $name.public-test.key --cert $name.crt --days 36500 --json > $name.json
  done
  local mesh=(peer --overlay mesh --transport tls --log-dir "$work/unused")
  start "${mesh[@]}" --port 9321 --key first.public-test.key --cert first.crt --known-peers known
  logged peer-started "$work/unused/peerlog_9321.txt"
  start "${mesh[@]}" --port 9322 --key second.public-test.key --cert second.crt --connect 9321 \
    --stdin < <(logged ' neighbor ' "$work/unused/peerlog_9322.txt" && echo hello)
  logged '^heard' known
  end_all -KILL
}

record_voting() {
  printf '127.0.0.1:%s\n' 9331 9332 9333 > config.txt
  for port in 9331 9332 9333; do
    start seed --port $port --transport tls --decide majority --data-dir public-test-data
    logged seed-started logs/seedlog_$port.txt
  done
  start peer --port 9341 --transport tls
  for port in 9331 9332 9333; do logged ' certified ' logs/seedlog_$port.txt; done
  end_all -KILL
}

# A closed network in the middle of replacing its secret. Two peers write maps, and one saves them.
record_closed() {
  for _ in 1 2; do run hearsay secret; done > public-test.secret
  chmod 600 public-test.secret
  echo 127.0.0.1:9302 > config.txt
  local closed=(--secret-file public-test.secret --network shop --log-dir "$work/unused")
  local member=(peer "${closed[@]}" --profile lan --config config.txt)
  start seed "${closed[@]}" --http 9303
  logged seed-started "$work/unused/seedlog_9302.txt"
  start "${member[@]}" --port 9315 --http 9317 --data-dir data --redis 9318
  start "${member[@]}" --port 9316
  for port in 9315 9316; do logged peer-started "$work/unused/peerlog_$port.txt"; done
  run hearsay map set flags limits '{"rate":[1,2.5,null],"on":true}' --peer 9316
  logged limits data/maps_9315.txt
  map() { run hearsay map "$@" --peer 9315; }
  for key in 'Grüße, "all"' deleted; do map set flags "$key" replaced; done
  map set flags 'Grüße, "all"' $'two\nlines'
  map delete flags deleted
  printf '\0\1\377' | map set flags bytes --file -
  map set online web true --ephemeral
  map list flags --json > flags.ndjson
  metrics() { show "console.log(await (await fetch('http://127.0.0.1:$1/metrics')).text())"; }
  metrics 9303 > seed-metrics.txt
  metrics 9317 > peer-metrics.txt
  end_all -KILL
}

record_course() {
  run lab grade-all class --rubric ours.yaml --json > printed.json || [ $? = 1 ]
  for part in 1 2; do
    run lab grade-all class --rubric ours.yaml --shard $part/2 || [ $? = 1 ]
    run lab fuzz --runs 4 --shard $part/2
    run lab study loss --quick --shard $part/2
  done
  run lab merge runs/fuzz-* --json > fuzz.json
  run lab merge runs/study-loss-*
}

record_stages() {
  cp -r "$checkout/dist/stages" examples
  run lab grade-all class --rubric course.yaml --json > printed.json || [ $? = 1 ]
  for part in 1 2; do
    run lab grade-all class --rubric course.yaml --shard $part/2 || [ $? = 1 ]
  done
  # The nodes' logs are large, and no command reads them.
  find runs -mindepth 4 -maxdepth 4 -type d -path '*/reports/*' -exec rm -r {} +
}

record_edition() { run lab grade-all class || [ $? = 1 ]; }

record_plans() {
  run lab sim written.yaml --trace "$work/unused/trace" --save saved.json --json > result.json
  run lab sim --for 1s --save defaults.json
  # Any change to the timing of streams changes the traces of these plans, so no result is kept.
  for plan in streams limits; do run lab sim $plan.yaml --save $plan.json; done
  awk '{ print $4 }' "$work"/unused/trace/*log_* | sort -u > logged.txt
}

record_surfaces
for part in network keys voting closed course stages edition plans; do
  mkdir -p "$work/$part"
  cd "$work/$part"
  "record_$part"
done
cd "$work"
# Pages, figures and the lab's own `ping` are large, and no command reads them.
find . \( -name '*.html' -o -name '*.svg' -o -name ping \) -delete
# A killed node leaves the socket of its lock behind, which Git cannot store.
find . -name '*.new' -prune -exec rm -r {} +
rm -rf unused voting/logs
cp -r . "$folder"
