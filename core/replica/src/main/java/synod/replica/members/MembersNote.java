package synod.replica.members;

import java.util.List;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** Facts about changes of the members that this server has begun by itself. */
public sealed interface MembersNote extends Note {
    /** One constant for each record, so that a switch without a default covers every note. */
    enum Kind {
        FILES_AGREE,
        FILES_REFUSED,
        FILE_WAITS,
        FILE_IGNORED,
        LIST_UNREADABLE
    }

    /** Returns the constant of this record. */
    Kind kind();

    /** The configuration files of all voters list other servers, so this leader changes the members. */
    record FilesAgree(String servers) implements MembersNote {
        @Override
        public Kind kind() {
            return Kind.FILES_AGREE;
        }
    }

    /** The change to the servers in the configuration files has failed. It is tried again. */
    record FilesRefused(String servers, MemberChanges.Outcome outcome) implements MembersNote {
        @Override
        public Kind kind() {
            return Kind.FILES_REFUSED;
        }
    }

    /**
     * The edited configuration file of this server has no effect yet.
     *
     * @param others the connected voters whose files have another list
     * @param isLate true if this has lasted for longer than a rolling restart takes
     */
    record FileWaits(List<NodeId> others, boolean isLate) implements MembersNote {
        @Override
        public Kind kind() {
            return Kind.FILE_WAITS;
        }
    }

    /** Reason to ignore a configuration file. */
    enum IgnoreReason {
        /** The members have changed since its last edit. */
        OUTDATED,
        /** The members never follow files. */
        NOT_FOLLOWED,
        /** The voters that stay are no quorum, and a server that leaves cannot run with the new lines. */
        TOO_MANY_LEAVE
    }

    /** The configuration file of this server differs from the members, and has no effect on them. */
    record FileIgnored(IgnoreReason reason) implements MembersNote {
        @Override
        public Kind kind() {
            return Kind.FILE_IGNORED;
        }
    }

    /** The configuration file of a server has a list that cannot be read, or that is no valid ensemble. */
    record ListUnreadable(NodeId from, String reason) implements MembersNote {
        @Override
        public Kind kind() {
            return Kind.LIST_UNREADABLE;
        }
    }
}
