package synod.cli.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.admin.Consent;
import synod.cli.client.InputLimit;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.client.internal.text.TypedText;
import synod.client.internal.text.UnreadableTextException;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.restore.SavedZnode;

/** Implements {@code import}, which writes the text of {@code export} to an ensemble. */
@Command(
        name = "import",
        description = "Creates and updates znodes from an export file.",
        footer = {
            "",
            "Without --apply, it only prints a preview. Existing ephemeral znodes are kept,",
            "and the subtree's parent must exist. An import is not atomic; rerun it if it is",
            "interrupted. It exits with 1 if a znode of the file could not be restored.",
            "",
            "A file that has lost its end is refused. A handwritten or edited file, or one",
            "from Synod 0.4, deletes znodes only with --assume-complete.",
            "",
            "--check exits with 4 if the ensemble differs from the file, and with 0 if not.",
            "Add --delete if further znodes count as a difference.",
            "",
            "Examples:",
            "  import app.json --diff",
            "  import app.json --delete --check",
            "  import app.json --delete --apply"
        })
public final class ImportVerb implements Callable<Integer> {
    /** The exit code of a check that finds a difference. The lower ones mean that the check itself has failed. */
    private static final int DRIFT = 4;

    private final VerbContext context;

    @Parameters(paramLabel = "FILE", description = "Output of export.")
    private Path file = Path.of("");

    @Option(names = "--delete", description = "Also deletes persistent znodes that are not in the file.")
    private boolean deletes;

    @Option(
            names = "--assume-complete",
            description = "Takes the file for the whole subtree, even without a valid end mark.")
    private boolean isAssumedComplete;

    @Option(names = "--seen", paramLabel = "CODE", description = SubtreeUpdate.SEEN)
    private @Nullable String seen;

    @Option(names = "--diff", description = "Also prints the old and new values and ACLs, line by line.")
    private boolean showsValues;

    @Option(names = "--check", description = "Changes nothing, and exits with 4 if there is a difference.")
    private boolean isCheck;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    @Mixin
    private Consent consent = new Consent();

    public ImportVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws Exception {
        return HistoryServers.report(context, this::run);
    }

    static SubtreeText.Content read(Path file) {
        if (file.toString().equals("-")) {
            throw new UsageException("import does not read the standard input: name a file of synod export");
        }
        InputLimit limit = InputLimit.ofSubtree();
        try (TypedText reader = new TypedText(file.toString(), Files.newInputStream(file), limit.maxBytes())) {
            limit.check(file.toString(), Files.size(file));
            return SubtreeText.parse(file.toString(), reader);
        } catch (UnreadableTextException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        } catch (NoSuchFileException e) {
            throw new UsageException(file + " does not exist: name a file of synod export");
        } catch (IOException e) {
            throw new UsageException("cannot read " + file + " (" + e + "): name a file of synod export");
        }
    }

    private void checkExtent(SubtreeText.Extent extent, SubtreeUpdate update) {
        if (isAssumedComplete) {
            return;
        }
        if (extent == SubtreeText.Extent.CUT) {
            throw new UsageException(
                    file + " lacks its end mark, so the file is incomplete: export it again. If you have"
                            + " removed its last line on purpose, add --assume-complete");
        }
        if (extent == SubtreeText.Extent.UNKNOWN) {
            update.forbidDeletes(
                    file + " may have lost lines, because it has no end mark or another number of znodes than"
                            + " its export. To delete the znodes that are not in it, add --assume-complete");
        }
    }

    /** A server stores the caller's identities instead of such an entry, so no znode ever equals the file. */
    private void checkAuthEntries(Map<String, SavedZnode> saved) {
        String path = saved.entrySet().stream()
                .filter(each -> AccessControl.countAuth(each.getValue().acl()) > 0)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
        if (path == null) {
            return;
        }
        String problem =
                "the ACL of " + HumanText.inline(path) + " in " + file + " has auth::, which stands for whoever"
                        + " imports it, and cannot be compared: write the entries that synod acl prints after the import";
        if (isCheck) {
            throw new UsageException(problem);
        }
        context.warn(problem);
    }

    private int run() throws InterruptedException {
        if (isCheck && consent.isGiven()) {
            throw new UsageException("--check cannot be combined with --apply");
        }
        SubtreeUpdate update = new SubtreeUpdate(context, seen, isJson);
        if (showsValues) {
            update.showValues();
        }
        SubtreeText.Content content = read(file);
        checkExtent(content.extent(), update);
        if (content.missing() > 0 && !isAssumedComplete) {
            context.warn(file + " has " + HumanText.count(content.missing(), "znode", "znodes")
                    + " fewer than its export. Unless you have removed lines on purpose, export it again");
        }
        if (!content.hasKinds()) {
            update.distrustKinds();
        }
        Map<String, SavedZnode> saved = content.znodes();
        String root = saved.keySet().iterator().next();
        if (SubtreeUpdate.isLeftOut(context, root, root)) {
            throw new UsageException(file + " has " + HumanText.inline(root)
                    + ", which belongs to the servers: set quotas with synod quota");
        }
        if (saved.keySet().removeIf(path -> SubtreeUpdate.isLeftOut(context, root, path))) {
            context.warn(
                    "the import leaves out the znodes of the servers, in /zookeeper and /synod. Set quotas and guards"
                            + " again with their commands");
        }
        checkAuthEntries(saved);
        if (!update.run(root, saved, deletes, consent.isGiven()) && !isJson) {
            context.out().line("nothing to change in " + HumanText.inline(root));
        }
        return isCheck && update.hasDrift() ? DRIFT : 0;
    }
}
