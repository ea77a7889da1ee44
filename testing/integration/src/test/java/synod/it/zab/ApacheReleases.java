package synod.it.zab;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import synod.testkit.JavaCommand;

/** Runs {@link ApacheLoader} with one class loader for each release. A process for each load would cost ten times as much. */
final class ApacheReleases {
    private static final Map<String, ClassLoader> LOADERS = new HashMap<>();

    private ApacheReleases() {}

    /**
     * Returns what a release of ZooKeeper loads from a directory.
     *
     * @throws IOException with ZooKeeper's message, if it cannot load the directory
     */
    @SuppressWarnings("unchecked") // The result of ApacheLoader.load.
    static synchronized StateFacts load(String release, Path directory)
            throws IOException, ReflectiveOperationException {
        ClassLoader loader = LOADERS.get(release);
        if (loader == null) {
            loader = new URLClassLoader(classpath(release), ClassLoader.getPlatformClassLoader());
            LOADERS.put(release, loader);
        }
        // ZooKeeper reads these only from the properties, where Synod would read them too.
        Properties before = (Properties) System.getProperties().clone();
        System.setProperty("zookeeper.extendedTypesEnabled", "true");
        System.setProperty("zookeeper.snapshot.trust.empty", "true");
        try {
            return new StateFacts((Map<String, String>) loader.loadClass(ApacheLoader.class.getName())
                    .getMethod("load", File.class)
                    .invoke(null, directory.toFile()));
        } catch (InvocationTargetException e) {
            throw new IOException("ZooKeeper " + release + " cannot load " + directory + ": " + e.getCause(), e);
        } finally {
            System.setProperties(before);
        }
    }

    private static URL[] classpath(String release) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String entry : JavaCommand.classpathOfApache(release).split(File.pathSeparator, -1)) {
            try (Stream<Path> jars =
                    entry.endsWith("*") ? Files.list(Path.of(entry.replace("*", ""))) : Stream.of(Path.of(entry))) {
                for (Path jar : jars.toList()) {
                    urls.add(jar.toUri().toURL());
                }
            }
        }
        urls.add(ApacheLoader.class.getProtectionDomain().getCodeSource().getLocation());
        return urls.toArray(URL[]::new);
    }
}
