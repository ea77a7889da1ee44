package synod.cli.container;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import synod.client.LoginFailedException;
import synod.client.NotConnectedException;
import synod.client.ServerErrorException;
import synod.feature.kubernetes.StatefulSet;
import synod.server.process.ExitCode;

/**
 * Entry point of {@code synod container STEP}, which only the scripts of the image call. The steps that prepare a server print
 * the path of its configuration. Exit codes: 0 success, 1 the ensemble has refused or did not answer, 2 wrong settings, 4 the StatefulSet is gone.
 */
public final class Main {
    private static final int GONE = 4;

    private Main() {}

    /** Runs one step. */
    public static void main(String[] args) throws InterruptedException {
        int code;
        try {
            code = run(List.of(args));
        } catch (SetupException | IllegalArgumentException e) {
            note(String.valueOf(e.getMessage()));
            code = ExitCode.CONFIGURATION.code();
        } catch (IOException e) {
            note("cannot prepare the files of the server: " + e + ". Check the volumes and their owners");
            code = ExitCode.CONFIGURATION.code();
        } catch (NotConnectedException | ServerErrorException | LoginFailedException e) {
            note(String.valueOf(e.getMessage()));
            code = 1;
        }
        System.exit(code);
    }

    private static int run(List<String> arguments) throws IOException, InterruptedException {
        ImageVariables variables = new ImageVariables(System.getenv());
        ContainerFiles files = ContainerFiles.real(Main::note);
        switch (arguments.isEmpty() ? "" : arguments.get(0)) {
            case "official" -> System.out.println(new OfficialSetup(variables, files).prepare());
            case "bitnami" -> System.out.println(new BitnamiSetup(variables, files).prepare());
            case "restrict-root" -> RootAccess.restrict(variables, files);
            case "join" -> System.out.println(new OperatorPod(variables, files).prepare());
            case "promote" -> new OperatorPod(variables, files).promote();
            case "leave" -> new OperatorPod(variables, files).leaveIfSurplus();
            case "replicas" -> {
                return printReplicas(arguments.get(arguments.size() - 1));
            }
            case "zkcli" -> {
                ZkCli cli = new ZkCli(variables, inUtf8(System.out), inUtf8(System.err));
                return cli.run(
                        arguments.subList(1, arguments.size()),
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)));
            }
            default -> throw new SetupException("synod container is for the scripts of the image. See synod --help");
        }
        return 0;
    }

    private static int printReplicas(String statefulSet) {
        try {
            System.out.println(new StatefulSet(statefulSet).replicas());
            return 0;
        } catch (IOException e) {
            note("cannot read the replicas of " + statefulSet + ": " + e.getMessage());
            return e instanceof StatefulSet.GoneException ? GONE : 1;
        }
    }

    /** Values are UTF-8, also in a container without a locale. */
    private static PrintStream inUtf8(PrintStream stream) {
        return new PrintStream(stream, true, StandardCharsets.UTF_8);
    }

    private static void note(String line) {
        System.err.println("synod: " + line);
    }
}
