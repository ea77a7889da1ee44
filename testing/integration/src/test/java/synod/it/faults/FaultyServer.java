package synod.it.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.Main;
import synod.server.process.HostEnvironment;

/**
 * The production server on a {@link FaultyDisk} and with a wall clock that can be wrong. It reads faults from its standard
 * input, one per line, and does not reply.
 *
 * <p>The wrapper needs neither root nor a C compiler. Its failures happen before the real system call, so only the simulated disk shows
 * the content of a device after a failed fsync.
 */
public final class FaultyServer {
    private FaultyServer() {}

    /** Runs a server in the same way as {@link Main}. */
    public static void main(String[] args) {
        Faults faults = new Faults();
        Thread commands = new Thread(() -> read(faults), "faults");
        commands.setDaemon(true);
        commands.start();
        int code =
                Main.run(List.of(args), new HostEnvironment(disk -> new FaultyDisk(disk, faults), faults::wallMillis));
        if (code != 0) {
            System.exit(code);
        }
    }

    private static void read(Faults faults) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] words = line.strip().split(" ", -1);
                if (words[0].equals("log")) {
                    writeLines(Integer.parseInt(words[1]));
                } else {
                    faults.apply(words);
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot read faults from the standard input", e);
        }
    }

    private static void writeLines(int lines) {
        Logger log = LoggerFactory.getLogger("log");
        for (int i = 0; i < lines; i++) {
            log.info("line {} of {} on the unread standard output", i, lines);
        }
    }
}
