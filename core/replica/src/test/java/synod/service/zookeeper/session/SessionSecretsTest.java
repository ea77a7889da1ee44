package synod.service.zookeeper.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;

final class SessionSecretsTest {
    private final byte[] key = key();
    private final SessionSecrets secrets = new SessionSecrets(Bytes.wrap(key));
    private final Sessions sessions = new Sessions(Bytes.EMPTY);

    private static byte[] key() {
        byte[] key = new byte[SessionSecrets.KEY_SIZE];
        new SplittableRandom(1).nextBytes(key);
        return key;
    }

    private long create(Bytes password) {
        return sessions.create(1_000, 1, 1, secrets.range(), PasswordHash.of(password));
    }

    @Test
    void passwordsAreTheHmacOfTheJdk() throws Exception {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        for (long count = 1; count < 5; count++) {
            byte[] expected =
                    mac.doFinal(ByteBuffer.allocate(12).putInt(1).putLong(count).array());
            assertThat(secrets.nextPassword().toArray()).isEqualTo(Arrays.copyOf(expected, 16));
        }
    }

    @Test
    void noPasswordThatFollowsFromTheIdOpensASessionWithAHash() {
        Bytes password = secrets.nextPassword();
        long id = create(password);

        assertThat(sessions.isPassword(id, password)).isTrue();
        assertThat(sessions.isPassword(id, sessions.password(id))).isFalse();
        assertThat(sessions.isPassword(id, ZooKeeperPassword.of(id))).isFalse();
        assertThat(sessions.wasPassword(id, PasswordHash.of(ZooKeeperPassword.of(id))))
                .isFalse();
    }

    @Test
    void aSessionDoesNotInheritTheHashOfItsSlot() {
        Bytes password = secrets.nextPassword();
        sessions.close(create(password), 2);

        assertThat(sessions.hash(sessions.create(1_000, 2, 3))).isEqualTo(PasswordHash.NONE);
    }

    @Test
    void theCountInAnIdWrapsAround() {
        sessions.skipIds((1L << 32) - 2);
        long before = create(secrets.nextPassword());
        long after = create(secrets.nextPassword());

        assertThat(after >>> 32).isEqualTo(before >>> 32);
        assertThat(sessions.wasGiven(before)).isTrue();
        assertThat(sessions.wasGiven(after)).isTrue();
        assertThat(sessions.wasGiven(after + 1)).isFalse();
    }

    @Test
    void snapshotsAndMirrorsKeepBothKindsOfPasswords() throws Exception {
        long old = sessions.create(1_000, 1, 1);
        List<Bytes> passwords = new ArrayList<>();
        List<Long> ids = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            passwords.add(secrets.nextPassword());
            ids.add(create(passwords.get(i)));
        }
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        sessions.snapshot().write(Integer.MAX_VALUE, block -> snapshot.writeBytes(block.toArray()));
        SessionsLoader loader = new SessionsLoader(Bytes.EMPTY);
        loader.accept(Bytes.wrap(snapshot.toByteArray()));
        ByteWriter rows = new ByteWriter(64);
        sessions.rows().write(rows);
        Sessions mirror = new Sessions(Bytes.EMPTY);
        mirror.copy(SessionRows.read(new ByteReader(rows.toBytes())), ended -> {});

        for (Sessions copy : List.of(loader.finish(), mirror)) {
            assertThat(copy.ids()).isEqualTo(sessions.ids());
            assertThat(copy.isPassword(old, sessions.password(old))).isTrue();
            for (int i = 0; i < ids.size(); i++) {
                assertThat(copy.isPassword(ids.get(i), passwords.get(i))).isTrue();
            }
        }
    }

    /** A mirror with feature level 1 can have servers of both releases. */
    @Test
    void anOlderReleaseReadsRowsAsIfTheyHadNoHashes() throws Exception {
        long id = create(secrets.nextPassword());
        for (SessionRows rows : List.of(sessions.rows(), sessions.rows(id))) {
            ByteWriter out = new ByteWriter(64);
            rows.write(out);
            ByteReader in = new ByteReader(out.toBytes());
            in.skip(1);
            SessionRows asOlder = new SessionRows(
                    in.readBoolean(),
                    in.readLong(),
                    in.readSized(),
                    in.readList(from -> new SessionRows.Item(from.readLong(), from.readInt(), from.readBoolean())));
            in.end();
            Sessions older = new Sessions(Bytes.EMPTY);
            older.copy(asOlder, ended -> {});
            Sessions newer = new Sessions(Bytes.EMPTY);
            newer.copy(rows.withoutHashes(), ended -> {});

            assertThat(older.ids()).containsExactly(id);
            assertThat(newer.digest()).isEqualTo(older.digest());
        }
    }
}
