# Mutants with one defect each, and a correct variant. Each text to find must occur exactly
# once in its file.
mutants:
  - name: no-forwarding
    defect: It shows messages from others, but does not forward them.
    loses: [text-reaches-all, survives-missing-node]
    replace:
      - in: node.py
        find: |2
                  print(f'{now} from {port}, typed {text[:TIME_LENGTH]}: {text[TIME_LENGTH:]}', flush=True)
                  self.send_to_all(message)
        with: |2
                  print(f'{now} from {port}, typed {text[:TIME_LENGTH]}: {text[TIME_LENGTH:]}', flush=True)

  - name: one-message-remembered
    defect: It remembers only the last message, so two messages can circulate forever.
    loses: [shown-once]
    replace:
      - in: node.py
        find: MESSAGES_KEPT = 10_000
        with: MESSAGES_KEPT = 1

  - name: socket-for-each-datagram
    defect: It uses a new socket for each datagram, so the port does not identify the sender.
    loses: [shows-time-and-sender]
    replace:
      - in: node.py
        find: self.socket.sendto(
        with: socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(

controls:
  - name: not-back-to-sender
    difference: It does not send a message back to its sender.
    replace:
      - in: node.py
        find: |2
                  self.send_to_all(message)

              def send_to_all(self, message):
        with: |2
                  self.send_to_all(message, port)

              def send_to_all(self, message, sender=None):
      - in: node.py
        find: |2
                  for port in self.options.neighbors:
        with: |2
                  for port in set(self.options.neighbors) - {sender}:
