package synod.client.tls;

import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats of files with keys and certificates. */
public enum StoreType {
    /** Java KeyStore, Java's old format. */
    JKS,
    /** Text with certificates and a key in PKCS #8. */
    PEM,
    /** PKCS #12, the standard format for key stores. */
    PKCS12;

    /** Returns the type that the file name extension selects, as in ZooKeeper, or null if the extension is unknown. */
    public static @Nullable StoreType ofFileName(Path file) {
        String name = file.toString().toLowerCase(Locale.ROOT);
        if (name.endsWith(".jks")) {
            return JKS;
        }
        if (name.endsWith(".pem")) {
            return PEM;
        }
        return name.endsWith(".p12") || name.endsWith(".pfx") ? PKCS12 : null;
    }
}
