edition: 2024
language: Python
about: Texts sent without any end, the peer list as ",a:1,b:2,"; each program reads its port from standard input without a word (echo 6001 | python3 Peer.py); config.csv has a header, and all seeds append to one log that has old lines.
defects:
  - what: Two messages that arrive in one recv are taken for one that it does not understand, and both are lost.
    loses: [glued-messages]
  - what: It always registers with the first seeds of the file.
    loses: [chooses-and-keeps-seeds]
  - what: The seed goes on reading from a peer that has hung up, and keeps a processor busy.
    loses: [keeps-running]
