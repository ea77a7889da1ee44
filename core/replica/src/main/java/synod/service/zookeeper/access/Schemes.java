package synod.service.zookeeper.access;

import java.nio.charset.StandardCharsets;
import synod.kernel.Bytes;

/** The authentication schemes of ZooKeeper that a connection can have an identity of. */
public final class Schemes {
    public static final Bytes IP = text("ip");
    public static final Bytes DIGEST = text("digest");
    public static final Bytes X509 = text("x509");
    public static final Bytes SASL = text("sasl");
    public static final Bytes ENSEMBLE = text("ensemble");
    public static final Bytes SUPER = text("super");

    /** Marks the writes of a restore or an undo. No client can prove it. */
    public static final Bytes RESTORE = text("restore");

    private Schemes() {}

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
