<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="student-a" tests="19" failures="1" errors="0"
 skipped="0" time="26.119">
<testsuite name="seed-listens" tests="1" failures="0" errors="0"
 skipped="0" time="3.211"
 timestamp="2027-01-09T17:18:12.302">
<properties><property name="note" value="hearsay course test --stage seed-listens --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-listens" name="passes"></testcase>
</testsuite>
<testsuite name="seed-lists" tests="1" failures="0" errors="0"
 skipped="0" time="10.647"
 timestamp="2027-01-09T17:18:12.305">
<properties><property name="note" value="hearsay course test --stage seed-lists --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-lists" name="passes"></testcase>
</testsuite>
<testsuite name="seed-removes" tests="1" failures="0" errors="0"
 skipped="0" time="6.375"
 timestamp="2027-01-09T17:18:12.313">
<properties><property name="note" value="hearsay course test --stage seed-removes --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-removes" name="passes"></testcase>
</testsuite>
<testsuite name="registers" tests="1" failures="0" errors="0"
 skipped="0" time="7.379"
 timestamp="2027-01-09T17:18:12.314">
<properties><property name="note" value="hearsay course test --stage registers --rng 4711 repeats this stage."/></properties>
<testcase classname="registers" name="passes"></testcase>
</testsuite>
<testsuite name="connects" tests="1" failures="0" errors="0"
 skipped="0" time="8.534"
 timestamp="2027-01-09T17:18:15.513">
<properties><property name="note" value="hearsay course test --stage connects --rng 4711 repeats this stage."/></properties>
<testcase classname="connects" name="passes"></testcase>
</testsuite>
<testsuite name="accepts" tests="1" failures="0" errors="0"
 skipped="0" time="10.061"
 timestamp="2027-01-09T17:18:18.688">
<properties><property name="note" value="hearsay course test --stage accepts --rng 4711 repeats this stage."/></properties>
<testcase classname="accepts" name="passes"></testcase>
</testsuite>
<testsuite name="generates" tests="1" failures="0" errors="0"
 skipped="0" time="6.110"
 timestamp="2027-01-09T17:18:19.693">
<properties><property name="note" value="hearsay course test --stage generates --rng 4711 repeats this stage."/></properties>
<testcase classname="generates" name="passes"></testcase>
</testsuite>
<testsuite name="forwards" tests="1" failures="0" errors="0"
 skipped="0" time="5.614"
 timestamp="2027-01-09T17:18:22.952">
<properties><property name="note" value="hearsay course test --stage forwards --rng 4711 repeats this stage."/></properties>
<testcase classname="forwards" name="passes"></testcase>
</testsuite>
<testsuite name="duplicates" tests="1" failures="0" errors="0"
 skipped="0" time="8.058"
 timestamp="2027-01-09T17:18:24.047">
<properties><property name="note" value="hearsay course test --stage duplicates --rng 4711 repeats this stage."/></properties>
<testcase classname="duplicates" name="passes"></testcase>
</testsuite>
<testsuite name="liveness" tests="1" failures="0" errors="0"
 skipped="0" time="6.840"
 timestamp="2027-01-09T17:18:25.803">
<properties><property name="note" value="hearsay course test --stage liveness --rng 4711 repeats this stage."/></properties>
<testcase classname="liveness" name="passes"></testcase>
</testsuite>
<testsuite name="three-misses" tests="1" failures="0" errors="0"
 skipped="0" time="3.183"
 timestamp="2027-01-09T17:18:28.566">
<properties><property name="note" value="hearsay course test --stage three-misses --rng 4711 repeats this stage."/></properties>
<testcase classname="three-misses" name="passes"></testcase>
</testsuite>
<testsuite name="closed-links" tests="1" failures="0" errors="0"
 skipped="0" time="3.727"
 timestamp="2027-01-09T17:18:28.749">
<properties><property name="note" value="hearsay course test --stage closed-links --rng 4711 repeats this stage."/></properties>
<testcase classname="closed-links" name="passes"></testcase>
</testsuite>
<testsuite name="seeds-down" tests="1" failures="0" errors="0"
 skipped="0" time="7.116"
 timestamp="2027-01-09T17:18:29.689">
<properties><property name="note" value="hearsay course test --stage seeds-down --rng 4711 repeats this stage."/></properties>
<testcase classname="seeds-down" name="passes"></testcase>
</testsuite>
<testsuite name="random-choice" tests="1" failures="0" errors="0"
 skipped="0" time="2.404"
 timestamp="2027-01-09T17:18:31.749">
<properties><property name="note" value="hearsay course test --stage random-choice --rng 4711 repeats this stage."/></properties>
<testcase classname="random-choice" name="passes"></testcase>
</testsuite>
<testsuite name="logs" tests="1" failures="0" errors="0"
 skipped="0" time="4.126"
 timestamp="2027-01-09T17:18:32.105">
<properties><property name="note" value="hearsay course test --stage logs --rng 4711 repeats this stage."/></properties>
<testcase classname="logs" name="passes"></testcase>
</testsuite>
<testsuite name="whole-network" tests="1" failures="0" errors="0"
 skipped="0" time="17.375"
 timestamp="2027-01-09T17:18:12.314">
<properties><property name="note" value="hearsay course test --stage whole-network --rng 4711 repeats this stage."/></properties>
<testcase classname="whole-network" name="passes"></testcase>
</testsuite>
<testsuite name="framing" tests="1" failures="0" errors="0"
 skipped="0" time="5.945"
 timestamp="2027-01-09T17:18:32.476">
<properties><property name="note" value="This hidden stage ran with --rng 4711."/></properties>
<testcase classname="framing" name="passes"></testcase>
</testsuite>
<testsuite name="emoji" tests="1" failures="0" errors="0"
 skipped="0" time="0.901"
 timestamp="2027-01-09T17:18:32.643">
<properties><property name="note" value="This hidden stage ran with --rng 4711."/></properties>
<testcase classname="emoji" name="passes"></testcase>
</testsuite>
<testsuite name="staff" tests="1" failures="1" errors="0"
 skipped="0" time="0.000">
<testcase classname="staff" name="Written question"><failure message="Decided by staff: The answer names two of three causes. (7 of 10)">Decided by staff: The answer names two of three causes. (7 of 10)</failure></testcase>
</testsuite>
</testsuites>
