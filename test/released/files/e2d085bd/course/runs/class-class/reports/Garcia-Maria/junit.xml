<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="Garcia Maria" tests="4" failures="0" errors="0"
 skipped="1" time="4.487">
<testsuite name="joining" tests="4" failures="0" errors="0"
 skipped="1" time="4.487"
 timestamp="2026-12-26T10:10:42.909">
<testcase classname="joining" name="keeps-running"></testcase>
<testcase classname="joining" name="registers-with-majority"></testcase>
<testcase classname="joining" name="seeds-log"></testcase>
<testcase classname="joining" name="lists-logged"><skipped message="peer 1 got no list; the adapter has no pattern for this log line"/></testcase>
</testsuite>
</testsuites>
