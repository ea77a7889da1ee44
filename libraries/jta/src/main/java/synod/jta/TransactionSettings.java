package synod.jta;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import synod.client.Auth;
import synod.client.Servers;
import synod.client.Transport;
import synod.registry.RegistryLimits;

/**
 * The settings of a transaction manager.
 *
 * @param realm the name of the group of managers that recover each other. They must use the same names for the same resources
 * @param instance the name of this manager. A new manager with the same name takes over at once, without waiting for the end of
 *     the session. Default: a random name
 * @param sessionTimeout the silence after which other managers take over. Default: 10 s
 * @param timeout the time after which a transaction rolls back. Default: 60 s
 * @param decisionWait the time for which {@code commit} waits for a silent ensemble, or for a connection. Default: 30 s
 * @param recoveryInterval the time between two scans of the resources while nothing is in doubt. Default: 10 s
 * @param maxActive the maximum number of running transactions, from 1 to 5,000. Default: 1,000
 * @param parallelCalls the maximum number of threads that call resources for other threads; 0 for none. Default: 64
 * @param fingerprints texts that identify resources in place of their URLs, by the name of the resource. All managers of a deployment need
 *     the same text, and other deployments a different one. Default: none
 */
public record TransactionSettings(
        Servers servers,
        Transport transport,
        List<Auth> auths,
        String realm,
        String instance,
        Duration sessionTimeout,
        Duration timeout,
        Duration decisionWait,
        Duration recoveryInterval,
        int maxActive,
        int parallelCalls,
        Map<String, String> fingerprints) {
    /** Checks the values. */
    public TransactionSettings {
        servers.requireNoChroot("a transaction manager");
        auths = List.copyOf(auths);
        fingerprints = Map.copyOf(fingerprints);
        fingerprints.forEach((resource, text) -> {
            RegistryLimits.checkName("a resource", resource);
            // A variable that is not set would give all deployments the same fingerprint.
            if (text.isBlank()) {
                throw new IllegalArgumentException("the fingerprint of " + resource + " is empty");
            }
        });
        RegistryLimits.checkName("a realm", realm);
        RegistryLimits.checkName("an instance", instance);
        for (Duration time : List.of(sessionTimeout, timeout, decisionWait, recoveryInterval)) {
            if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(20)) > 0) {
                throw new IllegalArgumentException("a time must be from 1 ms to 20 days, but is " + time);
            }
        }
        // The other half is for entries whose reports are on their way.
        int limit = RegistryLimits.USUAL.entriesPerEpoch() / 2;
        if (maxActive < 1 || maxActive > limit || parallelCalls < 0) {
            throw new IllegalArgumentException("maxActive must be from 1 to " + limit
                    + " and parallelCalls at least 0, but they are " + maxActive + " and " + parallelCalls);
        }
    }

    /**
     * Starts settings with the defaults.
     *
     * @param servers the client ports of the ensemble, for example {@code a:2181,b:2181,c:2181}
     */
    public static Builder builder(String servers, String realm) {
        return new Builder(Servers.parse(servers), realm);
    }

    /** Collects settings. Each method sets the component of {@link TransactionSettings} with its name. */
    public static final class Builder {
        private final Servers servers;
        private final String realm;
        private final List<Auth> auths = new ArrayList<>();
        private final Map<String, String> fingerprints = new HashMap<>();
        private Transport transport = Transport.PLAIN;
        private String instance = UUID.randomUUID().toString();
        private Duration sessionTimeout = Duration.ofSeconds(10);
        private Duration timeout = Duration.ofSeconds(60);
        private Duration decisionWait = Duration.ofSeconds(30);
        private Duration recoveryInterval = Duration.ofSeconds(10);
        private int maxActive = 1_000;
        private int parallelCalls = 64;

        private Builder(Servers servers, String realm) {
            this.servers = servers;
            this.realm = realm;
        }

        /** Adds credentials. The first manager of a realm protects the realm with them. */
        public Builder auth(Auth value) {
            auths.add(value);
            return this;
        }

        /** Identifies a resource by a text, such as {@code orders-production}, in place of its URL. */
        public Builder fingerprint(String resource, String text) {
            fingerprints.put(resource, text);
            return this;
        }

        public Builder transport(Transport value) {
            transport = value;
            return this;
        }

        public Builder instance(String value) {
            instance = value;
            return this;
        }

        public Builder sessionTimeout(Duration value) {
            sessionTimeout = value;
            return this;
        }

        public Builder timeout(Duration value) {
            timeout = value;
            return this;
        }

        public Builder decisionWait(Duration value) {
            decisionWait = value;
            return this;
        }

        public Builder recoveryInterval(Duration value) {
            recoveryInterval = value;
            return this;
        }

        public Builder maxActive(int value) {
            maxActive = value;
            return this;
        }

        public Builder parallelCalls(int value) {
            parallelCalls = value;
            return this;
        }

        /** Returns the settings. Throws {@link IllegalArgumentException} for an invalid value. */
        public TransactionSettings build() {
            return new TransactionSettings(
                    servers,
                    transport,
                    auths,
                    realm,
                    instance,
                    sessionTimeout,
                    timeout,
                    decisionWait,
                    recoveryInterval,
                    maxActive,
                    parallelCalls,
                    fingerprints);
        }
    }
}
