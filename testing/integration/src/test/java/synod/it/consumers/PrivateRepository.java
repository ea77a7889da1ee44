package synod.it.consumers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A local Maven repository with the libraries of this build. The other groups are links into the repository of the user, which
 * therefore caches their downloads but never gets an artifact of Synod.
 */
final class PrivateRepository {
    private static final String GROUP = "synod";

    private PrivateRepository() {}

    static void create(Path repository, Path ofUser, Path root, String version) throws IOException {
        createWithoutSynod(repository, ofUser);
        Path own = Files.createDirectory(repository.resolve(GROUP));
        install(root, own, GROUP, version);
        for (String parent : List.of("libraries", "core", "server")) {
            for (Path module : list(root.resolve(parent))) {
                install(module, own, module.getFileName().toString(), version);
            }
        }
    }

    static void createWithoutSynod(Path repository, Path ofUser) throws IOException {
        Files.createDirectories(repository);
        for (Path group : list(ofUser)) {
            if (!group.endsWith(GROUP)) {
                Files.createSymbolicLink(repository.resolve(group.getFileName()), group);
            }
        }
    }

    private static void install(Path module, Path group, String artifact, String version) throws IOException {
        Path home = Files.createDirectories(group.resolve(artifact).resolve(version));
        String name = artifact + "-" + version;
        copyIfPresent(module.resolve("pom.xml"), home.resolve(name + ".pom"));
        copyIfPresent(module.resolve("target/" + name + ".jar"), home.resolve(name + ".jar"));
    }

    private static void copyIfPresent(Path from, Path to) throws IOException {
        if (Files.exists(from)) {
            Files.copy(from, to);
        }
    }

    static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }
}
