package synod.cli.container;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import synod.server.config.PropertiesText;
import synod.server.files.DurableFile;

/**
 * File system of a container, with the checks that all set-ups share.
 *
 * @param root the root folder; another one in tests
 * @param mounts the volumes
 * @param notes receives lines for the log
 */
record ContainerFiles(Path root, List<Mount> mounts, Consumer<String> notes) {
    /**
     * A volume.
     *
     * @param isAnonymous true if the engine has created it for one container, because the image declares it
     */
    record Mount(Path point, boolean isAnonymous) {
        private static final int SOURCE_FIELD = 3;
        private static final int POINT_FIELD = 4;

        /** Docker, Podman and containerd give such a volume a random name of 64 digits. */
        private static final Pattern ANONYMOUS = Pattern.compile(".*/[0-9a-f]{64}/_data|.*/volumes/[0-9a-f]{64}");

        /** Parses a line of {@code /proc/self/mountinfo}. */
        static Mount of(String line) {
            String[] fields = line.split(" ", -1);
            return new Mount(
                    Path.of(fields[POINT_FIELD].replace("\\040", " ")),
                    ANONYMOUS.matcher(fields[SOURCE_FIELD]).matches());
        }
    }

    /** Returns the file system of this process. */
    static ContainerFiles real(Consumer<String> notes) throws IOException {
        List<Mount> mounts = Files.readAllLines(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1).stream()
                .map(Mount::of)
                .filter(mount -> mount.point.getNameCount() > 0)
                .toList();
        return new ContainerFiles(Path.of("/"), mounts, notes);
    }

    /** Returns the file with this absolute name. */
    Path path(String name) {
        return root.resolve(name.replaceFirst("^/+", ""));
    }

    boolean isOnVolume(Path folder) {
        return mountOf(folder).isPresent();
    }

    boolean isOnAnonymousVolume(Path folder) {
        return mountOf(folder).filter(Mount::isAnonymous).isPresent();
    }

    /** Returns the innermost volume. Of two at one place, the later hides the earlier. */
    private Optional<Mount> mountOf(Path folder) {
        return mounts.reversed().stream()
                .filter(mount -> folder.startsWith(mount.point))
                .max(Comparator.comparingInt(mount -> mount.point.getNameCount()));
    }

    /** Creates a folder for data. It warns if the folder would be lost with the container. */
    void prepareVolume(Path folder) {
        if (!isWritable(folder)) {
            throw new SetupException("cannot write to " + folder + ": "
                    + (isOnVolume(folder)
                            ? "give its volume to the user of the container, for example with fsGroup or chown"
                            : "mount a volume there"));
        }
        if (!isOnVolume(folder)) {
            notes.accept(folder
                    + " is not on a volume: the data is lost when this container is removed. Mount a volume there");
        } else if (isOnAnonymousVolume(folder)) {
            notes.accept(
                    folder + " is on an anonymous volume: a new container starts without its data, and --rm deletes it."
                            + " Mount a named volume there");
        }
    }

    private static boolean isWritable(Path folder) {
        Path existing = folder;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return Files.isDirectory(existing) && Files.isWritable(existing);
    }

    /** Refuses a server that has data and no journal. It would start without its latest writes. */
    static void requireJournal(Path data, Path journal, String setting) {
        if (Files.exists(data.resolve("synod/format")) && !Files.exists(journal.resolve("synod/journal"))) {
            throw new SetupException(data + " has data, but its journal is not in " + journal
                    + ". Mount the volume with"
                    + " the journal, or correct " + setting + ". If the journal is lost, move " + data.resolve("synod")
                    + " away: a member of an ensemble then copies the data from the others");
        }
    }

    /**
     * Writes {@code myid} if it is missing. An existing number stays, because the data belongs to it.
     *
     * @param source the origin of the wanted number, for messages
     * @return the number of the server
     */
    String writeMyId(Path data, String wanted, String source) throws IOException {
        Path file = data.resolve("myid");
        if (!Files.exists(file)) {
            write(file, wanted + "\n");
        }
        String kept = PropertiesText.read(file).strip();
        if (!kept.equals(wanted)) {
            notes.accept("this is server " + kept + ", as " + file + " says, although " + source + " gives " + wanted);
        }
        return kept;
    }

    /** Refuses a number that has no server line, before it reaches the volume. */
    static void requireOwnLine(ConfigurationText configuration, Path data, String number, String variable) {
        boolean isListed = configuration.servers().containsKey("server." + number);
        if (configuration.servers().size() > 1 && !isListed && !Files.exists(data.resolve("myid"))) {
            throw new SetupException(variable + " is " + number + ", but ZOO_SERVERS has only "
                    + String.join(", ", configuration.servers().keySet()) + ". Correct one of them");
        }
    }

    /** Returns a folder for a new configuration: the usual one, or another one if the root is read-only. */
    Path configurationFolder(Path usual, Path data) {
        // zkEnv.sh looks in the same places.
        for (Path folder : List.of(usual, path("/tmp/synod-conf"))) {
            if (isWritable(folder)) {
                return folder;
            }
        }
        return data.resolve("synod-conf");
    }

    /** Returns the keys of a configuration file. */
    static Properties read(Path file) throws IOException {
        Properties keys = new Properties();
        keys.load(new StringReader(PropertiesText.read(file)));
        return keys;
    }

    /** Replaces a file in one step. Other users cannot read a new one, because it may contain passwords. */
    static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.resolve("..").normalize());
        DurableFile.secret(file).orNewWith("rw-r-----").replace(text);
    }
}
