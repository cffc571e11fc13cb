<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="Kim Jun" tests="4" failures="1" errors="0"
 skipped="1" time="6.539">
<testsuite name="joining" tests="4" failures="1" errors="0"
 skipped="1" time="6.539"
 timestamp="2026-12-26T10:10:54.038">
<testcase classname="joining" name="keeps-running"></testcase>
<testcase classname="joining" name="registers-with-majority"><failure message="peer 1 registered with 1 of 3 seeds; a majority is 2; peer 2 registered with 1 of 3 seeds; a majority is 2">done: 3 seeds and 2 peers were started
expected: Each peer registers with a majority of the seeds: at least ⌊n/2⌋ + 1 of n.
saw: peer 1 registered with 1 of 3 seeds; a majority is 2; peer 2 registered with 1 of 3 seeds; a majority is 2</failure><system-out>3.3 s  peer 1 → seed 1 (connection 1): 127.0.0.1:28303
3.5 s  peer 2 → seed 1 (connection 2): 127.0.0.1:28314</system-out></testcase>
<testcase classname="joining" name="seeds-log"></testcase>
<testcase classname="joining" name="lists-logged"><skipped message="peer 1 got no list; the adapter has no pattern for this log line"/></testcase>
</testsuite>
</testsuites>
