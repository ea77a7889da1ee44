package synod.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.cli.service.JavaWords;

/** Tests the search for a server and its options, in a mock of {@code /proc}. */
class ApacheProcessTest {
    private static final String MAIN = "org.apache.zookeeper.server.quorum.QuorumPeerMain";

    @TempDir
    private Path root;

    private void process(int pid, String cgroup, String environment, String... command) throws IOException {
        Path folder = Files.createDirectory(root.resolve(Integer.toString(pid)));
        Files.writeString(folder.resolve("cmdline"), String.join("\0", command) + "\0");
        Files.writeString(folder.resolve("environ"), environment);
        Files.writeString(folder.resolve("cgroup"), "0::" + cgroup + "\n");
        Files.writeString(
                folder.resolve("status"), "Umask:\t0022\nUid:\t7\t7\t7\t7\nGid:\t8\t8\t8\t8\nGroups:\t8 9 \n");
        Files.writeString(folder.resolve("limits"), "Max open files            1024     4096     files\n");
        Files.createDirectory(folder.resolve("fd"));
        Files.createSymbolicLink(folder.resolve("cwd"), root);
        Files.createSymbolicLink(folder.resolve("root"), Path.of("/"));
    }

    @Test
    void readsOptionsFromAllPlaces() throws IOException {
        Files.writeString(root.resolve("more"), "# -Dno=1\n\"-Dfile=a \\\"b\\\"\"\n");
        process(1, "/", "", "sudo", "java", MAIN, "zoo.cfg");
        process(
                2,
                "/system.slice/zookeeper.service",
                "JAVA_TOOL_OPTIONS=-Dtool=1 -Dlater=1\0_JAVA_OPTIONS=-Dlater=2\0KRB5_CONFIG=/k\0HOME=/h\0",
                "/usr/bin/java",
                "-Xmx2g",
                "@more",
                "-javaagent:x.jar=secret",
                "-Dlog4j.configuration=l",
                "-cp",
                "z.jar",
                MAIN,
                "zoo.cfg");
        ProcessTable processes = new ProcessTable(root);

        ApacheProcess apache = ApacheProcess.read(processes, 2);

        assertThat(ApacheProcess.search(processes)).containsExactly(2L);
        assertThat(apache.config()).isEqualTo(root.resolve("zoo.cfg"));
        assertThat(apache.unit()).isEqualTo("zookeeper.service");
        assertThat(apache.environment()).containsOnlyKeys("KRB5_CONFIG");
        assertThat(apache.account()).isEqualTo(new ApacheProcess.Account(7, 8, List.of("8", "9"), "0022", "4096"));
        assertThat(apache.options())
                .isEqualTo(new JavaOptions(
                        List.of("-Xmx2g"),
                        List.of("-Dtool=1", "-Dlater=2", "-Dfile=a \"b\""),
                        List.of("-javaagent:x.jar=secret"),
                        List.of("-Dlog4j.configuration")));
        assertThat(apache.options().keptNames()).endsWith(" -javaagent:x.jar");
        assertThat(JavaWords.split(JavaOptions.argumentFile(apache.options().properties()), true))
                .isEqualTo(apache.options().properties());
    }

    @Test
    void settingsOfJmxStayOnlyWithAPortThatTheOperatorHasNamed() {
        String remote = "-Dcom.sun.management.jmxremote";
        List<String> usual = List.of(remote, remote + ".local.only=false");
        List<String> chosen = List.of(remote, remote + ".port=9010", "-Djava.rmi.server.hostname=a");

        assertThat(JavaOptions.of(usual).monitors()).isEmpty();
        assertThat(JavaOptions.of(usual).properties()).isEmpty();
        assertThat(JavaOptions.of(chosen).monitors()).isEqualTo(chosen);
        assertThat(JavaOptions.of(chosen).properties()).isEmpty();
    }

    @Test
    void auditLogWithoutAFileForSynodNeedsAWarning() {
        JavaOptions none = JavaOptions.of(List.of());
        JavaOptions audited = JavaOptions.of(List.of("-Dzookeeper.audit.enable=true"));

        assertThat(TakeoverCheck.losesAuditFile(none, "audit.enable=true")).isTrue();
        assertThat(TakeoverCheck.losesAuditFile(audited, "")).isTrue();
        assertThat(TakeoverCheck.losesAuditFile(audited, "synod.audit.file=/a")).isFalse();
        assertThat(TakeoverCheck.losesAuditFile(none, "")).isFalse();
    }

    @Test
    void adoptionCopiesThePasswordsOfJmxAndRefusesARelativeAgent() throws IOException {
        Path passwords = Files.writeString(root.resolve("jmx.password"), "monitor secret\n");

        assertThat(adopt("-Dcom.sun.management.jmxremote.password.file=" + passwords)
                        .origins())
                .containsEntry(Path.of("/etc/synod/jmx.password"), passwords);
        assertThatThrownBy(() -> adopt("-javaagent:lib/x.jar=secret"))
                .hasMessageContaining("absolute paths")
                .hasMessageNotContaining("secret");
    }

    private AdoptedFiles adopt(String option) throws IOException {
        Path data = root.resolve("data");
        AdoptionPlan.Move stays = new AdoptionPlan.Move(data, data);
        AdoptionPlan.Start start = new AdoptionPlan.Start(List.of(option), Map.of(), 0);
        Path config = Files.writeString(root.resolve("zoo.cfg"), "clientPort=2181\n");
        return new AdoptedFiles(new AdoptionPlan(config, "zookeeper.service", stays, stays, "", start, false, false));
    }

    @Test
    void sessionOfAUserIsNoServiceAndTheDefaultHeapStays() throws IOException {
        process(3, "/user.slice/user-7.slice/user@7.service/app.scope", "", "java", MAIN, "zoo.cfg");

        ApacheProcess apache = ApacheProcess.read(new ProcessTable(root), 3);

        assertThat(apache.unit()).isNull();
        assertThat(apache.options().memory()).containsExactly("-XX:MaxRAMPercentage=25");
    }

    @ParameterizedTest
    @CsvSource({
        "3.1.0, ''",
        "3.8.6, ''",
        "3.9.5, ''",
        "3.9.6, -Dzookeeper.fips-mode=true",
        "3.9.10, -Dzookeeper.fips-mode=true",
        "3.10.0, -Dsynod.defaults=3.10 -Dzookeeper.fips-mode=true",
        "3.10.1-SNAPSHOT, -Dsynod.defaults=3.10 -Dzookeeper.fips-mode=true"
    })
    void releaseInTheOpenJarSelectsTheDefaults(String version, String expected) throws IOException {
        process(5, "/", "", "java", MAIN, "zoo.cfg");
        Path descriptors = root.resolve("5/fd");
        Files.createSymbolicLink(descriptors.resolve("1"), Path.of("socket:[7]"));
        Files.createSymbolicLink(descriptors.resolve("2"), Files.writeString(root.resolve("broken.jar"), "text"));
        Files.createSymbolicLink(descriptors.resolve("3"), jar("other.jar", "3.12.0", "Other.class"));
        Files.createSymbolicLink(
                descriptors.resolve("4"), jar("z.jar", version, "org/apache/zookeeper/server/ZooKeeperServer.class"));

        List<String> properties =
                ApacheProcess.read(new ProcessTable(root), 5).options().properties();

        assertThat(String.join(" ", properties)).isEqualTo(expected);
    }

    @Test
    void fipsModeOfTheProcessOverridesTheDefaultOfItsRelease() throws IOException {
        process(5, "/", "", "java", "-Dzookeeper.fips-mode=false", MAIN, "zoo.cfg");
        Files.createSymbolicLink(
                root.resolve("5/fd/1"), jar("z.jar", "3.10.0", "org/apache/zookeeper/server/ZooKeeperServer.class"));

        assertThat(ApacheProcess.read(new ProcessTable(root), 5).options().properties())
                .containsExactly("-Dzookeeper.fips-mode=false", "-Dsynod.defaults=3.10");
    }

    private Path jar(String name, String version, String entry) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Implementation-Version", version);
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(root.resolve(name)), manifest)) {
            out.putNextEntry(new JarEntry(entry));
        }
        return root.resolve(name);
    }

    @Test
    void standaloneServerIsRefusedWithTheWayThatWorks() throws IOException {
        process(4, "/", "", "java", MAIN, "2181", "/data");

        assertThatThrownBy(() -> ApacheProcess.read(new ProcessTable(root), 4))
                .hasMessageContaining("synod.import=auto");
    }
}
