package synod.service.zookeeper;

import java.nio.charset.StandardCharsets;
import synod.kernel.Bytes;

/** The authentication schemes of ZooKeeper that a connection can have an identity of. */
final class Schemes {
    static final Bytes IP = text("ip");
    static final Bytes DIGEST = text("digest");
    static final Bytes X509 = text("x509");
    static final Bytes SASL = text("sasl");
    static final Bytes ENSEMBLE = text("ensemble");
    static final Bytes SUPER = text("super");

    private Schemes() {}

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
