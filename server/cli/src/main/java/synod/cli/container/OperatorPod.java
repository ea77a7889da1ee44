package synod.cli.container;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.client.Call;
import synod.client.Client;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.server.config.PropertiesText;

/**
 * Pod of zookeeper-operator. The first pod begins an ensemble of one server. Each further pod adds itself as an observer before
 * it starts, and becomes a voter in its readiness probe. A pod removes itself before it stops if the operator has reduced the
 * size of the cluster.
 */
final class OperatorPod {
    private static final Pattern ORDINAL = Pattern.compile(".*-([0-9]{1,4})");
    private static final Pattern SIZE = Pattern.compile("CLUSTER_SIZE=([0-9]{1,5})");
    private static final String POINTER = "dynamicConfigFile";
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int ATTEMPTS_PER_NOTE = 30;
    private static final int REMOVAL_ATTEMPTS = 3;

    private final ImageVariables variables;
    private final ContainerFiles files;
    private final String host;
    private final int number;
    private final Path data;
    private final Path file;

    /** @param variables those of {@code /conf/env.sh}, and {@code POD}, the short host name */
    OperatorPod(ImageVariables variables, ContainerFiles files) {
        this.variables = variables;
        this.files = files;
        this.host = required("POD");
        Matcher ordinal = ORDINAL.matcher(host);
        if (!ordinal.matches()) {
            throw new SetupException("the host name " + host
                    + " does not end in a number. These scripts are for the pods of a StatefulSet");
        }
        this.number = Integer.parseInt(ordinal.group(1)) + 1;
        this.data = files.path("/data");
        this.file = data.resolve("conf/zoo.cfg");
    }

    private String required(String name) {
        if (!variables.isSet(name)) {
            throw new SetupException(
                    "/conf/env.sh does not set " + name + ". Mount the ConfigMap of the operator at /conf");
        }
        return variables.text(name, "");
    }

    /** Makes this server a member, and writes its files. Returns the path of the configuration. */
    Path prepare() throws IOException, InterruptedException {
        files.prepareVolume(data);
        String kept = files.writeMyId(data, Integer.toString(number), "the host name");
        if (!kept.equals(Integer.toString(number))) {
            throw new SetupException("the volume belongs to server " + kept + ". Mount the volume of " + host);
        }
        Path members = keptMembers();
        String current = join(members != null);
        if (current != null || members == null) {
            members = data.resolve("zoo.cfg.dynamic");
            ContainerFiles.write(members, current == null ? line("participant") + "\n" : current);
        }
        // The file of the operator is read-only, and the server replaces the last line after each change of the
        // members.
        String settings = PropertiesText.read(files.path("/conf/zoo.cfg"))
                .lines()
                .filter(line -> !line.startsWith(POINTER))
                .collect(Collectors.joining("\n"));
        ContainerFiles.write(file, settings + "\n" + POINTER + "=" + members + "\n");
        return file;
    }

    /** Returns the file with the members from the last run, if it lists this server. */
    private @Nullable Path keptMembers() throws IOException {
        String name = Files.exists(file) ? ContainerFiles.read(file).getProperty(POINTER) : null;
        Path members = name == null ? null : Path.of(name.strip());
        return members != null && Files.exists(members) && ownLine(PropertiesText.read(members)) != null
                ? members
                : null;
    }

    /**
     * Adds this server to the running ensemble if it is no member.
     *
     * @return the server lines; null if the server starts with its own ones, or begins a new ensemble
     */
    private @Nullable String join(boolean wasMember) throws InterruptedException {
        for (int attempt = 0; ; attempt++) {
            String reason;
            try (Client client = ScriptSession.open(service(), TIMEOUT_MILLIS, List.of())) {
                String members = ScriptSession.latest(client, ScriptSession.MEMBERS);
                if (ownLine(members) != null) {
                    return wasMember ? null : withoutVersion(members);
                }
                members = ScriptSession.text(client.call(Call.reconfig(line("observer"), null)));
                files.notes()
                        .accept("added server " + number + " as an observer. The readiness probe makes it a voter");
                return withoutVersion(members);
            } catch (NotConnectedException e) {
                // The others may need this server for a quorum. The name of the headless service exists if any pod is
                // ready.
                if (wasMember || (number == 1 && !exists(required("DOMAIN")))) {
                    return null;
                }
                reason = e.getMessage();
            } catch (ServerErrorException e) {
                reason = e.getMessage();
            }
            if (attempt % ATTEMPTS_PER_NOTE == 0) {
                files.notes()
                        .accept("waiting for the ensemble at " + service() + " to add server " + number + ": "
                                + reason);
            }
            ScriptSession.pause();
        }
    }

    /** Makes this server a voter. The ensemble refuses that until the server has caught up. */
    void promote() throws InterruptedException {
        try (Client client = ScriptSession.open(service(), TIMEOUT_MILLIS, List.of())) {
            String own = ownLine(ScriptSession.latest(client, ScriptSession.MEMBERS));
            if (own == null || !own.contains(":participant")) {
                client.call(Call.reconfig(line("participant"), null));
            }
        }
    }

    /** Removes this server from the ensemble if the operator wants fewer servers than its number. */
    void leaveIfSurplus() throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try (Client client = ScriptSession.open(service() + "," + local(), TIMEOUT_MILLIS, List.of())) {
                if (wantedSize(client) < number
                        && ownLine(ScriptSession.latest(client, ScriptSession.MEMBERS)) != null) {
                    client.call(Call.reconfig(null, Integer.toString(number)));
                }
                return;
            } catch (NotConnectedException | ServerErrorException e) {
                if (attempt == REMOVAL_ATTEMPTS) {
                    throw e;
                }
                ScriptSession.pause();
            }
        }
    }

    /** Reads the size that the operator stores in a znode. The ConfigMap of a running pod can be out of date. */
    private int wantedSize(Client client) throws InterruptedException {
        try {
            Matcher size =
                    SIZE.matcher(ScriptSession.latest(client, "/zookeeper-operator/" + required("CLUSTER_NAME")));
            return size.find() ? Integer.parseInt(size.group(1)) : Integer.MAX_VALUE;
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_NODE) {
                throw e;
            }
            return Integer.MAX_VALUE;
        }
    }

    private String service() {
        return required("CLIENT_HOST") + ":" + required("CLIENT_PORT");
    }

    private String local() {
        return "localhost:" + required("CLIENT_PORT");
    }

    private String line(String role) {
        return "server." + number + "=" + host + "." + required("DOMAIN") + ":" + required("QUORUM_PORT") + ":"
                + required("LEADER_PORT") + ":" + role + ";" + required("CLIENT_PORT");
    }

    private @Nullable String ownLine(String members) {
        return members.lines()
                .filter(line -> line.startsWith("server." + number + "="))
                .findFirst()
                .orElse(null);
    }

    private static String withoutVersion(String members) {
        return members.lines().filter(line -> !line.startsWith("version=")).collect(Collectors.joining("\n", "", "\n"));
    }

    private static boolean exists(String name) {
        try {
            return InetAddress.getAllByName(name).length > 0;
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
