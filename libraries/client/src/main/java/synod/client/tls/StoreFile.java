package synod.client.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import synod.client.internal.text.TypedText;
import synod.client.internal.text.UnreadableTextException;

/**
 * File with a key store or a trust store.
 *
 * @param setting configuration key or option that selects the file, for example {@code ssl.keyStore.location}
 * @param typeSetting configuration key that selects the type, for messages
 * @param location path of the file
 * @param typeName format of the file: {@code PEM}, or a type of {@link KeyStore}
 * @param password password of the store
 */
public record StoreFile(String setting, String typeSetting, Path location, String typeName, Password password) {
    private static final int MAX_PEM_BYTES = 16 << 20;

    /** Creates a store of a type that every Java can open. */
    public StoreFile(String setting, String typeSetting, Path location, StoreType type, Password password) {
        this(setting, typeSetting, location, type.name(), password);
    }

    /** Returns the format of the file. */
    public StoreType type() {
        return StoreType.ofName(typeName);
    }

    /** Reads the file. If the password in a file ends with blanks, only the store can tell if they belong to it. */
    private Opened open(boolean isForKeys) {
        char[] secret = password.read();
        try {
            return new Opened(load(secret, isForKeys), secret);
        } catch (TlsConfigurationException e) {
            char[] whole = password.readWithBlanks();
            if (whole.length <= secret.length) {
                throw e;
            }
            return new Opened(load(whole, isForKeys), whole);
        }
    }

    /**
     * Reads the file with one password.
     *
     * @param secret password of the store
     * @throws TlsConfigurationException if the file cannot be read or opened
     */
    private KeyStore load(char[] secret, boolean isForKeys) {
        byte[] content;
        try {
            content = type() == StoreType.PEM ? TypedText.bytes(location, MAX_PEM_BYTES) : Files.readAllBytes(location);
        } catch (UnreadableTextException e) {
            throw new TlsConfigurationException(setting + ": " + e.getMessage() + "; or correct " + typeSetting);
        } catch (IOException e) {
            throw new TlsConfigurationException(label() + " cannot be read ("
                    + e.getClass().getSimpleName() + "); correct the path or the permissions");
        }
        try {
            if (type() == StoreType.PEM) {
                return ofPem(new String(content, StandardCharsets.US_ASCII), secret, isForKeys);
            }
            KeyStore store = KeyStore.getInstance(typeName);
            // A store in a device, such as one of the type PKCS11, refuses any content.
            boolean isDevice = content.length == 0 && type() == StoreType.OTHER;
            // Without a password, Java reads the certificates of a trust store but does not check their integrity.
            store.load(
                    isDevice ? null : new ByteArrayInputStream(content),
                    secret.length == 0 && !isForKeys ? null : secret);
            return store;
        } catch (IOException | GeneralSecurityException e) {
            throw cannotOpen(e);
        }
    }

    private KeyStore ofPem(String text, char[] secret, boolean isForKeys) throws IOException, GeneralSecurityException {
        List<X509Certificate> certificates = Pem.certificates(text);
        // Unlike PKCS12, this type accepts the certificates of the issuers in any order, as ZooKeeper does.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        if (isForKeys) {
            PrivateKey found = Pem.privateKey(text, secret);
            if (certificates.isEmpty()) {
                throw new TlsConfigurationException(
                        label() + " contains a key but no certificate; add the certificate, and the certificates of"
                                + " its issuers, to the same file");
            }
            store.setKeyEntry("key", found, secret, certificates.toArray(new X509Certificate[0]));
        } else {
            for (int i = 0; i < certificates.size(); i++) {
                store.setCertificateEntry("trusted-" + i, certificates.get(i));
            }
        }
        return store;
    }

    /** Returns the exception for a store that cannot be opened. Distinguishes a wrong password from other errors. */
    private TlsConfigurationException cannotOpen(Exception failure) {
        Throwable cause = failure;
        while (cause != null) {
            if (cause instanceof UnrecoverableKeyException || cause instanceof Pem.WrongPasswordException) {
                return new TlsConfigurationException(
                        password.key() + " does not open " + location + "; correct the password or the file");
            }
            cause = cause.getCause();
        }
        // Other providers report a wrong password like a damaged file.
        String suspects = type() == StoreType.OTHER ? password.key() + " or " + typeSetting : typeSetting;
        return new TlsConfigurationException(label() + " is not a readable " + typeName + " store ("
                + failure.getMessage() + "); correct " + suspects + ", or create the file again");
    }

    /**
     * Opens a store with a private key.
     *
     * @throws TlsConfigurationException if the store cannot be opened, or contains no key
     */
    public Opened openKeys() {
        Opened opened = open(true);
        KeyStore store = opened.store();
        try {
            for (String alias : Collections.list(store.aliases())) {
                if (store.isKeyEntry(alias)) {
                    return opened;
                }
            }
        } catch (KeyStoreException e) {
            throw cannotOpen(e);
        }
        throw new TlsConfigurationException(label() + " contains no private key; use a store with your own key");
    }

    /**
     * Opens a store with trusted certificates.
     *
     * @throws TlsConfigurationException if the store cannot be opened, or contains no certificate
     */
    public KeyStore openTrust() {
        KeyStore store = open(false).store();
        try {
            for (String alias : Collections.list(store.aliases())) {
                if (store.isCertificateEntry(alias)) {
                    return store;
                }
            }
        } catch (KeyStoreException e) {
            throw cannotOpen(e);
        }
        throw new TlsConfigurationException(label() + " contains no certificate to trust, or " + password.key()
                + " is missing; add the certificate of the certificate authority");
    }

    /** Returns the setting and the file, for messages. */
    public String label() {
        return setting + ": the file " + location;
    }

    /** Open key store with the password of its key. */
    @SuppressWarnings("ArrayRecordComponent") // The record is never compared.
    public record Opened(KeyStore store, char[] secret) {}
}
