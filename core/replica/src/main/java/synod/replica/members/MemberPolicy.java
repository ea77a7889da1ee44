package synod.replica.members;

/** The order of membership and service. {@code docs/internals/decisions/0079-a-policy-lets-service-precede-membership.md} has the reasons. */
public enum MemberPolicy {
    /** Only members serve, and a new ensemble needs all its voters. */
    STRICT,
    /** Servers that are no members serve without a vote, and a quorum can found an ensemble. */
    ZOOKEEPER;

    /** The line of the configuration, for messages. */
    public static final String ZOOKEEPER_LINE = "synod.members.policy=zookeeper";
}
