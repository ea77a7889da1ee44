package synod.distribution;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import synod.server.json.Json;

/**
 * The container image as a tar. It has the OCI layout and the {@code manifest.json} of {@code docker save}, so all engines can
 * load it. The layers are Debian, Java, the libraries, Synod, and the archives of its classes.
 *
 * <p>{@code /bin} and {@code /lib} are links in the base. A later layer must have no entry below them, because it would
 * replace the link by a folder.
 */
final class ContainerImage {
    private static final String OCI = "application/vnd.oci.image.";
    private static final String HOME = "opt/synod";
    private static final String BIN = "usr/local/bin";

    /** The modules of Java that Synod uses, and those for agents, JMX and jcmd, which operators add. */
    private static final String MODULES =
            "java.base,java.instrument,java.logging,java.management,java.naming,java.net.http,"
                    + "java.security.jgss,java.security.sasl,java.sql,java.xml,jdk.crypto.ec,jdk.httpserver,jdk.jcmd,jdk.jfr,"
                    + "jdk.management,jdk.management.agent,jdk.naming.dns,jdk.net,jdk.security.auth,jdk.security.jgss,"
                    + "jdk.unsupported";

    private static final List<String> VARIABLES = List.of(
            "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8", "SYNOD_CONTAINER=yes");

    /** An archive names the paths and the times of its jars, so the launcher has to run at its place in the image. */
    private static final String TRAINING = """
            cd "$0"
            for layer in *.tar; do tar --no-same-owner -xf "$layer" opt; done
            mkdir opt/synod/archives
            mount --bind opt /opt
            for verb in server get; do env -i PATH=/usr/bin:/bin JAVA_HOME=/opt/java /opt/synod/bin/synod $verb --help; done
            """;

    private final ReleaseContents contents;
    private final DebianLayer base;
    private final FileTree archive = new FileTree();
    private final List<String> layerIds = new ArrayList<>();
    private final List<String> layerFiles = new ArrayList<>();
    private final List<String> layerDescriptors = new ArrayList<>();
    private final String digest;

    /** @param cache the folder for the Debian system, see {@link DebianRoot} */
    ContainerImage(ReleaseContents contents, Path cache) throws IOException {
        this.contents = contents;
        this.base = new DebianLayer(contents.time(), cache);
        addLayer(base.tar());
        Path folder = Files.createTempDirectory("synod-image");
        try {
            for (FileTree layer : List.of(
                    java(folder),
                    new FileTree().add(HOME, contents.libraries()),
                    scripts().add(HOME, contents.program()))) {
                byte[] tar = layer.tar(contents.time());
                Files.write(folder.resolve(layerIds.size() + ".tar"), tar);
                addLayer(tar);
            }
            addLayer(classArchives(folder).tar(contents.time()));
        } finally {
            delete(folder);
        }
        byte[] config = config().getBytes(StandardCharsets.UTF_8);
        byte[] manifest = ("{\"schemaVersion\":2,\"mediaType\":\"" + OCI + "manifest.v1+json\",\"config\":{"
                        + addBlob("config.v1+json", config) + "},\"layers\":[" + String.join(",", layerDescriptors)
                        + "]}")
                .getBytes(StandardCharsets.UTF_8);
        String name = Json.compact("synod:" + contents.version());
        // containerd takes this name as it is, and Kubernetes asks it for the complete one.
        String fullName = Json.compact("docker.io/library/synod:" + contents.version());
        archive.file("oci-layout", "{\"imageLayoutVersion\":\"1.0.0\"}")
                .file(
                        "index.json",
                        "{\"schemaVersion\":2,\"manifests\":[{" + addBlob("manifest.v1+json", manifest)
                                + ",\"annotations\":{\"org.opencontainers.image.ref.name\":" + name
                                + ",\"io.containerd.image.name\":" + fullName + "}}]}")
                .file(
                        "manifest.json",
                        "[{\"Config\":\"" + blob(config) + "\",\"RepoTags\":[" + name + "],\"Layers\":"
                                + Json.compact(layerFiles) + "}]");
        this.digest = "sha256:" + Encodings.sha256(manifest);
    }

    private static FileTree java(Path folder) throws IOException {
        String jlink = Path.of(System.getProperty("java.home"), "bin", "jlink").toString();
        Path runtime = folder.resolve("java");
        ExternalProgram.run(
                List.of(
                        jlink,
                        "--add-modules",
                        MODULES,
                        "--no-header-files",
                        "--no-man-pages",
                        // Saves 4 MB of the download. In stack traces, only the JDK's own frames lose their line
                        // numbers.
                        "--strip-java-debug-attributes",
                        "--output",
                        runtime.toString()),
                Map.of());
        FileTree layer = new FileTree().copy("opt/java", runtime);
        for (String program : List.of("java", "jcmd", "keytool")) {
            layer.link(BIN + "/" + program, "/opt/java/bin/" + program);
        }
        return layer;
    }

    /**
     * Returns the archives for a fast start, because a container keeps no cache. They have a layer to themselves: the classes that a
     * training run loads depend on the order of its threads, so two builds differ here.
     *
     * @param folder has the layers with Java and Synod
     */
    private static FileTree classArchives(Path folder) throws IOException {
        List<String> command = new ArrayList<>(List.of("unshare", "--mount"));
        if (!"root".equals(System.getProperty("user.name"))) {
            command.add("--map-root-user");
        }
        command.addAll(List.of("sh", "-ec", TRAINING, folder.toString()));
        ExternalProgram.run(command, Map.of());
        FileTree layer = new FileTree();
        for (String name : List.of(HOME + "/archives/server.jsa", HOME + "/archives/cli.jsa")) {
            if (Files.size(folder.resolve(name)) == 0) {
                throw new IOException("the training run for " + name + " has failed");
            }
            layer.copy(name, folder.resolve(name));
        }
        return layer;
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Returns the scripts and folders, at the places where the set-ups of ZooKeeper expect them. */
    private FileTree scripts() throws IOException {
        FileTree tree = new FileTree()
                .copy(BIN, contents.source("server/distribution/src/image/bin"))
                .link(BIN + "/synod", "/" + HOME + "/bin/synod")
                .link(BIN + "/zookeeperLive.sh", "healthcheck.sh")
                .link("opt/zookeeper/bin", "/" + BIN)
                .link("opt/bitnami/zookeeper/bin", "/" + BIN)
                .link("opt/bitnami/scripts/zookeeper", "/" + BIN);
        for (String script : List.of("docker-entrypoint.sh", "entrypoint.sh", "run.sh")) {
            tree.link(script, "/" + BIN + "/" + script);
        }
        for (String folder : List.of("conf", "data", "datalog")) {
            tree.writableFolder(folder, 1000);
        }
        for (String folder : List.of("bitnami/zookeeper", "opt/bitnami/zookeeper/conf")) {
            tree.writableFolder(folder, 1001);
        }
        return tree;
    }

    /**
     * Returns the settings. As in the official image there is no user: the entry point gives up the rights of root. {@code /datalog} is no
     * volume, because the journal would move there, away from the one volume that most set-ups keep.
     */
    private String config() {
        return "{\"created\":\"" + contents.time() + "\",\"architecture\":\"" + base.architecture()
                + "\",\"os\":\"linux\","
                + "\"config\":{\"Env\":" + Json.compact(VARIABLES) + ",\"Entrypoint\":[\"/docker-entrypoint.sh\"],"
                + "\"Cmd\":[\"zkServer.sh\",\"start-foreground\"],\"WorkingDir\":\"/opt/zookeeper\","
                + "\"ExposedPorts\":{\"2181/tcp\":{},\"2888/tcp\":{},\"3888/tcp\":{},\"8080/tcp\":{}},"
                + "\"Volumes\":{\"/data\":{}},"
                + "\"Labels\":{\"org.opencontainers.image.title\":\"Synod\",\"org.opencontainers.image.version\":"
                + Json.compact(contents.version()) + "}},\"rootfs\":{\"type\":\"layers\",\"diff_ids\":"
                + Json.compact(layerIds) + "}}";
    }

    private void addLayer(byte[] tar) throws IOException {
        byte[] compressed = Encodings.gzip(tar);
        layerIds.add("sha256:" + Encodings.sha256(tar));
        layerFiles.add(blob(compressed));
        layerDescriptors.add("{" + addBlob("layer.v1.tar+gzip", compressed) + "}");
    }

    /** Adds a file that is named after its hash. Returns the fields of its descriptor. */
    private String addBlob(String type, byte[] content) {
        archive.file(blob(content), content);
        return "\"mediaType\":\"" + OCI + type + "\",\"digest\":\"sha256:" + Encodings.sha256(content) + "\",\"size\":"
                + content.length;
    }

    private static String blob(byte[] content) {
        return "blobs/sha256/" + Encodings.sha256(content);
    }

    byte[] tar() throws IOException {
        return archive.tar(contents.time());
    }

    /** Returns the digest of the manifest, which identifies the image in a registry. */
    String digest() {
        return digest;
    }

    /** Returns the libraries, the Java runtime and the packages of Debian. */
    List<SbomComponent> components() {
        List<SbomComponent> all = new ArrayList<>(contents.components());
        String java = System.getProperty("java.version");
        all.add(new SbomComponent(
                "openjdk", java, "pkg:generic/openjdk@" + java, List.of("GPL-2.0 with Classpath Exception"), ""));
        all.addAll(base.components());
        return all;
    }
}
