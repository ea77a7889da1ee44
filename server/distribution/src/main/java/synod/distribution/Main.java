package synod.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Builds a release. The arguments are the folder of the project and the folder for the release. */
public final class Main {
    /** Variable that says whether to build the image: yes, no, or auto for "if this machine can". */
    private static final String IMAGE = "SYNOD_IMAGE";

    private Main() {}

    /** Builds a release. The Debian system of the image is kept in {@code debian}, next to the folder of the release. */
    public static void main(String[] args) {
        String image = System.getenv().getOrDefault(IMAGE, "auto");
        if (args.length != 2) {
            fail("the arguments are PROJECT and OUTPUT. Use mvn -Prelease package");
        }
        if (!List.of("yes", "no", "auto").contains(image)) {
            fail(IMAGE + " must be yes, no or auto, not \"" + image + "\"");
        }
        Path output = Path.of(args[1]).toAbsolutePath().normalize();
        try {
            ReleaseContents contents = new ReleaseContents(Path.of(args[0]));
            writePackages(contents, output);
            System.out.println("The tarball and the Debian package are in " + output);
            if (!image.equals("no")) {
                tryImage(contents, output, image.equals("yes"));
            }
        } catch (IOException e) {
            fail("cannot build the release: " + e);
        }
    }

    private static void tryImage(ReleaseContents contents, Path output, boolean isRequired) {
        try {
            String digest = addImage(contents, output, output.resolveSibling("debian"));
            System.out.println("The image is there too. Its digest is " + digest);
        } catch (IOException e) {
            String reason = "The container image was not built: " + e.getMessage()
                    + "\nIt needs Debian with mmdebstrap, and root or user namespaces. See docs/install/packages.md";
            if (isRequired) {
                fail(reason);
            }
            System.out.println(reason);
        }
    }

    private static void fail(String message) {
        System.err.println("synod: " + message);
        System.exit(1);
    }

    /** Writes all files of a release, instead of those of an earlier one. Returns the digest of the image. */
    static String build(Path project, Path output, Path cache) throws IOException {
        ReleaseContents contents = new ReleaseContents(project);
        writePackages(contents, output);
        return addImage(contents, output, cache);
    }

    /** Deletes an earlier release, and writes the files that need no program besides Java. */
    private static void writePackages(ReleaseContents contents, Path output) throws IOException {
        String version = contents.version();
        String name = "synod-" + version;
        FileTree packages = new FileTree()
                .file(name + ".tar.gz", Encodings.gzip(contents.allIn(name).tar(contents.time())))
                .file("synod_" + version + "_all.deb", DebianPackage.build(contents, DebianPackage.version(contents)))
                .file(name + ".sbom.json", SbomComponent.document(version, contents.time(), contents.components()));
        try (Stream<Path> files = Files.list(Files.createDirectories(output))) {
            for (Path old : files.filter(
                            file -> String.valueOf(file.getFileName()).matches("synod[-_].*|SHA256SUMS.*"))
                    .toList()) {
                Files.delete(old);
            }
        }
        add(packages, output);
    }

    private static String addImage(ReleaseContents contents, Path output, Path cache) throws IOException {
        ContainerImage image = new ContainerImage(contents, cache);
        String name = "synod-" + contents.version() + "-image";
        String components = SbomComponent.document(contents.version(), contents.time(), image.components());
        add(new FileTree().file(name + ".tar", image.tar()).file(name + ".sbom.json", components), output);
        return image.digest();
    }

    /** Writes files, and appends their checksums to the list. */
    private static void add(FileTree files, Path output) throws IOException {
        StringBuilder sums = new StringBuilder();
        for (Map.Entry<String, byte[]> file : files.files().entrySet()) {
            Files.write(output.resolve(file.getKey()), file.getValue());
            sums.append(Encodings.sha256(file.getValue()) + "  " + file.getKey() + "\n");
        }
        Files.writeString(output.resolve("SHA256SUMS"), sums, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
