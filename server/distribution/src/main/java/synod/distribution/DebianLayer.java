package synod.distribution;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** The lowest layer of the image: a Debian system with the programs that the charts of ZooKeeper use. */
final class DebianLayer {
    /** Packages besides the essential ones, which have bash, getent, hostname and setpriv. Java needs the two libraries. */
    private static final List<String> PACKAGES =
            List.of("mawk", "netcat-openbsd", "openssl", "procps", "libstdc++6", "zlib1g");

    /** Files that describe the build machine, that the container engine provides, or that only people read. */
    private static final Pattern OMITTED = Pattern.compile("|dev/.+|etc/(apt(/.*)?|hostname|resolv\\.conf)|var/log/.+"
            + "|usr/share/(man|info|locale|lintian)/.+|usr/share/doc/[^/]+/(?!copyright$).+");

    /** Removes the bits setuid and setgid: no program in the image needs more rights than its caller. */
    private static final int MODE_MASK = 01777;

    private final byte[] tar;
    private final List<SbomComponent> components = new ArrayList<>();
    private String architecture = "";

    DebianLayer(Instant time, Path cache) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Path root = DebianRoot.make(PACKAGES, time, cache);
        String status = "";
        String release = "";
        try (TarArchiveInputStream in = new TarArchiveInputStream(new BufferedInputStream(Files.newInputStream(root)));
                TarArchiveOutputStream out = FileTree.writer(bytes)) {
            for (TarArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                String name = relative(entry.getName());
                if (OMITTED.matcher(name).matches()) {
                    continue;
                }
                byte[] content = withUsers(name, in.readAllBytes());
                status = name.equals("var/lib/dpkg/status") ? new String(content, StandardCharsets.UTF_8) : status;
                release = name.equals("etc/debian_version") ? new String(content, StandardCharsets.UTF_8) : release;
                TarArchiveEntry copy = FileTree.entry(name, entry.getLinkFlag(), entry.getMode() & MODE_MASK, time);
                copy.setUserId(entry.getLongUserId());
                copy.setGroupId(entry.getLongGroupId());
                copy.setLinkName(entry.isLink() ? relative(entry.getLinkName()) : entry.getLinkName());
                copy.setSize(content.length);
                out.putArchiveEntry(copy);
                out.write(content);
                out.closeArchiveEntry();
            }
        }
        tar = bytes.toByteArray();
        readPackages(status, release.strip());
    }

    private static String relative(String name) {
        return name.replaceFirst("^\\./", "").replaceFirst("/$", "");
    }

    /** Adds the users of the official image and of Bitnami's. Scripts use the name {@code zookeeper}. */
    private static byte[] withUsers(String name, byte[] content) {
        String lines = switch (name) {
            case "etc/passwd" ->
                "zookeeper:x:1000:1000::/nonexistent:/usr/sbin/nologin\nsynod:x:1001:0::/nonexistent:/usr/sbin/nologin\n";
            case "etc/group" -> "zookeeper:x:1000:\n";
            default -> "";
        };
        return lines.isEmpty()
                ? content
                : (new String(content, StandardCharsets.UTF_8) + lines).getBytes(StandardCharsets.UTF_8);
    }

    private void readPackages(String status, String release) {
        for (String paragraph : status.strip().split("\n\n", -1)) {
            String name = field(paragraph, "Package");
            String version = field(paragraph, "Version");
            String arch = field(paragraph, "Architecture");
            String url = "pkg:deb/debian/" + name + "@" + version + "?arch=" + arch + "&distro=debian-" + release;
            components.add(new SbomComponent(name, version, url.replace("+", "%2B"), List.of(), ""));
            architecture = name.equals("dpkg") ? arch : architecture;
        }
    }

    private static String field(String paragraph, String name) {
        Matcher field = Pattern.compile("(?m)^" + name + ": (.*)$").matcher(paragraph);
        if (!field.find()) {
            throw new IllegalStateException("a package has no " + name + ": " + paragraph);
        }
        return field.group(1);
    }

    byte[] tar() {
        return tar;
    }

    /** Returns the packages. Their licences are in {@code /usr/share/doc} of the image. */
    List<SbomComponent> components() {
        return List.copyOf(components);
    }

    /** Returns the processor. Debian and OCI both use the names amd64 and arm64. */
    String architecture() {
        return architecture;
    }
}
