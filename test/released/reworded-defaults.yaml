# Defaults that `--help` now describes in other words: the flag with the released words, and today's
# words. Add a row only if a command line that worked still does the same.
--advertise the one it listens on: the listening address
--cert a fresh one: a temporary one
--churn for ever: never
--corrections corrections.yaml, if it is there: corrections.yaml, if it exists
--diffusion not at all: no delay
--for never: until Ctrl-C
--for until all runs are done: none
--key a fresh one: a temporary one
--known-peers not at all: none
--neighbors those that it picks: chosen automatically
--period not shown: off
--port a free one: any free port
--processes what suits this machine: depends on the machine
--rng a random one: random
--runs 200, or as many as --for has time for: 200; with --for, no limit
--save nothing: none
--sha256 that of whoever answers first: that of the first answer
--share nothing: none
--share-port that of --port: same as --port
--trace nothing: none

# These rows hold for one command. It looks in one more place than f7b051c did.
lab check --adapter the submission's own adapter.yaml: the submission's own adapter.yaml, or NAME.yaml beside it
lab grade-all --adapter none: that of the last time, or none
lab grade-all --corrections corrections.yaml, if it is there: that of the last time, or corrections.yaml, if it exists
lab grade-all --rubric rubrics/2025.yaml: that of the last time, or rubrics/2025.yaml
lab run --adapter adapters/hearsay.yaml: the program's own adapter.yaml, or adapters/hearsay.yaml
lab start --config config.txt: config.txt, or three local seeds if there is none
