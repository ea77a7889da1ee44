package synod.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.feature.doctor.CheckedMachine;

/** Machine without mistakes, until a test changes it. Machine N has the name {@code dbN} and the address 10.0.0.N. */
final class FakeMachine implements CheckedMachine {
    static final long GIBIBYTE = 1L << 30;

    final Map<String, String> files = new HashMap<>();
    final Map<Path, FolderState> folders = new HashMap<>();
    final Map<Path, Long> fsyncs = new HashMap<>();
    final Map<String, List<String>> names = new HashMap<>();
    final Map<Integer, PortOwner> owners = new HashMap<>();
    final Map<String, PortProbe> probes = new HashMap<>();
    String user = "synod";
    long clockAheadMillis;
    long jumpMillis;
    boolean isUnsynchronized;

    private final String address;

    final List<Path> temporary = new ArrayList<>();

    FakeMachine(int number) {
        address = "10.0.0." + number;
        for (int other = 1; other <= 9; other++) {
            names.put("db" + other, List.of("10.0.0." + other));
        }
        files.put("/proc/sys/kernel/random/boot_id", "kernel " + number);
        files.put("/proc/self/cgroup", "0::/synod\n");
        files.put("/proc/self/limits", "Max open files            1024                 524288               files\n");
        files.put("/proc/meminfo", "SwapTotal:       1000000 kB\nSwapFree:        1000000 kB\n");
        files.put("/sys/fs/cgroup/synod/memory.max", "max\n");
        files.put("/sys/fs/cgroup/synod/cpu.stat", "nr_periods 100000\nnr_throttled 120\n");
    }

    @Override
    public String user() {
        return user;
    }

    @Override
    public boolean isTemporary(Path directory) {
        return temporary.contains(directory);
    }

    @Override
    public String systemFile(String path) {
        return files.getOrDefault(path, "");
    }

    @Override
    public FolderState folder(Path path) {
        return folders.getOrDefault(
                path, new FolderState(path, true, "synod", "ext4", path.toString(), 50 * GIBIBYTE, 100 * GIBIBYTE));
    }

    @Override
    public long[] fsyncNanos(Path folder) throws IOException {
        long usual = fsyncs.getOrDefault(folder, 500_000L);
        if (usual < 0) {
            throw new IOException("Input/output error");
        }
        long[] nanos = new long[200];
        Arrays.fill(nanos, usual);
        // Two slow calls of 200 are beyond the 99th percentile.
        Arrays.fill(nanos, 7, 9, 90_000_000);
        return nanos;
    }

    @Override
    public List<InetAddress> addresses(String host) {
        List<InetAddress> addresses = new ArrayList<>();
        for (String literal : host.matches("[0-9.]+") ? List.of(host) : names.getOrDefault(host, List.of())) {
            try {
                addresses.add(InetAddress.getByName(literal));
            } catch (UnknownHostException e) {
                throw new AssertionError(e);
            }
        }
        return addresses;
    }

    @Override
    public boolean isOwn(InetAddress other) {
        return other.isLoopbackAddress()
                || other.isAnyLocalAddress()
                || other.getHostAddress().equals(address);
    }

    @Override
    public @Nullable PortOwner owner(InetSocketAddress port) {
        return owners.get(port.getPort());
    }

    @Override
    public PortProbe probe(InetSocketAddress port) {
        return probes.getOrDefault(port.getAddress().getHostAddress(), new PortProbe(Reach.OPEN, 300_000));
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis() + clockAheadMillis;
    }

    @Override
    public boolean isClockUnsynchronized() {
        return isUnsynchronized;
    }

    @Override
    public long clockJumpMillis() {
        return jumpMillis;
    }
}
