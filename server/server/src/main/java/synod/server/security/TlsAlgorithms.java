package synod.server.security;

import io.netty.handler.ssl.CipherSuiteConverter;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import synod.client.tls.TlsConfigurationException;

/**
 * The versions of TLS and the cipher suites of a port: those of the settings that this Java can use.
 *
 * @param warnings the differences from the settings, for the log
 */
record TlsAlgorithms(List<String> protocols, List<String> cipherSuites, List<String> warnings) {
    private static final List<String> CURRENT = List.of("TLSv1.3", "TLSv1.2");

    /** The names of Java's contexts that select no version. */
    private static final List<String> ANY_VERSION = List.of("TLS", "SSL", "Default");

    /** @throws TlsConfigurationException if no version or no cipher suite remains */
    static TlsAlgorithms of(TlsSettings settings) throws NoSuchAlgorithmException {
        SSLContext java = SSLContext.getDefault();
        List<String> warnings = new ArrayList<>();
        return new TlsAlgorithms(protocols(settings, java, warnings), cipherSuites(settings, java, warnings), warnings);
    }

    private static List<String> protocols(TlsSettings settings, SSLContext java, List<String> warnings) {
        String key = settings.prefix() + "protocol or " + settings.prefix() + "enabledProtocols";
        List<String> asked = settings.protocols().stream()
                .flatMap(name -> find(name, ANY_VERSION) == null ? List.of(name).stream() : CURRENT.stream())
                .toList();
        List<String> known =
                known(key, asked, List.of(java.getSupportedSSLParameters().getProtocols()), warnings);
        List<String> enabled = List.of(java.getDefaultSSLParameters().getProtocols());
        if (known.stream().anyMatch(name -> CURRENT.contains(name) || enabled.contains(name))) {
            return known;
        }
        // Every handshake would fail, and newer versions protect at least as well.
        warnings.add(
                key + ": this Java has disabled " + String.join(", ", known) + "; using " + String.join(", ", CURRENT));
        return CURRENT;
    }

    private static List<String> cipherSuites(TlsSettings settings, SSLContext java, List<String> warnings) {
        if (settings.cipherSuites().isEmpty()) {
            // As in ZooKeeper, a stolen key must not decrypt recorded connections. The names of TLS 1.3 have no WITH.
            return Arrays.stream(java.getDefaultSSLParameters().getCipherSuites())
                    .filter(name ->
                            name.startsWith("TLS_ECDHE_") || !(name.contains("_WITH_") || name.endsWith("SCSV")))
                    .toList();
        }
        return known(
                settings.prefix() + "ciphersuites",
                settings.cipherSuites().stream().map(TlsAlgorithms::javaName).toList(),
                List.of(java.getSupportedSSLParameters().getCipherSuites()),
                warnings);
    }

    /** Translates a name of OpenSSL, which ZooKeeper accepts with {@code sslProvider=OPENSSL}. */
    private static String javaName(String suite) {
        String translated = suite.contains("-") ? CipherSuiteConverter.toJava(suite, "TLS") : null;
        return translated == null ? suite : translated;
    }

    /** Leaves out the names that Java does not know. A shorter list allows nothing that the operator has not allowed. */
    private static List<String> known(String key, List<String> asked, List<String> supported, List<String> warnings) {
        List<String> known = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (String name : asked) {
            String found = find(name, supported);
            if (found == null) {
                unknown.add(name);
            } else if (!known.contains(found)) {
                known.add(found);
            }
        }
        String problem = key + ": this Java does not support " + String.join(", ", unknown)
                + ", or has disabled it in jdk.tls.disabledAlgorithms";
        if (known.isEmpty()) {
            throw new TlsConfigurationException(problem + "; it supports " + String.join(", ", supported));
        }
        if (!unknown.isEmpty()) {
            warnings.add(problem + "; using " + String.join(", ", known));
        }
        return known;
    }

    private static @Nullable String find(String name, List<String> names) {
        return names.stream().filter(name::equalsIgnoreCase).findFirst().orElse(null);
    }
}
