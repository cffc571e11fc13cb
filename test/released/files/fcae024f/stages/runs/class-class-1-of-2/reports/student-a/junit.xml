<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="student-a" tests="18" failures="0" errors="0"
 skipped="0" time="12.114">
<testsuite name="seed-listens" tests="1" failures="0" errors="0"
 skipped="0" time="0.772"
 timestamp="2027-01-01T14:56:35.695">
<properties><property name="note" value="hearsay course test --stage seed-listens --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-listens" name="passes"></testcase>
</testsuite>
<testsuite name="seed-lists" tests="1" failures="0" errors="0"
 skipped="0" time="1.750"
 timestamp="2027-01-01T14:56:35.695">
<properties><property name="note" value="hearsay course test --stage seed-lists --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-lists" name="passes"></testcase>
</testsuite>
<testsuite name="seed-removes" tests="1" failures="0" errors="0"
 skipped="0" time="1.523"
 timestamp="2027-01-01T14:56:35.695">
<properties><property name="note" value="hearsay course test --stage seed-removes --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-removes" name="passes"></testcase>
</testsuite>
<testsuite name="registers" tests="1" failures="0" errors="0"
 skipped="0" time="1.390"
 timestamp="2027-01-01T14:56:36.468">
<properties><property name="note" value="hearsay course test --stage registers --rng 4711 repeats this stage."/></properties>
<testcase classname="registers" name="passes"></testcase>
</testsuite>
<testsuite name="connects" tests="1" failures="0" errors="0"
 skipped="0" time="2.207"
 timestamp="2027-01-01T14:56:37.218">
<properties><property name="note" value="hearsay course test --stage connects --rng 4711 repeats this stage."/></properties>
<testcase classname="connects" name="passes"></testcase>
</testsuite>
<testsuite name="accepts" tests="1" failures="0" errors="0"
 skipped="0" time="2.145"
 timestamp="2027-01-01T14:56:37.445">
<properties><property name="note" value="hearsay course test --stage accepts --rng 4711 repeats this stage."/></properties>
<testcase classname="accepts" name="passes"></testcase>
</testsuite>
<testsuite name="generates" tests="1" failures="0" errors="0"
 skipped="0" time="2.264"
 timestamp="2027-01-01T14:56:37.858">
<properties><property name="note" value="hearsay course test --stage generates --rng 4711 repeats this stage."/></properties>
<testcase classname="generates" name="passes"></testcase>
</testsuite>
<testsuite name="forwards" tests="1" failures="0" errors="0"
 skipped="0" time="0.724"
 timestamp="2027-01-01T14:56:39.425">
<properties><property name="note" value="hearsay course test --stage forwards --rng 4711 repeats this stage."/></properties>
<testcase classname="forwards" name="passes"></testcase>
</testsuite>
<testsuite name="duplicates" tests="1" failures="0" errors="0"
 skipped="0" time="1.427"
 timestamp="2027-01-01T14:56:39.590">
<properties><property name="note" value="hearsay course test --stage duplicates --rng 4711 repeats this stage."/></properties>
<testcase classname="duplicates" name="passes"></testcase>
</testsuite>
<testsuite name="liveness" tests="1" failures="0" errors="0"
 skipped="0" time="2.212"
 timestamp="2027-01-01T14:56:40.122">
<properties><property name="note" value="hearsay course test --stage liveness --rng 4711 repeats this stage."/></properties>
<testcase classname="liveness" name="passes"></testcase>
</testsuite>
<testsuite name="three-misses" tests="1" failures="0" errors="0"
 skipped="0" time="2.334"
 timestamp="2027-01-01T14:56:40.149">
<properties><property name="note" value="hearsay course test --stage three-misses --rng 4711 repeats this stage."/></properties>
<testcase classname="three-misses" name="passes"></testcase>
</testsuite>
<testsuite name="closed-links" tests="1" failures="0" errors="0"
 skipped="0" time="2.314"
 timestamp="2027-01-01T14:56:41.017">
<properties><property name="note" value="hearsay course test --stage closed-links --rng 4711 repeats this stage."/></properties>
<testcase classname="closed-links" name="passes"></testcase>
</testsuite>
<testsuite name="seeds-down" tests="1" failures="0" errors="0"
 skipped="0" time="4.483"
 timestamp="2027-01-01T14:56:42.334">
<properties><property name="note" value="hearsay course test --stage seeds-down --rng 4711 repeats this stage."/></properties>
<testcase classname="seeds-down" name="passes"></testcase>
</testsuite>
<testsuite name="random-choice" tests="1" failures="0" errors="0"
 skipped="0" time="1.639"
 timestamp="2027-01-01T14:56:42.483">
<properties><property name="note" value="hearsay course test --stage random-choice --rng 4711 repeats this stage."/></properties>
<testcase classname="random-choice" name="passes"></testcase>
</testsuite>
<testsuite name="logs" tests="1" failures="0" errors="0"
 skipped="0" time="2.130"
 timestamp="2027-01-01T14:56:43.331">
<properties><property name="note" value="hearsay course test --stage logs --rng 4711 repeats this stage."/></properties>
<testcase classname="logs" name="passes"></testcase>
</testsuite>
<testsuite name="whole-network" tests="1" failures="0" errors="0"
 skipped="0" time="11.806"
 timestamp="2027-01-01T14:56:35.695">
<properties><property name="note" value="hearsay course test --stage whole-network --rng 4711 repeats this stage."/></properties>
<testcase classname="whole-network" name="passes"></testcase>
</testsuite>
<testsuite name="framing" tests="1" failures="0" errors="0"
 skipped="0" time="3.687"
 timestamp="2027-01-01T14:56:44.122">
<properties><property name="note" value="This hidden stage ran with --rng 4711."/></properties>
<testcase classname="framing" name="passes"></testcase>
</testsuite>
<testsuite name="emoji" tests="1" failures="0" errors="0"
 skipped="0" time="0.475"
 timestamp="2027-01-01T14:56:45.461">
<properties><property name="note" value="This hidden stage ran with --rng 4711."/></properties>
<testcase classname="emoji" name="passes"></testcase>
</testsuite>
</testsuites>
