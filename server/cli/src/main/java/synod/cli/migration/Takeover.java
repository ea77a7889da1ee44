package synod.cli.migration;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.UsageException;
import synod.client.LoginFailedException;
import synod.client.NotConnectedException;
import synod.client.ServerErrorException;
import synod.client.Servers;
import synod.feature.migration.LiveServer;
import synod.server.Features;
import synod.server.data.ApacheBlock;
import synod.server.files.MigrationMark;
import synod.server.files.TransferException;

/**
 * Replaces Apache ZooKeeper on this machine by Synod, or the reverse. The record is written before a server stops, and each
 * later step looks at the machine first. So a second run continues an interrupted one, in either direction.
 *
 * <p>Synod runs in the systemd unit of Apache ZooKeeper, through one drop-in file. Other services depend on its name, and with a second
 * unit a boot could start both products or none.
 */
final class Takeover {
    private final MachineOptions machine;
    private final ConnectionOptions connection;
    private final ReplacementStep.Limits limits;
    private final PrintWriter out;
    private final TakeoverFolder folder;
    private final ProcessTable processes = ProcessTable.OF_MACHINE;

    Takeover(MachineOptions machine, ConnectionOptions connection, ReplacementStep.Limits limits, PrintWriter out) {
        this.machine = machine;
        this.connection = connection;
        this.limits = limits;
        this.out = out;
        this.folder = machine.folder();
    }

    /** Replaces Apache ZooKeeper. If Synod fails a check, this gives the folder back and throws. */
    void forward(boolean isDryRun) throws IOException, InterruptedException, TransferException {
        TakeoverRecord earlier = folder.read();
        ApacheProcess apache = find(earlier);
        if (apache != null) {
            begin(apache, isDryRun);
        } else if (earlier == null) {
            throw new StoppedException(
                    machine.namesProcess()
                            ? "--pid does not name a running server of Apache ZooKeeper"
                            : "no server of Apache ZooKeeper runs on this machine. For servers on other machines, use"
                                    + " synod migrate check --config FILE");
        } else if (earlier.isDone()) {
            out.println("Synod has taken over server " + earlier.id() + " already.");
        } else if (isDryRun) {
            out.println("The takeover of server " + earlier.id()
                    + " was interrupted. Run it again, or go back with --back.");
        } else {
            out.println("Continuing the takeover of server " + earlier.id() + ".");
            replace(earlier, service(earlier), null, TakeoverLock.NONE);
        }
    }

    private @Nullable ApacheProcess find(@Nullable TakeoverRecord earlier) throws IOException {
        List<Long> pids = machine.candidates(processes);
        if (earlier == null && pids.size() > 1) {
            throw new StoppedException("several servers of Apache ZooKeeper run here, as the processes " + pids
                    + ". Choose one with --pid, and give each its own --state-dir");
        }
        for (long pid : pids) {
            ApacheProcess apache = ApacheProcess.read(processes, pid);
            if (earlier == null || earlier.config().equals(apache.config())) {
                return apache;
            }
            if (machine.namesProcess()) {
                throw new StoppedException(folder.path() + " belongs to the server of " + earlier.config()
                        + ": choose another --state-dir");
            }
        }
        return null;
    }

    private void begin(ApacheProcess apache, boolean isDryRun)
            throws IOException, InterruptedException, TransferException {
        TakeoverCheck check = TakeoverCheck.ofMachine(apache, machine, connection, limits.waitSeconds(), out);
        if (isDryRun) {
            out.println("Synod can take over server " + check.ofEnsemble().id()
                    + (check.hasLoadedFiles() ? "" : " if its files are intact, which was not checked")
                    + ". Nothing was changed.");
            out.println("Take a backup now: Synod takes none while it uses ZAB.");
            return;
        }
        try (TakeoverLock lock = TakeoverLock.await(connection, check.servers(), limits.waitSeconds(), out)) {
            TakeoverRecord record = check.ofEnsemble();
            folder.install(apache, machine.javaOptions(apache), System.getenv());
            folder.write(record);
            replace(record, service(record), apache, lock);
        }
    }

    /** @param apache null if it has ended before */
    private void replace(
            TakeoverRecord record, ServiceControl service, @Nullable ApacheProcess apache, TakeoverLock lock)
            throws IOException, InterruptedException, TransferException {
        ReplacementStep step = new ReplacementStep(access(record), out, limits);
        try {
            if (!ApacheBlock.isIn(record.dataDirectory())) {
                Preparation.mark(folder, record.config(), limits.waitSeconds());
            }
            if (apache != null) {
                lock.confirm();
                out.println("Stopping Apache ZooKeeper.");
                service.stopApache();
                CommandService.awaitEnd(processes, apache.pid(), limits.waitSeconds());
            }
            if (!service.isSynodRunning()) {
                out.println("Starting Synod.");
                service.startSynod();
            }
            step.await(
                    new ReplacementStep.Goal(
                            record.address(), true, record.needs().sasl()),
                    () -> {
                        if (!service.isSynodRunning()) {
                            throw new StoppedException("Synod has ended. " + service.synodLog());
                        }
                    });
        } catch (StoppedException
                | NotConnectedException
                | ServerErrorException
                | LoginFailedException
                | IOException e) {
            throw undo(record, service, apache, String.valueOf(e.getMessage()));
        }
        folder.write(record.done());
        out.println("Server " + record.id() + " runs Synod. " + next(record));
    }

    /** Gives the folder back after a failure, and returns the exception that reports both. */
    private StoppedException undo(
            TakeoverRecord record, ServiceControl service, @Nullable ApacheProcess apache, String reason)
            throws InterruptedException {
        String again = "Run this command again, or go back with synod migrate takeover --back";
        try {
            if (apache != null && processes.isRunning(apache.pid())) {
                MigrationMark.delete(record.dataDirectory());
                folder.clear();
                return new StoppedException(reason + "\nApache ZooKeeper still runs, and nothing was changed.");
            }
            List<Servers.Address> silent = silentServers(record);
            if (!silent.isEmpty() && !silent.contains(record.address())) {
                return new StoppedException(reason + "\nSynod keeps running, because the ensemble may need it while "
                        + silent + " does not serve. " + again);
            }
            out.println("The takeover has failed: " + reason);
            giveBack(record, service);
            return new StoppedException(reason + "\nApache ZooKeeper serves again, with all data.");
        } catch (StoppedException | NotConnectedException | IOException | TransferException e) {
            return new StoppedException(reason + "\nThe rollback has failed too: " + e.getMessage() + "\n" + again);
        }
    }

    /** Replaces Synod by Apache ZooKeeper. */
    void back(boolean isDryRun) throws IOException, InterruptedException, TransferException {
        TakeoverRecord record = folder.read();
        if (record == null) {
            throw new StoppedException(
                    folder.path() + " has no takeover. Name its directory with --state-dir. For a server"
                            + " that you have replaced by hand, use synod migrate replace --back");
        }
        OptionsAccess access = access(record);
        ServiceControl service = service(record);
        if (access.report(record.address()).is("protocol", "paxos")) {
            throw new StoppedException("the ensemble uses Multi-Paxos: run synod migrate switch --to zab first");
        }
        LiveServer own = ask(access, record.address());
        // The ensemble does not miss a server that is down, so its way back needs no other server.
        boolean isServing = own != null && own.isSynod();
        RollingReplacement ensemble = new RollingReplacement(access, Features.ALL.parser(), out);
        if (isDryRun) {
            if (isServing) {
                ensemble.checkMember(record.id(), true);
            }
            out.println("Apache ZooKeeper can get server " + record.id() + " back. Nothing was changed.");
        } else if (isServing) {
            try (TakeoverLock lock = TakeoverLock.await(connection, access.servers(), limits.waitSeconds(), out)) {
                ensemble.checkMember(record.id(), true);
                ReplacementStep step = new ReplacementStep(access, out, limits);
                lock.confirm();
                giveBack(record, service);
                step.await(new ReplacementStep.Goal(record.address(), false, false), () -> {});
            }
        } else {
            giveBack(record, service);
        }
        if (!isDryRun) {
            out.println("Server " + record.id() + " runs Apache ZooKeeper.");
        }
    }

    /** Returns when Apache ZooKeeper serves on the data that Synod has left. */
    private void giveBack(TakeoverRecord record, ServiceControl service)
            throws IOException, InterruptedException, TransferException {
        out.println("Stopping Synod.");
        service.stopSynod();
        if (ApacheBlock.isIn(record.dataDirectory())) {
            export(record, service);
        }
        MigrationMark.delete(record.dataDirectory());
        OptionsAccess access = access(record);
        if (ask(access, record.address()) == null) {
            out.println("Starting Apache ZooKeeper.");
            service.startApache();
        }
        new ReplacementStep(access, out, limits).awaitServing(new ReplacementStep.Goal(record.address(), false, false));
        folder.clear();
    }

    private void export(TakeoverRecord record, ServiceControl service) throws IOException, InterruptedException {
        List<String> command =
                folder.command("migrate", "export", record.config().toString());
        try {
            ProgramRun.output("the export of the data", new ProcessBuilder(command), limits.waitSeconds());
        } catch (StoppedException e) {
            service.startSynod();
            throw new StoppedException(e.getMessage() + "\nSynod was started again");
        }
    }

    private String next(TakeoverRecord record) {
        OptionsAccess access = access(record);
        List<Servers.Address> left = new ArrayList<>();
        String leader = "the leader";
        for (Servers.Address address : access.servers().all()) {
            LiveServer server = ask(access, address);
            if (server == null || !server.isSynod()) {
                left.add(address);
            } else if (server.role().equals("leader")) {
                leader = address.toString();
            }
        }
        return left.isEmpty()
                ? "Next, on the machine of " + leader + ": synod migrate switch"
                : "Next, on the machines of " + new Servers(left) + ": synod migrate takeover";
    }

    private List<Servers.Address> silentServers(TakeoverRecord record) {
        OptionsAccess access = access(record);
        return access.servers().all().stream()
                .filter(address -> ask(access, address) == null)
                .toList();
    }

    /** Returns null for a server that does not serve as a member. */
    private static @Nullable LiveServer ask(OptionsAccess access, Servers.Address address) {
        try {
            LiveServer server = access.ask(address);
            return server.isMember() ? server : null;
        } catch (NotConnectedException e) {
            return null;
        }
    }

    private OptionsAccess access(TakeoverRecord record) {
        // With the wrong transport, a server that the ensemble needs would look like one that is down.
        if (record.needs().tls() != connection.usesTls()) {
            throw new UsageException("give the same TLS options as for the takeover");
        }
        return new OptionsAccess(connection, connection.namesServers() ? connection.servers() : record.servers());
    }

    private ServiceControl service(TakeoverRecord record) {
        return MachineOptions.service(
                machine.control(record.control()), folder, record.dataDirectory(), limits.waitSeconds());
    }
}
