Kim Jun:
  It tells all seeds that it is registered with:
    points: 3
    because: Seen by hand.
