package synod.server;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.server.http.AdminPage;
import synod.server.state.Release;

/** Description of the HTTP port in the format of OpenAPI 3.0. A test compares it with the routes of a server. */
final class RouteDescriptions {
    static final String PATH = "/api/v1/openapi.json";

    private static final String NO_ROLE = "none";

    /** One route per line: the page or command with an example of each argument, the role, and the purpose. */
    private static final String ROUTES = """
            /api/v1/backups/ limit=100 member=1 | login | Lists the scheduled backups, or verifies the one after the prefix
            /api/v1/events now=true after=1-1 member=1 | login | Streams the events of a server
            /api/v1/guards limit=200 | login | Lists the guarded subtrees with their locks
            /api/v1/history/ subtree=true limit=100 before=0x9-0 | login | Lists the changes of the znode after the prefix
            /api/v1/locks after=0 limit=200 | login | Lists the locks in use
            /api/v1/now series=true since=0 after=1-1 member=1 | login | Returns the state, figures and events of a server
            /api/v1/openapi.json | viewer | Returns this description
            /api/v1/sessions/ ended=false match=10.0. after=0x0 limit=100 member=1 | login | Lists sessions, or shows the one \
            after the prefix
            /api/v1/settings member=1 | login | Returns all settings, without secrets
            /api/v1/top by=paths window=10 depth=2 order=ops match=app limit=20 member=1 now=true | login | Lists the busiest \
            clients, paths, watches or sessions
            /api/v1/tree/ op=children after=a match=b limit=500 text=c in=both | login | Reads the znode after the prefix; op is \
            read, children, search, count or export
            /changes path=/app from=now format=jsonl values=true | login | Streams the changes of a subtree
            /doctor | viewer | Lists mistakes in the set-up of this server
            /health/live | none | Checks that the process works
            /health/quorum | none | Checks that the ensemble has a leader
            /health/ready | none | Checks that the server serves all clients
            /health/started | none | Checks that the server has loaded its data
            /metrics | viewer | Returns the metrics for Prometheus
            /mirror | mirror | Opens the WebSocket of a mirror
            /ready | none | Checks that the server serves all clients
            configuration | viewer | Returns the main settings
            connection_stat_reset | viewer | Resets the counters of all connections
            connections | viewer | Lists the client connections
            dirs | viewer | Returns the sizes of the data folders
            dump | viewer | Lists the sessions and their ephemeral znodes
            environment | viewer | Describes Java and the machine
            flow | viewer | Returns the load and the use of limits
            flow_steps at_least=0 at_most=3 seconds=1 | operator | Keeps the overload step within a range
            get_trace_mask | viewer | Returns the trace mask
            hash | viewer | Lists digests of recent states
            initial_configuration | viewer | Returns all settings, without secrets
            is_read_only | viewer | Returns true if the server serves only read-only clients
            last_snapshot | viewer | Returns the zxid and the time of the last snapshot
            leader | viewer | Names the leader
            member_change joining=server.4=127.0.0.1:2884:3884 leaving=3 version=0 seconds=60 | admin | Changes the members
            member_transfer to=1 | operator | Moves leadership to a voter
            members | viewer | Lists the members and the open change
            migration drop=locks | viewer | Returns the protocol and the obstacle to a switch
            migration_finish | admin | Ends a migration, and with it the way back
            migration_switch to=paxos drop=locks | admin | Switches the protocol to paxos or zab
            mirror_add name=a from=db1:8080 zookeeper=false credentials=a include=/app exclude=/app/tmp under=/a ephemerals=true \
            sessions=true serve=all delay_millis=0 ack=false replace=false skip_delay=false | admin | Adds or changes a mirror; line breaks divide lists
            mirror_control name=a io=true apply=true before=f3a9c1d0:0x5 before_millis=1 | admin | Starts and stops the tasks of a mirror
            mirror_diff name=a path=/ | operator | Lists the znodes that differ from the source
            mirror_fence end=true | admin | Makes this ensemble read-only, or ends all fences
            mirror_forget id=a@f3a9c1d0 | admin | Stops keeping the change log for a mirror
            mirror_log name=a after=f3a9c1d0:0x5 path=/ since_millis=0 | operator | Returns a part of a relay log or of the change log
            mirror_promote name=a step=cancel position=f3a9c1d0:0x5 | admin | Promotes a mirror: switch, drain, as_it_is or cancel
            mirror_remove name=a | admin | Ends a mirror, and keeps its znodes
            mirror_repair name=a path=/ start_over=false skip_delay=false | admin | Copies a subtree of the source again
            mirrors | viewer | Returns the state of the mirrors and of the change log
            monitor | viewer | Returns the metrics of mntr
            observer_connection_stat_reset | viewer | Has no effect; exists for scripts
            observers | viewer | Lists the observers
            restore | operator | Always returns 503: use synod seed
            ruok | viewer | Returns an error if the server serves no clients
            server_stats | viewer | Returns the counters of the server
            set_trace_mask traceMask=306 | viewer | Sets the trace mask
            snapshot streaming=false | operator | Takes a backup, and returns it unless streaming is false
            stat_reset | viewer | Resets the counters of the server
            stats | viewer | Returns the counters of the server and its connections
            system_properties | viewer | Returns the properties of Java, without secrets
            upgrade | viewer | Returns the feature levels of the members
            upgrade_finish | operator | Raises the feature level
            voting_view | viewer | Lists the voters
            watch_summary | viewer | Counts the watches
            watches | viewer | Lists the watches by session
            watches_by_path | viewer | Lists the watches by path
            zabstate | viewer | Returns the phase of the server in the terms of ZooKeeper
            """;

    /** The other methods of the tree, in the same format. */
    private static final String TREE_WRITES = """
            delete version=0 recursive=false count=1 | operator | Deletes a znode, or one piece of a subtree
            post op=create acl=world:anyone:cdrwa sequential=false kind=persistent null=false version=0 recursive=false to=/b \
            after=/a | operator | Creates a znode with the body as its data; op is create, acl, copy or move
            put version=0 null=false | operator | Sets the data of a znode to the body
            """;

    /** The methods besides GET, by path. */
    private static final Map<String, String> WRITES = Map.of(
            "/api/v1/tree/",
            TREE_WRITES,
            "/api/v1/top",
            "post sampling=false | operator | Stops or starts the samples of this server");

    private RouteDescriptions() {}

    /**
     * Returns the description.
     *
     * @param root the path of the commands
     * @param isOpen true if the routes for viewers need no login
     */
    static AdminPage.Text page(String root, boolean isOpen) {
        Map<String, Object> paths = new LinkedHashMap<>();
        ROUTES.lines().forEach(line -> {
            String[] columns = line.split(" \\| ", -1);
            List<String> words = List.of(columns[0].split(" ", -1));
            String path = line.startsWith("/") ? words.get(0) : root + "/" + words.get(0);
            String role = isOpen && columns[1].equals("viewer") ? NO_ROLE : columns[1];
            Map<String, Object> methods = new LinkedHashMap<>();
            methods.put("get", operation(columns[2], role, words.subList(1, words.size())));
            WRITES.getOrDefault(path, "")
                    .lines()
                    .map(write -> write.split(" \\| ", -1))
                    .forEach(write -> {
                        List<String> parts = List.of(write[0].split(" ", -1));
                        methods.put(parts.get(0), operation(write[2], write[1], parts.subList(1, parts.size())));
                    });
            paths.put(path, methods);
        });
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("openapi", "3.0.3");
        all.put(
                "info",
                new TreeMap<>(
                        Map.of("title", "Synod", "version", Release.current().version())));
        all.put("paths", paths);
        Map<String, String> token = new TreeMap<>(Map.of("type", "http", "scheme", "bearer"));
        all.put("components", Map.of("securitySchemes", Map.of("token", token)));
        return AdminPage.Text.ofJson(all);
    }

    private static Map<String, Object> operation(String summary, String role, List<String> arguments) {
        Map<String, Object> responses = new TreeMap<>();
        responses.put("200", Map.of("description", "The answer. A command has failed if its field error is not null"));
        responses.put("default", Map.of("description", "The check has failed, or the server refuses the request"));
        Map<String, Object> operation = new LinkedHashMap<>();
        operation.put("summary", summary);
        operation.put("x-role", role);
        if (!role.equals(NO_ROLE)) {
            operation.put("security", List.of(Map.of("token", List.of())));
            responses.put("401", Map.of("description", "The login is missing or wrong"));
            responses.put(
                    "403",
                    Map.of(
                            "description",
                            role.equals("login")
                                    ? "The login is neither a token nor the super user"
                                    : "The login does not have the role " + role));
        }
        operation.put(
                "parameters",
                arguments.stream().map(RouteDescriptions::parameter).toList());
        operation.put("responses", responses);
        return operation;
    }

    private static Map<String, Object> parameter(String example) {
        String[] parts = example.split("=", 2);
        Map<String, Object> parameter = new LinkedHashMap<>();
        parameter.put("name", parts[0]);
        parameter.put("example", parts[1]);
        parameter.put("in", "query");
        parameter.put("schema", Map.of("type", "string"));
        return parameter;
    }
}
