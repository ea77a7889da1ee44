package synod.cli.migration;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import synod.feature.migration.LiveServer;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.server.config.ReleaseDefaults;
import synod.server.files.TransferException;

/** Decides whether the servers of an ensemble can be replaced, and in which order. */
final class MigrationPlan {
    /** The leader goes last, so that there is only one election. */
    private static final List<String> ROLES = List.of("observer", "follower", "leader");

    private static final int ID_BITS = 0xff;

    private final List<LiveServer> servers;
    private final List<String> problems = new ArrayList<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    /** The warnings that only concern a server that starts to run Synod. */
    private final List<String> forwardOnly = new ArrayList<>();

    private ServerList members = ServerList.EMPTY;

    /**
     * @param membersText the content of {@code /zookeeper/config}
     * @param files configuration files of the servers
     */
    MigrationPlan(List<LiveServer> servers, String membersText, List<Path> files, RollingReplacement.FileCheck check) {
        this.servers = servers;
        servers.forEach(this::checkServer);
        if (problems.isEmpty()) {
            checkMembers(membersText);
            files.forEach(file -> checkFile(file, check));
        }
    }

    private void checkServer(LiveServer server) {
        String runs = server.address() + " runs " + server.product();
        ApacheRelease release = ApacheRelease.of(server.version());
        if (server.role().equals("standalone")) {
            problems.add(server.address() + " is standalone, and needs no migration. Stop it, add the line"
                    + " synod.import=auto to its zoo.cfg, and start synod server zoo.cfg");
        } else if (!ROLES.contains(server.role())) {
            problems.add(server.address() + " is " + server.role() + ". Wait until it is in sync with a leader");
        } else if (release.problem() != null) {
            problems.add(runs + ", " + release.problem());
        } else if (!server.isSynod() && release.warning() != null) {
            warnings.add("the ensemble has " + server.product() + ", " + release.warning());
        } else if (!server.isSynod() && ReleaseDefaults.areNewIn(server.version())) {
            String advice =
                    server.product() + " has other defaults, such as no admin port. synod migrate takeover keeps them."
                            + " If you start Synod yourself, add " + ReleaseDefaults.NAME + "=" + ReleaseDefaults.NEW
                            + " to zoo.cfg";
            warnings.add(advice);
            forwardOnly.add(advice);
        }
    }

    /** Returns the warnings that also apply to a rollback to Apache ZooKeeper. */
    List<String> rollbackWarnings() {
        return warnings().stream()
                .filter(warning -> !forwardOnly.contains(warning))
                .toList();
    }

    private void checkMembers(String text) {
        try {
            members = ServerList.parse(text);
        } catch (IllegalArgumentException e) {
            problems.add("Synod cannot use the members in /zookeeper/config: " + e.getMessage());
            return;
        }
        if (text.contains("|")) {
            problems.add("a server has several addresses. Give each server one address first");
        }
        List<Integer> listed = members.servers().stream()
                .map(line -> line.id().value() & ID_BITS)
                .sorted()
                .toList();
        // With Multi-Paxos, the ids of sessions begin in the same way on all servers.
        if ((servers.size() > 1 || !listed.contains(servers.get(0).id()))
                && servers.stream()
                        .allMatch(server -> server.isSynod()
                                && server.id() == servers.get(0).id())) {
            problems.add(
                    "the ensemble uses Multi-Paxos already. To roll back, run synod migrate switch --to zab first");
        } else if (!servers.stream().map(LiveServer::id).sorted().toList().equals(listed)) {
            problems.add("--server must name each member once, also the observers. The members are "
                    + members.servers().stream()
                            .map(line -> line.id().value() + " on "
                                    + line.peerAddress().host())
                            .collect(Collectors.joining(", ")));
        }
        int voters = members.voters().size();
        if (voters < 3) {
            warnings.add("with fewer than 3 voters, the ensemble stops while a voter is replaced");
        } else if (voters < 5) {
            warnings.add("with " + voters + " voters, no other voter may fail while one is replaced");
        }
    }

    /** A file from another machine does not say to which server it belongs. It has to fit one of them. */
    private void checkFile(Path file, RollingReplacement.FileCheck check) {
        List<String> reasons = new ArrayList<>();
        for (ServerLine member : members.servers()) {
            try {
                warnings.addAll(check.warnings(file, member.id()));
                return;
            } catch (TransferException e) {
                reasons.add(String.valueOf(e.getMessage()));
            }
        }
        reasons.stream().min(Comparator.comparingInt(String::length)).ifPresent(problems::add);
    }

    /** Returns everything that has to change before the first step. */
    List<String> problems() {
        return problems;
    }

    Set<String> warnings() {
        return warnings;
    }

    /** Returns the whole number of a server. */
    int numberOf(LiveServer server) {
        return members.servers().stream()
                .map(line -> line.id().value())
                .filter(number -> (number & ID_BITS) == server.id())
                .findFirst()
                .orElse(server.id());
    }

    /**
     * Returns the servers that still have to be replaced, in order.
     *
     * @param isBack true to return to Apache ZooKeeper
     */
    List<LiveServer> steps(boolean isBack) {
        return servers.stream()
                .filter(server -> server.isSynod() == isBack)
                .sorted(Comparator.comparingInt(server -> ROLES.indexOf(server.role())))
                .toList();
    }
}
