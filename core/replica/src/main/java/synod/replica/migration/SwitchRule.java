package synod.replica.migration;

import synod.kernel.Rule;

/** Rules of a migration between Apache ZooKeeper and Synod. {@code testing/integration/conformance/zookeeper-quorum.md} lists their tests. */
public enum SwitchRule implements Rule {
    REPLACEMENT_KEEPS_HISTORY(
            "SW1", "A server that replaces a voter starts with its snapshot, its whole log and both epochs."),
    OLD_FOLDER_IS_BLOCKED("SW2", "Apache ZooKeeper cannot start on a folder that Synod has taken over."),
    ONE_AT_A_TIME("SW3", "Servers are replaced one at a time: observers first, the leader last."),
    SESSIONS_OF_ZOOKEEPER("SW4", "With ZAB, all sessions have the passwords of Apache ZooKeeper."),
    ALL_MEMBERS_READY("SW5", "A leader proposes a switch only while every member is in sync and can switch."),
    SWITCH_IS_LAST("SW6", "The switch is the last transaction of ZAB, and only the disks that it names receive it."),
    ONLY_COMMITTED("SW7", "A server leaves its protocol only after the switch is committed."),
    ONE_DURABLE_STEP("SW8", "A server changes its protocol in one durable step, and never uses the old one again."),
    QUORUM_IS_ENOUGH("SW9", "A quorum of the members in the switch is enough to start the next protocol."),
    LATE_SERVERS("SW10", "A late server learns of the switch, and votes at once only if the switch names its disk."),
    EMPTY_DISK_WAITS("SW11", "An empty disk does not help to form a quorum of ZAB, unless all disks are empty."),
    ZXIDS_GROW("SW12", "The zxids of the next protocol are above all earlier ones."),
    CLIENTS_RECONNECT_ONCE(
            "SW13", "A server answers pings and reads until the next protocol serves, and no session ends."),
    LOG_ENDS("SW14", "Entries after a switch to ZAB have no effect, and a folder from before it counts as empty."),
    NOTHING_IS_DROPPED("SW15", "A switch to ZAB drops the state of the lock service only if the operator asks for it."),
    PORTABLE_SESSIONS(
            "SW16",
            "A switch to ZAB waits until the client of each session has shown the password of Apache ZooKeeper."),
    EXPORT_KEEPS_HISTORY(
            "SW17",
            "A server of Apache ZooKeeper that replaces a voter gets its snapshot, its whole log and both epochs.");

    private final String id;
    private final String sentence;

    SwitchRule(String id, String sentence) {
        this.id = id;
        this.sentence = sentence;
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public String sentence() {
        return sentence;
    }
}
