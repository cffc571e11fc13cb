<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="student-a" tests="4" failures="0" errors="0"
 skipped="1" time="8.040">
<testsuite name="joining" tests="4" failures="0" errors="0"
 skipped="1" time="8.040"
 timestamp="2027-01-09T17:14:46.764">
<testcase classname="joining" name="keeps-running"></testcase>
<testcase classname="joining" name="registers-with-majority"></testcase>
<testcase classname="joining" name="seeds-log"></testcase>
<testcase classname="joining" name="lists-logged"><skipped message="peer 2 has neither logged nor dialed the peers of its lists"/><system-out>6.8 s  seed 1 → peer 2 (connection 4): 127.0.0.1:30735,127.0.0.1:30746 (peer 1 and peer 2)
6.8 s  seed 3 → peer 2 (connection 6): 127.0.0.1:30735,127.0.0.1:30746 (peer 1 and peer 2)
6.8 s  seed 2 → peer 2 (connection 5): 127.0.0.1:30735,127.0.0.1:30746 (peer 1 and peer 2)</system-out></testcase>
</testsuite>
</testsuites>
