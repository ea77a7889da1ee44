package synod.service.locks.master;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.tree.Identity;

/** The identities that a client has proved, in the form in which access lists contain them. */
record ProvedIdentities(boolean isSuper, List<Bytes> principals) {
    private static final Bytes SUPER = Identity.of("super", "").scheme();

    static ProvedIdentities of(List<Identity> proved) {
        boolean isSuper = false;
        List<Bytes> principals = new ArrayList<>();
        for (Identity identity : proved) {
            ByteWriter text = new ByteWriter(64);
            text.write(identity.scheme());
            text.writeByte(':');
            text.write(identity.id());
            principals.add(text.toBytes());
            isSuper |= identity.scheme().equals(SUPER);
        }
        return new ProvedIdentities(isSuper, principals);
    }
}
