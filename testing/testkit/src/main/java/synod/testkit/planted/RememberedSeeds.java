package synod.testkit.planted;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The first seed that shows each planted bug, from the file {@code planted-bug-seeds.txt}: one line per bug, with the
 * simulation, the name of the bug, and the seed.
 */
final class RememberedSeeds {
    /** The highest seed that the file may have. A bug that shows in one of 20 runs exceeds it in one of 2,000 recordings. */
    static final int HIGHEST_SEED = 150;

    static final String ADVICE =
            "write a script that builds its situation, and name it with inScript (see \"Golden files\" in docs/internals/testing.md)";

    private static final Path FILE = Path.of("src/test/resources/planted-bug-seeds.txt");
    private static final String SEPARATOR = " | ";

    private final TreeMap<String, Long> seeds = new TreeMap<>();

    private RememberedSeeds() {}

    /** Reads the file. */
    static RememberedSeeds read() {
        RememberedSeeds read = new RememberedSeeds();
        try {
            for (String line : Files.readAllLines(FILE)) {
                int end = line.lastIndexOf(SEPARATOR);
                read.seeds.put(line.substring(0, end), Long.valueOf(line.substring(end + SEPARATOR.length())));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return read;
    }

    /** Names a bug as the file does. */
    static String key(String simulation, PlantedBug bug) {
        return bug.simulation(simulation) + SEPARATOR + bug.name();
    }

    /** Returns the seed that shows a bug, if one is known. */
    OptionalLong seed(String key) {
        Long seed = seeds.get(key);
        return seed == null ? OptionalLong.empty() : OptionalLong.of(seed);
    }

    /** Returns the bugs that have a seed. */
    Collection<String> keys() {
        return seeds.keySet();
    }

    /** Fails if a bug is so rare that an unrelated change could hide it from the search. */
    private static void assertNotRare(String key, long seed) {
        if (seed > HIGHEST_SEED) {
            throw new AssertionError(
                    "'" + key + "' needs seed " + seed + ", but the limit is " + HIGHEST_SEED + ": " + ADVICE);
        }
    }

    /** Fails if a seed of the file is above the limit. */
    void assertNoneIsRare() {
        seeds.forEach(RememberedSeeds::assertNotRare);
    }

    /** Writes the seed of a bug to the file. */
    void record(String key, long seed) {
        assertNotRare(key, seed);
        seeds.put(key, seed);
        write();
    }

    /** Removes the seeds of all other bugs from the file. */
    void retain(Collection<String> keys) {
        seeds.keySet().retainAll(keys);
        write();
    }

    private void write() {
        StringBuilder text = new StringBuilder();
        seeds.forEach(
                (key, seed) -> text.append(key).append(SEPARATOR).append(seed).append('\n'));
        try {
            Files.writeString(FILE, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
