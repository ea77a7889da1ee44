package synod.cli.migration;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import synod.cli.service.PackageLayout;
import synod.server.config.PropertiesText;
import synod.server.data.ApachePlaces;
import synod.server.files.DurableFile;

/** The configuration of {@code synod.service} after an {@link Adoption}, with copies of the files that it would lose. */
final class AdoptedFiles {
    private static final Path OPTIONS = PackageLayout.SETTINGS.resolve("java-options");
    private static final String JAAS = "-Djava.security.auth.login.config=";

    /** Java does not start if other users than the owner can read one of these files. */
    private static final Pattern JMX_SECRET =
            Pattern.compile("(-Dcom\\.sun\\.management\\.jmxremote\\.(?:password|ssl\\.config)\\.file=)(/.*)");

    private static final long UNIT_MAX_FILES = 65_536;
    private static final String BEGIN = "# From the former service, by synod migrate adopt.";

    private final AdoptionPlan plan;

    /** The new files, with their content. */
    private final Map<Path, byte[]> files = new LinkedHashMap<>();

    /** The origin of each copy. */
    private final Map<Path, Path> origins = new TreeMap<>();

    /** The new files that only the server may read. */
    private final List<Path> secrets = new ArrayList<>();

    private final List<Path> staying = new ArrayList<>();
    private final List<String> memory = new ArrayList<>();
    private final Map<String, String> environment = new TreeMap<>();
    private final boolean rewritesConfig;

    /** Reads the former files. It writes nothing. */
    AdoptedFiles(AdoptionPlan plan) throws IOException {
        this.plan = plan;
        List<String> properties = new ArrayList<>();
        for (String option : plan.start().options()) {
            (option.startsWith("-D") || option.startsWith(JavaOptions.AGENT) ? properties : memory)
                    .add(adopted(option));
        }
        for (Map.Entry<String, String> variable : plan.start().environment().entrySet()) {
            environment.put(variable.getKey(), relocated(variable.getValue(), false));
        }
        files.put(OPTIONS, bytes(JavaOptions.argumentFile(properties)));

        String text = relocated(PropertiesText.read(plan.config()), false);
        this.rewritesConfig = properties.contains("-Dzookeeper.reconfigEnabled=true")
                || text.matches("(?sm).*^\\s*(reconfigEnabled\\s*=\\s*true|dynamicConfigFile).*");
        text = withKey(text, "dataDir", plan.data());
        text = withKey(text, "dataLogDir", plan.journal());
        files.put(
                PackageLayout.CONFIG,
                bytes(text.stripTrailing() + "\n" + (plan.imports() ? "synod.import=auto\n" : "")));
    }

    /** Returns an option of Java that names copies in the place of the files that the service could not use. */
    private String adopted(String option) throws IOException {
        if (option.startsWith(JavaOptions.AGENT) && !option.startsWith(JavaOptions.AGENT + "/")) {
            throw new StoppedException(option.replaceFirst("(?s)=.*", "") + " would not be found in "
                    + PackageLayout.UNIT + ": give the agent and its files absolute paths");
        }
        Matcher secret = JMX_SECRET.matcher(option);
        if (!secret.matches() || !Files.isRegularFile(Path.of(secret.group(2)))) {
            return relocated(option, option.startsWith(JAAS));
        }
        Path origin = Path.of(secret.group(2));
        Path copy =
                copy(origin, bytes(relocated(new String(Files.readAllBytes(origin), StandardCharsets.UTF_8), false)));
        secrets.add(copy);
        return secret.group(1) + copy;
    }

    private static String withKey(String text, String key, AdoptionPlan.Move move) {
        return move.stays() ? text : text.replaceAll("(?m)^[ \\t]*" + key + "[ \\t]*[=: ].*$", key + "=" + move.to());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns a text that names copies in the place of the files that would be lost.
     *
     * @param namesFiles true if these files name others in turn, as a JAAS file names its keytab
     */
    private String relocated(String text, boolean namesFiles) throws IOException {
        String result = text;
        for (Path path : ApachePlaces.pathsIn(text.replaceAll("(?m)^\\s*#.*$", ""))) {
            if (!Files.isRegularFile(path)) {
                continue;
            }
            byte[] content = Files.readAllBytes(path);
            String inner = namesFiles ? new String(content, StandardCharsets.UTF_8) : "";
            String moved = relocated(inner, false);
            if (!moved.equals(inner) || isLost(path)) {
                result = ApachePlaces.replace(result, path, copy(path, namesFiles ? bytes(moved) : content));
            } else {
                staying.add(path);
            }
        }
        return result;
    }

    private boolean isLost(Path path) throws IOException {
        return ApachePlaces.placeOf(path) != null
                || AdoptedData.mustLeave(path.toRealPath())
                || (!plan.data().stays() && path.startsWith(plan.data().from()))
                || path.getFileName().toString().contains(".dynamic");
    }

    private Path copy(Path origin, byte[] content) {
        Path copy = PackageLayout.SETTINGS.resolve(origin.getFileName().toString());
        Path other = origins.put(copy, origin);
        if ((other != null && !other.equals(origin)) || copy.equals(PackageLayout.CONFIG) || copy.equals(OPTIONS)) {
            throw new StoppedException(
                    origin + " cannot be copied to " + copy + ", because another file needs that name");
        }
        files.put(copy, content);
        return copy;
    }

    /** Returns the origin of each copy. */
    Map<Path, Path> origins() {
        return origins;
    }

    /** Returns the files that the server will read at their present places. */
    List<Path> staying() {
        return staying;
    }

    void write() throws IOException {
        Path kept = Path.of(PackageLayout.CONFIG + ".before-adopt");
        if (Files.exists(PackageLayout.CONFIG) && !Files.exists(kept)) {
            DurableFile.secret(kept).replace(Files.readAllBytes(PackageLayout.CONFIG));
        }
        writeEnvironment();
        writeDropIn();
        if (rewritesConfig) {
            own(PackageLayout.SETTINGS, "rwxr-xr-x");
        }
        // The configuration is the last one, because it may also be the origin of all others.
        for (Map.Entry<Path, byte[]> file : files.entrySet()) {
            DurableFile.secret(file.getKey()).replace(file.getValue());
            own(file.getKey(), secrets.contains(file.getKey()) ? "rw-------" : "rw-r-----");
        }
    }

    /** Any of these files can have a password. With {@code reconfig}, the server replaces its configuration. */
    private void own(Path file, String mode) throws IOException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        var users = FileSystems.getDefault().getUserPrincipalLookupService();
        view.setOwner(
                users.lookupPrincipalByName(rewritesConfig || secrets.contains(file) ? PackageLayout.USER : "root"));
        view.setGroup(users.lookupPrincipalByGroupName(PackageLayout.USER));
        view.setPermissions(PosixFilePermissions.fromString(mode));
    }

    /** Later lines of the file replace earlier ones. */
    private void writeEnvironment() throws IOException {
        Map<String, String> variables = new TreeMap<>(environment);
        variables.put("SYNOD_OPTS", (String.join(" ", memory) + " @" + OPTIONS).strip());
        String own = Files.exists(PackageLayout.ENVIRONMENT) ? Files.readString(PackageLayout.ENVIRONMENT) : "";
        String lines = variables.entrySet().stream()
                .map(variable ->
                        variable.getKey() + "=\"" + variable.getValue().replaceAll("[\"\\\\$`]", "\\\\$0") + "\"\n")
                .collect(Collectors.joining());
        DurableFile.of(PackageLayout.ENVIRONMENT)
                .orNewWith("rw-r--r--")
                .replace((own.contains(BEGIN) ? own.substring(0, own.indexOf(BEGIN)) : own + "\n") + BEGIN + "\n"
                        + "# These lines replace those above, so change the heap here.\n" + lines);
    }

    private void writeDropIn() throws IOException {
        String service = (rewritesConfig ? "ReadWritePaths=" + PackageLayout.SETTINGS + "\n" : "")
                + (plan.start().maxFiles() > UNIT_MAX_FILES
                        ? "LimitNOFILE=" + plan.start().maxFiles() + "\n"
                        : "");
        if (!service.isEmpty()) {
            Path folder = Files.createDirectories(PackageLayout.UNITS.resolve(PackageLayout.UNIT + ".d"));
            DurableFile.of(folder.resolve("adopted.conf"))
                    .orNewWith("rw-r--r--")
                    .replace(BEGIN + "\n[Service]\n" + service);
        }
    }
}
