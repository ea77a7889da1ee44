package synod.lab;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.lab.play.Scenario;

/** Included scenarios. They have the same format as scenarios of users. */
public final class Library {
    private static final List<String> NAMES = List.of(
            "basics-concurrency",
            "basics-no-global-clock",
            "basics-failures",
            "basics-cap",
            "basics-base",
            "basics-lost-messages",
            "basics-forged-message",
            "derive-one-acceptor",
            "derive-without-p1",
            "derive-one-vote",
            "derive-without-p2",
            "derive-without-p2a",
            "derive-without-p2b",
            "derive-without-p2c",
            "derive-without-promise",
            "paxos-basic",
            "paxos-value-adopted",
            "paxos-learn-everyone",
            "paxos-learn-one",
            "paxos-learn-several",
            "paxos-duelling-proposers",
            "paxos-distinguished-proposer",
            "paxos-stale-proposer",
            "paxos-acceptor-loses-disk",
            "multipaxos-steady",
            "multipaxos-follower-learns",
            "multipaxos-forward",
            "multipaxos-leader-change-with-gap",
            "multipaxos-catch-up",
            "multipaxos-disk-lost",
            "lease-read-versus-partition",
            "cap-partition",
            "zab-election",
            "zab-discovery",
            "zab-sync-diff",
            "zab-sync-trunc",
            "zab-sync-snap",
            "zab-broadcast",
            "zab-leader-crash",
            "zab-lone-proposal",
            "multipaxos-lone-proposal",
            "chubby-cell",
            "chubby-lock",
            "chubby-cache",
            "chubby-fail-over",
            "chubby-paused-holder",
            "chubby-recovery",
            "chubby-disk-lost",
            "multipaxos-lost-end",
            "multipaxos-early-votes",
            "shipping-four-parts",
            "shipping-restart",
            "shipping-lost-tail",
            "shipping-consensus-same-faults",
            "shipping-semi-sync",
            "shipping-planned-switch",
            "2pc-commit",
            "2pc-abort",
            "2pc-timeout",
            "2pc-coordinator-crash-blocks",
            "3pc-commit",
            "3pc-abort",
            "3pc-coordinator-crash",
            "3pc-pre-committed-aborts",
            "3pc-textbook-lost-abort",
            "3pc-partition-inconsistent",
            "quorum-3pc-same-partition",
            "paxos-commit",
            "paxos-commit-coordinator-crash");

    private Library() {}

    /** Returns the names of all scenarios. A reader should start with the first one. */
    public static List<String> names() {
        return NAMES;
    }

    /** Returns the text of a scenario, or null if the name is unknown. */
    public static @Nullable String text(String name) {
        if (!NAMES.contains(name)) {
            return null;
        }
        try (InputStream stream = Library.class.getResourceAsStream(name + ".lab")) {
            if (stream == null) {
                throw new IllegalStateException("the scenario " + name + " is missing");
            }
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns a scenario.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    public static Scenario scenario(String name) {
        String text = text(name);
        if (text == null) {
            throw new IllegalArgumentException("there is no scenario \"" + name + "\"");
        }
        return Scenario.parse(text);
    }
}
