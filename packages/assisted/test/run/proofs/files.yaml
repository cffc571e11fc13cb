# File sharing. proofs.ts explains the keys.
- title: Hearsay shares files
  adapter: hearsay-files
  network: &network
    peers: 3
    files:
      - { name: picture.png, bytes: 30000, at: peer 3 }
      - { name: ../secret.txt, bytes: 800, at: peer 3 }
  steps:
    - { start: everything, knowing: peer 1 }
    - wait: 2s
    - expect: searches-pass-once
      pass: each search was forwarded once on each way
    - expect: only-shared-files-given
      pass: no file outside the shared folder was sent
    - expect: large-answers-rare
      pass: peer 3 sent guest 2 \d large answers? for \d+ requests, at most one a second
    - send: ping
    - { send: getpeerlist, to: peer 1, count: 2 }
    - { send: search, file: picture.png, to: peer 2 }
    - { send: getfile, file: picture.png, to: peer 3, by: guest 2, count: 20 }
    - { send: getfile, file: ../secret.txt, to: peer 3, by: guest 3 }
    - expect: pings-answered
      pass: peer \d answered
    - expect: peers-listed
      pass: peer 1 listed peer \d and peer \d
    - expect: holder-found
      pass: peer 2 said that peer 3 has picture.png
    - expect: searches-passed-on
      pass: peer 2 forwarded the search for picture.png
    - expect: file-arrives
      about: guest 2
      pass: picture.png arrived at guest 2
    - expect: file-half-there
      about: guest 2
      pass: \d+ bytes of picture.png were sent to guest 2

- title: The nodes give wrong answers, and pass no search on
  reference: reference-files
  mutants: [nameless-pong, asker-listed, no-passing-on, first-bytes-only, open-folder]
  network: *network
  steps:
    - { start: everything, knowing: peer 1 }
    - wait: 1s
    - expect: only-shared-files-given
      fail: peer 3 sent ../secret.txt
    - send: ping
    - { send: getpeerlist, to: peer 1, count: 2 }
    - { send: search, file: picture.png, to: peer 2 }
    - { send: getfile, file: picture.png, to: peer 3, by: guest 2 }
    - { send: getfile, file: ../secret.txt, to: peer 3, by: guest 3 }
    - expect: pings-answered
      within: 2s
      fail: peer \d did not answer `ping`
    - expect: peers-listed
      within: 2s
      fail: peer 1 listed guest 1 in its answer to guest 1
    - expect: holder-found
      within: 2s
      fail: peer 2 did not answer `search`
    - expect: searches-passed-on
      within: 2s
      fail: peer 2 does not have picture.png and did not forward the search
    - expect: file-arrives
      about: guest 2
      within: 2s
      fail: guest 2 got 4096 bytes for picture.png, but not its contents
    - expect: file-half-there
      about: guest 2
      within: 2s
      fail: 4096 bytes of picture.png were sent to guest 2

- title: The nodes let a search circulate, and answer every request in full
  reference: reference-files
  mutants: [searches-go-round]
  network: *network
  steps:
    - { start: everything, knowing: peer 1 }
    - wait: 1s
    - expect: searches-pass-once
      fail: peer \d forwarded a search for nowhere.txt to peer \d \d times
    - expect: large-answers-rare
      fail: peer 3 sent guest 2 \d+ bytes, 0.\d s after another large answer
    - { send: search, file: nowhere.txt, to: peer 2 }
    - { send: getfile, file: picture.png, to: peer 3, by: guest 2, count: 3 }
    - wait: 1s
