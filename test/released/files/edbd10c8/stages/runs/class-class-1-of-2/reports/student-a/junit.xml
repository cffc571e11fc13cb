<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="student-a" tests="19" failures="1" errors="0"
 skipped="0" time="11.901">
<testsuite name="seed-listens" tests="1" failures="0" errors="0"
 skipped="0" time="0.671"
 timestamp="2027-01-04T13:52:52.790">
<properties><property name="note" value="hearsay course test --stage seed-listens --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-listens" name="passes"></testcase>
</testsuite>
<testsuite name="seed-lists" tests="1" failures="0" errors="0"
 skipped="0" time="2.276"
 timestamp="2027-01-04T13:52:52.790">
<properties><property name="note" value="hearsay course test --stage seed-lists --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-lists" name="passes"></testcase>
</testsuite>
<testsuite name="seed-removes" tests="1" failures="0" errors="0"
 skipped="0" time="1.769"
 timestamp="2027-01-04T13:52:52.791">
<properties><property name="note" value="hearsay course test --stage seed-removes --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-removes" name="passes"></testcase>
</testsuite>
<testsuite name="registers" tests="1" failures="0" errors="0"
 skipped="0" time="1.765"
 timestamp="2027-01-04T13:52:52.791">
<properties><property name="note" value="hearsay course test --stage registers --rng 4711 repeats this stage."/></properties>
<testcase classname="registers" name="passes"></testcase>
</testsuite>
<testsuite name="connects" tests="1" failures="0" errors="0"
 skipped="0" time="2.747"
 timestamp="2027-01-04T13:52:53.461">
<properties><property name="note" value="hearsay course test --stage connects --rng 4711 repeats this stage."/></properties>
<testcase classname="connects" name="passes"></testcase>
</testsuite>
<testsuite name="accepts" tests="1" failures="0" errors="0"
 skipped="0" time="2.387"
 timestamp="2027-01-04T13:52:54.556">
<properties><property name="note" value="hearsay course test --stage accepts --rng 4711 repeats this stage."/></properties>
<testcase classname="accepts" name="passes"></testcase>
</testsuite>
<testsuite name="generates" tests="1" failures="0" errors="0"
 skipped="0" time="3.342"
 timestamp="2027-01-04T13:52:54.560">
<properties><property name="note" value="hearsay course test --stage generates --rng 4711 repeats this stage."/></properties>
<testcase classname="generates" name="passes"></testcase>
</testsuite>
<testsuite name="forwards" tests="1" failures="0" errors="0"
 skipped="0" time="1.526"
 timestamp="2027-01-04T13:52:55.066">
<properties><property name="note" value="hearsay course test --stage forwards --rng 4711 repeats this stage."/></properties>
<testcase classname="forwards" name="passes"></testcase>
</testsuite>
<testsuite name="duplicates" tests="1" failures="0" errors="0"
 skipped="0" time="3.605"
 timestamp="2027-01-04T13:52:56.208">
<properties><property name="note" value="hearsay course test --stage duplicates --rng 4711 repeats this stage."/></properties>
<testcase classname="duplicates" name="passes"></testcase>
</testsuite>
<testsuite name="liveness" tests="1" failures="0" errors="0"
 skipped="0" time="2.850"
 timestamp="2027-01-04T13:52:56.592">
<properties><property name="note" value="hearsay course test --stage liveness --rng 4711 repeats this stage."/></properties>
<testcase classname="liveness" name="passes"></testcase>
</testsuite>
<testsuite name="three-misses" tests="1" failures="0" errors="0"
 skipped="0" time="2.182"
 timestamp="2027-01-04T13:52:56.943">
<properties><property name="note" value="hearsay course test --stage three-misses --rng 4711 repeats this stage."/></properties>
<testcase classname="three-misses" name="passes"></testcase>
</testsuite>
<testsuite name="closed-links" tests="1" failures="0" errors="0"
 skipped="0" time="2.694"
 timestamp="2027-01-04T13:52:57.902">
<properties><property name="note" value="hearsay course test --stage closed-links --rng 4711 repeats this stage."/></properties>
<testcase classname="closed-links" name="passes"></testcase>
</testsuite>
<testsuite name="seeds-down" tests="1" failures="0" errors="0"
 skipped="0" time="4.639"
 timestamp="2027-01-04T13:52:59.125">
<properties><property name="note" value="hearsay course test --stage seeds-down --rng 4711 repeats this stage."/></properties>
<testcase classname="seeds-down" name="passes"></testcase>
</testsuite>
<testsuite name="random-choice" tests="1" failures="0" errors="0"
 skipped="0" time="0.998"
 timestamp="2027-01-04T13:52:59.442">
<properties><property name="note" value="hearsay course test --stage random-choice --rng 4711 repeats this stage."/></properties>
<testcase classname="random-choice" name="passes"></testcase>
</testsuite>
<testsuite name="logs" tests="1" failures="0" errors="0"
 skipped="0" time="2.523"
 timestamp="2027-01-04T13:52:59.813">
<properties><property name="note" value="hearsay course test --stage logs --rng 4711 repeats this stage."/></properties>
<testcase classname="logs" name="passes"></testcase>
</testsuite>
<testsuite name="whole-network" tests="1" failures="0" errors="0"
 skipped="0" time="11.900"
 timestamp="2027-01-04T13:52:52.791">
<properties><property name="note" value="hearsay course test --stage whole-network --rng 4711 repeats this stage."/></properties>
<testcase classname="whole-network" name="passes"></testcase>
</testsuite>
<testsuite name="framing" tests="1" failures="0" errors="0"
 skipped="0" time="3.564"
 timestamp="2027-01-04T13:53:00.440">
<properties><property name="note" value="This hidden stage ran with --rng 4711."/></properties>
<testcase classname="framing" name="passes"></testcase>
</testsuite>
<testsuite name="emoji" tests="1" failures="0" errors="0"
 skipped="0" time="0.353"
 timestamp="2027-01-04T13:53:00.596">
<properties><property name="note" value="This hidden stage ran with --rng 4711."/></properties>
<testcase classname="emoji" name="passes"></testcase>
</testsuite>
<testsuite name="staff" tests="1" failures="1" errors="0"
 skipped="0" time="0.000">
<testcase classname="staff" name="Written question"><failure message="Decided by staff: The answer names two of three causes. (7 of 10)">Decided by staff: The answer names two of three causes. (7 of 10)</failure></testcase>
</testsuite>
</testsuites>
