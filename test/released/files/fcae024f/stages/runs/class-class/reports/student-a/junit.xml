<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="student-a" tests="18" failures="0" errors="0"
 skipped="0" time="11.130">
<testsuite name="seed-listens" tests="1" failures="0" errors="0"
 skipped="0" time="0.797"
 timestamp="2027-01-01T14:56:18.846">
<properties><property name="note" value="hearsay course test --stage seed-listens --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-listens" name="passes"></testcase>
</testsuite>
<testsuite name="seed-lists" tests="1" failures="0" errors="0"
 skipped="0" time="1.796"
 timestamp="2027-01-01T14:56:18.846">
<properties><property name="note" value="hearsay course test --stage seed-lists --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-lists" name="passes"></testcase>
</testsuite>
<testsuite name="seed-removes" tests="1" failures="0" errors="0"
 skipped="0" time="1.584"
 timestamp="2027-01-01T14:56:18.846">
<properties><property name="note" value="hearsay course test --stage seed-removes --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-removes" name="passes"></testcase>
</testsuite>
<testsuite name="registers" tests="1" failures="0" errors="0"
 skipped="0" time="1.574"
 timestamp="2027-01-01T14:56:19.643">
<properties><property name="note" value="hearsay course test --stage registers --rng 4711 repeats this stage."/></properties>
<testcase classname="registers" name="passes"></testcase>
</testsuite>
<testsuite name="connects" tests="1" failures="0" errors="0"
 skipped="0" time="2.424"
 timestamp="2027-01-01T14:56:20.430">
<properties><property name="note" value="hearsay course test --stage connects --rng 4711 repeats this stage."/></properties>
<testcase classname="connects" name="passes"></testcase>
</testsuite>
<testsuite name="accepts" tests="1" failures="0" errors="0"
 skipped="0" time="2.362"
 timestamp="2027-01-01T14:56:20.642">
<properties><property name="note" value="hearsay course test --stage accepts --rng 4711 repeats this stage."/></properties>
<testcase classname="accepts" name="passes"></testcase>
</testsuite>
<testsuite name="generates" tests="1" failures="0" errors="0"
 skipped="0" time="2.359"
 timestamp="2027-01-01T14:56:21.217">
<properties><property name="note" value="hearsay course test --stage generates --rng 4711 repeats this stage."/></properties>
<testcase classname="generates" name="passes"></testcase>
</testsuite>
<testsuite name="forwards" tests="1" failures="0" errors="0"
 skipped="0" time="0.720"
 timestamp="2027-01-01T14:56:22.854">
<properties><property name="note" value="hearsay course test --stage forwards --rng 4711 repeats this stage."/></properties>
<testcase classname="forwards" name="passes"></testcase>
</testsuite>
<testsuite name="duplicates" tests="1" failures="0" errors="0"
 skipped="0" time="1.321"
 timestamp="2027-01-01T14:56:23.004">
<properties><property name="note" value="hearsay course test --stage duplicates --rng 4711 repeats this stage."/></properties>
<testcase classname="duplicates" name="passes"></testcase>
</testsuite>
<testsuite name="liveness" tests="1" failures="0" errors="0"
 skipped="0" time="2.195"
 timestamp="2027-01-01T14:56:23.574">
<properties><property name="note" value="hearsay course test --stage liveness --rng 4711 repeats this stage."/></properties>
<testcase classname="liveness" name="passes"></testcase>
</testsuite>
<testsuite name="three-misses" tests="1" failures="0" errors="0"
 skipped="0" time="2.285"
 timestamp="2027-01-01T14:56:23.576">
<properties><property name="note" value="hearsay course test --stage three-misses --rng 4711 repeats this stage."/></properties>
<testcase classname="three-misses" name="passes"></testcase>
</testsuite>
<testsuite name="closed-links" tests="1" failures="0" errors="0"
 skipped="0" time="2.137"
 timestamp="2027-01-01T14:56:24.325">
<properties><property name="note" value="hearsay course test --stage closed-links --rng 4711 repeats this stage."/></properties>
<testcase classname="closed-links" name="passes"></testcase>
</testsuite>
<testsuite name="seeds-down" tests="1" failures="0" errors="0"
 skipped="0" time="3.166"
 timestamp="2027-01-01T14:56:25.769">
<properties><property name="note" value="hearsay course test --stage seeds-down --rng 4711 repeats this stage."/></properties>
<testcase classname="seeds-down" name="passes"></testcase>
</testsuite>
<testsuite name="random-choice" tests="1" failures="0" errors="0"
 skipped="0" time="1.452"
 timestamp="2027-01-01T14:56:25.861">
<properties><property name="note" value="hearsay course test --stage random-choice --rng 4711 repeats this stage."/></properties>
<testcase classname="random-choice" name="passes"></testcase>
</testsuite>
<testsuite name="logs" tests="1" failures="0" errors="0"
 skipped="0" time="1.880"
 timestamp="2027-01-01T14:56:26.462">
<properties><property name="note" value="hearsay course test --stage logs --rng 4711 repeats this stage."/></properties>
<testcase classname="logs" name="passes"></testcase>
</testsuite>
<testsuite name="whole-network" tests="1" failures="0" errors="0"
 skipped="0" time="11.055"
 timestamp="2027-01-01T14:56:18.847">
<properties><property name="note" value="hearsay course test --stage whole-network --rng 4711 repeats this stage."/></properties>
<testcase classname="whole-network" name="passes"></testcase>
</testsuite>
<testsuite name="framing" tests="1" failures="0" errors="0"
 skipped="0" time="2.663"
 timestamp="2027-01-01T14:56:27.313">
<properties><property name="note" value="This hidden stage ran with --rng 4711."/></properties>
<testcase classname="framing" name="passes"></testcase>
</testsuite>
<testsuite name="emoji" tests="1" failures="0" errors="0"
 skipped="0" time="0.425"
 timestamp="2027-01-01T14:56:28.342">
<properties><property name="note" value="This hidden stage ran with --rng 4711."/></properties>
<testcase classname="emoji" name="passes"></testcase>
</testsuite>
</testsuites>
