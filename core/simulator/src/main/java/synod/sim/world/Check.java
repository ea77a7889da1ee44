package synod.sim.world;

/** The rules of a world that count their judgements. A rule that never judges proves nothing, so a campaign reports these counts. */
public enum Check {
    MAJORITY("a reply needs a majority of disks"),
    DURABLE_VOTE("promises and votes are durable before they leave"),
    ONE_VALUE("a ballot has one value in a slot"),
    SAME_STATE("servers have the same state after a slot"),
    EPHEMERAL_OWNER("an ephemeral znode has its session"),
    ZAB_MAJORITY("with ZAB, a reply needs a majority of disks"),
    ZAB_SAME_STATE("with ZAB, servers have the same state after a zxid"),
    ZAB_EPHEMERAL_OWNER("with ZAB, an ephemeral znode has its session"),
    GRACE_AFTER_ELECTION("a new leader ends no session at once"),
    EXPIRY_AFTER_SILENCE("a session expires only after its client has given up"),
    GUARANTEES("the histories of clients keep the page of guarantees"),
    LINEARIZABLE("the history of the keys is linearizable"),
    PERSISTENT_WATCH("a persistent watch reports a change before a read"),
    ONE_SHOT_WATCH("a one-shot watch fires once, and before a read"),
    ACCESS("a request gets exactly the access that the ACL grants"),
    ATOMIC_MULTI("a multi has all of its effects or none"),
    RECONFIG("replies to reconfig and reads of the members agree with the chosen members"),
    BACKUP("a backup has the acknowledged writes up to its zxid, and no others"),
    RECOVERY("a recovery keeps the writes that a remaining disk has"),
    NEW_ENSEMBLE("a seeded ensemble has the saved writes, and takes new ones"),
    ONE_HOLDER("two clients never believe that they hold one lock"),
    FRESH_CACHE("a cached file is not older than a completed write"),
    SMALLEST_VOTER("the data stays within the memory of the smallest voter"),
    REQUEST_MEMORY("requests stay within their memory, and give it back"),
    MIRRORED_STATE("each state of a mirror was a state of its source"),
    SEMI_SYNC("a semi-synchronous answer waits for the mirror"),
    SYNC_AT_MIRROR("a sync at a mirror has all answered writes"),
    HISTORY("the history shows each acknowledged write once"),
    LISTINGS("all reads of children and watches agree"),
    LARGE_DIRECTORY("a large directory lists exactly its children"),
    RESTORE("a restore brings back the saved subtree"),
    LOCK_LISTINGS("the lists of the lock service show the changes of a client"),
    RATE_LIMIT("a client keeps the rate limit of a subtree"),
    READ_ONLY("a read-only server keeps the order of a session, and takes no writes"),
    TOKENS("a server that has caught up knows each confirmed token and revocation"),
    ISSUED_ONCE("a loss of power lets no session id, sequence number or zxid be issued twice"),
    PROGRESS("a quorum makes progress after the faults"),
    PROGRESS_BESIDE_FAULTS("a quorum makes progress beside faults that stay"),
    TOLERANCE("a voter may fail if a server reports that it may");

    private final String rule;

    Check(String rule) {
        this.rule = rule;
    }

    /** Returns the rule as a sentence, which is also the name of its count in a {@link WorldResult}. */
    public String rule() {
        return rule;
    }
}
