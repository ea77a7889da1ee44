package synod.it.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.Set;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import synod.testkit.Ports;

/** Key distribution center of Kerberos in this process. */
final class Kdc implements AutoCloseable {
    static final String PROPERTY = "java.security.krb5.conf";

    private static final String REALM = "@SYNOD.TEST";

    private final SimpleKdcServer server = new SimpleKdcServer();
    private final Path folder;
    private final Set<String> enrolled = new HashSet<>();

    Kdc(Path folder) throws KrbException {
        this.folder = folder;
        server.setWorkDir(folder.toFile());
        server.setKdcHost("127.0.0.1");
        server.setKdcRealm(REALM.substring(1));
        server.setAllowUdp(false);
        server.setKdcTcpPort(Ports.free());
        server.init();
        server.start();
    }

    /** Returns the value of {@link #PROPERTY}. */
    String configuration() {
        return folder.resolve("krb5.conf").toString();
    }

    /** Creates a principal or gives it new keys, and returns a JAAS file in which it has both sections. */
    Path enroll(String principal) throws KrbException, IOException {
        if (!enrolled.add(principal)) {
            server.deletePrincipal(principal + REALM);
        }
        server.createPrincipal(principal + REALM);
        Path keys = folder.resolve(principal.replace('/', '-') + ".keytab");
        Files.deleteIfExists(keys);
        server.exportPrincipal(principal + REALM, keys.toFile());
        String section = """
                { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true
                  doNotPrompt=true refreshKrb5Config=true keyTab="%s" principal="%s"; };
                """.formatted(keys, principal + REALM);
        return Files.writeString(Path.of(keys + ".conf"), "QuorumServer " + section + "QuorumLearner " + section);
    }

    /** Points the configuration to a port on which nothing listens, or to this KDC again. */
    void setReachable(boolean isReachable) throws IOException {
        Path file = Path.of(configuration());
        Path own = folder.resolve("krb5.own");
        if (isReachable) {
            Files.move(own, file, StandardCopyOption.ATOMIC_MOVE);
        } else {
            Files.copy(file, own);
            Files.writeString(
                    file, Files.readString(own).replaceAll("\\b" + server.getKdcTcpPort() + "\\b", "" + Ports.free()));
        }
    }

    @Override
    public void close() throws KrbException {
        server.stop();
    }
}
