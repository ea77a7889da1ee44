package synod.it.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javassist.bytecode.ClassFile;
import javassist.bytecode.ConstPool;
import org.apache.zookeeper.KeeperException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the quotes in {@code errors.md} against ZooKeeper's jars, so that a search for a logged line finds its row. */
@Tag("full")
class QuotedMessagesIT {
    private static final Path PAGE = Path.of("../../docs/reference/errors.md");
    private static final Pattern QUOTE = Pattern.compile("\"(.*?)\"");

    /** The page's placeholders, and the usual values that it fills in because readers search for them. */
    private static final Pattern VARIABLE =
            Pattern.compile(" ?\\.\\.\\. ?|\\bN\\b|(?<=0x)0|null$|(?<=')Client(?=')|\\(unknown error\\)");

    private static final Set<String> OF_OLDER_RELEASES =
            Set.of("Unexpected exception causing shutdown while sock still open", "Authentication is not valid");

    private static final Set<String> OF_OTHER_PROGRAMS = Set.of(
            // The operating system
            "Connection reset by peer",
            "Broken pipe",
            "Permission denied",
            "Too many open files",
            // The JDK
            "PKIX path building failed",
            "No subject alternative names",
            "the trustAnchors parameter must be non-empty",
            // ClickHouse
            "Operation timeout",
            "Table is in readonly mode",
            "XID overflow",
            // The Go client, kazoo, Kafka and ZkClient
            "session has been expired by the server",
            "Connection dropped",
            "Timed out waiting for connection",
            "Unable to connect to zookeeper server within timeout",
            // ZooKeeper before 3.4.14, which is the oldest release that the build fetches
            "caught end of stream exception");

    @Test
    void everyQuoteIsInARelease() throws IOException {
        String[] parts = Files.readString(PAGE).split("## Client log messages", 2);
        List<String> logged = column(parts[1], 1)
                .flatMap(cell -> QUOTE.matcher(cell).results())
                .map(quote -> quote.group(1))
                .toList();
        List<String> thrown = column(parts[0], 2)
                .skip(2)
                .flatMap(cell -> Stream.of(cell.replace(")", "").split(", | \\(", -1)))
                .toList();
        assertThat(thrown).contains("KeeperErrorCode = NoNode", "Node does not exist");
        List<String> releases = ApacheSettings.releases();
        // An older release would hide a change of the wording.
        List<String> newest = textsOf(releases.get(releases.size() - 1));
        List<String> oldest = textsOf(releases.get(0));

        assertThat(Stream.concat(logged.stream(), thrown.stream())
                        .filter(quote -> !isIn(OF_OLDER_RELEASES.contains(quote) ? oldest : newest, quote)))
                .containsExactlyInAnyOrderElementsOf(OF_OTHER_PROGRAMS);
    }

    private static Stream<String> column(String tables, int number) {
        return tables.lines().filter(line -> line.startsWith("|")).map(line -> line.split("\\|", -1)[number].strip());
    }

    private static boolean isIn(List<String> texts, String quote) {
        String pattern = VARIABLE.splitAsStream(quote).map(Pattern::quote).collect(Collectors.joining(".*"));
        return texts.stream().anyMatch(Pattern.compile(pattern).asPredicate());
    }

    /** Returns the message of each error code, and all string constants, including the templates of concatenations. */
    private static List<String> textsOf(String release) throws IOException {
        List<String> texts = new ArrayList<>();
        for (KeeperException.Code code : KeeperException.Code.values()) {
            // These two have no exception.
            if (code != KeeperException.Code.OK && code != KeeperException.Code.UNKNOWNSESSION) {
                texts.add(KeeperException.create(code).getMessage());
            }
        }
        for (Path file : ApacheSettings.jars(release)) {
            if (file.getFileName().toString().matches("(zookeeper|netty-handler)-.*")) {
                readJar(file, texts);
            }
        }
        return texts;
    }

    private static void readJar(Path file, List<String> texts) throws IOException {
        try (JarFile jar = new JarFile(file.toFile())) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().endsWith(".class")) {
                    byte[] bytes = jar.getInputStream(entry).readAllBytes();
                    ConstPool pool = new ClassFile(new DataInputStream(new ByteArrayInputStream(bytes))).getConstPool();
                    IntStream.range(1, pool.getSize())
                            .filter(index -> pool.getTag(index) == ConstPool.CONST_String)
                            .mapToObj(pool::getStringInfo)
                            .forEach(texts::add);
                }
            }
        }
    }
}
