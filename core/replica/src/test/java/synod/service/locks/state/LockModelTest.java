package synod.service.locks.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.state.LockHold.Mode;
import synod.service.locks.state.LockModel.Phase;
import synod.tree.Paths;

/** Random commands give the same results and the same state in {@link LockTable} and in {@link LockModel}. */
@Tag("larger")
class LockModelTest {
    private static final int SEEDS = Integer.getInteger("synod.seeds", 200) / 5;
    private static final int COMMANDS = 600;
    private static final int SNAPSHOTS = 50;
    private static final List<String> PATHS = List.of("/a", "/b", "/a/c", "/a/d", "/a/c/e");

    private final Map<LockStatus, Integer> seen = new EnumMap<>(LockStatus.class);

    @Test
    void tableAndModelAgree() throws MalformedBytesException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            run(seed);
        }
        assertThat(seen)
                .as("results that the commands can have")
                .containsKeys(
                        LockStatus.OK,
                        LockStatus.WAITING,
                        LockStatus.LOCKED,
                        LockStatus.NO_SESSION,
                        LockStatus.NO_NODE,
                        LockStatus.NO_DIRECTORY,
                        LockStatus.EXISTS,
                        LockStatus.NOT_EMPTY,
                        LockStatus.CHANGED,
                        LockStatus.NOT_HELD,
                        LockStatus.BAD_ARGUMENT);
    }

    private void run(long seed) throws MalformedBytesException {
        SplittableRandom random = new SplittableRandom(seed);
        FenceVersions fences = new FenceVersions();
        LockCell cell = new LockCell(new LockTable(fences));
        LockModel model = new LockModel();
        for (int i = 0; i < COMMANDS; i++) {
            long digest = cell.table.digest();
            LockCommand command = command(random, cell);
            LockStatus status = cell.apply(command);
            assertThat(status)
                    .as("seed %d, command %d: %s", seed, i, command)
                    .isEqualTo(expected(model, command, cell));
            seen.merge(status, 1, Integer::sum);
            if (status != LockStatus.OK && status != LockStatus.WAITING) {
                assertThat(cell.table.digest()).as("digest after %s", status).isEqualTo(digest);
            }
            fences.check(cell.table);
            compare(model, cell, "seed " + seed + ", after command " + i + ": " + command);
            if (random.nextInt(SNAPSHOTS) == 0) {
                LockTable loaded = LockCell.load(LockCell.blocks(cell.table.snapshot(), 1 + random.nextInt(5)), fences);
                assertThat(loaded.digest()).isEqualTo(cell.table.digest());
                cell.table = loaded;
                loaded.observe(cell);
            }
        }
    }

    private static LockCommand command(SplittableRandom random, LockCell cell) {
        long session = 1L + random.nextInt(2 + cell.table.sessions().size() * 2);
        if (random.nextInt(4) > 0 && !cell.table.sessions().isEmpty()) {
            List<LockSession> open = List.copyOf(cell.table.sessions());
            session = open.get(random.nextInt(open.size())).id();
        }
        List<LockNode> nodes = cell.table.nodes().stream()
                .filter(node -> !node.path().equals(AclNames.DIRECTORY))
                .toList();
        long instance = random.nextInt(8) == 0
                ? 100
                : nodes.get(random.nextInt(nodes.size())).instance();
        long handle = 1L + random.nextInt(2);
        long expected = random.nextInt(3) - 1L;
        Mode mode = random.nextInt(3) == 0 ? Mode.EXCLUSIVE : Mode.SHARED;
        Bytes content = Paths.of("x".repeat(random.nextInt(3)));
        return switch (random.nextInt(20)) {
            case 0, 1 ->
                new LockCommand.OpenSession(
                        random.nextLong(), false, List.of(), Bytes.EMPTY, LockSession.DEFAULT_LEASE_MILLIS);
            case 2 -> new LockCommand.EndSession(session, random.nextInt(3) > 0);
            case 3, 4, 5 ->
                new LockCommand.Create(
                        session,
                        Paths.of(PATHS.get(random.nextInt(PATHS.size()))),
                        random.nextBoolean(),
                        random.nextBoolean(),
                        random.nextInt(4) == 0 ? content : Bytes.EMPTY,
                        null);
            case 6 -> new LockCommand.Delete(session, instance);
            case 7 -> new LockCommand.DeleteUnused(instance);
            case 8 -> new LockCommand.SetContent(session, instance, content, expected);
            case 9, 10, 11 -> new LockCommand.Release(session, handle, instance);
            case 12, 13 -> endDelay(nodes, random);
            default ->
                new LockCommand.Acquire(
                        session,
                        handle,
                        instance,
                        mode,
                        random.nextInt(3) > 0,
                        10 * random.nextInt(2),
                        random.nextBoolean());
        };
    }

    /** Ends a lock delay, if there is one. */
    private static LockCommand endDelay(List<LockNode> nodes, SplittableRandom random) {
        for (LockNode node : nodes) {
            for (LockHold hold : node.lock().holds()) {
                if (hold.isDelayed() && random.nextBoolean()) {
                    return new LockCommand.EndDelay(hold.session(), hold.handle(), node.instance());
                }
            }
        }
        return new LockCommand.EndDelay(1, 1, 1);
    }

    private static String text(Bytes bytes) {
        return new String(bytes.toArray(), java.nio.charset.StandardCharsets.UTF_8);
    }

    private static LockStatus expected(LockModel model, LockCommand command, LockCell cell) {
        return switch (command) {
            case LockCommand.OpenSession _ -> {
                model.sessions.add(cell.value);
                yield LockStatus.OK;
            }
            case LockCommand.EndSession end -> {
                boolean isOpen = model.sessions.contains(end.session());
                model.endSession(end.session(), end.hasExpired());
                yield isOpen ? LockStatus.OK : LockStatus.NO_SESSION;
            }
            case LockCommand.Create create ->
                model.create(
                        create.session(),
                        text(create.path()),
                        create.isDirectory(),
                        create.isEphemeral(),
                        text(create.content()),
                        cell.value);
            case LockCommand.Delete delete -> model.delete(delete.session(), delete.instance());
            case LockCommand.DeleteUnused deleteUnused -> model.delete(0, deleteUnused.instance());
            case LockCommand.SetContent set ->
                model.write(set.session(), set.instance(), text(set.content()), set.expected());
            case LockCommand.SetAcl _,
                    LockCommand.AddKey _,
                    LockCommand.SetStretch _,
                    LockCommand.Fenced _,
                    LockCommand.Adopt _,
                    LockCommand.EndCellDelay _,
                    LockCommand.MarkCached _,
                    LockCommand.Renew _,
                    LockCommand.Revoke _ -> throw new IllegalArgumentException("the model has no " + command);
            case LockCommand.Acquire acquire -> model.acquire(acquire);
            case LockCommand.Release release -> model.release(release.session(), release.handle(), release.instance());
            case LockCommand.EndDelay end -> model.endDelay(end.session(), end.handle(), end.instance());
        };
    }

    private static void compare(LockModel model, LockCell cell, String place) {
        assertThat(cell.table.sessions().stream().map(LockSession::id))
                .as(place)
                .containsExactlyElementsOf(model.sessions);
        assertThat(cell.table.nodes()).as(place).hasSize(model.files.size() + 1);
        model.files.forEach((path, file) -> {
            LockNode node = cell.node(path);
            assertThat(node.instance()).as(place).isEqualTo(file.instance);
            assertThat(text(LockTable.content(node))).as(place).isEqualTo(file.content);
            assertThat(node.contentGeneration()).as(place).isEqualTo(file.writes);
            assertThat(node.lock().generation()).as(place).isEqualTo(file.generation);
            assertThat(node.lock().waiters().stream().map(LockModelTest::describe))
                    .as(place)
                    .containsExactlyElementsOf(describe(file, Phase.WAITING));
            assertThat(node.lock().holds().stream()
                            .filter(hold -> !hold.isDelayed())
                            .map(LockModelTest::describe))
                    .as(place)
                    .containsExactlyElementsOf(describe(file, Phase.HELD));
            assertThat(node.lock().holds().stream().filter(LockHold::isDelayed).map(LockModelTest::describe))
                    .as(place)
                    .containsExactlyInAnyOrderElementsOf(describe(file, Phase.DELAYED));
        });
    }

    private static String describe(LockHold hold) {
        return hold.session() + " " + hold.handle() + " " + hold.mode();
    }

    private static List<String> describe(LockModel.File file, Phase phase) {
        return file.requests.stream()
                .filter(entry -> entry.phase == phase)
                .map(entry -> entry.session + " " + entry.handle + " " + entry.mode)
                .toList();
    }
}
