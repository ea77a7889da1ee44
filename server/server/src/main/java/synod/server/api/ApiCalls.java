package synod.server.api;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;
import synod.server.http.AcceptedTokens;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminCommand;
import synod.server.http.AdminConnection;
import synod.server.http.AdminTokens;
import synod.server.http.StaleState;
import synod.server.loop.NodeView;
import synod.service.zookeeper.ClientRules;

/** The logins, threads and limits that the routes below {@code /api/v1} share. For the event loop only. */
public final class ApiCalls implements AutoCloseable {
    private static final int MIN_PAGES = 4;
    private static final int WAITING_LOOKUPS = 16;
    private static final int SLOW_SECONDS = 600;

    private final NodeView node;
    private final ScheduledExecutorService loop;
    private final AcceptedTokens tokens;
    private final ClientRules rules;
    private final MemberRelay relay;
    private final int pages;
    private final SlicedWork work;
    private final List<SideThread> threads = new ArrayList<>();
    private final SideThread lookups;
    private final LastingAnswers lasting = new LastingAnswers();

    /** Creates the parts. Threads start with their first task. */
    public ApiCalls(
            NodeView node,
            ScheduledExecutorService loop,
            AcceptedTokens tokens,
            ClientRules rules,
            MemoryBudget memory,
            MemberRelay relay) {
        this.node = node;
        this.loop = loop;
        this.tokens = tokens;
        this.rules = rules;
        this.relay = relay;
        // The bodies of requests have the other half.
        this.pages = (int) Math.max(MIN_PAGES, memory.bytes(MemoryShare.HTTP) / 2 / SlicedWork.PAGE_BYTES);
        this.work = new SlicedWork(loop, node::replica, pages);
        this.lookups = thread("synod-member-lookups", WAITING_LOOKUPS);
    }

    /** Returns the number of pages of an answer that the heap may hold at a time. */
    public int pages() {
        return pages;
    }

    /** Returns the runner of long reads. */
    public SlicedWork work() {
        return work;
    }

    /** Returns a new thread, which ends with this object. Call it before the port opens. */
    public SideThread thread(String name, int maxWaiting) {
        SideThread thread = new SideThread(name, loop, maxWaiting);
        threads.add(thread);
        return thread;
    }

    /** Returns the handler for a route of this server. */
    public AdminCommand.Handler handler(Consumer<ApiCall> route) {
        return (request, then) -> ApiCall.attempt(then, () -> {
            AdminTokens.Entry token = tokens.entryOf(request.authorization());
            ApiCaller caller = ApiCaller.of(request, token, rules);
            // Without a token, only the super user gets here.
            boolean isLocal = token == null || tokens.isInFile(request.authorization());
            boolean mayRead = StaleState.of(node.replica()).admits(isLocal);
            route.accept(new ApiCall(request, mayRead ? caller : caller.withoutZnodes(), then));
        });
    }

    /** Returns the handler for the callers of an open route who have no valid login. */
    public AdminCommand.Handler anonymous(Consumer<ApiCall> route) {
        return (request, then) ->
                ApiCall.attempt(then, () -> route.accept(new ApiCall(request, ApiCaller.anonymous(rules), then)));
    }

    /** Returns the handler for a route whose argument {@code member} chooses the server that answers. */
    public AdminCommand.Handler ofMember(Consumer<ApiCall> route) {
        return ofMember(route, MemberRelay.SILENT_SECONDS);
    }

    /** Returns a handler as {@link #ofMember} does, for a route that can work for minutes before it answers. */
    public AdminCommand.Handler slowOfMember(Consumer<ApiCall> route) {
        return ofMember(route, SLOW_SECONDS);
    }

    private AdminCommand.Handler ofMember(Consumer<ApiCall> route, int silentSeconds) {
        return handler(call -> {
            int self = node.self().value();
            int member = call.arguments().number("member", self, 0, Integer.MAX_VALUE);
            if (member == self) {
                route.accept(call);
            } else {
                relay.pass(call, member, lookups, lasting, silentSeconds);
            }
        });
    }

    /** Returns the admin port of a member, which can be a guess and must get no credentials; null for any other number. */
    public @Nullable HostPort adminPortOf(int member) {
        return relay.addressOf(member);
    }

    /** Returns the URL of a member's admin port; null if it would be a guess, where a person must not enter credentials. */
    public @Nullable String knownUrlOf(int member) {
        return relay.knownUrlOf(member);
    }

    /** Returns an answer that gives the connection to an owner, or refuses it if there are too many. */
    public AdminAnswer lasting(AdminConnection owner) {
        return lasting.of(owner);
    }

    @Override
    public void close() {
        threads.forEach(SideThread::close);
    }
}
