<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="student-b" tests="21" failures="18" errors="0"
 skipped="0" time="12.816">
<testsuite name="seed-listens" tests="1" failures="0" errors="0"
 skipped="0" time="4.153"
 timestamp="2027-01-09T17:18:40.421">
<properties><property name="note" value="hearsay course test --stage seed-listens --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-listens" name="passes"></testcase>
</testsuite>
<testsuite name="seed-lists" tests="1" failures="0" errors="0"
 skipped="0" time="12.170"
 timestamp="2027-01-09T17:18:40.425">
<properties><property name="note" value="hearsay course test --stage seed-lists --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-lists" name="passes"></testcase>
</testsuite>
<testsuite name="seed-removes" tests="1" failures="0" errors="0"
 skipped="0" time="9.379"
 timestamp="2027-01-09T17:18:40.430">
<properties><property name="note" value="hearsay course test --stage seed-removes --rng 4711 repeats this stage."/></properties>
<testcase classname="seed-removes" name="passes"></testcase>
</testsuite>
<testsuite name="registers" tests="1" failures="1" errors="0"
 skipped="0" time="4.028"
 timestamp="2027-01-09T17:18:40.444">
<properties><property name="note" value="hearsay course test --stage registers --rng 4711 repeats this stage."/></properties>
<testcase classname="registers" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 19576 is not written yet.">expected: A peer registers with a majority.
saw: your peer has ended with exit code 0, after printing: The peer for port 19576 is not written yet.
  (your peer starts at 127.0.0.1:19576)
  ← your peer has ended with exit code 0, after printing: The peer for port 19576 is not written yet. (rule A3)
hint: Read the file that follows --config. Send a seed your address and a newline.</failure></testcase>
</testsuite>
<testsuite name="connects" tests="1" failures="1" errors="0"
 skipped="0" time="1.330"
 timestamp="2027-01-09T17:18:44.472">
<properties><property name="note" value="hearsay course test --stage connects --rng 4711 repeats this stage."/></properties>
<testcase classname="connects" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 17481 is not written yet.">expected: A peer connects to listed peers.
saw: your peer has ended with exit code 0, after printing: The peer for port 17481 is not written yet.
  (your peer starts at 127.0.0.1:17481)
  ← your peer has ended with exit code 0, after printing: The peer for port 17481 is not written yet. (rule A4)
hint: Merge the lists of all your seeds, and send the connect requests at once.</failure></testcase>
</testsuite>
<testsuite name="accepts" tests="1" failures="1" errors="0"
 skipped="0" time="1.723"
 timestamp="2027-01-09T17:18:44.574">
<properties><property name="note" value="hearsay course test --stage accepts --rng 4711 repeats this stage."/></properties>
<testcase classname="accepts" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 30262 is not written yet.">expected: A peer accepts, and handles refusals.
saw: your peer has ended with exit code 0, after printing: The peer for port 30262 is not written yet.
  (your peer starts at 127.0.0.1:30262)
  ← your peer has ended with exit code 0, after printing: The peer for port 30262 is not written yet. (rule A5)
hint: Accept at least eight neighbors. A request may end with &quot;:Hearsay/1&quot;.</failure></testcase>
</testsuite>
<testsuite name="generates" tests="1" failures="1" errors="0"
 skipped="0" time="1.109"
 timestamp="2027-01-09T17:18:45.231">
<properties><property name="note" value="hearsay course test --stage generates --rng 4711 repeats this stage."/></properties>
<testcase classname="generates" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 17928 is not written yet.">expected: A peer generates ten messages.
saw: your peer has ended with exit code 0, after printing: The peer for port 17928 is not written yet.
  (your peer starts at 127.0.0.1:17928)
  ← your peer has ended with exit code 0, after printing: The peer for port 17928 is not written yet. (rule A7)
hint: Send all neighbors a message in each --gossip-interval, which is in seconds.</failure></testcase>
</testsuite>
<testsuite name="forwards" tests="1" failures="1" errors="0"
 skipped="0" time="1.192"
 timestamp="2027-01-09T17:18:45.802">
<properties><property name="note" value="hearsay course test --stage forwards --rng 4711 repeats this stage."/></properties>
<testcase classname="forwards" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 13286 is not written yet.">expected: A peer forwards to all but the sender.
saw: your peer has ended with exit code 0, after printing: The peer for port 13286 is not written yet.
  (your peer starts at 127.0.0.1:13286)
  ← your peer has ended with exit code 0, after printing: The peer for port 13286 is not written yet. (rule A8)
hint: Forward the line as it is to all neighbors, also those that connected to you.</failure></testcase>
</testsuite>
<testsuite name="duplicates" tests="1" failures="1" errors="0"
 skipped="0" time="1.343"
 timestamp="2027-01-09T17:18:46.300">
<properties><property name="note" value="hearsay course test --stage duplicates --rng 4711 repeats this stage."/></properties>
<testcase classname="duplicates" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 13359 is not written yet.">expected: A peer forwards a message only once.
saw: your peer has ended with exit code 0, after printing: The peer for port 13359 is not written yet.
  (your peer starts at 127.0.0.1:13359)
  ← your peer has ended with exit code 0, after printing: The peer for port 13359 is not written yet. (rule A8)
hint: The peer must first forward messages.</failure></testcase>
</testsuite>
<testsuite name="liveness" tests="1" failures="1" errors="0"
 skipped="0" time="1.577"
 timestamp="2027-01-09T17:18:46.340">
<properties><property name="note" value="hearsay course test --stage liveness --rng 4711 repeats this stage."/></properties>
<testcase classname="liveness" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 22594 is not written yet.">expected: A peer asks for and answers liveness.
saw: your peer has ended with exit code 0, after printing: The peer for port 22594 is not written yet.
  (your peer starts at 127.0.0.1:22594)
  ← your peer has ended with exit code 0, after printing: The peer for port 22594 is not written yet. (rule A5)
hint: The peer must first connect to neighbors.</failure></testcase>
</testsuite>
<testsuite name="three-misses" tests="1" failures="1" errors="0"
 skipped="0" time="1.462"
 timestamp="2027-01-09T17:18:46.994">
<properties><property name="note" value="hearsay course test --stage three-misses --rng 4711 repeats this stage."/></properties>
<testcase classname="three-misses" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 27971 is not written yet.">expected: A peer reports after three misses.
saw: your peer has ended with exit code 0, after printing: The peer for port 27971 is not written yet.
  (your peer starts at 127.0.0.1:27971)
  ← your peer has ended with exit code 0, after printing: The peer for port 27971 is not written yet. (rule A10)
hint: The peer must first send liveness requests.</failure></testcase>
</testsuite>
<testsuite name="closed-links" tests="1" failures="1" errors="0"
 skipped="0" time="1.411"
 timestamp="2027-01-09T17:18:47.643">
<properties><property name="note" value="hearsay course test --stage closed-links --rng 4711 repeats this stage."/></properties>
<testcase classname="closed-links" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 14439 is not written yet.">expected: A closed connection counts as misses.
saw: your peer has ended with exit code 0, after printing: The peer for port 14439 is not written yet.
  (your peer starts at 127.0.0.1:14439)
  ← your peer has ended with exit code 0, after printing: The peer for port 14439 is not written yet. (rule A10)
hint: The peer must first send liveness requests.</failure></testcase>
</testsuite>
<testsuite name="seeds-down" tests="1" failures="1" errors="0"
 skipped="0" time="1.233"
 timestamp="2027-01-09T17:18:47.917">
<properties><property name="note" value="hearsay course test --stage seeds-down --rng 4711 repeats this stage."/></properties>
<testcase classname="seeds-down" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 14002 is not written yet.">expected: A peer copes with seeds that are down.
saw: your peer has ended with exit code 0, after printing: The peer for port 14002 is not written yet.
  (your peer starts at 127.0.0.1:14002)
  ← your peer has ended with exit code 0, after printing: The peer for port 14002 is not written yet. (rule A3)
hint: If the connection to a seed fails, take another seed at once.</failure></testcase>
</testsuite>
<testsuite name="random-choice" tests="1" failures="1" errors="0"
 skipped="0" time="1.414"
 timestamp="2027-01-09T17:18:48.456">
<properties><property name="note" value="hearsay course test --stage random-choice --rng 4711 repeats this stage."/></properties>
<testcase classname="random-choice" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 24787 is not written yet.">expected: A peer draws seeds and peers at random.
saw: your peer has ended with exit code 0, after printing: The peer for port 24787 is not written yet.
  (your peer starts at 127.0.0.1:24787)
  ← your peer has ended with exit code 0, after printing: The peer for port 24787 is not written yet. (rule A5)
hint: The peer must first connect to listed peers.</failure></testcase>
</testsuite>
<testsuite name="logs" tests="1" failures="1" errors="0"
 skipped="0" time="3.096"
 timestamp="2027-01-09T17:18:49.054">
<properties><property name="note" value="hearsay course test --stage logs --rng 4711 repeats this stage."/></properties>
<testcase classname="logs" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 32078 is not written yet.">expected: Both programs write their logs.
saw: your peer has ended with exit code 0, after printing: The peer for port 32078 is not written yet.
  (your peer starts at 127.0.0.1:32078)
  ← your peer has ended with exit code 0, after printing: The peer for port 32078 is not written yet. (rule A14)
hint: Print the line, append it to the log file, and flush both.</failure></testcase>
</testsuite>
<testsuite name="whole-network" tests="1" failures="1" errors="0"
 skipped="0" time="4.787"
 timestamp="2027-01-09T17:18:40.444">
<properties><property name="note" value="hearsay course test --stage whole-network --rng 4711 repeats this stage."/></properties>
<testcase classname="whole-network" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 31469 is not written yet.">expected: A whole network survives a death.
saw: your peer has ended with exit code 0, after printing: The peer for port 31469 is not written yet.
  (your peer starts at 127.0.0.1:31469)
  ← your peer has ended with exit code 0, after printing: The peer for port 31469 is not written yet. (rule A8)
hint: The peer must first forward messages.</failure></testcase>
</testsuite>
<testsuite name="framing" tests="1" failures="1" errors="0"
 skipped="0" time="4.087"
 timestamp="2027-01-09T17:18:49.150">
<properties><property name="note" value="This hidden stage ran with --rng 4711."/></properties>
<testcase classname="framing" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 26465 is not written yet.">expected: Split, glued and unknown lines.
saw: your peer has ended with exit code 0, after printing: The peer for port 26465 is not written yet.
  (your peer starts at 127.0.0.1:26465)
  ← your peer has ended with exit code 0, after printing: The peer for port 26465 is not written yet. (rule A8)
hint: The peer must first forward or log messages.</failure></testcase>
</testsuite>
<testsuite name="emoji" tests="1" failures="1" errors="0"
 skipped="0" time="1.485"
 timestamp="2027-01-09T17:18:49.809">
<properties><property name="note" value="This hidden stage ran with --rng 4711."/></properties>
<testcase classname="emoji" name="passes"><failure message="your peer has ended with exit code 0, after printing: The peer for port 23218 is not written yet.">expected: A peer forwards emoji.
saw: your peer has ended with exit code 0, after printing: The peer for port 23218 is not written yet.
  (your peer starts at 127.0.0.1:23218)
  ← your peer has ended with exit code 0, after printing: The peer for port 23218 is not written yet. (rule A8)
hint: Treat a line as UTF-8.</failure></testcase>
</testsuite>
<testsuite name="staff" tests="3" failures="3" errors="0"
 skipped="0" time="0.000">
<testcase classname="staff" name="A peer registers with a majority"><failure message="Decided by staff: The report describes the registration. (1.5 of 7)">Decided by staff: The report describes the registration. (1.5 of 7)</failure></testcase>
<testcase classname="staff" name="Written question"><failure message="Decided by staff: The answer names one of three causes. (4 of 10)">Decided by staff: The answer names one of three causes. (4 of 10)</failure></testcase>
<testcase classname="staff" name="Deduction: late"><failure message="Staff deducted 2 points: One day late. (-2)">Staff deducted 2 points: One day late. (-2)</failure></testcase>
</testsuite>
</testsuites>
