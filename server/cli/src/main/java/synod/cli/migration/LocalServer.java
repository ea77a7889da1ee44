package synod.cli.migration;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.ServerRelease;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.ServerOption;
import synod.client.Servers;
import synod.client.Transport;
import synod.client.internal.text.FourLetterCommand;
import synod.feature.migration.FolderRequests;
import synod.kernel.JsonPart;
import synod.server.data.DataFolder;
import synod.server.json.JsonReader;

/**
 * The way to an ensemble without admin ports and tokens. All servers report at their client ports, and the one on this machine
 * takes commands through its data folder.
 */
record LocalServer(Path dataDirectory, Servers servers, Transport transport, ServerOption options) {
    private static final int ANSWER_SECONDS = 10;

    SwitchOptions.Report ask(String address) throws InterruptedException {
        JsonPart report;
        try {
            Servers.Address server = Servers.parse(address).all().get(0);
            int timeoutMillis = options.replyMillis(ConnectionOptions.REPLY_TIMEOUT_MILLIS);
            report = OptionsAccess.report(server, transport, timeoutMillis);
            ServerRelease.in(FourLetterCommand.send(server, transport, "srvr", timeoutMillis))
                    .require(address, List.of());
        } catch (IOException e) {
            throw new AdminException(
                    AdminException.NOT_CONNECTED,
                    address + ": " + e.getMessage() + ". "
                            + (e.getCause() instanceof SocketTimeoutException
                                    ? AdminClient.AFTER_TIMEOUT
                                    : "All servers must run Synod. A port with TLS needs the TLS options"));
        }
        if (!report.flag("is_moving") || !report.is("id", ownId())) {
            return new SwitchOptions.Report(address, null, report, false);
        }
        JsonPart own = run("migration", Map.of());
        if (!own.is("incarnation", report.shown("incarnation"))) {
            throw new AdminException(
                    AdminException.NOT_CONNECTED,
                    address + " is not the server of " + dataDirectory + ", or has just restarted");
        }
        return new SwitchOptions.Report(address, this::run, own, true);
    }

    private String ownId() {
        String text = DataFolder.readMyId(dataDirectory);
        if (text == null) {
            throw new AdminException(
                    AdminException.USAGE, dataDirectory + " is no dataDir of a member: it has no myid");
        }
        return text.strip().lines().findFirst().orElse("").strip().replaceFirst("^0+(?=[0-9])", "");
    }

    private JsonPart run(String command, Map<String, String> arguments) throws InterruptedException {
        String answer;
        try {
            answer = new FolderRequests(dataDirectory)
                    .send(
                            command,
                            arguments.getOrDefault("to", ""),
                            arguments.getOrDefault("drop", ""),
                            Math.max(ANSWER_SECONDS, options.replyMillis(0) / 1_000));
        } catch (IOException e) {
            throw new AdminException(
                    AdminException.FAILED,
                    "cannot use " + dataDirectory + " (" + e + "): run this as its owner, or as root");
        }
        if (answer == null) {
            throw new AdminException(
                    AdminException.NOT_CONNECTED, "the server of " + dataDirectory + " does not answer");
        }
        return new JsonPart(JsonReader.parse(answer));
    }
}
