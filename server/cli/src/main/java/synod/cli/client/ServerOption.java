package synod.cli.client;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.client.Servers;

/** The options of all commands that connect: {@code --server} names the ensemble, and {@code --reply-timeout} limits each wait for it. */
public final class ServerOption {
    /** The label of {@code --server} in the help. */
    public static final String LABEL = "HOST:PORT[,...][/CHROOT]";

    private static final String DEFAULT = "127.0.0.1:2181";

    @Option(
            names = "--server",
            paramLabel = LABEL,
            description = "Connect string of the ensemble. Default: SYNOD_SERVER, or " + DEFAULT + ".")
    private @Nullable String given;

    @Option(
            names = "--reply-timeout",
            paramLabel = Durations.LABEL,
            converter = Durations.Seconds.class,
            description = "Maximum wait for a connection or a reply. Default: SYNOD_REPLY_TIMEOUT, or 3s to 30s"
                    + " depending on the request." + Durations.BARE_SECONDS)
    private @Nullable Double replySeconds;

    /** @param given the value of {@code --server}; null if the command line has none */
    public static ServerOption of(@Nullable String given) {
        ServerOption option = new ServerOption();
        option.given = given;
        return option;
    }

    /** Returns {@code --reply-timeout} in milliseconds; null if the command line has none. */
    public @Nullable Integer givenReplyMillis() {
        Double seconds = replySeconds;
        if (seconds != null && !(seconds > 0)) {
            throw new UsageException("--reply-timeout must be positive");
        }
        return seconds == null ? null : (int) Math.max(1, Math.min(Integer.MAX_VALUE, Math.rint(seconds * 1_000)));
    }

    /** Returns the maximum wait for a reply, from the option, the environment, or else the argument. */
    public int replyMillis(int defaultMillis) {
        Integer millis = replySeconds == null ? OptionDefaults.millis("SYNOD_REPLY_TIMEOUT") : givenReplyMillis();
        return millis == null ? defaultMillis : millis;
    }

    /** Returns the admin ports of {@code SYNOD_ADMIN}. They belong to {@code SYNOD_SERVER}, so {@code --server} overrides them too. */
    public List<String> defaultAdminPorts() {
        String ports = given == null ? OptionDefaults.text("SYNOD_ADMIN") : null;
        return ports == null ? List.of() : List.of(ports.strip().split("\\s*,\\s*", -1));
    }

    /** Returns the chroot of the connect string; empty for none. */
    public String chroot() {
        String named = named();
        int slash = named == null ? -1 : named.indexOf('/');
        return named == null || slash < 0 ? "" : named.substring(slash).strip().replaceFirst("^/$", "");
    }

    /**
     * Returns the message for something that cannot be confined to a chroot; null if there is no chroot.
     *
     * @param subject the start of the message
     */
    public @Nullable String chrootRefusal(String subject) {
        String named = named();
        return named == null || chroot().isEmpty()
                ? null
                : subject + " concerns the whole ensemble, not only the chroot " + chroot()
                        + ". If you mean that, use --server " + named.substring(0, named.indexOf('/'));
    }

    /** Returns true if the command line has the option. */
    public boolean isGiven() {
        return given != null;
    }

    /** Returns true if the option or the environment names servers. */
    public boolean isNamed() {
        return named() != null;
    }

    private @Nullable String named() {
        return given == null ? OptionDefaults.text("SYNOD_SERVER") : given;
    }

    /**
     * Returns the servers. If the default port belongs to {@code synod ensemble}, the default is all servers of that ensemble.
     *
     * @throws UsageException if an address is invalid
     */
    public Servers servers() {
        String named = named();
        if (named != null) {
            return ConnectionOptions.parse(named);
        }
        Servers first = Servers.parse(DEFAULT);
        return LocalEnsemble.withServers(first)
                .map(ensemble -> Servers.parse(String.join(",", ensemble.servers())))
                .orElse(first);
    }

    /** Returns the running {@code synod ensemble} to which the servers belong. */
    public Optional<LocalEnsemble> localEnsemble() {
        return LocalEnsemble.withServers(servers());
    }

    /** Returns the given options as the end of a command line. */
    public String text() {
        return (given == null ? "" : " --server " + given)
                + (replySeconds == null ? "" : " --reply-timeout " + givenReplyMillis() + "ms");
    }
}
