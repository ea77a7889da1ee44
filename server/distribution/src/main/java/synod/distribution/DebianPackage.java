package synod.distribution;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import org.apache.commons.compress.archivers.ar.ArArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveOutputStream;

/** The Debian package, in the format of deb(5). Its control files are in {@code server/distribution/src/debian}. */
final class DebianPackage {
    private static final String SOURCES = "server/distribution/src/debian/";
    private static final int REGULAR_FILE = 0100644;

    private DebianPackage() {}

    /** Returns the version for dpkg. With a tilde, a snapshot is older than its release. */
    static String version(ReleaseContents contents) {
        return contents.version().replace('-', '~');
    }

    /** Returns the bytes of a package with this version. */
    static byte[] build(ReleaseContents contents, String version) throws IOException {
        FileTree data = contents.allIn("usr/share/synod")
                .link("usr/bin/synod", "../share/synod/bin/synod")
                .add("usr/share", contents.commandHelp())
                .copy("usr/share/doc/synod/copyright", contents.source("LICENSE"))
                .copy("usr/lib/systemd/system/synod.service", contents.source("deploy/systemd/synod.service"))
                .copy("etc/synod/zoo.cfg", contents.source("conf/zoo_sample.cfg"))
                .copy("etc/default/synod", contents.source(SOURCES + "default"));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ArArchiveOutputStream archive = new ArArchiveOutputStream(bytes)) {
            Instant time = contents.time();
            add(archive, "debian-binary", "2.0\n".getBytes(StandardCharsets.US_ASCII), time);
            add(archive, "control.tar.gz", pack(control(contents, version, data), time), time);
            add(archive, "data.tar.gz", pack(data, time), time);
        }
        return bytes.toByteArray();
    }

    private static FileTree control(ReleaseContents contents, String version, FileTree data) throws IOException {
        StringBuilder sums = new StringBuilder();
        data.files().forEach((name, content) -> {
            if (!name.startsWith("etc/")) {
                sums.append(Encodings.hash("MD5", content) + "  " + name + "\n");
            }
        });
        long kibibytes = data.files().values().stream()
                .mapToLong(content -> content.length / 1024 + 1)
                .sum();
        String fields = Files.readString(contents.source(SOURCES + "control"))
                .replace("@VERSION@", version)
                .replace("@SIZE@", Long.toString(kibibytes));
        FileTree control = new FileTree().file("control", fields).file("md5sums", sums.toString());
        for (String name : List.of("conffiles", "postinst", "prerm", "postrm")) {
            control.copy(name, contents.source(SOURCES + name));
        }
        return control;
    }

    private static byte[] pack(FileTree tree, Instant time) throws IOException {
        return Encodings.gzip(new FileTree().add(".", tree).tar(time));
    }

    private static void add(ArArchiveOutputStream archive, String name, byte[] content, Instant time)
            throws IOException {
        archive.putArchiveEntry(new ArArchiveEntry(name, content.length, 0, 0, REGULAR_FILE, time.getEpochSecond()));
        archive.write(content);
        archive.closeArchiveEntry();
    }
}
