student-b:
  registers: { points: 1.5, because: The report describes the registration. }
  answer: { points: 4, because: The answer names one of three causes. }
  late: { deduct: 2, because: One day late. }
student-a:
  answer: { points: 7, hand-in: bccf7246e874, because: The answer names two of three causes. }
