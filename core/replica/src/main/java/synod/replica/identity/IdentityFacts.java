package synod.replica.identity;

import synod.replica.Services;

/**
 * Everything that {@link IdentityRules} may know at one moment.
 *
 * @param hasConsent true if this process was in the preview of the recovery that began a later timeline, and has had no quorum since
 * @param hearsReplacedQuorum true if this server is a voter, and a timeline that its own replaces has a working quorum
 * @param use the use of the data. It is {@code HOLDS_DATA} in doubt, and for a recovered timeline, which an admin has chosen
 * @param isOutnumbered true if the voters of the own ensemble are no quorum of the file
 * @param awaitsAnswers true at the start of an outnumbered server, until the voters in its file have answered or are overdue
 * @param hasRunAlone true at the start of a server that was an ensemble of one, and now lists other voters
 * @param isOutvoted true if a working quorum has a conflicting history, and can replace this server. The node has ended then
 */
record IdentityFacts(
        Quorum quorum,
        LaterTimeline later,
        boolean hasConsent,
        boolean hearsReplacedQuorum,
        Rival rival,
        Services.Use use,
        boolean isOutnumbered,
        boolean awaitsAnswers,
        boolean hasRunAlone,
        boolean isOutvoted) {
    /** The facts after a node was outvoted. Nothing else is known without the node. */
    static final IdentityFacts OUTVOTED = new IdentityFacts(
            Quorum.NONE,
            LaterTimeline.NONE,
            false,
            false,
            Rival.NONE,
            Services.Use.HOLDS_DATA,
            false,
            false,
            false,
            true);

    /** The quorum of the own log. */
    enum Quorum {
        NONE,
        /** The log is a new timeline whose voters do not have their votes yet. */
        FORMING,
        WORKING
    }

    /** The strongest evidence of a timeline that replaces the own one. */
    enum LaterTimeline {
        /** No such timeline has a quorum. A lone server proves nothing. */
        NONE,
        WORKING,
        /** The other voters work in it, and are enough to give this server its data and its vote again. */
        REPLACING
    }

    /** Another ensemble in the file beside which this server must not serve. {@link ForeignClusters} finds it. */
    enum Rival {
        NONE,
        /** It has just appeared, and may still yield. */
        NEW,
        LASTING,
        /** It consists of removed servers, whose addresses may have other owners, or only other members reach it. No data yields to it. */
        REMOVED
    }
}
