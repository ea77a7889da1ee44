package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.server.FakeMachine.GIBIBYTE;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import synod.client.tls.StoreType;
import synod.feature.doctor.CheckArea;
import synod.feature.doctor.CheckedMachine.FolderState;
import synod.feature.doctor.CheckedMachine.PortOwner;
import synod.feature.doctor.CheckedMachine.PortProbe;
import synod.feature.doctor.CheckedMachine.Reach;
import synod.feature.doctor.DoctorFinding;
import synod.feature.doctor.DoctorReport;
import synod.feature.doctor.FindingKind;
import synod.server.data.DataFolder;
import synod.server.security.SelfMade;
import synod.testkit.GeneratedTable;

/** Items 127 and 128: each mistake is found, and the proposed steps end the finding. */
@Tag("full")
final class DoctorTest {
    private static final String KEYS = "ssl.quorum.keyStore.location";
    private static final String TRUST = "ssl.quorum.trustStore.location";

    private interface Mistake {
        void make(DoctorSite site) throws Exception;
    }

    private record DoctorCase(
            FindingKind kind, String text, Function<DoctorSite, DoctorReport> check, Mistake mistake) {}

    @TempDir
    Path folder;

    private final List<DoctorCase> cases = new ArrayList<>();

    DoctorTest() {
        ofConfiguration();
        ofFolders();
        ofNetwork();
        ofProcess();
        ofCertificates();
        ofKeyUsages();
        ofEnsemble();
    }

    private void local(FindingKind kind, String text, Mistake mistake) {
        cases.add(new DoctorCase(kind, text, DoctorSite::local, mistake));
    }

    private void ensemble(FindingKind kind, String text, Mistake mistake) {
        cases.add(new DoctorCase(kind, text, DoctorSite::ensemble, mistake));
    }

    private void ofConfiguration() {
        local(
                FindingKind.INVALID_CONFIGURATION,
                "clientPort is missing",
                site -> site.first.lines.keySet().retainAll(Set.of("dataDir")));
        local(FindingKind.MISSPELLED_KEY, "did you mean tickTime?", site -> site.first.lines.put("tickTme", "2000"));
        local(
                FindingKind.MISSPELLED_KEY,
                "sever.3",
                site -> site.first.lines.put("sever.3", site.first.lines.remove("server.3")));
        local(FindingKind.NO_MYID, "myid is missing", site -> Files.delete(site.first.data.resolve("myid")));
        local(FindingKind.NO_OWN_LINE, "no line server.1", site -> site.first.lines.remove("server.1"));
        local(FindingKind.KEY_WITHOUT_EFFECT, "preAllocSize", site -> site.first.lines.put("preAllocSize", "1"));
        local(FindingKind.KEY_WITHOUT_EFFECT, "colour", site -> site.first.lines.put("colour", "red"));
        local(FindingKind.ZAB_LIMIT, "initLimit has no effect", site -> site.first.lines.put("initLimit", "10"));
        local(FindingKind.EVEN_VOTERS, "4 voters", site -> site.setEverywhere("server.4", "db4:2888:3888"));
        local(
                FindingKind.SHARED_HOST,
                "1, 2 are on this machine",
                site -> site.setEverywhere("server.2", "db1:2889:3889"));
    }

    private static void disk(DoctorSite site, boolean isWritable, String owner, String type, long free) {
        Path data = site.first.data;
        site.first.machine.folders.put(
                data, new FolderState(data, isWritable, owner, type, "sda", free, 100 * GIBIBYTE));
    }

    private void ofFolders() {
        long enough = 50 * GIBIBYTE;
        local(FindingKind.FOLDER_NOT_WRITABLE, "/synod (dataDir)", site -> {
            Path inner = site.first.data.resolve("synod");
            site.first.machine.folders.put(inner, new FolderState(inner, false, "root", "ext4", "sda", enough, enough));
        });
        local(FindingKind.FOLDER_NOT_WRITABLE, "cannot write to", site -> disk(site, false, "root", "ext4", enough));
        local(
                FindingKind.FOLDER_NOT_WRITABLE,
                "cannot create",
                site -> site.first.machine.folders.put(
                        site.first.data, new FolderState(Path.of("/"), false, "root", "ext4", "sda", enough, enough)));
        local(
                FindingKind.FOLDER_NOT_WRITABLE,
                "Input/output error",
                site -> site.first.machine.fsyncs.put(site.first.data, -1L));
        local(
                FindingKind.FOLDER_OF_OTHER_USER,
                "belongs to zookeeper",
                site -> disk(site, true, "zookeeper", "ext4", enough));
        local(FindingKind.BORROWED_FILES, "/etc/zookeeper/conf/jaas.conf", site -> {
            site.first.machine.files.put("/var/lib/dpkg/info/zookeeper.postrm", "#!/bin/sh");
            site.first.machine.files.put(
                    "/etc/default/synod",
                    "SYNOD_OPTS=\"-Djava.security.auth.login.config=/etc/zookeeper/conf/jaas.conf\"");
        });
        local(FindingKind.NETWORK_FOLDER, "nfs4", site -> disk(site, true, "synod", "nfs4", enough));
        local(FindingKind.VOLATILE_FOLDER, "overlay", site -> disk(site, true, "synod", "overlay", enough));
        local(FindingKind.VOLATILE_FOLDER, "tmpfs", site -> {
            disk(site, true, "synod", "tmpfs", enough);
            site.first.machine.fsyncs.put(site.first.data, 1_000L);
        });
        local(FindingKind.VOLATILE_FOLDER, "temporary", site -> site.first.machine.temporary.add(site.first.data));
        local(FindingKind.PRIVATE_TMP, "PrivateTmp", site -> {
            site.first.machine.temporary.add(site.first.data);
            site.first.machine.files.put(
                    "/lib/systemd/system/synod.service",
                    Files.readString(Path.of("../../deploy/systemd/synod.service")));
        });
        local(FindingKind.LOW_SPACE, "should have 10240 MiB", site -> disk(site, true, "synod", "xfs", 9 * GIBIBYTE));
        local(FindingKind.NO_SPACE, "100 MiB free", site -> disk(site, true, "synod", "xfs", 100 << 20));
        local(FindingKind.ZOOKEEPER_DATA, "version-2", DoctorTest::addZooKeeperData);
        for (String leftover : List.of("version-2", "old-zookeeper-files")) {
            local(FindingKind.NO_BACKUP, "no scheduled backups", site -> {
                DataFolder.open(site.first.data, site.first.data, null).close();
                Files.createFile(
                        Files.createDirectory(site.first.data.resolve(leftover)).resolve("snapshot.0"));
            });
        }
        local(
                FindingKind.DATA_SET_ASIDE,
                "1 copy of quarantined data",
                site -> Files.createDirectories(site.first.data.resolve("synod-aside/1/synod")));
        local(FindingKind.ZOOKEEPER_DATA, "Apache", site -> {
            addZooKeeperData(site);
            site.first.lines.keySet().removeIf(key -> key.startsWith("server."));
        });
        local(
                FindingKind.SHARED_SLOW_DISK,
                "21.0 ms",
                site -> site.first.machine.fsyncs.put(site.first.data, 21_000_000L));
        local(FindingKind.SLOW_DISK, "/journal", site -> {
            site.first.lines.put("dataLogDir", "/journal");
            site.first.machine.fsyncs.put(Path.of("/journal"), 21_000_000L);
        });
        local(
                FindingKind.DOUBTFUL_FSYNC,
                "29 microseconds",
                site -> site.first.machine.fsyncs.put(site.first.data, 29_000L));
    }

    private static void addZooKeeperData(DoctorSite site) throws Exception {
        Files.createFile(
                Files.createDirectory(site.first.data.resolve("version-2")).resolve("snapshot.0"));
    }

    private void ofNetwork() {
        local(FindingKind.UNKNOWN_NAME, "db2 of server 2", site -> site.first.machine.names.remove("db2"));
        local(FindingKind.UNKNOWN_OWN_NAME, "db1 of this server", site -> {
            site.first.machine.names.remove("db1");
            site.placeholders.put("ADDRESS", "10.0.0.1");
        });
        local(
                FindingKind.SEVERAL_ADDRESSES,
                "10.0.0.2, 10.0.0.9",
                site -> site.first.machine.names.put("db2", List.of("10.0.0.2", "10.0.0.9")));
        local(
                FindingKind.LOOPBACK_NAME,
                "127.0.1.1",
                site -> site.first.machine.names.put("db1", List.of("127.0.1.1")));
        local(
                FindingKind.FOREIGN_ADDRESS,
                "server.1",
                site -> site.first.machine.names.put("db1", List.of("10.9.9.9")));
        local(
                FindingKind.FOREIGN_ADDRESS,
                "clientPortAddress",
                site -> site.first.lines.put("clientPortAddress", "db9"));
        PortOwner nginx = new PortOwner(42, "nginx");
        local(FindingKind.PORT_TAKEN, "clientPort is used by process 42 (nginx)", site -> {
            site.first.machine.owners.put(2181, nginx);
            site.first.machine.owners.put(2182, nginx);
        });
        local(FindingKind.PORT_TAKEN, "2888 of server.1", site -> site.first.machine.owners.put(2888, nginx));
        local(FindingKind.HTTP_PORT_TAKEN, "admin.serverPort", site -> site.first.machine.owners.put(8080, nginx));
        local(
                FindingKind.PEER_REFUSES,
                "db2:2888",
                site -> site.first.machine.probes.put("10.0.0.2", new PortProbe(Reach.REFUSED, 0)));
        local(
                FindingKind.PEER_SILENT,
                "db3:2888",
                site -> site.first.machine.probes.put("10.0.0.3", new PortProbe(Reach.SILENT, 0)));
        local(FindingKind.LONG_ROUND_TRIP, "220 ms", site -> {
            site.setEverywhere("synod.reads", "lease");
            site.first.machine.probes.put("10.0.0.3", new PortProbe(Reach.OPEN, 220_000_000));
        });
    }

    private void ofProcess() {
        local(FindingKind.CLOCK_NOT_SYNCHRONIZED, "clock", site -> site.first.machine.isUnsynchronized = true);
        local(FindingKind.CLOCK_JUMPED, "5000 ms back", site -> site.first.machine.jumpMillis = -5_000);
        local(
                FindingKind.HEAP_ABOVE_LIMIT,
                "limit of 1024 MiB",
                site -> site.first.machine.files.put("/sys/fs/cgroup/synod/memory.max", GIBIBYTE + "\n"));
        local(FindingKind.HEAP_ABOVE_LIMIT, "heap of 2048 MiB", site -> {
            site.first.javaOptions.add("-Xmx2g");
            site.first.machine.files.put("/proc/self/cgroup", "4:memory:/docker/1\n0::/\n");
            site.first.machine.files.put("/sys/fs/cgroup/memory/memory.limit_in_bytes", 2 * GIBIBYTE + "\n");
        });
        local(FindingKind.HEAP_TOO_SMALL, "data of 10 MiB", site -> {
            site.first.javaOptions.add("-Xmx24m");
            Path snapshots = Files.createDirectories(site.first.data.resolve("synod/snapshots"));
            try (RandomAccessFile file =
                    new RandomAccessFile(snapshots.resolve("snapshot").toFile(), "rw")) {
                file.setLength(10 << 20);
            }
        });
        local(FindingKind.HEAP_TOO_SMALL, "data of 3000 MiB", site -> {
            Path folder = Files.createDirectories(site.first.data.resolve("synod"));
            Files.writeString(folder.resolve("size"), (3_000L << 20) + "\n");
        });
        local(
                FindingKind.MAXBUFFER_ABOVE_HEAP,
                "needs a heap of 1908 MiB",
                site -> site.first.lines.put("jute.maxbuffer", "100000000"));
        local(
                FindingKind.SWAP_IN_USE,
                "2 MiB",
                site -> site.first.machine.files.put("/proc/meminfo", "SwapTotal:  4096 kB\nSwapFree:  2048 kB\n"));
        local(
                FindingKind.THROTTLED,
                "300 of 1000",
                site -> site.first.machine.files.put(
                        "/sys/fs/cgroup/synod/cpu.stat", "nr_periods 1000\nnr_throttled 300\n"));
        local(
                FindingKind.FEW_OPEN_FILES,
                "may open 1024",
                site -> site.first.machine.files.put("/proc/self/limits", "Max open files  1024  1024  files\n"));
        local(FindingKind.FEW_OPEN_FILES, "needs 601000", site -> site.first.lines.put("maxCnxns", "600000"));
    }

    /** Gives all servers one valid certificate, and returns it. The operator can also get it as the new one. */
    private static SelfMade secure(DoctorSite site) throws Exception {
        SelfMade good = SelfMade.of("CN=synod", Duration.ofDays(90), "db1", "db2", "db3");
        String keys = good.writeKeys(site.first.data.resolve("good.pem"), StoreType.PEM)
                .toString();
        String trust = good.writeTrust(site.first.data.resolve("trust.pem"), StoreType.PEM)
                .toString();
        site.setEverywhere("sslQuorum", "true");
        site.setEverywhere(KEYS, keys);
        site.setEverywhere(TRUST, trust);
        site.placeholders.put("/PATH/OF/NEW-KEY-STORE", keys);
        site.placeholders.put("/PATH/OF/NEW-TRUST-STORE", trust);
        return good;
    }

    /** Gives the first server another key. It trusts both certificates. */
    private static void useKey(DoctorSite site, SelfMade own) throws Exception {
        Path both = own.writeTrust(site.first.data.resolve("both.pem"), StoreType.PEM);
        Files.writeString(both, Files.readString(both) + Files.readString(site.first.data.resolve("trust.pem")));
        site.first.lines.put(
                KEYS,
                own.writeKeys(site.first.data.resolve("own.pem"), StoreType.PEM).toString());
        site.first.lines.put(TRUST, both.toString());
    }

    private void withKey(FindingKind kind, String text, Duration validity, String host) {
        local(kind, text, site -> {
            secure(site);
            useKey(site, SelfMade.of("CN=own", validity, host));
        });
    }

    private void ofCertificates() {
        withKey(FindingKind.CERTIFICATE_ENDS_SOON, "CN=own", Duration.ofDays(29), "db1");
        withKey(FindingKind.CERTIFICATE_NOT_VALID, "CN=own", Duration.ofMinutes(-1), "db1");
        withKey(FindingKind.HOST_NOT_IN_CERTIFICATE, "does not name db1", Duration.ofDays(31), "*.db1");
        local(FindingKind.KEY_MISMATCH, "own.pem", site -> {
            SelfMade good = secure(site);
            useKey(site, new SelfMade(SelfMade.of("CN=other").key(), good.certificate()));
        });
        local(FindingKind.CERTIFICATE_NOT_TRUSTED, "lacks CN=synod", site -> {
            secure(site);
            site.first.lines.put(
                    TRUST,
                    SelfMade.of("CN=other")
                            .writeTrust(site.first.data.resolve("other.pem"), StoreType.PEM)
                            .toString());
        });
        local(FindingKind.CERTIFICATE_NOT_TRUSTED, "server.trustStore lacks CN=synod", site -> {
            secure(site);
            Path other = SelfMade.of("CN=other").writeTrust(site.first.data.resolve("other.pem"), StoreType.PEM);
            site.first.lines.put("ssl.quorum.server.trustStore.location", other.toString());
        });
        ensemble(FindingKind.CERTIFICATE_NOT_TRUSTED, "certificate of server 1", site -> {
            secure(site);
            useKey(site, SelfMade.of("CN=own", Duration.ofDays(90), "db1"));
            site.placeholders.put(
                    "/PATH/OF/NEW-TRUST-STORE",
                    site.first.data.resolve("both.pem").toString());
        });
    }

    private static void useKeyWith(DoctorSite site, ASN1ObjectIdentifier type, ASN1Encodable value) throws Exception {
        secure(site);
        useKey(site, SelfMade.of("CN=own", Duration.ofDays(90), List.of(Extension.create(type, false, value)), "db1"));
    }

    private void ofKeyUsages() {
        local(
                FindingKind.WRONG_KEY_USAGE,
                "usage clientAuth",
                site -> useKeyWith(
                        site, Extension.extendedKeyUsage, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth)));
        local(
                FindingKind.WRONG_KEY_USAGE,
                "usage serverAuth",
                site -> useKeyWith(
                        site, Extension.extendedKeyUsage, new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth)));
        local(
                FindingKind.WRONG_KEY_USAGE,
                "digitalSignature",
                site -> useKeyWith(site, Extension.keyUsage, new KeyUsage(KeyUsage.keyAgreement)));
    }

    @Test
    void serverAuthIsEnoughWhereNoServerAsksForACertificate() throws Exception {
        DoctorSite site = new DoctorSite(folder);
        useKeyWith(site, Extension.extendedKeyUsage, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth));
        site.first.lines.put("ssl.quorum.clientAuth", "none");
        assertThat(site.local().findings()).extracting(DoctorFinding::kind).doesNotContain(FindingKind.WRONG_KEY_USAGE);
    }

    @Test
    void backupDirectoryMustBeWritableBeforeTheServerLeads() throws Exception {
        DoctorSite site = new DoctorSite(folder);
        Path backups = folder.resolve("backups");
        site.first.lines.put("synod.backup.dir", backups.toString());
        assertThat(site.local().findings()).isEmpty();
        site.first.machine.folders.put(
                backups, new FolderState(backups, false, "root", "ext4", "sda", GIBIBYTE, GIBIBYTE));
        assertThat(site.local().findings()).extracting(DoctorFinding::kind).containsExactly(FindingKind.BACKUP_FAILS);
    }

    private void ofEnsemble() {
        ensemble(
                FindingKind.DIFFERENT_SETTING,
                "tickTime is 1000 here, and 3000 at server 2",
                site -> site.first.lines.put("tickTime", "1000"));
        ensemble(
                FindingKind.DIFFERENT_SETTING,
                "server.4 is missing",
                site -> site.first.lines.put("server.4", "db4:2888:3888:observer"));
        ensemble(
                FindingKind.DIFFERENT_SETTING,
                "synod.durability is replicas here, and disk at server 2",
                site -> site.first.lines.put("synod.durability", "replicas"));
        ensemble(FindingKind.NEAR_LIMIT, "data (256 MiB) is 87 % full", site -> site.first.dataBytes = 224 << 20);
        ensemble(FindingKind.LIMIT_REACHED, "refuses writes that add data", site -> site.first.dataBytes = 256 << 20);
        ensemble(FindingKind.LIMIT_AFTER_LOSS, "If server 2 fails, this server can get 65 connections", site -> {
            site.first.connectionsOfOneAddress = 50;
            site.servers.get(1).connectionsOfOneAddress = 30;
        });
        ensemble(FindingKind.DIFFERENT_MAXBUFFER, "4000000", site -> site.first.lines.put("jute.maxbuffer", "4000000"));
        ensemble(
                FindingKind.SHARED_ZONE,
                "1, 2 of 3 are in the zone zone2",
                site -> site.first.lines.put("synod.zone", "zone2"));
        ensemble(
                FindingKind.CLOCKS_DIFFER,
                "server 1 is 1100 ms ahead",
                site -> site.first.machine.clockAheadMillis = 1_300);
        ensemble(
                FindingKind.ONE_WAY_PATH,
                "server 1 does not reach it",
                site -> site.first.machine.probes.put("10.0.0.3", new PortProbe(Reach.SILENT, 0)));
    }

    @TestFactory
    Stream<DynamicTest> eachMistakeIsFoundAndItsProposalEndsIt() {
        return cases.stream()
                .map(one -> DynamicTest.dynamicTest(one.kind.id() + ": " + one.text, () -> {
                    DoctorSite site = new DoctorSite(Files.createTempDirectory(folder, "site"));
                    one.mistake.make(site);
                    DoctorReport report = one.check.apply(site);
                    List<DoctorFinding> found = report.findings().stream()
                            // The server that cannot connect reports a one-way path too.
                            .filter(finding ->
                                    one.kind != FindingKind.ONE_WAY_PATH || finding.kind() != FindingKind.PEER_SILENT)
                            .toList();
                    assertThat(found).isNotEmpty().allSatisfy(finding -> {
                        assertThat(finding.kind()).isEqualTo(one.kind);
                        assertThat(finding.problem()).contains(one.text);
                    });
                    assertThat(report.exitCode()).isEqualTo(one.kind.isError() ? 2 : 1);
                    site.apply(found.get(0));
                    assertThat(one.check.apply(site).findings()).isEmpty();
                }));
    }

    @Test
    void everyKindHasATestAndARowInTheDocumentation() throws Exception {
        // AlertChecksTest, DoctorRouteTest, OpenRootTest, DoctorVerbTest, HistoryApiTest, MigrationIT, IncidentsTest,
        // ConsoleIncidentsIT, DivergenceIT, DiagnosisIT,
        // RivalEnsemblesIT, PartialAnswersTest and the tests below have these.
        Set<FindingKind> tested = EnumSet.of(
                FindingKind.DOUBTFUL_SETTING,
                FindingKind.DATA_NOT_WHOLE,
                FindingKind.UNUSABLE_STORE,
                FindingKind.REFUSED_WORD,
                FindingKind.OPEN_ROOT,
                FindingKind.LISTED_HASH,
                FindingKind.DIFFERENT_TOKENS,
                FindingKind.UNFINISHED_MIGRATION,
                FindingKind.SHORT_HISTORY,
                FindingKind.BACKUP_FAILS,
                FindingKind.ALERT,
                FindingKind.CRITICAL_ALERT,
                FindingKind.LARGEST_SUBTREES,
                FindingKind.LONG_LIST,
                FindingKind.REPLY_TOO_LONG,
                FindingKind.MANY_CONNECTIONS,
                FindingKind.QUOTA_NEAR_LIMIT,
                FindingKind.PRIORITY_IGNORED,
                FindingKind.LEADER_NOT_PREFERRED,
                FindingKind.OTHER_ENSEMBLE,
                FindingKind.DIVERGED,
                FindingKind.NO_ANSWER,
                FindingKind.NO_QUORUM,
                FindingKind.WRITES_STOPPED,
                FindingKind.NOT_SERVING,
                FindingKind.FENCED,
                FindingKind.DEGRADED,
                FindingKind.NOT_CHECKED,
                FindingKind.UNREADY_PODS_HIDDEN,
                FindingKind.SHORT_GRACE,
                FindingKind.RUOK_AS_READINESS);
        cases.forEach(one -> tested.add(one.kind));
        assertThat(tested).containsExactly(FindingKind.values());
    }

    private static String ids(CheckArea area, boolean areErrors) {
        return Stream.of(FindingKind.values())
                .filter(kind -> kind.area() == area && kind.isError() == areErrors)
                .map(kind -> "`" + kind.id() + "`")
                .collect(Collectors.joining(", "));
    }

    @Test
    void pageHasTheDeclaredFindings() throws IOException {
        GeneratedTable table = new GeneratedTable("Area", "Errors", "Warnings");
        for (CheckArea area : CheckArea.values()) {
            table.add(List.of("`" + area.id() + "`", ids(area, true), ids(area, false)));
        }
        table.check("docs/reference/doctor.md", "findings");
    }

    @Test
    void goodEnsembleHasNoFinding() throws Exception {
        DoctorSite site = new DoctorSite(folder);
        secure(site);
        site.first.lines.put("server.1", "0.0.0.0:2888:3888");
        site.first.machine.names.put("db2", List.of("10.0.0.2", "fd00::2"));
        // The answers took 200 ms, so this difference is not certain to be above one second.
        site.first.machine.clockAheadMillis = 1_100;
        assertThat(site.local().findings()).isEmpty();
        assertThat(site.ensemble().findings()).isEmpty();
        assertThat(site.local().fields()).containsEntry("status", "ok");
    }

    @Test
    void serverLinesMayDifferIfOnlyCommandsChangeTheMembers() throws Exception {
        DoctorSite site = new DoctorSite(folder);
        site.setEverywhere("synod.membership", "commands");
        site.first.lines.put("server.4", "db4:2888:3888:observer");
        assertThat(site.ensemble().findings()).isEmpty();
    }

    @Test
    void folderOfTheServerIsNeverGivenToAnotherUser() throws Exception {
        DoctorSite site = new DoctorSite(folder);
        site.first.machine.user = "alice";
        disk(site, false, "synod", "ext4", 50 * GIBIBYTE);
        assertThat(site.local().fields().toString())
                .contains("sudo -u synod synod doctor")
                .doesNotContain("chown");
    }

    @Test
    void containersOnOneKernelShareAHost() throws Exception {
        DoctorSite site = new DoctorSite(folder);
        site.first.machine.files.put("/proc/sys/kernel/random/boot_id", "kernel 3");
        assertThat(site.ensemble().findings())
                .extracting(DoctorFinding::problem)
                .containsExactly("The voters 1, 3 are on one machine.");
    }

    @Test
    void runningServerKeepsItsPortsAndItsOwnLimitsCount() throws Exception {
        DoctorSite site = new DoctorSite(folder);
        FakeMachine machine = site.first.machine;
        List.of(2181, 2888, 8080).forEach(port -> machine.owners.put(port, new PortOwner(77, "java")));
        machine.files.put(site.first.data.resolve("synod/lock").toString(), "77\n");
        machine.files.put("/proc/77/cmdline", "java\0-Xmx1g\0synod.server.Main\0zoo.cfg\0");
        machine.files.put("/proc/77/status", "VmSwap:\t    8192 kB\n");
        assertThat(site.local().findings())
                .extracting(DoctorFinding::problem)
                .containsExactly("The server has 8 MiB in swap.");
        // The server has ended, and another program has its process id.
        machine.files.put("/proc/77/cmdline", "nginx\0");
        assertThat(site.local().findings()).extracting(DoctorFinding::kind).contains(FindingKind.PORT_TAKEN);
    }

    @Test
    void otherMessagesOfTheServerAreFindingsWithoutSecrets() throws Exception {
        DoctorSite site = new DoctorSite(folder);
        secure(site);
        site.first.lines.put("skipACL", "yes");
        site.first.lines.put(KEYS, "/missing.pem");
        assertThat(site.local().findings())
                .extracting(DoctorFinding::kind)
                .containsExactly(FindingKind.UNUSABLE_STORE, FindingKind.DOUBTFUL_SETTING);
        site.first.lines.put("ssl.keyStore.pasword", SelfMade.SECRET);
        assertThat(site.local().fields().toString())
                .contains("ssl.keyStore.password=SECRET")
                .doesNotContain(SelfMade.SECRET);
    }

    @Test
    void findsAJournalThatAnEditWouldLeaveBehind() throws Exception {
        DoctorSite site = new DoctorSite(folder);
        DataFolder.open(site.first.data, site.first.data, null).close();
        assertThat(site.local().findings()).isEmpty();
        site.first.lines.put("dataLogDir", folder.resolve("fast").toString());
        assertThat(site.local().findings()).singleElement().satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(FindingKind.DATA_NOT_WHOLE);
            assertThat(finding.problem()).startsWith("The journal is missing");
        });
    }
}
