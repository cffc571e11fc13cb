title: The first exercise
scenarios: scenarios
items:
  - item: It registers with a majority of the seeds
    points: 7
    shown-by: [joining/registers-with-majority]
  - item: Seeds log each registration
    points: 2
    shown-by: [joining/seeds-log, joining/keeps-running]
  - item: Peers log their lists
    points: 1
    shown-by: [joining/lists-logged]
advice:
  - item: No program ends by itself
    shown-by: [joining/keeps-running]
