import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import synod.fencing.InvalidSequencerException;
import synod.fencing.SequencerVerifier;

/**
 * Replaces a file, unless a later holder of the lock has written it. The first line of the file is the highest token.
 *
 * <pre>
 * synod lock jobs/report -- java -cp $VERIFIER examples/locks/FencedFile.java keys.txt report.txt TEXT
 * </pre>
 */
public final class FencedFile {
    public static void main(String[] args) throws IOException {
        String sequencer = System.getenv("SYNOD_SEQUENCER");
        if (args.length != 3 || sequencer == null) {
            fail("usage, as the command of synod lock: FencedFile.java KEYS FILE TEXT");
        }
        try {
            SequencerVerifier verifier = new SequencerVerifier(Files.readAllLines(Path.of(args[0])));
            String token = verifier.exclusiveHolder("jobs/report", sequencer).toString();
            if (!write(Path.of(args[1]).toAbsolutePath(), token, args[2])) {
                fail("refused: a later holder has written");
            }
            System.out.println("written");
        } catch (InvalidSequencerException e) {
            fail("refused: " + e.getMessage());
        }
    }

    private static boolean write(Path file, String token, String text) throws IOException {
        try (FileChannel mutex = FileChannel.open(Path.of(file + ".lock"), CREATE, WRITE);
                FileChannel folder = FileChannel.open(file.getParent())) {
            // The comparison and the write must be one step, and the token must reach the disk together with the data.
            mutex.lock();
            if (Files.exists(file) && Files.readAllLines(file).get(0).compareTo(token) > 0) {
                return false;
            }
            Path next = Files.write(Path.of(file + ".next"), List.of(token, text), CREATE, TRUNCATE_EXISTING, SYNC);
            Files.move(next, file, ATOMIC_MOVE);
            folder.force(true);
            return true;
        }
    }

    private static void fail(String message) {
        System.err.println(message);
        System.exit(1);
    }
}
