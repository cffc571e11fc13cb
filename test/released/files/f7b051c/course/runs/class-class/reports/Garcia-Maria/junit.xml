<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="Garcia Maria" tests="4" failures="0" errors="0" skipped="1">
  <testsuite name="joining" time="1.8939426629999998" timestamp="2026-12-26T10:10:05" tests="4" failures="0" errors="0" skipped="1">
    <testcase classname="joining" name="keeps-running"/>
    <testcase classname="joining" name="registers-with-majority"/>
    <testcase classname="joining" name="seeds-log"/>
    <testcase classname="joining" name="lists-logged">
      <skipped/>
      <system-out><![CDATA[expected: Each peer writes down the list of each seed that gave it one.
saw: nobody gave peer 1 a list; the adapter does not tell how such lines look]]></system-out>
    </testcase>
  </testsuite>
</testsuites>