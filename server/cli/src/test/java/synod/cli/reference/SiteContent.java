package synod.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import synod.cli.CommandRun;
import synod.journal.DiskFile;
import synod.replica.LoadedSnapshot;
import synod.server.disk.FileDisk;
import synod.service.zookeeper.access.InheritedAcls;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/** Everything that a copy of an ensemble can keep or lose. The znodes come from a backup, because clients cannot see their kinds. */
record SiteContent(SortedMap<String, ZnodeRow> znodes, List<String> lockFiles, String signingKeys) {
    static SiteContent of(PageServer server, Path folder) throws IOException {
        Path backup = Files.createTempDirectory(folder, "content").resolve("backup");
        CommandRun saved = server.run("backup save " + backup);
        assertThat(saved.code()).as(saved.text()).isZero();
        SortedMap<String, ZnodeRow> znodes = new TreeMap<>();
        try (DiskFile file = FileDisk.readOnly(backup)) {
            TreeRows rows =
                    LoadedSnapshot.read(file, "backup").zookeeper().tree().rows();
            rows.paths(Paths.ROOT)
                    .forEach(path -> znodes.put(Paths.text(path), Objects.requireNonNull(rows.find(path))));
        }
        List<String> lockFiles = List.of(
                        "locks ls / --recursive",
                        "locks acl get / --recursive",
                        "locks acl list --hashes",
                        "locks get /config --json")
                .stream()
                .map(line -> server.run(line).text())
                .toList();
        return new SiteContent(znodes, lockFiles, server.run("locks keys").text());
    }

    /** Returns the parts of the content, by their rows in the manual. The znodes that {@link Transfers} changes are left out. */
    Map<String, Object> parts() {
        Predicate<ZnodeRow> lasting = below("/app").and(row -> !row.isEphemeral());
        Map<String, Object> parts = new LinkedHashMap<>();
        parts.put("Data and ACLs of znodes", select(lasting, row -> List.of(data(row), row.acl())));
        parts.put(
                "Marks of inherited ACLs",
                select(row -> InheritedAcls.isMarked(row.acl()), ZnodeRow::acl).keySet());
        parts.put("Containers and TTLs", select(lasting, ZnodeRow::lifetime));
        parts.put("Counters for sequential names", select(lasting, ZnodeRow::creates));
        parts.put(
                "Zxids, times and versions",
                select(
                        lasting,
                        row -> Arrays.asList(
                                row.czxid(),
                                row.mzxid(),
                                row.pzxid(),
                                row.ctime(),
                                row.mtime(),
                                row.version(),
                                row.aversion())));
        parts.put(
                "Ephemeral znodes, until their sessions expire",
                select(ZnodeRow::isEphemeral, row -> List.of(data(row), row.acl(), row.lifetime())));
        parts.put("Quotas", select(below("/zookeeper/quota/app"), SiteContent::data));
        parts.put(
                "Rate limits and guards", select(below("/synod/limits").or(below("/synod/guards")), SiteContent::data));
        parts.put("Files and ACLs of the lock service", lockFiles);
        parts.put("Signing keys of the lock service", signingKeys);
        return parts;
    }

    private static Predicate<ZnodeRow> below(String root) {
        return row -> Paths.contains(Paths.of(root), row.path());
    }

    private SortedMap<String, Object> select(Predicate<ZnodeRow> filter, Function<ZnodeRow, Object> value) {
        SortedMap<String, Object> selected = new TreeMap<>();
        znodes.forEach((path, row) -> {
            if (filter.test(row)) {
                selected.put(path, value.apply(row));
            }
        });
        return selected;
    }

    private static String data(ZnodeRow row) {
        return row.data() == null ? "null" : HexFormat.of().formatHex(row.data().toArray());
    }
}
