Kim Jun:
  It tells all seeds that it is registered with:
    points: 2
    because: Seen by hand.
