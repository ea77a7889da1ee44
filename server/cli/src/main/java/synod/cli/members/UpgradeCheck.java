package synod.cli.members;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.kernel.FeatureLevel;
import synod.server.api.JsonObject;
import synod.server.config.Collector;
import synod.server.gateway.GatewaySettings;
import synod.server.state.EnsembleUse;
import synod.server.state.Release;

/** Decides from the metrics of all servers whether they can be restarted one after the other, and in which order. */
final class UpgradeCheck {
    /** The leader goes last, so that the leadership moves only once. */
    private static final List<String> ROLES = List.of("observer", "follower", "leader", "standalone");

    /** A stopping server accepts the same lag. */
    private static final double MAX_LAG_SECONDS = 2;

    private static final int FRAME_BYTES = GatewaySettings.DEFAULT_FRAME_BYTES;

    /** The metrics of one server. */
    private record Scrape(String text) {
        /** Returns the value of a series, or 0 if it is missing. */
        double value(String series) {
            String value = find("^" + Pattern.quote(series) + " (\\S+)$");
            return value.isEmpty() ? 0 : Double.parseDouble(value);
        }

        String info(String label) {
            return find("^synod_info\\{.*\\b" + label + "=\"([^\"]*)\"");
        }

        /** Returns the label of the one series of a metric that has the value 1. */
        String state(String metric) {
            return find("^" + metric + "\\{\\w+=\"(\\w+)\"\\} 1$");
        }

        long heapBytes() {
            String value = find("^jvm_memory_bytes_max\\{area=\"heap\",?\\} (\\S+)$");
            return value.isEmpty() ? 0 : (long) Double.parseDouble(value);
        }

        Collector collector() {
            return Collector.ofBean(find("^jvm_gc_collection_seconds_count\\{gc=\"([^\"]*)\""));
        }

        String release() {
            return new Release(info("version"), "", info("commit")).build();
        }

        /** Returns true if the server has a limit for the data, the sessions or the watches, and is below it. */
        boolean reportsRoomFor(String part) {
            return value("synod_memory_" + part + "_bytes") < value("synod_memory_" + part + "_limit_bytes");
        }

        JsonObject json() {
            return JsonObject.of("id", id())
                    .with("role", role())
                    .with("disk", state("synod_disk_state"))
                    .with("release", release());
        }

        long id() {
            return Long.parseLong(info("member"));
        }

        String role() {
            return state("synod_role");
        }

        private String find(String expression) {
            Matcher found = Pattern.compile(expression, Pattern.MULTILINE).matcher(text);
            return found.find() ? found.group(1) : "";
        }
    }

    private final String release;
    private final List<Scrape> servers = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /** The limits that the ensemble would exceed. Their cure needs a restart of each server, so they do not hide the order. */
    private final List<String> shortages = new ArrayList<>();

    private final List<String> notes = new ArrayList<>();

    /**
     * @param metrics the page {@code /metrics} of each address
     * @param members the numbers of all members
     * @param release the release to which the servers are upgraded
     * @param hasSilentServer true if a server that the user has named does not answer
     */
    UpgradeCheck(Map<String, String> metrics, List<Long> members, String release, boolean hasSilentServer) {
        this.release = release;
        metrics.forEach((address, text) -> {
            Scrape server = new Scrape(text);
            if (server.info("member").isEmpty()) {
                problems.add(address + " has not loaded its data: wait for it");
            } else {
                servers.add(server);
            }
        });
        servers.sort(Comparator.comparingInt(server -> ROLES.indexOf(server.role())));
        servers.forEach(this::checkServer);
        checkLimits();
        noteSettings();
        checkEnsemble(members, hasSilentServer);
    }

    /** Compares the use of the ensemble with the limits that this release derives from the heap of each server. */
    private void checkLimits() {
        EnsembleUse use = new EnsembleUse(servers.stream()
                .map(server ->
                        new EnsembleUse.ServerUse("server " + server.info("member"), name -> (long) server.value(name)))
                .toList());
        notes.add(servers.stream()
                .map(server -> use.with(server.collector()))
                .max(Comparator.comparingLong(each -> each.advisedHeapMiB(FRAME_BYTES)))
                .orElse(use)
                .summary(FRAME_BYTES));
        servers.forEach(server -> checkHeap(server, use.with(server.collector())));
        shortages.addAll(use.fileProblems());
    }

    private void checkHeap(Scrape server, EnsembleUse use) {
        String name = "server " + server.info("member");
        long heap = server.heapBytes();
        if (heap <= 0) {
            return;
        }
        boolean isUpgraded = server.release().equals(release);
        double limit = server.value("synod_memory_data_limit_bytes");
        // The limit of an earlier release ignores the room that the collector leaves unused.
        boolean isLimitValid = isUpgraded || use.dataBytesIn(heap) < limit;
        List<String> above = use.above(use.limitsOf(heap, FRAME_BYTES)).stream()
                // The keys synod.memory.* can give a part more than its default.
                .filter(part -> !server.reportsRoomFor(part) || (part.equals("data") && !isLimitValid))
                .toList();
        if (!above.isEmpty()) {
            shortages.add(name + " has a heap of " + (heap >> 20) + " MiB, with which this release refuses "
                    + String.join(" and ", above) + " of this ensemble: restart it with -Xmx"
                    + use.advisedHeapMiB(FRAME_BYTES) + "m"
                    + (use.dataBytesIn(heap) > use.dataBytes()
                            ? ", or with G1. This assumes the size of values that suits "
                                    + server.collector().title() + " least"
                            : ""));
        } else if (!isUpgraded && use.dependsOnSizes(heap, FRAME_BYTES)) {
            notes.add("With " + server.collector().title() + ", large values need more heap than this check can see. If"
                    + " values above 100 kB are much of the data, restart " + name
                    + " with G1 or -Xmx" + use.withLargeValues().advisedHeapMiB(FRAME_BYTES)
                    + "m. Otherwise it may refuse writes that add data, or run out of memory.");
        } else if (limit > 0 && !server.reportsRoomFor("data")) {
            notes.add(
                    "The memory limit is reached at " + name + ". "
                            + (isUpgraded
                                    ? "Run synod doctor for the cause."
                                    : "This release gives it more of the same heap, unless synod.memory.dataMiB is set or another voter has less."));
        }
    }

    /** The admin port omits the JAAS file, the key stores and many ignored settings, and those are what a new release refuses. */
    private void noteSettings() {
        if (!waiting().isEmpty()) {
            notes.add("Not checked: whether this release starts with the settings of server " + numbers(waiting())
                    + ". Before you stop a server, run this release on its machine, as its user:"
                    + " synod upgrade check --config ZOO.CFG");
        }
    }

    private List<Scrape> waiting() {
        return servers.stream()
                .filter(server -> !server.release().equals(release))
                .toList();
    }

    private void checkServer(Scrape server) {
        String id = server.info("member");
        String disk = server.state("synod_disk_state");
        if (server.value("synod_ready") == 0) {
            problems.add("server " + id + " does not serve clients: see its page /health/ready");
        } else if (server.value("synod_voting") == 0 && !server.role().equals("observer")) {
            problems.add("server " + id + " does not vote yet: wait until it has recovered");
        } else if (servers.stream()
                .anyMatch(other -> other.value("synod_peer_behind_seconds{peer=\"" + id + "\"}") > MAX_LAG_SECONDS)) {
            problems.add("server " + id + " is behind: wait until it has caught up");
        }
        if (disk.equals("reserve") || disk.equals("full")) {
            problems.add("the disk of server " + id + " is full: free some space");
        } else if (disk.equals("low")) {
            notes.add("The disk of server " + id + " has little free space.");
        }
        if (server.value("synod_membership_change_age_seconds") > 0) {
            problems.add("server " + id + " is changing the members: wait, or see synod member list");
        }
    }

    private void checkEnsemble(List<Long> members, boolean hasSilentServer) {
        if (servers.stream().map(server -> server.info("ensemble")).distinct().count() > 1) {
            problems.add("the servers belong to different ensembles: correct --server or --admin");
        }
        for (long member : members) {
            if (servers.stream().noneMatch(server -> server.info("member").equals(Long.toString(member)))) {
                problems.add("server " + member
                        + (hasSilentServer
                                ? " has not answered: stop no other server. Start it, or name it with --server or --admin"
                                : " was not checked: name all servers with --server or --admin"));
            }
        }
        if (problems.isEmpty()
                && servers.stream()
                                .filter(server -> !server.role().equals("observer"))
                                .count()
                        < 3) {
            notes.add("With fewer than 3 voters, the ensemble stops while a voter restarts.");
        }
        long backup = servers.stream()
                .mapToLong(server -> (long) server.value("synod_backup_last_success_seconds"))
                .max()
                .orElse(0);
        notes.add(
                backup == 0
                        ? "There is no scheduled backup: take one with synod backup save."
                        : "The last scheduled backup is from " + Instant.ofEpochSecond(backup) + ".");
    }

    /** Returns the reasons why no server should be upgraded now. */
    List<String> problems() {
        return Stream.concat(problems.stream(), shortages.stream()).toList();
    }

    /** Returns the servers, the findings, and the order if a server may be stopped. */
    List<String> lines() {
        String row = "%-8s%-12s%-9s%s";
        List<String> lines = new ArrayList<>(List.of(row.formatted("SERVER", "ROLE", "DISK", "RELEASE")));
        for (Scrape server : servers) {
            lines.add(row.formatted(
                    server.info("member"), server.role(), server.state("synod_disk_state"), server.release()));
        }
        lines.add("");
        lines.addAll(notes);
        problems().forEach(problem -> lines.add("Problem: " + problem));
        if (problems.isEmpty()) {
            lines.add(order());
        }
        return lines;
    }

    /** Returns the content of {@link #lines}. The order is empty if no server may be stopped. */
    JsonObject json() {
        List<Scrape> order = !problems.isEmpty() ? List.of() : isRestartOfAll() ? servers : waiting();
        return JsonObject.of("servers", servers.stream().map(Scrape::json).toList())
                .with("notes", notes)
                .with("problems", problems())
                .with("order", order.stream().map(Scrape::id).toList());
    }

    private boolean isRestartOfAll() {
        return !shortages.isEmpty() || waiting().isEmpty();
    }

    private String order() {
        if (!shortages.isEmpty()) {
            return "Restart the servers in this order: " + numbers(servers) + ".";
        }
        List<Scrape> waiting = waiting();
        return waiting.isEmpty()
                ? "All servers run this release already. The order for a restart is " + numbers(servers) + "."
                : "Upgrade the servers in this order: " + numbers(waiting) + ".";
    }

    private static String numbers(List<Scrape> some) {
        return some.stream().map(server -> server.info("member")).collect(Collectors.joining(", "));
    }

    /** Reports an ensemble with Multi-Paxos in which the servers of this release would take no clients. */
    void checkLevel(long level) {
        if (level != FeatureLevel.NONE && level < FeatureLevel.LOWEST_SERVED) {
            problems.add("the ensemble has feature level " + level + ", and this release takes clients only from level "
                    + FeatureLevel.LOWEST_SERVED + ": run synod upgrade finish first");
        }
    }
}
