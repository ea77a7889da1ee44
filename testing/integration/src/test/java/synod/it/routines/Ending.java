package synod.it.routines;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;

/** The checks at the end of every routine: the running servers are the members of one ensemble, with one leader and all data. */
final class Ending {
    private static final Pattern SERVER = Pattern.compile("^server\\.(\\d+)=", Pattern.MULTILINE);

    private final Network network;
    private final Patience patience;
    private final Application application;

    Ending(Network network, Patience patience, Application application) {
        this.network = network;
        this.patience = patience;
        this.application = application;
    }

    /** @param hasEqualVoters false if the ensemble may depend on one voter */
    void check(boolean hasEqualVoters) throws InterruptedException {
        List<Machine> servers = network.running();
        assertThat(servers).as("running servers").isNotEmpty();
        checkOneEnsemble();
        if (!servers.get(0).mode().equals("standalone")) {
            servers.forEach(this::awaitMembership);
        }
        // A server can serve without a vote. Only the loss of another one shows the difference.
        if (hasEqualVoters && modes().stream().filter("follower"::equals).count() >= 2) {
            System.out.println("the leader is killed");
            leader().release().destroyForcibly().waitFor();
            checkOneEnsemble();
        }
    }

    /** Waits until all servers serve and exactly one leads, and returns it. */
    Machine leader() {
        int[] place = new int[1];
        patience.until("one leader, and a mode on all servers", () -> {
            List<String> modes = modes().stream()
                    .map(mode -> mode.replace("standalone", "leader"))
                    .toList();
            place[0] = modes.indexOf("leader");
            return !modes.contains("") && place[0] >= 0 && place[0] == modes.lastIndexOf("leader");
        });
        return network.running().get(place[0]);
    }

    private List<String> modes() {
        return network.running().stream().map(Machine::mode).toList();
    }

    private void checkOneEnsemble() {
        leader();
        network.running().forEach(server -> application.write(server, 1, true));
        application.assertOneTree(network.running());
    }

    private void awaitMembership(Machine server) {
        List<Integer> running = network.running().stream().map(Machine::number).toList();
        // With static lines, ZooKeeper's znode /zookeeper/config can keep those of an old snapshot.
        patience.until(
                "the members " + running + " at " + server.name(),
                () -> SERVER.matcher(server.ask("conf"))
                        .results()
                        .map(line -> Integer.valueOf(line.group(1)))
                        .sorted()
                        .toList()
                        .equals(running));
        patience.until("the vote of " + server.name(), () -> !server.ask("srvr").contains("Votes: not yet"));
    }
}
