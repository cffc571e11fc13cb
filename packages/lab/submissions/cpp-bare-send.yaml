edition: 2024
language: C++
about: Bare sends without framing, lists as ,a:1,b:2, and times as 23.03.15; each node reads its port from standard input without a prompt.
defects:
  - what: Two messages that arrive in one piece are taken for one, which has too many fields and is dropped.
    loses: [glued-messages]
  - what: Only a broken connection counts as a miss, so a neighbor that stands still is never reported.
    loses: [reports-frozen-neighbor]
  - what: The seed's thread reads on in a loop after its client has hung up.
    loses: [keeps-running]
