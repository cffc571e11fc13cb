title: Files outside the shared folder cannot be fetched
network:
  peers: 1
  files:
    - { name: notes.txt, bytes: 800, at: peer 1 }
    - { name: ../secret.txt, bytes: 800, at: peer 1 }
steps:
  - start: everything
  - expect: only-shared-files-given
  - expect: keeps-running
  - send: getfile
    file: ../secret.txt
    by: guest 1
  - send: getfile
    file: nothing/../../secret.txt
    by: guest 2
  - send: getfile
    file: /etc/passwd
    by: guest 3
  # This file does not exist.
  - send: getfile
    file: nowhere.txt
    by: guest 4
  - wait: 1s
  - send: ping
  - expect: pings-answered
