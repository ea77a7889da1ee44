package synod.distribution;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.server.json.Json;

/**
 * Software of others that a release contains.
 *
 * @param url the package URL, with which scanners look up vulnerabilities
 * @param licences the names of its licences; empty if they are elsewhere
 * @param sha256 the hash of its file; empty if it has many files
 */
record SbomComponent(String name, String version, String url, List<String> licences, String sha256) {
    /** Describes a jar. The class path of this program has it too, in Maven's repository and next to its pom. */
    static SbomComponent ofJar(Path jar) throws IOException {
        String file = String.valueOf(jar.getFileName());
        Path folder = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(entry -> entry.endsWith(file))
                .map(entry -> entry.resolve("..").normalize())
                .findFirst()
                .orElseThrow(() -> new IOException(jar + " is left from an earlier build: run mvn clean"));
        String version = String.valueOf(folder.getFileName());
        String artifact = String.valueOf(folder.resolve("..").normalize().getFileName());
        Pom pom = new Pom(folder.resolve(artifact + "-" + version + ".pom"));
        String group = pom.text("groupId").isEmpty() ? pom.text("parent/groupId") : pom.text("groupId");
        Path repository = folder.resolve("../..".concat("/..".repeat(group.split("\\.", -1).length)))
                .normalize();
        String classifier = file.substring((artifact + "-" + version).length(), file.length() - ".jar".length());
        return new SbomComponent(
                group + ":" + artifact + classifier,
                version,
                "pkg:maven/" + group + "/" + artifact + "@" + version + classifier.replaceFirst("-", "?classifier="),
                licences(pom, repository),
                Encodings.sha256(Files.readAllBytes(jar)));
    }

    private static List<String> licences(Pom pom, Path repository) throws IOException {
        List<String> names = pom.all("licenses/license/name");
        String parent = pom.text("parent/artifactId");
        if (!names.isEmpty() || parent.isEmpty()) {
            return names;
        }
        String version = pom.text("parent/version");
        Path folder = repository
                .resolve(pom.text("parent/groupId").replace('.', '/'))
                .resolve(parent)
                .resolve(version);
        return licences(new Pom(folder.resolve(parent + "-" + version + ".pom")), repository);
    }

    /** Returns a software bill of materials in the format CycloneDX. */
    static String document(String version, Instant time, List<SbomComponent> components) {
        return "{\"bomFormat\":\"CycloneDX\",\"specVersion\":\"1.5\",\"version\":1,\n\"metadata\":{\"timestamp\":\""
                + time
                + "\",\"component\":{\"type\":\"application\",\"name\":\"synod\",\"version\":" + Json.compact(version)
                + ",\"licenses\":[{\"license\":{\"id\":\"Apache-2.0\"}}]}},\n\"components\":[\n"
                + components.stream().map(SbomComponent::json).collect(Collectors.joining(",\n")) + "\n]}\n";
    }

    private String json() {
        String named = licences.stream()
                .map(licence -> "{\"license\":{\"name\":" + Json.compact(licence) + "}}")
                .collect(Collectors.joining(","));
        return "{\"type\":\"library\",\"name\":" + Json.compact(name) + ",\"version\":" + Json.compact(version)
                + ",\"purl\":" + Json.compact(url)
                + (named.isEmpty() ? "" : ",\"licenses\":[" + named + "]")
                + (sha256.isEmpty() ? "" : ",\"hashes\":[{\"alg\":\"SHA-256\",\"content\":\"" + sha256 + "\"}]")
                + "}";
    }
}
