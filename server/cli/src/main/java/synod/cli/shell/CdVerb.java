package synod.cli.shell;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.cli.client.ShellPaths;
import synod.cli.client.VerbContext;
import synod.client.Call;

/** Implements {@code cd}, which sets the znode at which the relative paths of a shell begin. */
@Command(
        name = "cd",
        description = "Changes the working znode for relative paths.",
        footer = {
            "",
            "After the first cd, commands accept relative paths, including . and .. as in a",
            "file system. The prompt shows the working znode.",
            "",
            "Examples:",
            "  cd /app",
            "  cd ../other"
        })
public final class CdVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(paramLabel = "PATH", arity = "0..1", description = "The znode; default: /.")
    private String path = "/";

    public CdVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String znode = ShellPaths.checked(ShellPaths.resolved(context.path(null), path));
        context.client().call(Call.exists(znode));
        ((Shell) context).enter(znode);
        return 0;
    }
}
