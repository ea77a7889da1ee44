package synod.server;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.feature.DataChecks;
import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.server.config.Ensemble;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.loop.visit.PeerVisit;
import synod.server.process.HostEnvironment;
import synod.server.process.OutageException;

/**
 * Lets a standalone server take the number in {@code myid} only when all other voters in its lines run without data. Otherwise several
 * standalone servers with the same new lines would each lead an ensemble of their own. If another voter has an ensemble, and no client has
 * written to this server, it gives way.
 */
final class EmptyVoters extends PeerVisit {
    /** The time of one attempt. It is longer than the pause after which a server dials again. */
    private static final Duration ATTEMPT = Duration.ofSeconds(3);

    private final Set<Integer> missing = new ConcurrentSkipListSet<>();

    private volatile boolean hasRival;

    private EmptyVoters(Ensemble ensemble) {
        ensemble.list().voters().forEach(voter -> missing.add(voter.value()));
        missing.remove(ensemble.self().value());
    }

    /**
     * Does nothing unless the start would change the number of the data, or finish such a change.
     *
     * @throws DataFolderException with an {@link OutageException} as its cause, if the server must wait
     */
    static void require(ServerConfiguration configuration, Features features, HostEnvironment environment)
            throws IOException {
        Ensemble ensemble = configuration.ensemble();
        if (ensemble == null
                || !isRenumbered(configuration, ensemble)
                || DataChecks.firstProblem(configuration, features.all()) != null) {
            return;
        }
        StartChecks.ports(configuration, features, environment);
        OutageException outage = look(configuration, ensemble, environment, true);
        if (outage != null) {
            throw new DataFolderException(String.valueOf(outage.getMessage()), outage);
        }
    }

    private static boolean isRenumbered(ServerConfiguration configuration, Ensemble ensemble) {
        try {
            DataPaths paths = DataPaths.of(configuration);
            return paths.isHalfRenumbered() || DataFolder.isRenumberedTo(paths, ensemble.self());
        } catch (IOException unreadable) {
            // The start refuses these files, and names the cause.
            return false;
        }
    }

    private static @Nullable OutageException look(
            ServerConfiguration configuration, Ensemble ensemble, HostEnvironment environment, boolean mayGiveWay)
            throws IOException {
        EmptyVoters voters = new EmptyVoters(ensemble);
        // Only a server without an ensemble accepts one with an unknown id.
        long unknown = new SecureRandom().nextLong() | 1;
        try (TlsContexts tls = TlsContexts.open(configuration)) {
            if (voters.missing.isEmpty()
                    || voters.visit(configuration, ensemble, tls.peers(), environment, unknown, ATTEMPT)) {
                return null;
            }
        }
        if (mayGiveWay && voters.hasRival && GivingWay.run(DataPaths.of(configuration))) {
            return null;
        }
        return OutageException.ofLaterServers(
                "the other voters",
                "this server has the data of a standalone server. It continues as server "
                        + ensemble.self().value()
                        + " when all other voters run without data. These are down or have data: "
                        + voters.missing.stream().map(String::valueOf).collect(Collectors.joining(", "))
                        + ". Start them. If several servers have data, choose one, and move the directory synod away on the others",
                () -> lookAgain(configuration, ensemble, environment, mayGiveWay && !voters.hasRival));
    }

    private static @Nullable OutageException lookAgain(
            ServerConfiguration configuration, Ensemble ensemble, HostEnvironment environment, boolean mayGiveWay) {
        try {
            return look(configuration, ensemble, environment, mayGiveWay);
        } catch (IOException portIsTaken) {
            // The next start reports it.
            return null;
        }
    }

    @Override
    public boolean hasInventedEnsemble() {
        return true;
    }

    @Override
    public void onAnswer(NodeId peer, long ensembleId, boolean isKnown) {
        if (ensembleId != 0 && missing.contains(peer.value())) {
            hasRival = true;
        }
    }

    @Override
    public void onLinkUp(NodeId peer, LevelRange supported) {
        missing.remove(peer.value());
        if (missing.isEmpty()) {
            succeed();
        }
    }
}
