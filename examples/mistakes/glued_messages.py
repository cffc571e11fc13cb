"""Shows that one read from a TCP connection can return several messages."""
import socket

server = socket.create_server(('127.0.0.1', 0))
sender = socket.create_connection(server.getsockname())
receiver, _ = server.accept()

sender.sendall(b'1770000000.1:127.0.0.1:1')
sender.sendall(b'1770000000.2:127.0.0.1:2')
sender.shutdown(socket.SHUT_WR)

# The mistake is to take the result of one read for one message. MSG_WAITALL makes this read
# come after both messages have arrived, which happens by chance in a busy program.
print('two messages sent, one read returns:', receiver.recv(1024, socket.MSG_WAITALL).decode())
