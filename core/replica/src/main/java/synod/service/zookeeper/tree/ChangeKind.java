package synod.service.zookeeper.tree;

/** Kinds of changes, with their numbers in the running digest of the tree. */
enum ChangeKind {
    CREATE(1),
    DELETE(2),
    SET_DATA(3),
    SET_ACL(4),
    CHECK(5),
    MULTI(6),
    CLOSE_SESSION(7),
    FAILED(8),
    MULTI_FAILED(9),
    UNCHANGED(10);

    final int tag;

    ChangeKind(int tag) {
        this.tag = tag;
    }
}
