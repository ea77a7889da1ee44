package synod.cli.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code synod upgrade check --config}. The running server is a directory in the format of {@code /proc}; the trials are real. */
@Tag("full")
class SettingsCheckTest {
    private static final String SECRET = "s3cr3t-value";
    private static final String NEW_JAVA = System.getProperty("java.home");
    private static final String OLD_JAVA_PROBLEM = "Problem: Synod needs Java 25 or newer, but the version of ";
    private static final String PATH = System.getenv().getOrDefault("PATH", "");
    private static final String JAAS = "-Djava.security.auth.login.config=jaas.conf";
    private static final String FIPS = "-Dzookeeper.fips-mode=true";
    private static final String FIPS_PROBLEM = "Problem: fips-mode forbids DIGEST-MD5, which section Server";

    // JUnit sets it before each test.
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path home;

    private final Map<String, String> variables = new TreeMap<>();
    private boolean isPackage;
    private @Nullable Path javaHome;

    private record Outcome(int code, String text) {}

    @BeforeEach
    void install() throws IOException {
        Files.writeString(config(), "dataDir=data\nclientPort=2181\n");
        Files.writeString(Files.createDirectory(home.resolve("data")).resolve("myid"), "1");
        Files.writeString(
                home.resolve("jaas.conf"), "Server { a.DigestLoginModule required user_a=\"" + SECRET + "\"; };");
        Files.writeString(Files.createDirectories(home.resolve("proc/self")).resolve("status"), "Uid:\t100\t100\n");
        Files.createDirectory(home.resolve("lib"));
        Path launcher = Files.createDirectory(home.resolve("bin")).resolve("synod");
        Files.copy(Path.of("..", "..", "bin", "synod"), launcher, StandardCopyOption.COPY_ATTRIBUTES);
        variables.putAll(Map.of("SYNOD_LAUNCHER", launcher.toString(), "JAVA_HOME", NEW_JAVA, "PATH", PATH));
    }

    /** Returns the directory of a Java that only tells its version. */
    private Path oldJava() throws IOException {
        Path java = Files.createDirectories(home.resolve("old java/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho 'openjdk version \"17.0.15\" 2025-04-15' >&2\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        return home.resolve("old java");
    }

    private static void setEnvironment(Path process, String... variables) throws IOException {
        Files.writeString(process.resolve("environ"), "PATH=" + PATH + "\0" + String.join("\0", variables));
    }

    /** As for the package's service, only the command line shows. */
    private void runningHidden(Object javaHome, String... options) throws IOException {
        Path process = running(options);
        Files.delete(process.resolve("environ"));
        Path commandLine = process.resolve("cmdline");
        Files.writeString(commandLine, javaHome + "/bin/" + Files.readString(commandLine));
        isPackage = true;
    }

    private Path config() {
        return home.resolve("zoo.cfg");
    }

    private void set(String... lines) throws IOException {
        Files.write(config(), List.of(lines), StandardOpenOption.APPEND);
    }

    /** Returns the directory of a process that runs in {@link #home}. */
    private Path running(String... options) throws IOException {
        Path process = Files.createDirectories(home.resolve("proc/42"));
        List<String> words = new ArrayList<>(List.of("java"));
        words.addAll(List.of(options));
        words.addAll(List.of("-cp", "old/*", "synod.server.Main", "zoo.cfg", ""));
        Files.writeString(process.resolve("cmdline"), String.join("\0", words));
        setEnvironment(process, "JAVA_HOME=" + NEW_JAVA);
        Files.writeString(process.resolve("status"), "Name:\tjava\nUid:\t100\t100\n");
        Files.createSymbolicLink(process.resolve("cwd"), home);
        return process;
    }

    private void writeKeyStore(String password) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (OutputStream file = Files.newOutputStream(home.resolve("keys.p12"))) {
            store.store(file, password.toCharArray());
        }
    }

    private Outcome check() throws InterruptedException {
        ServerLaunch.Machine machine = new ServerLaunch.Machine(
                home.resolve("proc"), variables, isPackage ? config() : home.resolve("none"), home.resolve("default"));
        StringWriter out = new StringWriter();
        int code = new SettingsCheck(config(), javaHome, machine).run(new PrintWriter(out, true));
        assertThat(out.toString()).doesNotContain(SECRET);
        return new Outcome(code, out.toString());
    }

    private void assertFails(String... texts) throws InterruptedException {
        Outcome outcome = check();
        assertThat(outcome.text()).contains(texts).doesNotContain("accepts these settings");
        assertThat(outcome.code()).isEqualTo(1);
    }

    private void assertPasses(String sources) throws InterruptedException {
        Outcome outcome = check();
        assertThat(outcome.text()).contains(sources, "accepts these settings.").hasLineCount(3);
        assertThat(outcome.code()).isZero();
    }

    @Test
    void fipsModeOfTheRunningServerIsRefusedUntilThePackageOverridesIt() throws Exception {
        running(JAAS, FIPS, "-Dzookeeper.ssl.keyStore.password=" + SECRET + " \"\\#");
        assertFails(FIPS_PROBLEM, "It is set by -Dzookeeper.fips-mode", "does not start with these settings");

        isPackage = true;
        Files.writeString(home.resolve("default"), "SYNOD_OPTS=\"-Dzookeeper.fips-mode=false\"\n");
        assertPasses("SYNOD_OPTS of " + home.resolve("default"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SYNOD_OPTS=\"-Xmx128m \\\n  JAAS \\\n  FIPS\"\n",
                "SYNOD_OPTS=\"JAAS \\\r\n  FIPS\"\r\n",
                "# Don't edit\nOTHER=it's\n  SYNOD_OPTS='JAAS\nFIPS'\n",
                "SYNOD_OPTS=JAAS \\\nFIPS\n"
            })
    void optionsOfThePackageCanSpanLines(String text) throws Exception {
        running();
        isPackage = true;
        Files.writeString(home.resolve("default"), text.replace("JAAS", JAAS).replace("FIPS", FIPS));

        assertFails(FIPS_PROBLEM);
    }

    @Test
    void optionsComeFromArgumentFilesAndTheEnvironmentOfTheServer() throws Exception {
        Files.writeString(home.resolve("java.options"), "# From a takeover\n\"" + FIPS + "\"\n");
        setEnvironment(running("@java.options"), "JAVA_TOOL_OPTIONS=" + JAAS);

        assertFails(FIPS_PROBLEM);
    }

    @Test
    void settingsThatStartButDoHarmGetAWarning() throws Exception {
        running("-XX:+UseCompactObjectHeaders");
        String words = "-genkeypair -keyalg EC -dname CN=server -keystore keys.p12 -storepass password";
        List<String> keytool = new ArrayList<>(List.of(NEW_JAVA + "/bin/keytool"));
        keytool.addAll(List.of(words.split(" ", -1)));
        Process keys = new ProcessBuilder(keytool).directory(home.toFile()).start();
        assertThat(keys.waitFor()).isZero();
        set("secureClientPort=2281", "ssl.clientAuth=none");
        set("ssl.keyStore.location=keys.p12", "ssl.keyStore.password=password");
        set("ssl.ciphersuites=TLS_RSA_WITH_AES_128_GCM_SHA256,TLS_AES_128_GCM_SHA256");

        Outcome outcome = check();

        assertThat(outcome.text())
                .contains("Warning: ssl.ciphersuites: this Java does not support TLS_RSA_WITH_AES_128_GCM_SHA256")
                .contains("Warning: with -XX:+UseCompactObjectHeaders");
        assertThat(outcome.code()).as(outcome.text()).isZero();
    }

    @Test
    void allProblemsOfTheFileAreListed() throws Exception {
        running(JAAS);
        set("fips-mode=true", "synod.keepaliveReplies=yes", "ssl.server.trustStore.pasword=" + SECRET);

        assertFails(
                FIPS_PROBLEM,
                "Problem: line 4: synod.keepaliveReplies must be true or false",
                "Problem: line 5: unknown key ssl.server.trustStore.pasword");
    }

    @Test
    void fipsModeBetweenServersIsRefused() throws Exception {
        running(JAAS, FIPS);
        Files.writeString(home.resolve("jaas.conf"), "QuorumServer { a.B required user_a=\"" + SECRET + "\"; };");
        set("server.1=127.0.0.1:2888:3888", "server.2=127.0.0.1:2889:3889", "quorum.auth.enableSasl=true");

        assertFails("Problem: fips-mode forbids DIGEST-MD5, which section QuorumServer");
    }

    @Test
    void refusalsAfterTheReaderAreListedTogether() throws Exception {
        running(JAAS, "-Xmx64m", "-Djute.maxbuffer=20000000");
        Files.writeString(home.resolve("jaas.conf"), "Server { a.B required user_a=\"" + SECRET + "\" }");
        writeKeyStore("another");
        set("secureClientPort=2281", "ssl.clientAuth=none", "ssl.keyStore.location=keys.p12");
        set("ssl.keyStore.password=" + SECRET);

        assertFails(
                "Problem: jute.maxbuffer=20000000 needs a heap of",
                "Problem: ssl.keyStore.password does not open",
                "jaas.conf is not a valid JAAS configuration");
    }

    @Test
    void separateStoreOfAnUnknownTypeIsRefused() throws Exception {
        running();
        set("secureClientPort=2281", "ssl.keyStore.location=keys.p12", "ssl.server.trustStore.location=trust.db");

        assertFails("ssl.server.trustStore.location has an unknown file extension");
    }

    @Test
    void trialLeavesTheAgentsAndLogsOfTheServerAlone() throws Exception {
        Files.writeString(home.resolve("agent.jar"), "Java would stop if it loaded this file");
        runningHidden(
                NEW_JAVA,
                "-javaagent:agent.jar",
                "-Xlog:gc:gc.log",
                "-Dcom.sun.management.config.file=missing",
                "-Xms2g",
                "-Xmx2g");

        assertPasses("process 42");
        assertThat(home.resolve("gc.log")).doesNotExist();
        assertThat(home.resolve("data").toFile().list()).containsExactly("myid");
    }

    @Test
    void optionsOfAStoppedServerAreUnknownUntilTheyAreGiven() throws Exception {
        assertFails("Not checked: the JVM options, because no server was found", "It is unknown whether");

        variables.put("SYNOD_OPTS", "");
        assertFails("Not checked: the server's Java, because no server was found");

        javaHome = Path.of(NEW_JAVA);
        assertPasses("SYNOD_OPTS of this command");
    }

    @Test
    void rootCannotCheckAStoppedServerOfAnotherUser() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
        variables.put("SYNOD_OPTS", "");
        javaHome = Path.of(NEW_JAVA);
        Files.writeString(config(), "clientPort=2181\ndataDir=" + home.resolve("data"));
        Files.setAttribute(home.resolve("data"), "unix:uid", 65534);

        assertFails("Not checked: whether the server may read its files", "Repeat this command as that user");
    }

    @Test
    void newOptionsReplaceThoseOfTheRunningServer() throws Exception {
        set("secureClientPort=2281", "ssl.clientAuth=none", "ssl.keyStore.location=keys.p12");
        writeKeyStore(SECRET);
        Path process = running("-Dzookeeper.ssl.keyStore.password=" + SECRET);
        String wrongPassword = "ssl.keyStore.password does not open";
        assertThat(check().text()).doesNotContain(wrongPassword);

        variables.put("SYNOD_OPTS", "-Xmx256m");
        assertFails(wrongPassword);

        setEnvironment(process, "JAVA_HOME=" + NEW_JAVA, "JAVA_TOOL_OPTIONS=-XX:MaxRAMFraction=2");
        assertFails("JAVA_TOOL_OPTIONS of process 42", "MaxRAMFraction");

        variables.put("JAVA_TOOL_OPTIONS", "");
        assertThat(check().text()).doesNotContain("MaxRAMFraction");
    }

    @Test
    void wrapperOfJavaGetsTheEnvironmentOfTheServer() throws Exception {
        Path wrapper = oldJava();
        Files.writeString(wrapper.resolve("bin/java"), "#!/bin/sh\nexec \"$CURRENT/bin/java\" \"$@\"\n");
        setEnvironment(running(), "JAVA_HOME=" + wrapper, "CURRENT=" + NEW_JAVA);

        assertPasses("the Java of process 42");
    }

    @Test
    void hiddenOptionsAndAnotherUserAreNeverFine() throws Exception {
        Path process = running("@deleted.options");
        Files.delete(process.resolve("environ"));
        Files.writeString(process.resolve("status"), "Uid:\t7\t7\n");

        assertFails(
                "Not checked: the JVM options in deleted.options",
                "the environment of the server cannot be read",
                "Repeat this command with sudo -u '#7'");
    }

    @Test
    void trialThatDoesNotStartIsNeverFine() throws Exception {
        variables.put("SYNOD_OPTS", "-Djava.system.class.loader=" + SECRET);

        assertFails("because the trial has failed: Java ended with code 1");
    }

    @Test
    void javaOfAnotherUsersProcessDoesNotRun() throws Exception {
        Path java = oldJava();
        Files.writeString(java.resolve("bin/java"), "#!/bin/sh\n: >ran\n");
        Path process = running();
        setEnvironment(process, "JAVA_HOME=" + java);
        Files.writeString(process.resolve("status"), "Uid:\t7\t7\n");
        Files.move(process, home.resolve("proc/41"));

        assertFails("Not checked: the settings, because the server runs as another user");
        assertThat(check().text()).doesNotContain("Checking");

        running();
        assertPasses("process 42");
        assertThat(home.resolve("ran")).doesNotExist();
    }

    @Test
    void oldJavaOfTheServerIsRefusedUntilAnotherOneIsNamed() throws Exception {
        Path java = oldJava();
        setEnvironment(running(JAAS, FIPS), "JAVA_HOME=" + java);
        assertFails(OLD_JAVA_PROBLEM + java + "/bin/java is 17", "the Java of process 42", FIPS_PROBLEM);

        set("fips-mode=false");
        javaHome = Path.of(NEW_JAVA);
        assertPasses("the Java of --java-home");
    }

    @Test
    void oldJavaOnThePathOfTheServerIsRefused() throws Exception {
        setEnvironment(running(), "PATH=" + oldJava() + "/bin:" + PATH);

        assertFails(OLD_JAVA_PROBLEM);
    }

    @Test
    void oldJavaOfTheServiceIsRefusedUntilThePackageNamesAnotherOne() throws Exception {
        runningHidden(oldJava());
        assertFails(OLD_JAVA_PROBLEM, "the Java of process 42");

        Files.writeString(home.resolve("default"), "JAVA_HOME=\"" + NEW_JAVA + "\"\r\n");
        assertPasses("the Java of " + home.resolve("default"));

        Files.writeString(home.resolve("default"), "JAVA_HOME=/missing\n");
        assertFails("Problem: JAVA_HOME is /missing, which does not contain bin/java");
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:+UseConcMarkSweepGC, Unrecognized VM option 'UseConcMarkSweepGC'",
        "-XX:-UseBiasedLocking, Unrecognized VM option 'UseBiasedLocking'",
        "-Djava.security.manager=allow, Security Manager",
        "-javaagent:missing.jar=SECRET, Java cannot read the agent missing.jar",
        "-Xlog:gc:missing/gc.log, Java cannot write its log to missing/gc.log",
        "-Dpassword='a SECRET', a word is not an option"
    })
    void optionThatTheNewJavaRefusesIsAProblemUntilThePackageDropsIt(String option, String reason) throws Exception {
        runningHidden(NEW_JAVA, option.replace("SECRET", SECRET));
        assertFails("Problem: ", reason, "SYNOD_OPTS of process 42");

        Files.writeString(home.resolve("default"), "SYNOD_OPTS=\"-Xmx200m\"\n");
        assertPasses("SYNOD_OPTS of " + home.resolve("default"));
    }

    @ParameterizedTest
    @CsvSource({
        "admin.serverPort=2181, in clientPort and admin.serverPort",
        "clientPortAddress=localhost admin.serverAddress=127.0.0.1 admin.serverPort=2181, port 2181 is used twice",
        "synod.locks.port=2181, in clientPort and synod.locks.port",
        "server.1=127.0.0.1:2181:3888 server.2=127.0.0.1:2889:3889, in server.1 and clientPort",
        "synod.protocol=zab server.1=127.0.0.1:2888:2181 server.2=127.0.0.1:2889:3889, in server.1 and clientPort",
        "synod.locks.port=2182 synod.locks.cell=a.test synod.locks.dnsPort=2181, in clientPort and synod.locks.dnsPort",
        "dataLogDir=jaas.conf, jaas.conf is not a directory",
        "dataLogDir=jaas.conf/log, jaas.conf is not a directory",
        "dataLogDir=broken, broken is a link whose target is missing"
    })
    void portThatIsUsedTwiceOrAFileInPlaceOfADirectoryIsAProblem(String lines, String problem) throws Exception {
        running();
        Files.createSymbolicLink(home.resolve("broken"), home.resolve("missing"));
        set(lines.split(" "));

        assertFails("Problem: ", problem);
    }

    @ParameterizedTest
    @CsvSource({"-Xmx8m, 8", "-XX:MaxHeapSize=16m, 16"})
    void heapThatMayBeTooSmallForAnyServerIsNotAccepted(String option, int mib) throws Exception {
        runningHidden(NEW_JAVA, option);

        assertFails("Not checked: whether the server starts with a heap of " + mib + " MiB");
    }

    @Test
    void onePortAtTwoAddressesAndAMissingDirectoryAreAccepted() throws Exception {
        running();
        set("clientPortAddress=127.0.0.1", "admin.serverAddress=127.0.0.2", "admin.serverPort=2181");
        set("dataLogDir=new/log");

        assertPasses("process 42");
    }

    @Test
    void javaIsUnknownWithoutTheLauncher() throws Exception {
        running();
        variables.remove("SYNOD_LAUNCHER");

        assertFails("Not checked: the server's Java, because that needs the start script");
    }
}
