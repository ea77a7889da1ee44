package synod.lab.play;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockRequest;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold.Mode;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.Sequencer;
import synod.sim.EffectList;
import synod.tree.Paths;

/** A client in a run of the lock service. It uses one file and its lock, and carries out its actions one after the other. */
final class ChubbyClient implements ChubbyProcess {
    static final Bytes PATH = Paths.of("/file");

    private static final long MILLISECOND = 1_000_000L;
    private static final long LEASE_NANOS = LockSession.MIN_LEASE_MILLIS * MILLISECOND;
    private static final long RETRY_NANOS = 100 * MILLISECOND;
    private static final long ELECTION_NANOS = 600 * MILLISECOND;
    private static final long NEVER = Long.MAX_VALUE;

    /** The session as the client knows it. */
    private static final class Session {
        long id;
        long epoch;
        long lastEvent;
        long leaseEnd;
    }

    private final Session session = new Session();
    private final String name;
    private final List<NodeId> servers;
    private final LongSupplier numbers;
    private final ArrayDeque<ChubbyMessage.Action> actions = new ArrayDeque<>();
    private Effects<ChubbyMessage, JournalRecord, String> out = new EffectList<>();
    private String state = "new";
    private int server;
    private long now;
    private long instance;
    private long handle = 1;
    private @Nullable Sequencer held;
    private @Nullable String cached;
    private String lastRead = "nothing";

    /** The numbers of the unanswered KeepAlive or OpenSession, and of the unanswered other call; 0 for none. */
    private long keepAlive;

    private long call;
    private long keepAliveSent;
    private long retryAt = NEVER;

    /** True if an event has arrived since the other call was sent. */
    private boolean hasNewEvent;

    /** @param numbers returns numbers for calls that no other client uses */
    ChubbyClient(String name, List<NodeId> servers, LongSupplier numbers) {
        this.name = name;
        this.servers = servers;
        this.numbers = numbers;
    }

    static String text(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.UTF_8);
    }

    /** Returns true if the client can rely on the lock at this time. */
    boolean holds(long time) {
        return held != null && time < session.leaseEnd;
    }

    @Override
    public void step(long time, ChubbyMessage.Input input, Effects<ChubbyMessage, JournalRecord, String> effects) {
        now = time;
        out = effects;
        if (input.message() instanceof ChubbyMessage.Action action
                && action.verb().equals("use")) {
            // The client has checked its lease before. It cannot know how long ago that was.
            if (held != null) {
                out.send(input.from(), new ChubbyMessage.Write(held));
            }
            return;
        }
        if (state.equals("safe") && now >= session.leaseEnd) {
            become("jeopardy");
        }
        if (input.message() instanceof ChubbyMessage.Action action) {
            actions.add(action);
        } else if (input.message() instanceof ChubbyMessage.Frame frame) {
            onFrame(frame);
        } else if (input.message() instanceof ChubbyMessage.Link link) {
            if (!link.isUp() && input.from().equals(servers.get(server))) {
                tryNextServer(ELECTION_NANOS);
            }
        } else if (keepAlive != 0 && now >= keepAliveSent + LEASE_NANOS) {
            tryNextServer(0);
        }
        if (retryAt == NEVER || now >= retryAt) {
            retryAt = NEVER;
            proceed();
        }
    }

    private void become(String next) {
        if (!state.equals(next)) {
            state = next;
            cached = null;
            out.deliver(0, next);
        }
    }

    private void tryNextServer(long pause) {
        server = (server + 1) % servers.size();
        keepAlive = 0;
        call = 0;
        retryAt = now + pause;
    }

    private void proceed() {
        if (keepAlive == 0 && !state.equals("expired") && (session.id != 0 || !actions.isEmpty())) {
            keepAliveSent = now;
            keepAlive = session.id == 0
                    ? send(
                            "OpenSession",
                            "",
                            LockOperation.OPEN_SESSION,
                            LockRequest.openSession(LockSession.MIN_LEASE_MILLIS, Paths.of(name)))
                    : send(
                            "KeepAlive",
                            session.lastEvent == 0 ? "" : "seen " + session.lastEvent,
                            LockOperation.KEEP_ALIVE,
                            LockRequest.keepAlive(session.lastEvent, List.of(), null, !state.equals("safe")));
        }
        while (call == 0 && state.equals("safe") && !actions.isEmpty()) {
            hasNewEvent = false;
            call = begin(actions.getFirst());
            if (call == 0) {
                actions.removeFirst();
            }
        }
    }

    /** Sends the call of an action. Returns 0 if it needs none. */
    private long begin(ChubbyMessage.Action action) {
        if (instance == 0) {
            return action.verb().equals("create")
                    ? command(
                            "Create",
                            "",
                            new LockCommand.Create(session.id, PATH, false, false, Paths.of("empty"), null))
                    : send("Open", "", LockOperation.READ, LockRequest.read(PATH, 0));
        }
        return switch (action.verb()) {
            case "acquire" ->
                send(
                        "Acquire",
                        "",
                        LockOperation.ACQUIRE,
                        LockRequest.acquire(
                                new LockCommand.Acquire(session.id, handle, instance, Mode.EXCLUSIVE, true, 0, false),
                                LockRequest.NO_LIMIT));
            case "release" -> {
                held = null;
                yield command("Release", "", new LockCommand.Release(session.id, handle, instance));
            }
            case "write" ->
                command(
                        "SetContent",
                        action.argument(),
                        new LockCommand.SetContent(
                                session.id, instance, Paths.of(action.argument()), LockCommand.ANY_GENERATION));
            case "read" -> {
                if (cached == null) {
                    yield send("Read", "", LockOperation.READ, LockRequest.read(PATH, LockRequest.CACHE));
                }
                lastRead = cached;
                out.deliver(0, "cache: " + cached);
                yield 0;
            }
            default -> 0;
        };
    }

    private long command(String kind, String detail, LockCommand command) {
        return send(kind, detail, LockOperation.COMMAND, LockRequest.command(command));
    }

    private long send(String kind, String detail, LockOperation operation, Bytes fields) {
        long number = numbers.getAsLong();
        out.send(
                servers.get(server),
                new ChubbyMessage.Frame(
                        kind, detail, new LockRequest(operation, session.id, 0, session.epoch, fields).encode(number)));
        return number;
    }

    private void onFrame(ChubbyMessage.Frame frame) {
        try {
            LockReply reply = LockReply.decode(frame.bytes());
            if (reply.call() == keepAlive) {
                keepAlive = 0;
                if (isServed(reply)) {
                    onLease(reply);
                }
            } else if (reply.call() == call) {
                call = 0;
                if (isServed(reply)) {
                    onResult(reply);
                }
            }
        } catch (MalformedBytesException e) {
            throw new IllegalStateException("a reply cannot be read", e);
        }
    }

    /** Handles the refusals that concern the session or the master. Returns true for all other replies. */
    private boolean isServed(LockReply reply) {
        switch (reply.status()) {
            case NOT_MASTER -> tryNextServer(RETRY_NANOS);
            case TAKING_OVER, WAITING -> retryAt = now + RETRY_NANOS;
            case OTHER_LEADERSHIP -> {
                session.lastEvent = reply.epoch() > session.epoch ? 0 : session.lastEvent;
                session.epoch = Math.max(session.epoch, reply.epoch());
            }
            case NO_SESSION -> {
                held = null;
                become("expired");
            }
            default -> {
                return true;
            }
        }
        return false;
    }

    private void onLease(LockReply reply) throws MalformedBytesException {
        if (session.id == 0) {
            session.id = reply.value();
            session.epoch = reply.epoch();
            session.leaseEnd = keepAliveSent + LEASE_NANOS;
        } else {
            session.leaseEnd = Math.max(session.leaseEnd, keepAliveSent + reply.value());
            for (LockReply.Event event : reply.readEvents()) {
                session.lastEvent = event.number();
                hasNewEvent = true;
                cached = null;
                out.deliver(0, "empties cache");
            }
        }
        if (now < session.leaseEnd && !state.equals("expired")) {
            become("safe");
        }
    }

    private void onResult(LockReply reply) throws MalformedBytesException {
        if (instance == 0) {
            instance = reply.value();
            if (!actions.removeIf(action -> action.verb().equals("create")) && instance == 0) {
                actions.addFirst(new ChubbyMessage.Action("create", ""));
            }
            return;
        }
        String verb = actions.removeFirst().verb();
        if (verb.equals("acquire") && reply.status() == LockStatus.OK) {
            held = new Sequencer(PATH, instance, reply.value(), Mode.EXCLUSIVE);
            out.deliver(0, "holds " + reply.value());
        } else if (verb.equals("release")) {
            handle++;
        } else if (verb.equals("read")) {
            LockReply.NodeState file = reply.readNode();
            lastRead = text(Objects.requireNonNull(file.node()).content());
            cached = file.mayCache() && !hasNewEvent ? lastRead : null;
            out.deliver(0, "read " + lastRead);
        }
    }

    @Override
    public long deadline() {
        return Math.min(
                retryAt,
                Math.min(
                        keepAlive == 0 ? NEVER : keepAliveSent + LEASE_NANOS,
                        state.equals("safe") ? session.leaseEnd : NEVER));
    }

    @Override
    public List<String> facts() {
        return List.of(
                state,
                actions.isEmpty() ? "idle" : "waits",
                "holds " + (held == null ? "nothing" : held.generation()),
                "read " + lastRead);
    }
}
