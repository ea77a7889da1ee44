package synod.it.chart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.marcnuri.helm.Helm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import synod.testkit.FileTrees;

/** Output of {@code helm template} for the release {@code synod} in the namespace {@code synod}. */
record RenderedChart(String text, List<JsonNode> objects) {
    static final Path CHART =
            Path.of("../../deploy/helm/synod").toAbsolutePath().normalize();

    private static final String HOOK = "helm.sh/hook";
    private static final String HIDDEN_HOOK = "hidden/hook";

    /** Renders the chart with the content of a values file. */
    static RenderedChart of(String values) throws IOException {
        Path folder = Files.createTempDirectory("chart");
        try {
            Path file = Files.writeString(folder.resolve("values.yaml"), values);
            String text = new Helm(copyWithHiddenHooks(folder.resolve("synod")))
                    .template()
                    .withName("synod")
                    .withNamespace("synod")
                    .withValuesFile(file)
                    .call()
                    .replace(HIDDEN_HOOK, HOOK);
            LoaderOptions strict = new LoaderOptions();
            strict.setAllowDuplicateKeys(false);
            List<JsonNode> objects = new ArrayList<>();
            for (Object object : new Yaml(strict).loadAll(text)) {
                if (object != null) {
                    objects.add(new ObjectMapper().valueToTree(object));
                }
            }
            return new RenderedChart(text, objects);
        } finally {
            FileTrees.delete(folder);
        }
    }

    /** The library does not return hooks. With another annotation, they are ordinary objects. */
    private static Path copyWithHiddenHooks(Path copy) throws IOException {
        try (Stream<Path> files = Files.walk(CHART)) {
            for (Path file : files.toList()) {
                Path target = copy.resolve(CHART.relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectory(target);
                } else {
                    Files.writeString(target, Files.readString(file).replace(HOOK, HIDDEN_HOOK));
                }
            }
        }
        return copy;
    }

    JsonNode object(String kind, String name) {
        return objects.stream()
                .filter(object -> object.at("/kind").asText().equals(kind)
                        && object.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + kind + " " + name));
    }

    JsonNode servers() {
        return object("StatefulSet", "synod");
    }

    /** Returns the objects as {@code kubectl get -o json} does. */
    String json() {
        return "{\"items\":" + objects + "}";
    }
}
