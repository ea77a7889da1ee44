package synod.server.security;

import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hosts of the server lines: those of the configuration file, and those of the current members. A certificate or a
 * Kerberos principal belongs to a server if it names one of them. Thread-safe.
 */
public final class ServerHosts {
    private final Set<String> listed;
    private volatile Set<String> all;

    /** @param listed the hosts in the configuration file */
    public ServerHosts(Collection<String> listed) {
        this.listed = normalized(listed.stream());
        this.all = this.listed;
    }

    /** Replaces the hosts of the current members. */
    public void setMembers(Collection<String> members) {
        all = normalized(Stream.concat(listed.stream(), members.stream()));
    }

    /** Returns the hosts in lower case. */
    Set<String> all() {
        return all;
    }

    private static Set<String> normalized(Stream<String> hosts) {
        return hosts.map(host -> host.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }
}
