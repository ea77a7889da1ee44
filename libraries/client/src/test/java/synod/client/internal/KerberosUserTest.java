package synod.client.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Logs in with Java's real module for Kerberos, whose messages the explanations depend on. */
@Isolated
final class KerberosUserTest {
    private final Properties before = (Properties) System.getProperties().clone();
    private final Path folder;

    KerberosUserTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void restore() {
        System.setProperties(before);
        Configuration.setConfiguration(null);
    }

    private void assertFails(String options, String... parts) throws IOException {
        // The KDC never answers.
        try (DatagramSocket kdc = new DatagramSocket(0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            String realm =
                    "[libdefaults]\ndefault_realm = R\ndns_lookup_kdc = false\nkdc_timeout = 1\nmax_retries = 1\n"
                            + "[realms]\nR = {\nkdc = 127.0.0.1:" + kdc.getLocalPort() + "\n}\n";
            String section = "Client { com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true "
                    + options.replace('\\', '/') + "; };";
            System.setProperty(
                    "java.security.krb5.conf",
                    Files.writeString(folder.resolve("krb5.conf"), realm).toString());
            System.setProperty(
                    "java.security.auth.login.config",
                    Files.writeString(folder.resolve("jaas"), section).toString());
            Configuration.setConfiguration(null);
            assertThatThrownBy(KerberosUser::logIn)
                    .isInstanceOf(LoginException.class)
                    .hasMessageContainingAll(parts)
                    .hasMessageNotContaining("CallbackHandler");
        }
    }

    /** Writes a keytab of version 2 with one key of AES-128 for bob@R. */
    private Path keytabOfBob() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(0x502);
        out.writeInt(39); // the length of the entry
        out.writeShort(1); // the parts of the name
        out.writeUTF("R");
        out.writeUTF("bob");
        out.writeInt(1); // the type of the name
        out.writeInt(0); // the time
        out.writeByte(1); // the version of the key
        out.writeShort(17); // the type of the key
        out.writeUTF("0123456789abcdef");
        return Files.write(folder.resolve("bob.keytab"), bytes.toByteArray());
    }

    private static String options(Path keytab, String principal) {
        return "useKeyTab=true keyTab=\"" + keytab + "\" principal=\"" + principal + "\"";
    }

    @Test
    void missingTicketNamesTheCacheAndKinit() throws IOException {
        assertFails(
                "useTicketCache=true ticketCache=\"" + folder.resolve("none") + "\"",
                "no valid ticket in the cache",
                "none: run kinit");
    }

    @Test
    void missingKeytabIsNamed() throws IOException {
        Path keytab = folder.resolve("none");
        assertFails(options(keytab, "bob@R"), keytab + " does not exist");
        assertFails(options(keytab, "bob@R") + " doNotPrompt=true", keytab + " does not exist");
    }

    @Test
    void principalWithoutAKeyIsNamed() throws IOException {
        assertFails(options(keytabOfBob(), "eve@R"), "bob.keytab has no key for eve@R");
    }

    @Test
    void silentKdcNamesTheConfigurationAndTheCause() throws IOException {
        assertFails(
                options(keytabOfBob(), "bob@R"),
                "no answer from the KDC of " + folder.resolve("krb5.conf") + ": SocketTimeoutException");
    }

    @Test
    void unknownRealmNamesTheConfiguration() throws IOException {
        Path keytab = keytabOfBob();
        Files.writeString(keytab, Files.readString(keytab).replace('R', 'S'));
        // Newer JDKs name the realm between these parts.
        assertFails(options(keytab, "bob@S"), "Cannot locate KDC", ", with " + folder.resolve("krb5.conf"));
    }
}
