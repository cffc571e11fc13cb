<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="Kim Jun" tests="4" failures="1" errors="0" skipped="1">
  <testsuite name="joining" time="3.860566302" timestamp="2026-12-26T10:10:07" tests="4" failures="1" errors="0" skipped="1">
    <testcase classname="joining" name="keeps-running"/>
    <testcase classname="joining" name="registers-with-majority">
      <failure message="peer 1 registered with 1 of 3 seeds, and a majority is 2; peer 2 registered with 1 of 3 seeds, and a majority is 2"><![CDATA[expected: Each peer registers with a majority of the seeds: at least ⌊n/2⌋ + 1 of n.
saw: peer 1 registered with 1 of 3 seeds, and a majority is 2; peer 2 registered with 1 of 3 seeds, and a majority is 2
  0.6 s  peer 1 → seed 1 (connection 1): 127.0.0.1:23119
  0.7 s  peer 2 → seed 1 (connection 2): 127.0.0.1:23130]]></failure>
    </testcase>
    <testcase classname="joining" name="seeds-log"/>
    <testcase classname="joining" name="lists-logged">
      <skipped/>
      <system-out><![CDATA[expected: Each peer writes down the list of each seed that gave it one.
saw: nobody gave peer 1 a list; the adapter does not tell how such lines look]]></system-out>
    </testcase>
  </testsuite>
</testsuites>