student-b:
  reports-to-all-seeds:
    points: 2
    because: It reports to each seed.
