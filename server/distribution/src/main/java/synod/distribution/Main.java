package synod.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** Builds a release. The arguments are the folder of the project and the folder for the release. */
public final class Main {
    private Main() {}

    /** Builds a release. The Debian system of the image is kept in {@code debian}, next to the folder of the release. */
    public static void main(String[] args) throws IOException {
        if (args.length != 2) {
            throw new IllegalArgumentException("the arguments are PROJECT and OUTPUT. Use mvn -Prelease package");
        }
        Path output = Path.of(args[1]).toAbsolutePath().normalize();
        String digest = build(Path.of(args[0]), output, output.resolveSibling("debian"));
        System.out.println("The release is in " + output + ". The digest of the image is " + digest);
    }

    /** Writes all files of a release, instead of those of an earlier one. Returns the digest of the image. */
    static String build(Path project, Path output, Path cache) throws IOException {
        ReleaseContents contents = new ReleaseContents(project);
        ContainerImage image = new ContainerImage(contents, cache);
        String version = contents.version();
        String name = "synod-" + version;
        FileTree release = new FileTree()
                .file(name + ".tar.gz", Encodings.gzip(contents.allIn(name).tar(contents.time())))
                .file("synod_" + version + "_all.deb", DebianPackage.build(contents, DebianPackage.version(contents)))
                .file(name + ".sbom.json", SbomComponent.document(version, contents.time(), contents.components()))
                .file(name + "-image.tar", image.tar())
                .file(name + "-image.sbom.json", SbomComponent.document(version, contents.time(), image.components()));
        try (Stream<Path> files = Files.list(Files.createDirectories(output))) {
            for (Path old : files.filter(
                            file -> String.valueOf(file.getFileName()).matches("synod[-_].*|SHA256SUMS.*"))
                    .toList()) {
                Files.delete(old);
            }
        }
        StringBuilder sums = new StringBuilder();
        for (Map.Entry<String, byte[]> file : release.files().entrySet()) {
            Files.write(output.resolve(file.getKey()), file.getValue());
            sums.append(Encodings.sha256(file.getValue()) + "  " + file.getKey() + "\n");
        }
        Files.writeString(output.resolve("SHA256SUMS"), sums);
        return image.digest();
    }
}
