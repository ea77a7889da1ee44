package synod.service.zookeeper.restore;

/** A znode that a restore or an undo leaves as it is, although it differs. */
public record KeptZnode(String path, String reason) {
    /** The reason for a parent of ephemeral znodes that the earlier state lacks. Commands compare it with the text of older servers. */
    public static final String NEWER = "it is newer, but has an ephemeral znode below it";
}
