package synod.server.data;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import synod.server.disk.FileDisk;
import synod.server.files.FactFile;

/**
 * Names one run of one server on its data. Each part of the data carries the stamp of the last run, in a file that moves with it.
 *
 * @param data a random number that stays for the life of the data
 * @param run counts the starts
 * @param token a random number of the start, never 0. A copy that was started as often has another one
 * @param paths the places of the data during that run
 */
record Stamp(long server, long data, long run, long token, DataPaths paths) {
    /** Returns the stamp of a directory; null if it has none. */
    static @Nullable Stamp in(Path directory) throws IOException {
        FactFile facts = FactFile.read(directory.resolve(FileDisk.BINDING));
        return facts == null ? null : of(facts);
    }

    static Stamp of(FactFile facts) {
        return new Stamp(
                facts.number("server"),
                facts.number("data"),
                facts.number("run"),
                facts.number("token"),
                new DataPaths(Path.of(facts.text("dataDir")), Path.of(facts.text("dataLogDir"))));
    }

    FactFile facts() {
        return new FactFile()
                .with("server", server)
                .with("data", data)
                .with("run", run)
                .with("token", token)
                .with("dataDir", paths.dataDirectory())
                .with("dataLogDir", paths.journalDirectory());
    }
}
