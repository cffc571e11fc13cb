student-b:
  registers: { points: 1.5, because: The report describes the registration. }
