/** The peer. ASSIGNMENT.md says what it must do. */
public class Peer {
    public static void main(String[] args) throws Exception {
        int port = Integer.parseInt(Flags.get(args, "--port", "6001"));
        String config = Flags.get(args, "--config", "config.txt");
        double gossipInterval = Double.parseDouble(Flags.get(args, "--gossip-interval", "5"));
        double livenessInterval = Double.parseDouble(Flags.get(args, "--liveness-interval", "13"));

        // Your peer begins here: listen, read the config file, and register.
        System.out.println("The peer for port " + port + " is not written yet.");
    }
}
