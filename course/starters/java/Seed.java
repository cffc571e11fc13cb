import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** The seed. ASSIGNMENT.md says what it must do. */
public class Seed {
    public static void main(String[] args) throws IOException {
        int port = Integer.parseInt(Flags.get(args, "--port", "5001"));
        String config = Flags.get(args, "--config", "config.txt");

        ServerSocket server = new ServerSocket(port, 50, InetAddress.getByName("127.0.0.1"));
        while (true) {
            Socket connection = server.accept();
            // Stage 2 begins here: read lines from the connection, and answer them.
            connection.close();
        }
    }
}
