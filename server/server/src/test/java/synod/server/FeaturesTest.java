package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.replica.Node;
import synod.server.process.HostEnvironment;
import synod.service.flow.load.LoadSignal;
import synod.testkit.ZooCfg;

/** Tests of the list of features, and of the borders between them. */
final class FeaturesTest extends ServersTestCase {
    private static final Path SOURCES = Path.of("src/main/java/synod");

    private static List<String> featurePackages() throws IOException {
        try (Stream<Path> entries = Files.list(SOURCES.resolve("feature"))) {
            return entries.filter(Files::isDirectory)
                    .map(entry -> entry.getFileName().toString())
                    .toList();
        }
    }

    /** Returns the feature packages that the files below a folder name. */
    private static Set<String> namedBelow(Path folder) throws IOException {
        Set<String> named = new TreeSet<>();
        Pattern feature = Pattern.compile("synod\\.feature\\.([a-z]+)");
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                feature.matcher(Files.readString(file)).results().forEach(match -> named.add(match.group(1)));
            }
        }
        return named;
    }

    @Test
    void listHasOneFeatureOfEachPackage() throws IOException {
        assertThat(Features.OF_OWN_PROCESS.all())
                .map(feature -> feature.getClass().getPackageName().replace("synod.feature.", ""))
                .containsExactlyInAnyOrderElementsOf(featurePackages());
    }

    @Test
    void noFeatureNamesAnother() throws IOException {
        for (String feature : featurePackages()) {
            assertThat(namedBelow(SOURCES.resolve("feature").resolve(feature))).containsExactly(feature);
        }
    }

    @Test
    @Tag("full")
    void flowControlGetsTheLoadOfTheHeapWithoutHttpPorts() throws Exception {
        CompletableFuture<FeatureContext> opened = new CompletableFuture<>();
        Features features = Features.ALL.with(context -> {
            opened.complete(context);
            return OpenFeature.OFF;
        });
        start(parse(ZooCfg.of(folder).withoutHttp().text()), features, HostEnvironment.real());
        FeatureContext context = opened.get();
        // The load is the heap in use after the last collection.
        System.gc();

        await(() -> CompletableFuture.supplyAsync(() -> heapLoad(context.node().replica()), context.loop())
                        .join()
                > 0);
    }

    private static double heapLoad(@Nullable Node replica) {
        return replica == null ? 0 : replica.front().admission().stats().load(LoadSignal.HEAP);
    }
}
