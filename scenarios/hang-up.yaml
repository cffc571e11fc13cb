title: A seed stays idle after peers close their connections
about: |
  After the other side has closed a connection, every read returns at once with no data. A program
  that keeps reading spins in a busy loop and uses a whole CPU core. A few such connections overload
  the machine.
network: { peers: 2 }
steps:
  - start: everything
  - invite: guest 1
  - send: hang-up
    by: guest 1
    to: seeds
    count: 3
  - expect: stays-calm
    about: seeds
    rule: A2
    points: 2
  - expect: keeps-running
    about: seeds
    rule: A2
    points: 2
  - wait: 8s
