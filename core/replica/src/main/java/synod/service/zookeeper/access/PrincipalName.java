package synod.service.zookeeper.access;

import synod.kernel.Bytes;

/**
 * Checks names of the scheme sasl. They are Kerberos principals: {@code name}, {@code name@REALM} or {@code
 * service/host@REALM}. As in ZooKeeper, a name without a realm can have any form.
 */
final class PrincipalName {
    private PrincipalName() {}

    /**
     * Returns true if an access list may contain the name. It may have one {@code @}, and then at most one slash,
     * before the {@code @}.
     */
    static boolean isValid(Bytes name) {
        int ats = 0;
        int slashes = 0;
        boolean isSlashBehind = false;
        for (int i = 0; i < name.length(); i++) {
            if (name.at(i) == '@') {
                ats++;
            } else if (name.at(i) == '/') {
                slashes++;
                isSlashBehind |= ats > 0;
            }
        }
        return ats == 0 || (ats == 1 && slashes <= 1 && !isSlashBehind);
    }
}
