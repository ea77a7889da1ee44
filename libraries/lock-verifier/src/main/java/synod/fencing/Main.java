package synod.fencing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks a sequencer for a script. */
public final class Main {
    private static final int REFUSED = 1;
    private static final int WRONG_USAGE = 2;

    private static final String USAGE = """
            Usage: java -jar lock-verifier.jar KEYS LOCK SEQUENCER
            Checks the sequencer of an exclusive holder of LOCK, and prints its token.
            KEYS is a file with the output of "synod locks keys".
            Exit codes: 0 valid, 1 not valid, 2 invalid command line or keys.
            """;

    private Main() {}

    /** Prints the token, or the reason for a refusal. */
    public static void main(String[] args) {
        System.exit(run(args));
    }

    /** Reads the lines by the rules of Synod's other programs. This library must not depend on their reader. */
    private static List<String> keys(Path file) throws IOException {
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        if (text.indexOf(0) >= 0) {
            throw new IllegalArgumentException("the encoding is UTF-16 or UTF-32: save the file as UTF-8");
        }
        return text.replace("\ufeff", "").lines().toList();
    }

    private static int run(String[] args) {
        if (args.length != 3) {
            System.err.print(USAGE);
            return WRONG_USAGE;
        }
        try {
            System.out.println(new SequencerVerifier(keys(Path.of(args[0]))).exclusiveHolder(args[1], args[2]));
            return 0;
        } catch (InvalidSequencerException e) {
            System.err.println("refused: " + e.getMessage());
            return REFUSED;
        } catch (IOException e) {
            System.err.println("cannot read " + args[0] + ": " + e);
            return WRONG_USAGE;
        } catch (IllegalArgumentException e) {
            System.err.println(args[0] + ": " + e.getMessage());
            return WRONG_USAGE;
        }
    }
}
