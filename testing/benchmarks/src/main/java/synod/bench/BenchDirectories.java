package synod.bench;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the checkout and the directory for the servers' data. */
public final class BenchDirectories {
    private static final String NOT_FOUND = "cannot find the project; name its root folder with --home";

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Parent of the servers' directories; must not be in memory (${DEFAULT-VALUE}).")
    Path parent = Path.of("target/bench");

    @Option(names = "--home", hidden = true)
    @Nullable
    Path named;

    /** Returns the parent of the servers' directories. */
    public Path servers() {
        return home().resolve(parent);
    }

    /** Returns the root of this project: the value of {@code --home}, or found from the working folder or these classes. */
    public Path home() {
        if (named != null) {
            return named.toAbsolutePath();
        }
        for (Path start : List.of(Path.of("").toAbsolutePath(), ownLocation())) {
            for (Path folder = start; folder != null; folder = folder.getParent()) {
                if (Files.exists(folder.resolve("testing/benchmarks/pom.xml"))) {
                    return folder;
                }
            }
        }
        throw new IllegalArgumentException(NOT_FOUND);
    }

    private static Path ownLocation() {
        try {
            return Path.of(BenchDirectories.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(NOT_FOUND, e);
        }
    }
}
