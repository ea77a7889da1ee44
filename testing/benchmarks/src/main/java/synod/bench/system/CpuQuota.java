package synod.bench.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Limits each server of one ensemble to half a core, in a cgroup of its own, as the Kubernetes CPU limit {@code 500m} does. */
public final class CpuQuota implements Surroundings {
    private static final String PERIOD_MICROS = "100000";
    private static final String QUOTA_MICROS = "50000";

    private final Path parent;
    private final boolean isVersion2;
    private final List<Path> groups = new ArrayList<>();

    private CpuQuota(Path parent, boolean isVersion2) {
        this.parent = parent;
        this.isVersion2 = isVersion2;
    }

    /**
     * Returns a quota for one ensemble, after a trial with a short process.
     *
     * @throws IOException if this machine or user cannot provide one
     */
    public static CpuQuota halfCore() throws IOException, InterruptedException {
        try {
            CpuQuota quota = find(Path.of("/sys/fs/cgroup"), Files.readAllLines(Path.of("/proc/self/cgroup")));
            quota.tryOut();
            return quota;
        } catch (IOException e) {
            throw new IOException("a CPU quota needs the right to create a cgroup with the cpu controller: " + e, e);
        }
    }

    /**
     * Finds the place for new cgroups.
     *
     * @param memberships the lines of {@code /proc/self/cgroup}
     */
    static CpuQuota find(Path mount, List<String> memberships) throws IOException {
        for (String line : memberships) {
            String[] fields = line.split(":", 3);
            String own = fields[2].substring(1);
            if (List.of(fields[1].split(",", -1)).contains("cpu")) {
                Path group = mount.resolve("cpu").resolve(own);
                if (Files.exists(group.resolve("cpu.cfs_quota_us"))) {
                    return new CpuQuota(group, false);
                }
            } else if (fields[1].isEmpty()) {
                // In version 2, a group with processes passes no controller on to its children.
                for (Path group = mount.resolve(own);
                        group != null && group.startsWith(mount);
                        group = group.getParent()) {
                    if (passesCpuOn(group)) {
                        return new CpuQuota(group, true);
                    }
                }
            }
        }
        throw new IOException("no cpu controller is available below " + mount);
    }

    private static boolean passesCpuOn(Path group) throws IOException {
        Path file = group.resolve("cgroup.subtree_control");
        return Files.exists(file)
                && List.of(Files.readString(file).strip().split(" ", -1)).contains("cpu");
    }

    private void tryOut() throws IOException, InterruptedException {
        try {
            ProcessBuilder builder = new ProcessBuilder("true").redirectErrorStream(true);
            onLaunch(0, builder);
            Process process = builder.start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException(said.strip());
            }
        } finally {
            release();
        }
    }

    @Override
    public synchronized void onLaunch(int index, ProcessBuilder process) throws IOException {
        Path group = Files.createTempDirectory(parent, "synod-bench-");
        groups.add(group);
        if (isVersion2) {
            Files.writeString(group.resolve("cpu.max"), QUOTA_MICROS + " " + PERIOD_MICROS);
        } else {
            Files.writeString(group.resolve("cpu.cfs_period_us"), PERIOD_MICROS);
            Files.writeString(group.resolve("cpu.cfs_quota_us"), QUOTA_MICROS);
        }
        // The process joins before Java starts, because Java sizes its thread pools by the quota.
        List<String> command = new ArrayList<>(List.of(
                "sh",
                "-c",
                "echo $$ >\"$0\" && exec \"$@\"",
                group.resolve("cgroup.procs").toString()));
        command.addAll(process.command());
        process.command(command);
    }

    @Override
    public synchronized void release() throws IOException {
        for (Path group : groups) {
            Files.deleteIfExists(group);
        }
        groups.clear();
    }
}
