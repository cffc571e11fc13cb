/** Reads the command line. */
class Flags {
    /** Returns the word after a flag. */
    static String get(String[] args, String name, String fallback) {
        for (int index = 0; index + 1 < args.length; index++) {
            if (args[index].equals(name)) return args[index + 1];
        }
        return fallback;
    }
}
