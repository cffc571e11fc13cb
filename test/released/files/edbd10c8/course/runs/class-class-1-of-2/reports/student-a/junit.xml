<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="student-a" tests="4" failures="0" errors="0"
 skipped="1" time="4.784">
<testsuite name="joining" tests="4" failures="0" errors="0"
 skipped="1" time="4.784"
 timestamp="2027-01-04T13:52:03.176">
<testcase classname="joining" name="keeps-running"></testcase>
<testcase classname="joining" name="registers-with-majority"></testcase>
<testcase classname="joining" name="seeds-log"></testcase>
<testcase classname="joining" name="lists-logged"><skipped message="peer 2 has neither logged nor dialed the peers of its lists"/><system-out>3.5 s  seed 1 → peer 2 (connection 4): 127.0.0.1:14095,127.0.0.1:14106 (peer 1 and peer 2)
3.5 s  seed 2 → peer 2 (connection 5): 127.0.0.1:14095,127.0.0.1:14106 (peer 1 and peer 2)
3.5 s  seed 3 → peer 2 (connection 6): 127.0.0.1:14095,127.0.0.1:14106 (peer 1 and peer 2)</system-out></testcase>
</testsuite>
</testsuites>
