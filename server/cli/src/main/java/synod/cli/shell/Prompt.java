package synod.cli.shell;

import synod.client.Client;

/** Prompt of the shell. It shows the connected server. */
final class Prompt {
    private Prompt() {}

    static String of(Client.State state, String server) {
        return switch (state) {
            case CONNECTED -> "synod " + server + "> ";
            case CONNECTING, EXPIRED -> "synod (no connection)> ";
            case CLOSED -> "synod (closed)> ";
        };
    }
}
