package synod.cli.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;
import synod.cli.output.OutputException;
import synod.cli.output.Printer;
import synod.client.LoginFailedException;
import synod.client.NotConnectedException;
import synod.client.ServerErrorException;
import synod.client.internal.text.UnreadableTextException;
import synod.server.json.Json;

/** Reports the failure of a command, and determines the exit code. */
public final class FailureHandler implements IExecutionExceptionHandler {
    /** Exit code if the server refused the request. */
    public static final int REFUSED = 1;
    /** Exit code without a connection. */
    public static final int NOT_CONNECTED = 3;
    /** Exit code after Ctrl-C, as in other shells. */
    static final int CANCELLED = 130;

    private final VerbContext context;

    public FailureHandler(VerbContext context) {
        this.context = context;
    }

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, ParseResult words) throws Exception {
        String verb = command.getCommandName();
        boolean isJson = words.originalArgs().contains("--json");
        if (failure instanceof OutputException) {
            return report(REFUSED, "OutputFailed", null, String.valueOf(failure.getMessage()), isJson);
        }
        context.out().flush();
        if (failure instanceof ServerErrorException refused) {
            return report(REFUSED, refused, explain(refused, verb), isJson);
        }
        if (failure instanceof MultiRefusedException refused) {
            String reason = explain(refused.cause(), refused.verb());
            return report(REFUSED, refused.cause(), refused.message(reason), isJson);
        }
        if (failure instanceof LoginFailedException) {
            return report(REFUSED, null, String.valueOf(failure.getMessage()), isJson);
        }
        if (failure instanceof NotConnectedException) {
            return report(NOT_CONNECTED, null, String.valueOf(failure.getMessage()), isJson);
        }
        if (failure instanceof UncheckedIOException && failure.getCause() instanceof UnreadableTextException text) {
            return report(CommandLine.ExitCode.USAGE, null, String.valueOf(text.getMessage()), isJson);
        }
        if (failure instanceof UsageException || failure instanceof UnreadableTextException) {
            return report(CommandLine.ExitCode.USAGE, null, String.valueOf(failure.getMessage()), isJson);
        }
        if (failure instanceof IOException || failure instanceof UncheckedIOException) {
            return report(
                    CommandLine.ExitCode.USAGE,
                    null,
                    failure.getMessage() + " (" + failure.getClass().getSimpleName() + ")",
                    isJson);
        }
        if (failure instanceof InterruptedException) {
            return report(CANCELLED, null, "cancelled", isJson);
        }
        throw failure;
    }

    /** Reports that the data on the server does not allow a command. Returns the exit code. */
    public int refuse(String reason, boolean isJson) {
        return report(REFUSED, "Refused", null, reason, isJson);
    }

    private String explain(ServerErrorException refused, String verb) {
        String ofCredentials = Explanation.ofCredentials(refused);
        if (ofCredentials != null) {
            return ofCredentials;
        }
        try {
            return new Explanation(context, verb).of(refused);
        } catch (NotConnectedException e) {
            return String.valueOf(refused.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return String.valueOf(refused.getMessage());
        }
    }

    private int report(int code, @Nullable ServerErrorException refused, String message, boolean isJson) {
        return report(code, refused == null ? word(code) : refused.code().apiName(), refused, message, isJson);
    }

    private int report(int code, String name, @Nullable ServerErrorException refused, String message, boolean isJson) {
        Printer err = context.err();
        if (isJson) {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            object.put("error", name);
            object.put("code", refused == null ? null : refused.number());
            object.put("path", refused == null ? null : refused.path());
            object.put("message", message);
            err.line(Json.compact(object));
        } else {
            err.line((context.isShell() ? "" : "synod: ") + message);
        }
        err.flush();
        return code;
    }

    private static String word(int code) {
        return switch (code) {
            case NOT_CONNECTED -> "NotConnected";
            case CANCELLED -> "Cancelled";
            case REFUSED -> "LoginFailed";
            default -> "WrongUsage";
        };
    }
}
