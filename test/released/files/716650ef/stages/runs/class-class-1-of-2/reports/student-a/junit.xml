<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="student-a" tests="19" failures="1" errors="0"
 skipped="0" time="24.142">
<testsuite name="seed-listens" tests="1" failures="0" errors="0"
 skipped="0" time="2.661"
 timestamp="2027-01-09T17:19:13.377">
<properties><property name="note" value="hearsay course test --stage seed-listens --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-listens" name="passes"></testcase>
</testsuite>
<testsuite name="seed-lists" tests="1" failures="0" errors="0"
 skipped="0" time="11.496"
 timestamp="2027-01-09T17:19:13.378">
<properties><property name="note" value="hearsay course test --stage seed-lists --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-lists" name="passes"></testcase>
</testsuite>
<testsuite name="seed-removes" tests="1" failures="0" errors="0"
 skipped="0" time="6.339"
 timestamp="2027-01-09T17:19:13.392">
<properties><property name="note" value="hearsay course test --stage seed-removes --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-removes" name="passes"></testcase>
</testsuite>
<testsuite name="registers" tests="1" failures="0" errors="0"
 skipped="0" time="7.347"
 timestamp="2027-01-09T17:19:13.422">
<properties><property name="note" value="hearsay course test --stage registers --rng 4711 repeats this stage."/></properties>
<testcase classname="registers" name="passes"></testcase>
</testsuite>
<testsuite name="connects" tests="1" failures="0" errors="0"
 skipped="0" time="9.303"
 timestamp="2027-01-09T17:19:16.038">
<properties><property name="note" value="hearsay course test --stage connects --rng 4711 repeats this stage."/></properties>
<testcase classname="connects" name="passes"></testcase>
</testsuite>
<testsuite name="accepts" tests="1" failures="0" errors="0"
 skipped="0" time="8.522"
 timestamp="2027-01-09T17:19:19.731">
<properties><property name="note" value="hearsay course test --stage accepts --rng 4711 repeats this stage."/></properties>
<testcase classname="accepts" name="passes"></testcase>
</testsuite>
<testsuite name="generates" tests="1" failures="0" errors="0"
 skipped="0" time="5.917"
 timestamp="2027-01-09T17:19:20.769">
<properties><property name="note" value="hearsay course test --stage generates --rng 4711 repeats this stage."/></properties>
<testcase classname="generates" name="passes"></testcase>
</testsuite>
<testsuite name="forwards" tests="1" failures="0" errors="0"
 skipped="0" time="3.240"
 timestamp="2027-01-09T17:19:24.875">
<properties><property name="note" value="hearsay course test --stage forwards --rng 4711 repeats this stage."/></properties>
<testcase classname="forwards" name="passes"></testcase>
</testsuite>
<testsuite name="duplicates" tests="1" failures="0" errors="0"
 skipped="0" time="6.366"
 timestamp="2027-01-09T17:19:25.341">
<properties><property name="note" value="hearsay course test --stage duplicates --rng 4711 repeats this stage."/></properties>
<testcase classname="duplicates" name="passes"></testcase>
</testsuite>
<testsuite name="liveness" tests="1" failures="0" errors="0"
 skipped="0" time="4.992"
 timestamp="2027-01-09T17:19:26.686">
<properties><property name="note" value="hearsay course test --stage liveness --rng 4711 repeats this stage."/></properties>
<testcase classname="liveness" name="passes"></testcase>
</testsuite>
<testsuite name="three-misses" tests="1" failures="0" errors="0"
 skipped="0" time="2.841"
 timestamp="2027-01-09T17:19:28.115">
<properties><property name="note" value="hearsay course test --stage three-misses --rng 4711 repeats this stage."/></properties>
<testcase classname="three-misses" name="passes"></testcase>
</testsuite>
<testsuite name="closed-links" tests="1" failures="0" errors="0"
 skipped="0" time="3.017"
 timestamp="2027-01-09T17:19:28.253">
<properties><property name="note" value="hearsay course test --stage closed-links --rng 4711 repeats this stage."/></properties>
<testcase classname="closed-links" name="passes"></testcase>
</testsuite>
<testsuite name="seeds-down" tests="1" failures="0" errors="0"
 skipped="0" time="7.200"
 timestamp="2027-01-09T17:19:29.821">
<properties><property name="note" value="hearsay course test --stage seeds-down --rng 4711 repeats this stage."/></properties>
<testcase classname="seeds-down" name="passes"></testcase>
</testsuite>
<testsuite name="random-choice" tests="1" failures="0" errors="0"
 skipped="0" time="2.549"
 timestamp="2027-01-09T17:19:30.956">
<properties><property name="note" value="hearsay course test --stage random-choice --rng 4711 repeats this stage."/></properties>
<testcase classname="random-choice" name="passes"></testcase>
</testsuite>
<testsuite name="logs" tests="1" failures="0" errors="0"
 skipped="0" time="4.302"
 timestamp="2027-01-09T17:19:31.270">
<properties><property name="note" value="hearsay course test --stage logs --rng 4711 repeats this stage."/></properties>
<testcase classname="logs" name="passes"></testcase>
</testsuite>
<testsuite name="whole-network" tests="1" failures="0" errors="0"
 skipped="0" time="16.399"
 timestamp="2027-01-09T17:19:13.422">
<properties><property name="note" value="hearsay course test --stage whole-network --rng 4711 repeats this stage."/></properties>
<testcase classname="whole-network" name="passes"></testcase>
</testsuite>
<testsuite name="framing" tests="1" failures="0" errors="0"
 skipped="0" time="5.841"
 timestamp="2027-01-09T17:19:31.678">
<properties><property name="note" value="This hidden stage ran with --rng 4711."/></properties>
<testcase classname="framing" name="passes"></testcase>
</testsuite>
<testsuite name="emoji" tests="1" failures="0" errors="0"
 skipped="0" time="1.322"
 timestamp="2027-01-09T17:19:31.707">
<properties><property name="note" value="This hidden stage ran with --rng 4711."/></properties>
<testcase classname="emoji" name="passes"></testcase>
</testsuite>
<testsuite name="staff" tests="1" failures="1" errors="0"
 skipped="0" time="0.000">
<testcase classname="staff" name="Written question"><failure message="Decided by staff: The answer names two of three causes. (7 of 10)">Decided by staff: The answer names two of three causes. (7 of 10)</failure></testcase>
</testsuite>
</testsuites>
