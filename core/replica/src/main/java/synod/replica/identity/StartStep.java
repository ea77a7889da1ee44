package synod.replica.identity;

import org.jspecify.annotations.Nullable;
import synod.replica.identity.data.Previewed;
import synod.replica.identity.data.StopMark;
import synod.replica.members.list.ServerList;

/** The next step in the life of a server process. */
public sealed interface StartStep {
    /** The first step. */
    StartStep FIRST = new Inspect("the process has started");

    /** Returns the cause of the step, for the operator. */
    String reason();

    /** Read the configuration, and decide by the facts on the disk. */
    record Inspect(String reason) implements StartStep {}

    /** Connect to the other voters without a node. The probe names the next step. */
    record Ask(Probe probe) implements StartStep {
        @Override
        public String reason() {
            return probe.subject();
        }
    }

    /** Run the node until {@link ServerIdentity} names the next step. */
    record Run(String reason) implements StartStep {}

    /**
     * Move the data to {@code synod-aside}, and start empty.
     *
     * @param advice the next steps if the data must stay
     */
    record Quarantine(Cause cause, String reason, String advice) implements StartStep {
        /** Creates the step for data that the server may not use again. */
        public Quarantine(Cause cause, String reason) {
            this(
                    cause,
                    reason,
                    "The data is unchanged, and may have the only copy of acknowledged writes. To rejoin the ensemble, remove"
                            + " that obstacle and start the server again");
        }
    }

    /** Write a mark, and run the node again without clients and links. */
    record Stop(StopMark mark, String reason) implements StartStep {}

    /**
     * Start a new timeline with the data of this server up to a slot, and with these members.
     *
     * @param awaitsMirrors false if the admin has waived the wait for the mirrors
     */
    record Recover(ServerList members, long keptSlot, Previewed previewed, boolean awaitsMirrors, String reason)
            implements StartStep {}

    /**
     * End the process with the exit code for unusable data.
     *
     * @param veto a reason against a quarantine that must outlast the process, or null
     */
    record Refuse(String reason, @Nullable String veto) implements StartStep {}

    /** The reasons for a quarantine. */
    enum Cause {
        INCOMPLETE("the other voters have a quorum and can replace it"),
        DIVERGED("it has diverged from a working quorum"),
        OUTRANKED("synod recover has started a new timeline"),
        UNWRITTEN("no client has written to it"),
        EMPTY_TREE("it has no znodes of clients");

        private final String because;

        Cause(String because) {
            this.because = because;
        }

        String because() {
            return because;
        }

        /** Returns true if the data only makes room for another cluster. If it cannot, the server continues with it. */
        public boolean isYield() {
            return this == UNWRITTEN || this == EMPTY_TREE;
        }
    }
}
