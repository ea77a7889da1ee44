package synod.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import synod.kernel.JsonPart;
import synod.server.json.Json;
import synod.server.json.JsonReader;

/** Tests of the output and the exit codes of {@code synod doctor}. */
final class DoctorVerbTest {
    private static final String OBJECTS = """
            {"kind":"List","items":[
              {"kind":"Service","metadata":{"name":"zk","namespace":"a"},"spec":{}},
              {"kind":"Service","metadata":{"name":"zk-servers","namespace":"a"},"spec":{"clusterIP":"None"}},
              {"kind":"StatefulSet","metadata":{"name":"zk","namespace":"a"},"spec":{"serviceName":"zk-servers","template":{"spec":{
                "terminationGracePeriodSeconds":10,
                "containers":[{"name":"log"},{"readinessProbe":{"exec":{"command":["sh","-c","echo ruok | nc 0 2181"]}}}]}}}}]}
            """;

    @TempDir
    Path folder;

    private String doctor(int exitCode, String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int code = new CommandLine(new DoctorVerb()).setOut(out).setErr(out).execute(arguments);
        out.flush();
        assertThat(code).as(text.toString()).isEqualTo(exitCode);
        assertThat(text.toString()).doesNotContain("Exception", "\tat ");
        return text.toString();
    }

    private String file(String text) throws IOException {
        return Files.writeString(folder.resolve("file"), text).toString();
    }

    @Test
    void findingHasItsReasonAndItsLines() throws IOException {
        String file = file("dataDir=" + folder + "\nclientPort=0\ntickTme=2000\n");
        assertThat(doctor(2, file)).startsWith("""
                ERROR misspelled-key
                  line 3: unknown key tickTme; did you mean tickTime?
                  The server does not start, because you probably rely on this setting.
                    remove from zoo.cfg:  tickTme
                    set in zoo.cfg:       tickTime=2000
                """).contains("1 error, 0 warnings. Run the command again");
        assertThat(JsonReader.parse(doctor(2, file, "--json"))).containsEntry("status", "error");
    }

    /** Item 130. */
    @Test
    void badInputGetsASentence() throws IOException {
        assertThat(doctor(2, "missing.cfg")).contains("There is no file missing.cfg.");
        assertThat(doctor(2, folder.toString())).contains("ERROR invalid-configuration");
        assertThat(doctor(2, file("\u001b[2J=\\u12"))).contains("four hexadecimal digits");
        assertThat(doctor(2, file("clientPort=0\ndataDir=" + folder.resolve("file"))))
                .contains("folder-not-writable", "dataDir cannot be used, because");
        assertThat(doctor(2, file("server.1=a:1:2\nserver.2=b:1:2\ndataDir=" + folder.resolve("file"))))
                .contains("dataDir cannot be used, because");
        assertThat(doctor(2, file("clientPort=2181\nsynod.locks.port=2181\ndataDir=" + folder)))
                .contains("port 2181 is used twice");
        assertThat(doctor(2, "--ensemble", "127.0.0.1:1")).contains("There is no HTTP answer from 127.0.0.1:1.");
        assertThat(doctor(2, "--kubernetes", file("kind: Service")))
                .contains("kubectl get statefulsets,services -o json");
        assertThat(doctor(2, "--kubernetes", file("{}"))).contains("it has no StatefulSet");
        assertThat(doctor(2, "--kubernetes", "missing.json")).contains("there is no file missing.json");
    }

    /** An old Java cannot load the checks, so the start script has this one. */
    @Test
    void oldJavaIsRefusedByTheScript() throws Exception {
        Path script = Files.copy(
                Path.of("../../bin/synod"),
                Files.createDirectory(folder.resolve("bin")).resolve("synod"));
        Files.createDirectories(folder.resolve("server/cli/target/lib"));
        assertThat(Files.createFile(folder.resolve("bin/java")).toFile().setExecutable(true))
                .isTrue();
        Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"21.0.2\"\n");
        ProcessBuilder builder = new ProcessBuilder("sh", script.toString(), "doctor").redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", folder.toString());
        Process process = builder.start();
        assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).contains("needs Java 25 or newer");
        assertThat(process.waitFor()).isEqualTo(2);
    }

    /** Item 127 for Kubernetes. */
    @Test
    void proposedPatchesEndTheFindings() throws IOException {
        String text = doctor(2, "--kubernetes", file(OBJECTS));
        assertThat(text).contains("ERROR unready-pods-hidden", "WARNING short-grace", "WARNING ruok-as-readiness");
        Map<String, @Nullable Object> objects = JsonReader.parse(OBJECTS);
        Matcher patch = Pattern.compile("kubectl patch -n a (\\w+)/(\\S+) --type=json -p '\\[(.*)]'")
                .matcher(text);
        while (patch.find()) {
            JsonPart operation = new JsonPart(JsonReader.parse(patch.group(3)));
            for (Object item : (List<?>) at(objects, "items")) {
                if (at(item, "kind").equals(patch.group(1))
                        && at(at(item, "metadata"), "name").equals(patch.group(2))) {
                    add(
                            item,
                            List.of(operation.shown("path").substring(1).split("/", -1)),
                            Objects.requireNonNull(operation.at("value").value()));
                }
            }
        }
        assertThat(doctor(0, "--kubernetes", file(Json.compact(objects)))).endsWith("No findings.\n");
    }

    private static Object at(Object json, String name) {
        Object part = json instanceof List<?> list ? list.get(Integer.parseInt(name)) : ((Map<?, ?>) json).get(name);
        if (part == null) {
            throw new AssertionError("no " + name + " in " + json);
        }
        return part;
    }

    // The parser returns maps with texts as keys.
    @SuppressWarnings("unchecked")
    private static void add(Object json, List<String> path, Object value) {
        if (path.size() == 1) {
            ((Map<String, Object>) json).put(path.get(0), value);
        } else {
            add(at(json, path.get(0)), path.subList(1, path.size()), value);
        }
    }
}
