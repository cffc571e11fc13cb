student-b:
  It registers with a majority of the seeds:
    points: 2.5
    because: It registers, but only with the first seed.
  Peers log their lists:
    points: 0
    because: The peers print nothing.
