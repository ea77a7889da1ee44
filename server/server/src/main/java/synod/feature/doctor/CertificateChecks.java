package synod.feature.doctor;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.client.tls.StoreFile;
import synod.client.tls.TlsConfigurationException;
import synod.replica.members.list.ServerLine;
import synod.server.security.ClientCertificate;
import synod.server.security.OwnKeys;
import synod.server.security.TlsSettings;

/** Checks of the key stores and trust stores. */
record CertificateChecks(ServerSetup setup, CheckedMachine machine, List<DoctorFinding> findings) {
    private static final Duration NOTICE = Duration.ofDays(30);
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;
    private static final String ANY_USAGE = "2.5.29.37.0";

    /** The side of a connection that shows a certificate. Each has its own key store, and its own trust store at the other side. */
    enum Role {
        ACCEPTING("chain", "trusted", "serverAuth", "1.3.6.1.5.5.7.3.1"),
        DIALLING("dialling_chain", "dialling_trusted", "clientAuth", "1.3.6.1.5.5.7.3.2");

        final String chainFact;
        final String trustedFact;

        /** The extended key usage that this side needs, and its object identifier. */
        final String usage;

        final String usageId;

        Role(String chainFact, String trustedFact, String usage, String usageId) {
            this.usage = usage;
            this.usageId = usageId;
            this.chainFact = chainFact;
            this.trustedFact = trustedFact;
        }
    }

    /** Returns the certificates between servers, in Base64: {@code chain} and {@code trusted}, for each {@link Role}. */
    Map<String, Object> run() {
        Map<String, Object> facts = new TreeMap<>();
        check(setup.clientTls(), null, facts);
        boolean isBetweenServers = setup.text("sslQuorum").equals("true")
                || setup.text("portUnification").equals("true");
        check(setup.serverTls(), isBetweenServers ? setup.own() : null, facts);
        return facts;
    }

    /** @param own the line of this server if the other servers see the certificate; otherwise null */
    private void check(@Nullable TlsSettings settings, @Nullable ServerLine own, Map<String, Object> facts) {
        if (settings == null) {
            return;
        }
        List<DoctorFinding> found = new ArrayList<>();
        for (Role role : Role.values()) {
            new CertificateChecks(setup, machine, found).check(settings, role, own, facts);
        }
        // Usually both roles have the same stores.
        found.stream().distinct().forEach(findings::add);
    }

    private void check(TlsSettings settings, Role role, @Nullable ServerLine own, Map<String, Object> facts) {
        StoreFile keys = role == Role.ACCEPTING ? settings.keyStore() : settings.diallingKeyStore();
        StoreFile trust = role == Role.ACCEPTING ? settings.trustStore() : settings.acceptingTrustStore();
        try {
            StoreFile.Opened opened = keys.openKeys();
            List<X509Certificate> trusted = trust == null ? List.of() : certificates(trust.openTrust());
            for (String alias : Collections.list(opened.store().aliases())) {
                if (opened.store().isKeyEntry(alias)
                        && opened.store().getKey(alias, opened.secret()) instanceof PrivateKey key) {
                    List<X509Certificate> chain = new ArrayList<>();
                    for (Certificate certificate : opened.store().getCertificateChain(alias)) {
                        chain.add((X509Certificate) certificate);
                    }
                    checkChain(keys, key, chain);
                    if (role == Role.ACCEPTING || showsCertificateWhenDialling(settings, own)) {
                        checkUsage(keys, role, chain.get(0));
                    }
                    if (own != null && trust != null) {
                        if (role == Role.ACCEPTING) {
                            checkHost(settings, own, chain);
                        }
                        if (!isTrusted(chain, trusted)) {
                            findings.add(notTrusted(trust.setting(), "this server", chain));
                        }
                        facts.put(role.chainFact, encoded(chain));
                        facts.put(role.trustedFact, encoded(trusted));
                    }
                }
            }
        } catch (TlsConfigurationException e) {
            findings.add(
                    FindingKind.UNUSABLE_STORE.of(ConfigurationChecks.sentence(String.valueOf(e.getMessage())), ""));
        } catch (GeneralSecurityException e) {
            findings.add(FindingKind.UNUSABLE_STORE.of(
                    keys.label() + " cannot be used: " + e.getMessage() + ".",
                    "Check that the key has the same password as the store."));
        }
    }

    private void checkChain(StoreFile keys, PrivateKey key, List<X509Certificate> chain)
            throws GeneralSecurityException {
        if (!OwnKeys.belongsTo(key, chain.get(0))) {
            findings.add(FindingKind.KEY_MISMATCH.of(
                    "The key in " + keys.location() + " does not belong to its certificate.",
                    "Make a store from the key and the certificate that was issued for it.",
                    newStore(keys)));
        }
        Instant now = Instant.ofEpochMilli(machine.wallMillis());
        for (X509Certificate certificate : chain) {
            String name = "The certificate " + certificate.getSubjectX500Principal() + " in " + keys.location();
            Instant start = certificate.getNotBefore().toInstant();
            Instant end = certificate.getNotAfter().toInstant();
            if (end.isBefore(now) || start.isAfter(now)) {
                findings.add(FindingKind.CERTIFICATE_NOT_VALID.of(
                        name + " is valid only from " + start + " to " + end + ".",
                        "Check the clock, and get a new certificate.",
                        newStore(keys)));
            } else if (end.isBefore(now.plus(NOTICE))) {
                findings.add(FindingKind.CERTIFICATE_ENDS_SOON.of(
                        name + " expires on " + LocalDate.ofInstant(end, ZoneOffset.UTC) + ".",
                        "Get a new certificate.",
                        newStore(keys)));
            }
        }
    }

    /** A member also dials the admin ports of the others, to relay requests. */
    private boolean showsCertificateWhenDialling(TlsSettings settings, @Nullable ServerLine own) {
        boolean relays = settings.equals(setup.serverTls())
                && setup.own() != null
                && setup.text("admin.needClientAuth").equals("true");
        return relays || (own != null && settings.clientCertificate() != ClientCertificate.NONE);
    }

    /** A certificate without these extensions may be used for anything. */
    private void checkUsage(StoreFile keys, Role role, X509Certificate certificate) throws GeneralSecurityException {
        List<String> extended = certificate.getExtendedKeyUsage();
        boolean[] basic = certificate.getKeyUsage();
        String name = "The certificate in " + keys.location();
        if (extended != null && !extended.contains(role.usageId) && !extended.contains(ANY_USAGE)) {
            findings.add(FindingKind.WRONG_KEY_USAGE.of(
                    name + " lacks the extended key usage " + role.usage + ", which this server needs to "
                            + (role == Role.ACCEPTING ? "accept connections." : "connect to the other servers."),
                    "Get a certificate with extendedKeyUsage=serverAuth,clientAuth.",
                    newStore(keys)));
        }
        if (basic != null && !basic[0]) {
            findings.add(FindingKind.WRONG_KEY_USAGE.of(
                    name + " lacks the key usage digitalSignature.",
                    "Get a certificate with keyUsage=digitalSignature.",
                    newStore(keys)));
        }
    }

    private void checkHost(TlsSettings settings, ServerLine own, List<X509Certificate> chain)
            throws GeneralSecurityException {
        String host = own.peerAddress().host();
        if (settings.checksHosts() && !host.equals("0.0.0.0") && !names(chain.get(0), host)) {
            findings.add(FindingKind.HOST_NOT_IN_CERTIFICATE.of(
                    "The certificate in " + settings.keyStore().location() + " does not name " + host + ".",
                    "Get a certificate with subjectAltName=" + (isAddress(host) ? "IP:" : "DNS:") + host + ".",
                    newStore(settings.keyStore())));
        }
    }

    static DoctorFinding notTrusted(String setting, String owner, List<X509Certificate> chain) {
        return FindingKind.CERTIFICATE_NOT_TRUSTED.of(
                setting.replace(".location", "") + " lacks "
                        + chain.get(chain.size() - 1).getIssuerX500Principal()
                        + ", which has issued the certificate of " + owner + ".",
                "Use a trust store with this issuer on all servers.",
                Fix.set(setting, "/PATH/OF/NEW-TRUST-STORE"));
    }

    private static Fix newStore(StoreFile keys) {
        return Fix.set(keys.setting(), "/PATH/OF/NEW-KEY-STORE");
    }

    private static boolean isAddress(String host) {
        return host.matches("[0-9.]+|.*:.*");
    }

    /** Follows RFC 2818, as the handshake does: the common name counts only if there are no DNS names. */
    private boolean names(X509Certificate certificate, String host) throws GeneralSecurityException {
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        List<String> names = new ArrayList<>();
        for (List<?> name : alternatives == null ? List.<List<?>>of() : alternatives) {
            if (name.get(0).equals(isAddress(host) ? IP_ADDRESS : DNS_NAME)) {
                names.add(String.valueOf(name.get(1)));
            }
        }
        if (isAddress(host)) {
            return names.stream().anyMatch(name -> machine.addresses(name).equals(machine.addresses(host)));
        }
        if (names.isEmpty()) {
            names.add(certificate.getSubjectX500Principal().getName().replaceFirst("^(?:.*?,)??CN=([^,]*).*", "$1"));
        }
        return names.stream()
                .anyMatch(
                        name -> name.equalsIgnoreCase(host) || name.equalsIgnoreCase(host.replaceFirst("^[^.]+", "*")));
    }

    /** Returns true if a certificate of the chain is trusted, or is signed by a trusted one. */
    static boolean isTrusted(List<X509Certificate> chain, List<X509Certificate> trusted) {
        return chain.stream()
                .anyMatch(own -> trusted.stream().anyMatch(other -> own.equals(other) || isSignedBy(own, other)));
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static List<X509Certificate> certificates(KeyStore store) throws GeneralSecurityException {
        List<X509Certificate> all = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate certificate) {
                all.add(certificate);
            }
        }
        return all;
    }

    private static List<String> encoded(List<X509Certificate> certificates) throws GeneralSecurityException {
        List<String> texts = new ArrayList<>();
        for (X509Certificate certificate : certificates) {
            texts.add(Base64.getEncoder().encodeToString(certificate.getEncoded()));
        }
        return texts;
    }

    /** Reads the certificates that {@link #run} has returned. */
    static List<X509Certificate> decoded(List<String> texts) throws GeneralSecurityException {
        List<X509Certificate> all = new ArrayList<>();
        for (String text : texts) {
            all.add((X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(
                            new ByteArrayInputStream(Base64.getMimeDecoder().decode(text))));
        }
        return all;
    }
}
