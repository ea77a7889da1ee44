package synod.server.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A route of the admin port: its path, role, description and handler. The check of the callers and the published description both
 * come from this object, so they cannot differ. The event loop runs the handlers.
 */
public final class Route {
    /**
     * One HTTP method of a route.
     *
     * @param examples one example for each argument, as {@code name=value}
     */
    record Operation(
            String method, List<String> examples, RouteRole role, String description, AdminCommand.Handler handler) {
        List<String> argumentNames() {
            return examples.stream().map(example -> example.split("=", 2)[0]).toList();
        }
    }

    private final List<String> names = new ArrayList<>();
    private final List<Operation> operations = new ArrayList<>();
    private boolean isAlways;
    private boolean previews;
    private boolean diagnoses;
    private boolean recovers;
    private boolean isUpload;
    private int bodyBytes;
    private AdminCommand.@Nullable Handler reduced;
    private Function<AdminRequest, @Nullable RouteRole> stricter = request -> null;

    private Route() {}

    /**
     * Returns a route that answers only while clients are served.
     *
     * @param usage the name, and an example of each argument: {@code member_transfer to=1}. A name with a leading slash is a complete
     *     path, and with a trailing slash a prefix of paths. Other names are commands below {@code admin.commandURL}
     * @param description the purpose, in one sentence without a full stop
     */
    public static Route of(String usage, RouteRole role, String description, AdminCommand.Handler handler) {
        List<String> words = List.of(usage.split(" ", -1));
        Route route = new Route();
        route.names.add(words.get(0));
        route.operations.add(new Operation("get", words.subList(1, words.size()), role, description, handler));
        return route;
    }

    /** Adds other names of a command. */
    public Route aliases(String... others) {
        names.addAll(List.of(others));
        return this;
    }

    /** Lets the route answer also while clients are not served. */
    public Route always() {
        isAlways = true;
        return this;
    }

    /**
     * Lets the first method answer every login that this server last knew, however old its state is. It must change nothing, and
     * show znodes only as far as its {@code ApiCaller} may read them. All {@link RouteRole#OPEN open} routes do that.
     */
    public Route forDiagnosis() {
        diagnoses = true;
        return always();
    }

    /** Lets all methods answer every login that this server last knew, because they end an outage. They must show no znodes. */
    public Route forRecovery() {
        recovers = true;
        return always();
    }

    /**
     * Gives an HTTP method its own role and handler. The first handler gets the remaining methods.
     *
     * @param usage the method in lower case, and an example of each argument
     */
    public Route method(String usage, RouteRole role, String description, AdminCommand.Handler handler) {
        List<String> words = List.of(usage.split(" ", -1));
        operations.add(new Operation(words.get(0), words.subList(1, words.size()), role, description, handler));
        return this;
    }

    /** Marks the first method as the preview of the others, so that the audit log can tell them apart. */
    public Route previews() {
        previews = true;
        return this;
    }

    /** Sets the handler for callers of an {@link RouteRole#OPEN open} route without a login. It leaves out protected names. */
    public Route withoutLogin(AdminCommand.Handler handler) {
        reduced = handler;
        return this;
    }

    /** Demands another role for some requests. */
    public Route needs(RouteRole role, Predicate<AdminRequest> requests) {
        stricter = request -> requests.test(request) ? role : null;
        return this;
    }

    /** Passes bodies of at most this length to the handlers, and allows PUT and DELETE. */
    public Route readsBody(int maxBytes) {
        bodyBytes = maxBytes;
        return this;
    }

    /** Accepts a body of any size, and ignores it. */
    public Route ignoresBody() {
        isUpload = true;
        return this;
    }

    /** Returns the main name. */
    public String name() {
        return names.get(0);
    }

    List<Operation> operations() {
        return operations;
    }

    /**
     * Returns the command for the HTTP server.
     *
     * @param guard wraps each handler, after the check of the caller
     */
    public AdminCommand command(AdminCallers callers, UnaryOperator<AdminCommand.Handler> guard) {
        AdminCommand.Handler forStrangers = reduced == null ? null : guard.apply(reduced);
        return new AdminCommand(names, isAlways, isUpload, bodyBytes, (request, then) -> {
            Operation operation = operations.stream()
                    .filter(each -> each.method.equalsIgnoreCase(request.method()))
                    .findFirst()
                    .orElse(operations.get(0));
            RouteRole role = Objects.requireNonNullElse(stricter.apply(request), operation.role);
            boolean isFirst = operation.equals(operations.get(0));
            boolean isForOutages = role == RouteRole.OPEN || recovers || (diagnoses && isFirst);
            callers.protect(
                            role,
                            new AdminCallers.Purpose(previews && isFirst, isForOutages, operation.argumentNames()),
                            guard.apply(operation.handler),
                            forStrangers)
                    .handle(request, then);
        });
    }
}
