package synod.cli.znodes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.ShellPaths;
import synod.cli.client.Tokenizer;
import synod.cli.client.UsageException;
import synod.client.AccessRule;
import synod.client.Call;

/** Parses the operations of a multi: one command per line, with empty lines and comments. */
final class MultiScript {
    private MultiScript() {}

    /**
     * One operation.
     *
     * @param line number of its line, starting with 1
     * @param words words of the line
     * @param call a create has only the ACL that the line names, which can be empty
     * @param created null for other operations than a create
     */
    record Operation(
            int line,
            List<String> words,
            Call<?> call,
            @Nullable Create created) {
        boolean isEphemeral() {
            return created != null && created.kind.options().isEphemeral();
        }

        /** Returns the call to send. */
        Call<?> call(DefaultAcls acls) throws InterruptedException {
            return created == null ? call : created.call(call.path(), acls.choose(call.path(), created.kind));
        }
    }

    /**
     * @param warnings receives a sentence for each part of a line that probably means something else
     * @throws UsageException if a line is invalid; the message contains the number of the first one
     */
    static List<Operation> parse(List<String> lines, @Nullable String directory, Consumer<String> warnings) {
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String place = "line " + (i + 1) + ": ";
            try {
                List<String> words = Tokenizer.of(lines.get(i), warning -> warnings.accept(place + warning));
                if (!words.isEmpty()) {
                    Part part = part(words);
                    operations.add(new Operation(
                            i + 1, words, part.call(directory), part instanceof Create create ? create : null));
                }
            } catch (UsageException | CommandLine.ParameterException e) {
                throw new UsageException(place + e.getMessage());
            }
        }
        return operations;
    }

    private static Part part(List<String> words) {
        Part part = switch (words.get(0)) {
            case "create" -> new Create();
            case "set" -> new Set();
            case "delete" -> new Delete();
            case "check" -> new Check();
            default ->
                throw new UsageException(
                        "\"" + words.get(0) + "\" cannot be part of a multi: create, set, delete and check can");
        };
        new CommandLine(part)
                .setExpandAtFiles(false)
                .parseArgs(words.subList(1, words.size()).toArray(new String[0]));
        return part;
    }

    private interface Part {
        Call<?> call(@Nullable String directory);
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    @Command
    static final class Create implements Part {
        @Parameters(index = "0", paramLabel = "PATH")
        private String path = "";

        @Parameters(index = "1", arity = "0..1", paramLabel = "DATA")
        private @Nullable String data;

        @Mixin
        private ZnodeOptions kind = new ZnodeOptions();

        @Override
        public Call<?> call(@Nullable String directory) {
            boolean isSequential = kind.options().isSequential();
            String typed = ShellPaths.resolved(directory, path);
            String znode = isSequential ? ShellPaths.checkedPrefix(typed) : ShellPaths.checked(typed);
            return call(znode, kind.acl());
        }

        private Call<?> call(String znode, List<AccessRule> acl) {
            return Call.create(znode, bytes(data), acl, kind.options());
        }
    }

    @Command
    private static final class Set implements Part {
        @Parameters(index = "0", paramLabel = "PATH")
        private String path = "";

        @Parameters(index = "1", paramLabel = "DATA")
        private String data = "";

        @Option(names = "--version")
        private int version = -1;

        @Override
        public Call<?> call(@Nullable String directory) {
            return Call.set(ShellPaths.checked(ShellPaths.resolved(directory, path)), bytes(data), version);
        }
    }

    @Command
    private static final class Delete implements Part {
        @Parameters(index = "0", paramLabel = "PATH")
        private String path = "";

        @Option(names = "--version")
        private int version = -1;

        @Override
        public Call<?> call(@Nullable String directory) {
            return Call.delete(ShellPaths.checked(ShellPaths.resolved(directory, path)), version);
        }
    }

    @Command
    private static final class Check implements Part {
        @Parameters(index = "0", paramLabel = "PATH")
        private String path = "";

        @Option(names = "--version", paramLabel = "N", required = true)
        private int version = -1;

        @Override
        public Call<?> call(@Nullable String directory) {
            return Call.check(ShellPaths.checked(ShellPaths.resolved(directory, path)), version);
        }
    }
}
