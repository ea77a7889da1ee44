package synod.server.process;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.files.DataModes;

/** The files with the last events before a broken rule. A server that ends again and again must not fill its disk with them. */
public record EventFiles(Path folder) {
    private static final Logger log = LoggerFactory.getLogger("synod");

    /** The oldest file stays too, because it shows the first failure. */
    private static final int KEPT_NEWEST = 8;

    public void write(byte[] events) {
        Path file = folder.resolve("events-" + System.currentTimeMillis() + ".txt");
        try {
            deleteOldOnes();
            try (OutputStream out = DataModes.output(file)) {
                out.write(events);
            }
            log.error("saved the last events to {}: attach this file to a bug report", file);
        } catch (IOException e) {
            log.error("cannot save the last events to {}", file, e);
        }
    }

    private void deleteOldOnes() throws IOException {
        List<Path> found;
        try (Stream<Path> files = Files.list(folder)) {
            found = files.filter(file -> String.valueOf(file.getFileName()).matches("events-\\d+\\.txt"))
                    .sorted(Comparator.naturalOrder())
                    .toList();
        }
        for (int i = 1; i < found.size() - KEPT_NEWEST; i++) {
            Files.delete(found.get(i));
        }
    }
}
