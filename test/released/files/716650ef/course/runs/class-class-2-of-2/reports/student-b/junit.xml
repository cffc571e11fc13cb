<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="student-b" tests="6" failures="3" errors="0"
 skipped="1" time="9.740">
<testsuite name="joining" tests="4" failures="1" errors="0"
 skipped="1" time="9.740"
 timestamp="2027-01-09T17:17:12.834">
<testcase classname="joining" name="keeps-running"></testcase>
<testcase classname="joining" name="registers-with-majority"><failure message="peer 1 registered with 1 of 3 seeds; a majority is 2; peer 2 registered with 1 of 3 seeds; a majority is 2">done: 3 seeds and 2 peers were started
expected: Each peer registers with a majority of the seeds: at least ⌊n/2⌋ + 1 of n.
saw: peer 1 registered with 1 of 3 seeds; a majority is 2; peer 2 registered with 1 of 3 seeds; a majority is 2</failure><system-out>6.0 s  peer 1 → seed 1 (connection 1): 127.0.0.1:20431
6.5 s  peer 2 → seed 1 (connection 2): 127.0.0.1:20442</system-out></testcase>
<testcase classname="joining" name="seeds-log"></testcase>
<testcase classname="joining" name="lists-logged"><skipped message="peer 2 has neither logged nor dialed the peers of its lists"/><system-out>6.5 s  seed 1 → peer 2 (connection 2): 127.0.0.1:20431,127.0.0.1:20442 (peer 1 and peer 2)</system-out></testcase>
</testsuite>
<testsuite name="staff" tests="2" failures="2" errors="0"
 skipped="0" time="0.000">
<testcase classname="staff" name="It registers with a majority of the seeds"><failure message="Decided by staff: It registers, but only with the first seed. (2.5 of 7)">Decided by staff: It registers, but only with the first seed. (2.5 of 7)</failure></testcase>
<testcase classname="staff" name="Peers log their lists"><failure message="Decided by staff: The peers print nothing. (0 of 1)">Decided by staff: The peers print nothing. (0 of 1)</failure></testcase>
</testsuite>
</testsuites>
