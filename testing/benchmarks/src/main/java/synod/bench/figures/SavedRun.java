package synod.bench.figures;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** A folder with the origin of one run, and a file for each step that has ended. */
record SavedRun(Path folder, RunOrigin origin) {
    private static final String ORIGIN = "origin.txt";

    /**
     * Begins a run, or continues the one in the folder.
     *
     * @throws IllegalArgumentException if the folder has a run with another origin
     */
    static SavedRun begin(Path folder, RunOrigin origin) throws IOException {
        if (!Files.exists(folder.resolve(ORIGIN))) {
            Files.createDirectories(folder);
            write(folder.resolve(ORIGIN), String.join("\n", origin.lines()) + "\n");
        }
        SavedRun run = open(folder);
        if (!run.origin.equals(origin)) {
            throw new IllegalArgumentException(folder + " has the results of " + run.origin.lines()
                    + ", but this run is " + origin.lines()
                    + ". Delete the folder, name another with --results, or add --write-only");
        }
        return run;
    }

    /**
     * Opens the run in the folder.
     *
     * @throws IllegalArgumentException if there is none
     */
    static SavedRun open(Path folder) throws IOException {
        if (!Files.exists(folder.resolve(ORIGIN))) {
            throw new IllegalArgumentException(folder + " has no saved results");
        }
        return new SavedRun(folder, RunOrigin.parse(Files.readAllLines(folder.resolve(ORIGIN))));
    }

    /** Returns the steps of these sections that have no result. */
    List<Step> missing(List<Section> sections) {
        return Step.of(sections, origin.isQuick()).stream()
                .filter(step -> !Files.exists(file(step)))
                .toList();
    }

    void save(Step step, Samples samples) throws IOException {
        write(file(step), samples.text());
    }

    /** Returns the values of each section, of all its saved steps. */
    Map<Section, Samples> read() throws IOException {
        Map<Section, Samples> all = new EnumMap<>(Section.class);
        for (Step step : Step.of(List.of(Section.values()), origin.isQuick())) {
            Samples samples = all.computeIfAbsent(step.section(), section -> new Samples());
            if (Files.exists(file(step))) {
                try {
                    Files.readAllLines(file(step)).forEach(samples::addLine);
                } catch (IllegalArgumentException e) {
                    throw new IOException(file(step) + " is damaged: " + e.getMessage(), e);
                }
            }
        }
        return all;
    }

    private Path file(Step step) {
        return folder.resolve(step.name() + ".tsv");
    }

    /** An interrupted run must not leave half of a file. */
    private static void write(Path file, String text) throws IOException {
        Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".next"), text);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
