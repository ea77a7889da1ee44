package synod.service.zookeeper.session;

import synod.kernel.Bytes;

/**
 * Passwords of ZooKeeper's sessions. All its servers compute them from the id alone, with the generator of {@code
 * java.util.Random}: so a session can move between servers, but its password is not secret.
 */
public final class ZooKeeperPassword {
    private static final long SALT = 0xB341_5C00L;
    private static final long MULTIPLIER = 0x5_DEEC_E66DL;
    private static final long INCREMENT = 0xB;
    private static final long MASK = (1L << 48) - 1;

    private ZooKeeperPassword() {}

    /** Returns the password of a session. */
    public static Bytes of(long id) {
        byte[] password = new byte[Sessions.PASSWORD_SIZE];
        long seed = (id ^ SALT ^ MULTIPLIER) & MASK;
        for (int at = 0; at < password.length; at += Integer.BYTES) {
            seed = (seed * MULTIPLIER + INCREMENT) & MASK;
            int bits = (int) (seed >>> 16);
            for (int i = 0; i < Integer.BYTES; i++) {
                password[at + i] = (byte) (bits >> (Byte.SIZE * i));
            }
        }
        return Bytes.wrap(password);
    }
}
