package synod.feature.members;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.feature.DataChecks;
import synod.feature.FeatureContext;
import synod.replica.Node;
import synod.replica.identity.IdentityStatus;
import synod.replica.identity.RecoveryPreview;
import synod.replica.identity.ServerIdentity;
import synod.replica.identity.data.Quarantine;
import synod.replica.wire.peer.ClusterId;
import synod.server.data.DataPaths;
import synod.server.http.AcceptedTokens;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminRequest;
import synod.server.http.AdminRole;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.loop.NodeView;
import synod.service.mirror.state.ShippingState;

/** The routes that show the identity of this server, and force a recovery from its copy. {@code synod recover quorum} uses them. */
final class RecoveryRoutes {
    private final FeatureContext context;
    private final NodeView node;
    private final AcceptedTokens tokens;
    private final boolean mayHaveZooKeeperPeers;

    RecoveryRoutes(FeatureContext context, AcceptedTokens tokens) {
        this.tokens = tokens;
        this.context = context;
        this.node = context.node();
        this.mayHaveZooKeeperPeers = DataChecks.mayHaveZooKeeperPeers(context.configuration());
    }

    List<Route> all() {
        return List.of(Route.of(
                        "/api/v1/recovery",
                        RouteRole.ADMIN,
                        "Shows the state of this server, and previews a recovery from its copy",
                        this::preview)
                .method(
                        "post consent=5f0c91ab",
                        RouteRole.ADMIN,
                        "Starts a new timeline from the copy of this server",
                        this::recover)
                .forRecovery());
    }

    private @Nullable String unsupported() {
        if (mayHaveZooKeeperPeers) {
            return "this server has synod.protocol=zab, or its migration is not finished. Use synod recover inspect";
        }
        return node.identity() == null ? "a standalone server has no quorum to lose" : null;
    }

    private void preview(AdminRequest request, Consumer<AdminAnswer> then) {
        context.background().execute(() -> {
            String ofFiles = objectionOfFiles(false);
            context.sockets().loop().execute(() -> describe(ofFiles, then));
        });
    }

    private @Nullable String objectionOfFiles(boolean hasConsent) {
        try {
            Quarantine quarantine = DataPaths.of(context.configuration()).quarantine();
            String objection = hasConsent ? quarantine.objectionAfterConsent() : quarantine.objection();
            return objection == null
                    ? null
                    : objection + ". The offline recovery has no such condition: see synod recover --help";
        } catch (IOException e) {
            return "cannot check the data directory: " + e;
        }
    }

    private void describe(@Nullable String ofFiles, Consumer<AdminAnswer> then) {
        ServerIdentity identity = node.identity();
        if (identity == null || unsupported() != null) {
            then.accept(new AdminAnswer(HttpURLConnection.HTTP_CONFLICT, Map.of("code", "refused"), unsupported()));
            return;
        }
        IdentityStatus status = identity.status();
        ClusterId cluster = identity.cluster();
        RecoveryPreview preview = identity.previewRecovery();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("server", node.self().value());
        fields.put("cluster", cluster.isKnown() ? Long.toHexString(cluster.id()) : null);
        fields.put("timeline", cluster.isKnown() ? Integer.valueOf(cluster.timeline()) : null);
        fields.put("state", status.state().word());
        fields.put("reason", status.text());
        fields.put("lastFailure", identity.failedRecovery());
        fields.put(
                "obstacle",
                preview == null ? status.reason() : preview.obstacle() == null ? ofFiles : preview.obstacle());
        if (preview != null) {
            fields.put(
                    "copies",
                    preview.copies().stream().map(RecoveryRoutes::fieldsOf).toList());
            fields.put("members", preview.members().text().lines().toList());
            fields.put("keptSlot", preview.keptSlot());
            fields.put("highestSlot", preview.highestSlot());
            fields.put("waitMillis", preview.waitMillis());
            fields.put("consent", preview.code());
            fields.put("mirrors", preview.mirrors());
            fields.put("consentWithoutMirrors", preview.codeWithoutMirrors());
        }
        Node replica = node.replica();
        if (replica != null) {
            ShippingState shipping = replica.front().state().shipping();
            fields.put("awaitedMirrors", shipping.awaitedMirrors());
            fields.put("isFenced", shipping.isFrozen() && shipping.whole() == null);
            fields.put("isWholeMirror", shipping.whole() != null);
            fields.put("leapsWhenWritable", shipping.isFrozen());
            // A token is issued before its mirror is added, so a server that has missed the mirror can still have it.
            boolean awaitsNobody =
                    !shipping.isFrozen() && shipping.mirrorsToAwait().isEmpty();
            fields.put("unexplainedMirrorTokens", awaitsNobody ? tokens.namesWith(AdminRole.MIRROR) : List.of());
        }
        then.accept(AdminAnswer.of(fields));
    }

    private static Map<String, Object> fieldsOf(RecoveryPreview.Copy copy) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("server", copy.server().value());
        fields.put("condition", copy.condition().name().toLowerCase(Locale.ROOT));
        fields.put("lastSlot", copy.lastSlot());
        return fields;
    }

    /** The recovery checks the files too, but only after the node has stopped. */
    private void recover(AdminRequest request, Consumer<AdminAnswer> then) {
        String code = request.arguments().getOrDefault("consent", "");
        context.background().execute(() -> {
            String ofFiles = objectionOfFiles(true);
            context.sockets().loop().execute(() -> consent(code, ofFiles, then));
        });
    }

    private void consent(String code, @Nullable String ofFiles, Consumer<AdminAnswer> then) {
        String objection = unsupported() == null ? ofFiles : unsupported();
        ServerIdentity identity = objection == null ? node.identity() : null;
        RecoveryPreview preview = identity == null ? null : identity.previewRecovery();
        String refusal = identity == null ? objection : identity.recover(code);
        if (refusal == null) {
            then.accept(AdminAnswer.of(Map.of()));
            return;
        }
        boolean isEarly = preview != null
                && preview.obstacle() == null
                && preview.isConfirmedBy(code)
                && preview.waitMillis() > 0;
        Map<String, Object> fields = preview != null && isEarly
                ? Map.of(
                        "code",
                        "refused",
                        "waitMillis",
                        preview.waitMillis(),
                        "awaitsSnapshot",
                        preview.awaitsSnapshot())
                : Map.of("code", "refused");
        then.accept(new AdminAnswer(HttpURLConnection.HTTP_CONFLICT, fields, refusal));
    }
}
