package synod.server.config;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Security;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import synod.kernel.Bytes;
import synod.server.config.PropertiesText.Entry;
import synod.server.gateway.GatewaySettings;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.ProtocolOptions;
import synod.service.zookeeper.ReadMode;
import synod.service.zookeeper.SaslMode;
import synod.service.zookeeper.ZnodeExpirySettings;
import synod.wire.zookeeper.KeeperFlag;

/** The configuration keys of reads, permissions and the expiry of znodes. */
final class ZnodeKeys {
    private static final int NEW_NEVER_USED_MILLIS = 300_000;

    static final Key<ReadMode> READS = Key.choice(
            "synod.reads",
            ReadMode.LOCAL,
            "consistency of reads. `local`: as in ZooKeeper. `lease` and `quorum`: linearizable; `quorum` does"
                    + " not depend on clocks");
    private static final Key<String> ZONE = Key.text(
                    "synod.availabilityZone",
                    "",
                    "zone of this server. ClickHouse can prefer the servers of its own zone")
            .defaultIs("synod.zone");
    private static final Key<Boolean> EXACT_CODES = Key.flag(
            "synod.exactErrorCodes",
            false,
            "sends QuotaExceeded and ThrottledOp to all clients, although some fail on these codes: see compatibility");
    private static final Key<Boolean> KEEPALIVES = Key.flag(
            "synod.keepaliveReplies",
            false,
            "sends unsolicited ping replies, so that waiting clients do not time out. Some libraries then return wrong results: see client libraries");
    private static final Key<String> DISABLED_FLAGS = Key.text(
            "synod.keeper.disabledFlags",
            "",
            "comma-separated feature flags to hide from ClickHouse, such as `multi_read`");
    private static final Key<Integer> MULTI_READ_PARTS = Key.number(
            "multiRead.maxOps",
            0,
            Integer.MIN_VALUE,
            "a multi read with more operations gets BadArguments; 0: no limit");
    private static final Key<Integer> MULTI_READ_BYTES = Key.number(
            "multiRead.maxResponseBytes",
            0,
            Integer.MIN_VALUE,
            "a multi read with more bytes of values and names gets BadArguments; 0: no limit");
    private static final Key<String> SUPER_DIGEST = Key.text(
            "DigestAuthenticationProvider.superDigest", "", "`user:hash` of the super user, who may do everything");
    private static final Key<String> ALGORITHM = Key.text(
            "DigestAuthenticationProvider.digestAlg",
            "SHA1",
            "hash algorithm of the scheme `digest`, with Java's name. ACLs contain hashes: after a change,"
                    + " existing entries match no user");
    private static final Key<Boolean> HAS_DIGEST =
            Key.flag("DigestAuthenticationProvider.enabled", true, "enables the scheme `digest`");
    private static final Key<String> SKIP_ACL = Key.text("skipACL", "no", "`yes`: does not check ACLs");
    private static final Key<Boolean> EAGER_ACL = Key.flag(
            "enableEagerACLCheck",
            false,
            "refuses a forbidden write before it enters the log, if the connection has no pending request");
    private static final Key<Boolean> ENFORCE_QUOTA =
            Key.flag("enforceQuota", false, "refuses writes that exceed a hard limit below `/zookeeper/quota`");
    private static final Key<Boolean> EXTENDED_TYPES = Key.flag("extendedTypesEnabled", false, "enables TTL znodes");
    private static final Key<Integer> CHECK_INTERVAL = Key.number(
                    "znode.container.checkIntervalMs",
                    60_000,
                    1,
                    "interval between searches for empty containers and expired znodes")
            .bare();
    private static final Key<Integer> MAX_PER_MINUTE = Key.number(
                    "znode.container.maxPerMinute",
                    10_000,
                    1,
                    "maximum number of such znodes that the leader removes in a minute")
            .bare();
    private static final Key<Integer> NEVER_USED = Key.number(
                    "znode.container.maxNeverUsedIntervalMs",
                    0,
                    0,
                    "removes a container that never had a child after this time; 0: never")
            .bare();

    static final List<Key<?>> KEYS = List.of(
            READS,
            ZONE,
            EXACT_CODES,
            KEEPALIVES,
            DISABLED_FLAGS,
            MULTI_READ_PARTS,
            MULTI_READ_BYTES,
            SUPER_DIGEST,
            ALGORITHM,
            HAS_DIGEST,
            SKIP_ACL,
            EAGER_ACL,
            ENFORCE_QUOTA,
            EXTENDED_TYPES,
            CHECK_INTERVAL,
            MAX_PER_MINUTE,
            NEVER_USED);

    private final ConfigurationValues values;

    ZnodeKeys(ConfigurationValues values) {
        this.values = values;
    }

    /** Returns the rights of clients, still without a SASL mode and without reports for an audit log. */
    ClientRules rules(SaslKeys sasl) {
        sasl.checkRequirements();
        Entry superDigest = values.find(SUPER_DIGEST);
        String algorithm = values.get(ALGORITHM);
        try {
            MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            values.problem(ALGORITHM + "=" + algorithm + ": unknown hash; this Java supports "
                    + String.join(", ", new TreeSet<>(Security.getAlgorithms("MessageDigest"))));
        }
        String skipAcl = values.get(SKIP_ACL);
        if (!"yes".equals(skipAcl) && !"no".equals(skipAcl)) {
            values.warn("skipACL must be yes or no, not \"" + skipAcl + "\"; using no");
        }
        if ("yes".equals(skipAcl)) {
            values.warn("skipACL=yes: every client may read and change everything");
        }
        return new ClientRules(
                superDigest == null ? null : Bytes.wrap(superDigest.value().getBytes(StandardCharsets.UTF_8)),
                algorithm,
                values.get(HAS_DIGEST),
                values.get(EXTENDED_TYPES),
                values.get(ENFORCE_QUOTA),
                "yes".equals(skipAcl),
                sasl.required(),
                SaslMode.NONE,
                sasl.ensembleNames(),
                values.get(EAGER_ACL),
                false);
    }

    ProtocolOptions protocolOptions(GatewaySettings gateway) {
        Map<String, KeeperFlag> known = new LinkedHashMap<>();
        for (KeeperFlag flag : KeeperFlag.values()) {
            known.put(flag.name().toLowerCase(Locale.ROOT), flag);
        }
        Set<KeeperFlag> disabled = EnumSet.noneOf(KeeperFlag.class);
        for (String name : values.get(DISABLED_FLAGS).split(",", -1)) {
            KeeperFlag flag = known.get(name.strip().toLowerCase(Locale.ROOT));
            if (flag != null) {
                disabled.add(flag);
            } else if (!name.isBlank()) {
                values.problem(DISABLED_FLAGS + ": unknown flag " + name.strip() + "; the flags are "
                        + String.join(", ", known.keySet()));
            }
        }
        PropertiesText.Entry failureZone = values.find("synod.zone");
        return new ProtocolOptions(
                values.get(EXACT_CODES),
                values.get(KEEPALIVES),
                values.get(ZONE, failureZone == null ? "" : failureZone.value()),
                disabled,
                gateway.maxFrameBytes(),
                gateway.maxBatchBytes(),
                new ProtocolOptions.MultiReadLimits(values.get(MULTI_READ_PARTS), values.get(MULTI_READ_BYTES)));
    }

    ZnodeExpirySettings expiry() {
        return new ZnodeExpirySettings(
                TimeUnit.MILLISECONDS.toNanos(values.get(CHECK_INTERVAL)),
                values.get(MAX_PER_MINUTE),
                values.get(NEVER_USED, ReleaseDefaults.areNew(values) ? NEW_NEVER_USED_MILLIS : 0));
    }
}
