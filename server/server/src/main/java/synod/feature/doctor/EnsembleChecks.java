package synod.feature.doctor;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;
import synod.kernel.JsonPart;
import synod.replica.identity.IdentityStatus;
import synod.replica.identity.ServerIdentity;
import synod.server.files.ShellWord;
import synod.server.loop.Divergence;
import synod.server.state.EnsembleUse;

/** Collects the findings of running servers, and compares the servers with each other. */
public final class EnsembleChecks {
    private static final long MAX_CLOCK_DIFFERENCE_MILLIS = 1_000;
    private static final String MAX_BUFFER = "jute.maxbuffer";
    private static final String DURABILITY = "synod.durability";
    private static final String USUAL_DURABILITY = "disk";

    /** The keys that should be equal on all servers, besides the lists of servers. */
    private static final List<String> COMMON = List.of(
            MAX_BUFFER,
            "tickTime",
            "minSessionTimeout",
            "maxSessionTimeout",
            "reconfigEnabled",
            "skipACL",
            "enforceQuota",
            "extendedTypesEnabled",
            "DigestAuthenticationProvider.digestAlg",
            "sslQuorum",
            "synod.tls.identity",
            "synod.reads",
            DURABILITY,
            "synod.membership",
            "synod.members.policy",
            "synod.heartbeatMillis",
            "synod.electionTimeoutMillis");

    /**
     * Answer of a server to {@code GET /doctor}.
     *
     * @param address the HTTP address of the server
     * @param fields the parsed JSON
     * @param sentMillis the caller's time before the request
     * @param receivedMillis the caller's time after the answer
     */
    public record DoctorAnswer(
            String address, Map<String, ? extends @Nullable Object> fields, long sentMillis, long receivedMillis) {
        /** Returns a value that the server has reported about itself. */
        public JsonPart fact(String name) {
            return new JsonPart(fields).at("facts", name);
        }

        private long load(String name) {
            return fact("load").at(name).number(0);
        }

        private String id() {
            return fact("id").text();
        }

        String name() {
            return fact("id").number(-1) < 0 ? address : "server " + id();
        }
    }

    private final List<DoctorAnswer> answers;
    private final List<DoctorFinding> findings = new ArrayList<>();

    private EnsembleChecks(List<DoctorAnswer> answers) {
        this.answers = answers;
    }

    /** Returns the findings of all servers, and those of their comparison. */
    public static DoctorReport of(List<DoctorAnswer> answers) {
        EnsembleChecks checks = new EnsembleChecks(answers);
        List<CheckArea> areas = new ArrayList<>();
        for (DoctorAnswer answer : answers) {
            JsonPart json = new JsonPart(answer.fields());
            json.at("findings").list().forEach(finding -> checks.add(answer, DoctorFinding.of(finding)));
            for (CheckArea area : CheckArea.values()) {
                if (json.at("checked").texts().contains(area.id())) {
                    areas.add(area);
                }
            }
            answers.forEach(other -> checks.comparePair(answer, other));
        }
        checks.compareSettings();
        checks.comparePlaces();
        checks.compareClocks();
        checks.findings.addAll(TokenChecks.compare(answers));
        answers.forEach(checks::checkLossOfAnother);
        return new DoctorReport(areas, checks.findings);
    }

    static DoctorReport ofIdentity(@Nullable ServerIdentity identity) {
        if (identity == null) {
            return DoctorReport.EMPTY;
        }
        IdentityStatus status = identity.status();
        DoctorFinding finding;
        if (status.state() == IdentityStatus.State.FOREIGN) {
            finding = FindingKind.OTHER_ENSEMBLE.of(
                    "This server serves no clients, because " + status.reason() + ".",
                    status.remedy().advice() + ".");
        } else if (!identity.foreignVoters().isEmpty()) {
            finding = FindingKind.OTHER_ENSEMBLE.of(
                    "This server still serves, but the server lines name voters of another ensemble: "
                            + IdentityStatus.servers(identity.foreignVoters()) + ".",
                    IdentityStatus.Remedy.CHOOSE_CLUSTER.advice() + ".");
        } else {
            return DoctorReport.EMPTY;
        }
        return new DoctorReport(List.of(CheckArea.CONFIGURATION), List.of(finding));
    }

    static DoctorReport ofDivergence(@Nullable Divergence divergence) {
        if (divergence == null) {
            return DoctorReport.EMPTY;
        }
        DoctorFinding finding = FindingKind.DIVERGED.of(
                (divergence.lacksQuorum() ? "There is no quorum, and " : "Clients are still served, but ")
                        + divergence.cause() + ".",
                Divergence.ADVICE + ".");
        return new DoctorReport(List.of(CheckArea.FOLDERS), List.of(finding));
    }

    static SortedMap<String, String> commonSettings(ServerSetup setup) {
        SortedMap<String, String> common = new TreeMap<>(setup.settings());
        common.keySet().removeIf(key -> !COMMON.contains(key) && !key.matches("(server|group|weight)\\.[0-9]+"));
        // A missing setting stands for these defaults, at each supported release.
        common.remove(DURABILITY, USUAL_DURABILITY);
        common.remove("synod.tls.identity", "subject");
        return common;
    }

    private void add(DoctorAnswer at, DoctorFinding finding) {
        // All servers have the same access lists, so the report has such a finding once.
        findings.add(finding.kind().area() == CheckArea.ACCESS ? finding : finding.at(at.address()));
    }

    private void compareSettings() {
        TreeSet<String> keys = new TreeSet<>();
        answers.forEach(answer -> keys.addAll(answer.fact("settings").map().keySet()));
        if (answers.stream().map(answer -> value(answer, "tickTime")).distinct().count() > 1) {
            // Their defaults depend on tickTime.
            keys.removeIf(key -> key.endsWith("SessionTimeout"));
        }
        if (answers.stream()
                .allMatch(answer -> value(answer, "synod.membership").equals("commands"))) {
            // The members do not follow the files, which may be of different age.
            keys.removeIf(key -> key.startsWith("server."));
        }
        for (String key : keys) {
            // A server may write 0.0.0.0 in its own line.
            List<DoctorAnswer> compared = answers.stream()
                    .filter(answer -> !value(answer, key).startsWith("0.0.0.0:"))
                    .toList();
            List<String> values =
                    compared.stream().map(answer -> value(answer, key)).toList();
            // A missing line is never the model: the file with the line is probably the newer one.
            String usual = values.stream()
                    .filter(value -> !value.isEmpty())
                    .max(Comparator.comparingInt(value -> Collections.frequency(values, value)))
                    .orElse("");
            for (DoctorAnswer answer : compared) {
                String own = value(answer, key);
                if (!own.equals(usual)) {
                    FindingKind kind =
                            key.equals(MAX_BUFFER) ? FindingKind.DIFFERENT_MAXBUFFER : FindingKind.DIFFERENT_SETTING;
                    String model = compared.get(values.indexOf(usual)).name();
                    add(
                            answer,
                            kind.of(
                                    key + " is " + (own.isEmpty() ? "missing" : own) + " here, and " + usual + " at "
                                            + model + ".",
                                    "Use the same value on all servers.",
                                    Fix.set(key, usual)));
                }
            }
        }
    }

    private static String value(DoctorAnswer answer, String key) {
        String value = answer.fact("settings").at(key).text();
        return value.isEmpty() && key.equals(DURABILITY) ? USUAL_DURABILITY : value;
    }

    private void comparePlaces() {
        boolean isKnown = findings.stream().anyMatch(finding -> finding.kind() == FindingKind.SHARED_HOST);
        for (List<String> voters : votersBy("kernel").values()) {
            if (voters.size() > 1 && !isKnown) {
                findings.add(NetworkChecks.sharedHost(voters, "one machine"));
            }
        }
        long all = answers.stream()
                .mapToLong(answer -> answer.fact("voters").number(0))
                .max()
                .orElse(0);
        votersBy("zone").forEach((zone, voters) -> {
            if (voters.size() > 1 && 2L * voters.size() >= all) {
                findings.add(FindingKind.SHARED_ZONE.of(
                        "The voters " + String.join(", ", voters) + " of " + all + " are in the zone " + zone + ".",
                        "Spread the voters over three zones, and name the new zone of each moved server.",
                        Fix.set("synod.zone", "NEW-ZONE")));
            }
        });
    }

    private SortedMap<String, List<String>> votersBy(String fact) {
        SortedMap<String, List<String>> groups = new TreeMap<>();
        for (DoctorAnswer answer : answers) {
            if (answer.fact("is_voter").text().equals("true")
                    && !answer.fact(fact).text().isEmpty()) {
                List<String> voters = groups.computeIfAbsent(answer.fact(fact).text(), place -> new ArrayList<>());
                if (!voters.contains(answer.id())) {
                    voters.add(answer.id());
                }
            }
        }
        return groups;
    }

    /** Connections spread over the remaining servers. The watches of a failed server can belong to one client, and move together. */
    private void checkLossOfAnother(DoctorAnswer own) {
        int servers = (int) answers.stream().map(DoctorAnswer::id).distinct().count();
        LongBinaryOperator spread = (here, there) -> EnsembleUse.afterLoss(here, there, servers);
        Fix heap = Fix.run("export SYNOD_OPTS=\"$SYNOD_OPTS -Xmx" + 2 * (own.load("heap_bytes") >> 20) + "m\"");
        checkLoss(
                own,
                "connections",
                "connections",
                spread,
                "Raise maxCnxns, -Xmx or the open file limit, or add an observer.",
                heap);
        checkLoss(
                own,
                "address_connections",
                "connections from one address",
                spread,
                "Raise maxClientCnxns.",
                Fix.set("maxClientCnxns", Long.toString(2 * own.load("max_address_connections"))));
        checkLoss(
                own,
                "watch_kib",
                "KiB of watches",
                Long::sum,
                "Give all servers the same heap, and raise it or synod.memory.watchesMiB.",
                heap);
    }

    private void checkLoss(DoctorAnswer own, String use, String unit, LongBinaryOperator sum, String advice, Fix fix) {
        long limit = own.load("max_" + use);
        answers.stream()
                .filter(other -> !other.id().equals(own.id()))
                .max(Comparator.comparingLong(other -> other.load(use)))
                .ifPresent(failed -> {
                    long wanted = sum.applyAsLong(own.load(use), failed.load(use));
                    if (limit > 0 && wanted > limit) {
                        add(
                                own,
                                FindingKind.LIMIT_AFTER_LOSS.of(
                                        "If " + failed.name() + " fails, this server can get " + wanted + " " + unit
                                                + ", and its limit is " + limit + ".",
                                        advice,
                                        fix));
                    }
                });
    }

    /** Each server has read its clock between the request and the answer. Only a certain difference counts. */
    private void compareClocks() {
        for (DoctorAnswer ahead : answers) {
            for (DoctorAnswer behind : answers) {
                long difference = (ahead.fact("wall_millis").number(0) - ahead.receivedMillis())
                        - (behind.fact("wall_millis").number(0) - behind.sentMillis());
                if (difference > MAX_CLOCK_DIFFERENCE_MILLIS) {
                    findings.add(FindingKind.CLOCKS_DIFFER.of(
                            "The clock of " + ahead.name() + " is " + difference + " ms ahead of " + behind.name()
                                    + ".",
                            "Run NTP on all machines.",
                            ProcessChecks.SYNCHRONIZE));
                    return;
                }
            }
        }
    }

    private void comparePair(DoctorAnswer one, DoctorAnswer other) {
        if (one.id().equals(other.id())) {
            return;
        }
        if (one.fact("peers").at(other.id()).text().equals("true")
                && other.fact("peers").at(one.id()).text().equals("false")) {
            String port = value(other, "server." + one.id()).replaceFirst("^(?:\\[[^]]*]|[^:]*):([0-9]+).*", "$1");
            add(
                    one,
                    FindingKind.ONE_WAY_PATH.of(
                            "This server reaches " + other.name() + ", but " + other.name() + " does not reach it.",
                            "Open the ports of the server.N entry in both directions, for example with ufw.",
                            Fix.run("sudo ufw allow " + ShellWord.of(port) + "/tcp")));
        }
        try {
            for (CertificateChecks.Role role : CertificateChecks.Role.values()) {
                List<X509Certificate> chain =
                        CertificateChecks.decoded(other.fact(role.chainFact).texts());
                List<X509Certificate> trusted =
                        CertificateChecks.decoded(one.fact(role.trustedFact).texts());
                if (!chain.isEmpty() && !trusted.isEmpty() && !CertificateChecks.isTrusted(chain, trusted)) {
                    String separate = "ssl.quorum.server.trustStore.location";
                    boolean isSeparate = role == CertificateChecks.Role.DIALLING
                            && !value(one, separate).isEmpty();
                    add(
                            one,
                            CertificateChecks.notTrusted(
                                    isSeparate ? separate : "ssl.quorum.trustStore.location", other.name(), chain));
                    break;
                }
            }
        } catch (GeneralSecurityException e) {
            add(
                    one,
                    FindingKind.NO_ANSWER.of(
                            "The certificates of this server or of " + other.name() + " cannot be read: "
                                    + e.getMessage() + ".",
                            ""));
        }
    }
}
