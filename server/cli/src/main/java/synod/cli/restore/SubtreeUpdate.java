package synod.cli.restore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminException;
import synod.cli.client.CreateFlags;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.cli.znodes.Pipeline;
import synod.cli.znodes.Progress;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.kernel.Bytes;
import synod.server.api.JsonObject;
import synod.server.json.Json;
import synod.service.zookeeper.access.InheritedAcls;
import synod.service.zookeeper.restore.RestorePlan;
import synod.service.zookeeper.restore.RestoreStep;
import synod.service.zookeeper.restore.Restorer;
import synod.service.zookeeper.restore.SavedZnode;
import synod.service.zookeeper.tree.Guards;
import synod.service.zookeeper.tree.SequenceMark;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Paths;
import synod.tree.Stat;

/** Makes a subtree of the ensemble equal to saved znodes, with the requests of a usual client. */
final class SubtreeUpdate {
    /** Help for the option {@code --seen}. */
    static final String SEEN =
            "Value from the preview. Aborts if the command would make a change that the preview has not shown.";

    private final VerbContext context;
    private final OptionalLong seenCode;
    private final boolean isJson;
    private final Progress progress;
    private Map<String, Stat> stats = Map.of();

    /** The znodes whose ACL this update has set, with its version afterwards. */
    private final Map<String, Integer> ownAversions = new HashMap<>();

    /** Accepts the znodes that are open before and after the update. A new child of another znode could inherit its ACL. */
    private Predicate<String> staysOpen = path -> false;

    private @Nullable ServerErrorException firstRefusal;
    private @Nullable String doubt;
    private boolean hasKinds = true;
    private boolean showsValues;
    private boolean hasDrift;
    private int done;
    private int total;

    /** @param seen the {@link PlanCode} of the preview, or null */
    SubtreeUpdate(VerbContext context, @Nullable String seen, boolean isJson) {
        this.context = context;
        this.seenCode = seen == null ? OptionalLong.empty() : OptionalLong.of(Moment.seen(seen));
        this.isJson = isJson;
        this.progress = new Progress(context, "changes");
    }

    /** Refuses to apply a plan that deletes znodes, with a text that says why the saved ones may be only a part. */
    void forbidDeletes(String reason) {
        doubt = reason;
    }

    /** Notes that a saved znode that looks persistent may have been a container, or have had a TTL. */
    void distrustKinds() {
        hasKinds = false;
    }

    /** Adds the {@link ValueDiff} of each change to the output. */
    void showValues() {
        showsValues = true;
    }

    /** Returns true if {@link #run} has found a change to make, or a saved znode that it cannot compare or restore. */
    boolean hasDrift() {
        return hasDrift;
    }

    /** Returns the path if clients can replace its subtree. */
    static String checkedRoot(String root) {
        if (RestorePlan.isReserved(root)) {
            throw new UsageException(Objects.requireNonNull(RestorePlan.refusal(root)));
        }
        return root;
    }

    /** Returns true for the znodes that an export or an import of a subtree leaves out. A chroot has none of them. */
    static boolean isLeftOut(VerbContext context, String root, String path) {
        // Guards below /synod would forbid the writes that follow them.
        return context.servers().chroot().isEmpty()
                && (RestorePlan.isOfServers(path) || (root.equals("/") && (path + "/").startsWith("/synod/")));
    }

    static void warn(VerbContext context, String path, String reason) {
        context.err().line("synod: " + HumanText.inline(path) + " stays: " + reason);
    }

    /**
     * Prints the changes. Returns false if there is no difference.
     *
     * @param saved the znodes by path, each parent before its children
     * @param deletes true to delete the persistent znodes that were not saved
     * @param isApplied true to make the changes
     * @throws AdminException after the changes, if a saved znode still differs or could not be compared
     */
    boolean run(String root, Map<String, SavedZnode> saved, boolean deletes, boolean isApplied)
            throws InterruptedException {
        Client client = context.client();
        // The server can be behind the one that took the last writes.
        client.call(Call.sync(root));
        PresentTree tree = new PresentTree(context, root);
        Map<String, SavedZnode> present = tree.znodes(client, saved);
        boolean areAllOpen = Stream.concat(saved.values().stream(), present.values().stream())
                .allMatch(znode -> znode.acl().equals(Acl.OPEN));
        SessionRights rights = SessionRights.of(client, areAllOpen);
        RestorePlan plan = new RestorePlan(withoutClosed(saved, tree.unreadable(), rights), present, deletes, rights);
        List<RestoreStep> changes = plan.changes();
        stats = tree.stats();
        staysOpen = path -> isOpen(saved.get(path)) && (!present.containsKey(path) || isOpen(present.get(path)));
        total = changes.size();
        if (!changes.isEmpty() && stats.isEmpty()) {
            requireParent(client, root);
        }
        requireUnguarded(client, changes);
        long code = PlanCode.of(changes, stats);
        requireSeen(changes, code);
        checkDeletes(changes, isApplied);
        new SizeCheck(context, isApplied).run(plan);
        List<Map<String, @Nullable Object>> listed = list(client, changes, saved);
        plan.kept().forEach(kept -> warn(context, kept.path(), kept.reason()));
        KindCheck kinds = new KindCheck(context, saved, hasKinds, tree);
        long unrestored = kinds.warnOfDifferences()
                + tree.unreadable().size()
                + plan.kept().stream()
                        .filter(kept -> saved.containsKey(kept.path()))
                        .count();
        hasDrift = !changes.isEmpty() || unrestored > 0;
        kinds.warnOfContainers(changes);
        if (!changes.isEmpty() && isApplied) {
            kinds.requireTtlSupport(changes);
            apply(client, plan, rights);
        } else if (!changes.isEmpty()) {
            context.err().line("synod: nothing was changed; add --seen " + JsonText.hex(code) + " --apply to do this");
        }
        if (isJson) {
            context.out().line(Json.compact(json(root, plan, listed, JsonText.hex(code), isApplied)));
        }
        if (isApplied && unrestored > 0) {
            throw new AdminException(
                    AdminException.FAILED,
                    "the result is incomplete, because of " + HumanText.count(unrestored, "znode", "znodes")
                            + " named above");
        }
        return hasDrift || !plan.kept().isEmpty();
    }

    /** Prints the changes as text, or returns them for the JSON object. */
    private List<Map<String, @Nullable Object>> list(
            Client client, List<RestoreStep> changes, Map<String, SavedZnode> saved) throws InterruptedException {
        List<Map<String, @Nullable Object>> objects = new ArrayList<>();
        for (RestoreStep step : changes) {
            List<Acl> acl = saved.getOrDefault(step.path(), step.znode()).acl();
            List<String> diff = showsValues
                    ? ValueDiff.of(client, step, acl, staysOpen.test(RestorePlan.parentOf(step.path())))
                    : List.of();
            if (isJson) {
                JsonObject object = JsonObject.of("op", word(step)).with("path", step.path());
                objects.add((showsValues ? object.with("diff", diff) : object).get());
            } else {
                context.out().line(word(step) + " " + HumanText.inline(step.path()));
                diff.forEach(line -> context.out().line("    " + HumanText.inline(line)));
            }
        }
        context.out().flush();
        return objects;
    }

    private static boolean isOpen(@Nullable SavedZnode znode) {
        return znode != null && znode.acl().equals(Acl.OPEN);
    }

    private void checkDeletes(List<RestoreStep> changes, boolean isApplied) {
        if (doubt != null && changes.stream().anyMatch(step -> step.action() == RestoreStep.Action.DELETE)) {
            if (isApplied) {
                throw new UsageException("nothing was changed: " + doubt);
            }
            context.warn(doubt);
        }
    }

    private static String word(RestoreStep step) {
        return step.action().name().toLowerCase(Locale.ROOT);
    }

    private static Map<String, @Nullable Object> json(
            String root, RestorePlan plan, List<Map<String, @Nullable Object>> listed, String seen, boolean isApplied) {
        List<RestoreStep> changes = plan.changes();
        Map<String, Integer> counts = new LinkedHashMap<>();
        changes.forEach(step -> counts.merge(word(step), 1, Integer::sum));
        return JsonObject.of("path", root)
                .with("applied", isApplied)
                .with("seen", seen)
                .with("total", changes.size())
                .with("counts", counts)
                .with("changes", listed)
                .with("totalKept", plan.kept().size())
                .with(
                        "kept",
                        plan.kept().stream()
                                .map(kept -> JsonObject.of("path", kept.path())
                                        .with("reason", kept.reason())
                                        .get())
                                .toList())
                .get();
    }

    /** The parent is outside the subtree, so no step creates it. */
    private static void requireParent(Client client, String root) throws InterruptedException {
        String parent = RestorePlan.parentOf(root);
        try {
            if (!parent.equals(root)) {
                client.call(Call.exists(parent));
            }
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NO_NODE) {
                throw new AdminException(
                        AdminException.FAILED,
                        HumanText.inline(parent) + " does not exist either: restore or create it first");
            }
            // A session may be allowed to create children of a znode that it may not read.
            if (e.code() != ServerError.NO_AUTH) {
                throw e;
            }
        }
    }

    /** A session with a chroot, or without the permission, cannot list the guards. Its writes then show them. */
    private void requireUnguarded(Client client, List<RestoreStep> changes) throws InterruptedException {
        String parent = Paths.text(Guards.ROOT);
        List<String> names = List.of();
        try {
            if (!changes.isEmpty() && context.servers().chroot().isEmpty()) {
                names = client.children(parent).names();
            }
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_NODE && e.code() != ServerError.NO_AUTH) {
                throw e;
            }
        }
        for (String name : names) {
            Bytes guarded = Guards.subject(Paths.of(parent + "/" + name));
            if (guarded != null && changes.stream().anyMatch(step -> Paths.contains(guarded, Paths.of(step.path())))) {
                throw new AdminException(AdminException.FAILED, RestorePlan.guarded(Paths.text(guarded)));
            }
        }
    }

    private void requireSeen(List<RestoreStep> changes, long code) {
        if (seenCode.isPresent() && seenCode.getAsLong() != code && !changes.isEmpty()) {
            throw new AdminException(
                    AdminException.FAILED,
                    "nothing was changed, because the znodes or the file have changed since the preview: preview it again");
        }
    }

    /** Returns the version that makes a step fail if another client is faster; -1 unless the plan is bound to a preview. */
    private int version(RestoreStep step) {
        Stat stat = stats.get(step.path());
        int version = switch (step.action()) {
            case DELETE, SET -> Objects.requireNonNull(stat).version();
            case OPEN, ACL, CLOSE -> {
                int aversion = ownAversions.getOrDefault(step.path(), stat == null ? 0 : stat.aversion());
                ownAversions.put(step.path(), aversion + 1);
                yield aversion;
            }
            case CREATE, SEQUENCE -> -1;
        };
        return seenCode.isEmpty() ? -1 : version;
    }

    /** Leaves out the subtrees that an earlier run can have completed, and then closed to this session. */
    private Map<String, SavedZnode> withoutClosed(
            Map<String, SavedZnode> saved, List<String> unreadable, Restorer rights) {
        for (String path : unreadable) {
            SavedZnode znode = saved.get(path);
            if (znode == null || rights.may(Acl.READ, znode.acl())) {
                throw PresentTree.cannotRead(context, path);
            }
            warn(context, path, "you may not read it, so it and the znodes below it were not compared");
        }
        Set<String> closed = new HashSet<>(unreadable);
        Map<String, SavedZnode> rest = new LinkedHashMap<>();
        saved.forEach((path, znode) -> {
            if (closed.contains(path) || closed.contains(RestorePlan.parentOf(path))) {
                closed.add(path);
            } else {
                rest.put(path, znode);
            }
        });
        return rest;
    }

    private void apply(Client client, RestorePlan plan, Restorer rights) throws InterruptedException {
        try {
            for (List<RestoreStep> phase : plan.phases()) {
                if (!phase.isEmpty() && phase.get(0).action() == RestoreStep.Action.SEQUENCE) {
                    raiseCounters(client, phase);
                } else {
                    write(client, phase, rights);
                }
                if (firstRefusal != null) {
                    throw firstRefusal;
                }
            }
        } finally {
            progress.end();
            context.err()
                    .line("synod: " + done + " of " + total + " changes were made"
                            + (done == total
                                    ? ""
                                    : seenCode.isEmpty()
                                            ? "; repeat the command for the rest"
                                            : "; preview the rest again"));
        }
    }

    @SuppressWarnings("unchecked") // Only the errors of the replies are used.
    private void write(Client client, List<RestoreStep> steps, Restorer rights) throws InterruptedException {
        Pipeline<RestoreStep, Object> pipeline = new Pipeline<>(client, (step, reply, refused) -> {
            if (refused == null || isGone(step, refused)) {
                done += step.action().isShown() ? 1 : 0;
                progress.at(done, total);
            } else if (firstRefusal == null) {
                firstRefusal = refused;
            }
        });
        pipeline.confirming(new LostSteps(client, rights, stats, ownAversions));
        for (RestoreStep step : steps) {
            pipeline.send(step, (Call<Object>) call(step), step.znode().length());
        }
        pipeline.finish();
    }

    /** Returns true if the znode of a step is rightly missing. The servers may delete an empty container or a TTL znode at any time. */
    private static boolean isGone(RestoreStep step, ServerErrorException refused) {
        return refused.code() == ServerError.NO_NODE
                && switch (step.action()) {
                    case DELETE -> true;
                    case SEQUENCE, ACL, CLOSE -> Lifetime.isLapsing(step.znode().lifetime());
                    case OPEN, CREATE, SET -> false;
                };
    }

    private Call<?> call(RestoreStep step) {
        int version = version(step);
        SavedZnode znode = step.znode();
        Bytes content = znode.data();
        byte[] data = content == null ? null : content.toArray();
        boolean couldInherit = step.action() == RestoreStep.Action.CREATE
                && znode.acl().equals(Acl.OPEN)
                && !staysOpen.test(RestorePlan.parentOf(step.path()));
        List<AccessRule> acl = (couldInherit ? InheritedAcls.EXACTLY_OPEN : znode.acl())
                .stream().map(SubtreeText::rule).toList();
        long ttl = Lifetime.hasTtl(znode.lifetime()) ? Lifetime.ttlMillis(znode.lifetime()) : 0;
        return switch (step.action()) {
            case DELETE -> Call.delete(step.path(), version);
            case SET -> Call.set(step.path(), data, version);
            case OPEN, ACL, CLOSE -> Call.setAcl(step.path(), acl, version);
            case CREATE ->
                Call.create(
                        step.path(),
                        data,
                        acl,
                        CreateFlags.options(false, false, Lifetime.isContainer(znode.lifetime()), ttl));
            case SEQUENCE -> throw new IllegalStateException("a counter needs several requests");
        };
    }

    /** Reads the counters and sends marks in rounds, until all counters are high enough. */
    private void raiseCounters(Client client, List<RestoreStep> steps) throws InterruptedException {
        List<RestoreStep> open = steps;
        for (boolean isFirst = true; !open.isEmpty(); isFirst = false) {
            Map<RestoreStep, Integer> counters = new LinkedHashMap<>();
            Pipeline<RestoreStep, Stat> reads = new Pipeline<>(client, (step, stat, refused) -> {
                if (stat != null) {
                    counters.put(step, PresentTree.sequence(stat));
                } else if (!isGone(step, Objects.requireNonNull(refused))) {
                    throw refused;
                }
            });
            for (RestoreStep step : open) {
                reads.send(step, Call.exists(step.path()));
            }
            reads.finish();
            List<RestoreStep> marked = sendMarks(client, counters, isFirst);
            done += open.size() - marked.size();
            open = marked;
        }
    }

    /** Returns the steps whose counter was too low. */
    private static List<RestoreStep> sendMarks(Client client, Map<RestoreStep, Integer> counters, boolean isFirst)
            throws InterruptedException {
        List<RestoreStep> marked = new ArrayList<>();
        Pipeline<RestoreStep, List<Call.Result>> multis = new Pipeline<>(client, (step, results, refused) -> {
            if (refused != null && refused.operationIndex().isEmpty()) {
                throw refused;
            }
            if (refused != null && !isGone(step, refused)) {
                throw new AdminException(
                        AdminException.FAILED,
                        "the server refused a child of " + step.path()
                                + ", which raises its counter for sequential names:"
                                + " check its ACL and its quota");
            }
        });
        for (Map.Entry<RestoreStep, Integer> counter : counters.entrySet()) {
            RestoreStep step = counter.getKey();
            int count = RestorePlan.marks(step, counter.getValue(), isFirst);
            if (count < 0) {
                throw new AdminException(AdminException.FAILED, RestorePlan.tooFar(step));
            }
            String mark = SequenceMark.path(step.path(), step.znode().sequence());
            List<Call<?>> parts = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                parts.add(Call.createWithoutStat(mark, null, AccessRule.OPEN));
                parts.add(Call.delete(mark, -1));
            }
            if (count > 0) {
                multis.send(step, Call.multi(parts), 2L * count * mark.length());
                marked.add(step);
            }
        }
        multis.finish();
        return marked;
    }
}
