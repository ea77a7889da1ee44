package synod.cli.admin;

import java.io.PrintWriter;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.cli.output.HumanText;
import synod.cli.output.Table;
import synod.kernel.JsonPart;
import synod.server.http.AdminRole;
import synod.server.json.Json;

/** The commands for replicated tokens. One server is enough, and it relays the questions about token files to the other members. */
final class EnsembleTokens {
    private static final String ROUTE = "tokens";

    private final AdminClient client;
    private final PrintWriter out;
    private final PrintWriter err;

    EnsembleTokens(AdminClient client, PrintWriter out, PrintWriter err) {
        this.client = client;
        this.out = out;
        this.err = err;
    }

    /** @param secret null for a new one, which is printed */
    void issue(String name, AdminRole role, @Nullable String secret) throws InterruptedException {
        // The new role may not allow the caller to read the lists afterwards.
        List<JsonPart> files = secret == null ? List.of() : filesToCompare(role);
        JsonPart answer = accepted(client.post(
                ROUTE + "/" + name + "/issue", Map.of("role", role.toString()), secret == null ? "" : secret));
        if (secret == null) {
            out.println("bearer:" + answer.at("token").text());
        }
        // Only the named server has seen the secret, so the files of the others are compared by name.
        String owner = answer.has("nameInFile") ? answer.shown("nameInFile") : name;
        for (JsonPart file : files) {
            for (JsonPart token : file.at("file").list()) {
                if ((token.is("name", name) || token.is("name", owner))
                        && !token.is("role", role.toString())
                        && !token.flag("isRevoked")) {
                    err.println("synod: warning: " + token.shown("name") + " keeps the role " + token.shown("role")
                            + " at server " + file.shown("server") + ", because its token file takes precedence."
                            + " Run synod token delete " + token.shown("name") + " there");
                }
            }
        }
    }

    /** No file gives more than the role admin, and the other servers do not know the first admin token yet. */
    private List<JsonPart> filesToCompare(AdminRole role) throws InterruptedException {
        return role == AdminRole.ADMIN ? List.of(client.api(ROUTE, Map.of())) : lists().answers;
    }

    /**
     * Each member adds the tokens of its own file, and has applied the revocation when it answers. A stopped member counts as a failure,
     * because it will accept an unknown token of its file when it starts.
     */
    void revoke(String name) throws InterruptedException {
        String route = ROUTE + "/" + name + "/revoke";
        JsonPart list = client.api(ROUTE, Map.of());
        boolean isFound = revokeAt(route, Map.of(), name);
        List<String> unconfirmed = new ArrayList<>();
        List<String> confirmed = new ArrayList<>(List.of(list.shown("server")));
        for (String member : others(list)) {
            try {
                isFound |= revokeAt(route, Map.of("member", member), name);
                confirmed.add(member);
            } catch (AdminException e) {
                unconfirmed.add(member);
                err.println("synod: server " + member + " has not confirmed: " + e.getMessage());
            }
        }
        if (!isFound) {
            throw new AdminException(
                    AdminException.FAILED,
                    "nothing was revoked: " + name + " has no replicated token, and none in the file of "
                            + (unconfirmed.isEmpty() ? "any server" : "a server that has answered"));
        }
        if (!unconfirmed.isEmpty()) {
            throw new AdminException(
                    AdminException.FAILED,
                    "the revocation is incomplete. Revoked: the replicated tokens of " + name
                            + ", and those in the file of "
                            + servers(confirmed) + ". Each server refuses them once it has caught up with the leader."
                            + " Not revoked: any other token of " + name + " in the file of " + servers(unconfirmed)
                            + ". Repeat this command when all servers answer, or run synod token delete " + name
                            + " there");
        }
        out.println("Revoked the token of " + name + " on all servers.");
    }

    /** Returns false if the server knows no token of this name. */
    private boolean revokeAt(String route, Map<String, String> member, String name) throws InterruptedException {
        JsonPart answer = client.post(route, member, "");
        if (answer.flag("isFileReadOnly")) {
            err.println("synod: warning: server " + answer.shown("server") + " cannot change its token file. Remove "
                    + name + " from it, or a restore from an older backup makes the token valid again");
        }
        return !answer.is("code", "no_token") && accepted(answer).has("name");
    }

    /** @param isForced true to forget also if the token may become valid again */
    void forget(String name, boolean isForced) throws InterruptedException {
        if (!isForced) {
            Lists lists = lists();
            // A file can have a revoked secret with another salt, which no comparison of hashes finds.
            List<String> holders = lists.answers.stream()
                    .filter(answer -> answer.at("file").list().stream().anyMatch(token -> token.is("name", name)))
                    .map(answer -> answer.shown("server"))
                    .toList();
            if (!holders.isEmpty()) {
                throw new AdminException(
                        AdminException.FAILED,
                        "nothing was changed, because the token may become valid again: first run synod token delete "
                                + name + " on " + servers(holders) + ". If that token has a new secret, add --force");
            }
            if (!lists.missing.isEmpty()) {
                throw new AdminException(
                        AdminException.FAILED,
                        "nothing was changed, because the token may still be in the file of " + servers(lists.missing)
                                + ". If you know that it is not, add --force");
            }
        }
        accepted(client.post(ROUTE + "/" + name + "/forget", Map.of(), ""));
        out.println("Removed the revocations of " + name + ".");
    }

    /** @param answers the first one is that of the named server */
    private record Lists(List<JsonPart> answers, List<String> missing) {}

    private Lists lists() throws InterruptedException {
        JsonPart first = client.api(ROUTE, Map.of());
        if (!first.flag("isServing")) {
            err.println("synod: the list may be stale, because server " + first.shown("server") + " has no quorum");
        }
        Lists lists = new Lists(new ArrayList<>(List.of(first)), new ArrayList<>());
        for (String member : others(first)) {
            try {
                lists.answers.add(client.api(ROUTE, Map.of("member", member)));
            } catch (AdminException e) {
                lists.missing.add(member);
                err.println("synod: the token file of server " + member + " is unknown: " + e.getMessage());
            }
        }
        return lists;
    }

    void status(boolean isJson) throws InterruptedException {
        Lists lists = lists();
        print(lists, isJson);
        if (!lists.missing.isEmpty()) {
            out.flush();
            throw new AdminException(
                    AdminException.FAILED, "the list is incomplete: it lacks the file of " + servers(lists.missing));
        }
    }

    private void print(Lists lists, boolean isJson) {
        if (isJson) {
            Map<String, @Nullable Object> files = new LinkedHashMap<>();
            lists.answers.forEach(answer ->
                    files.put(answer.shown("server"), answer.at("file").value()));
            lists.missing.forEach(member -> files.put(member, null));
            Map<String, @Nullable Object> all = new LinkedHashMap<>();
            all.put("tokens", lists.answers.get(0).at("tokens").value());
            all.put("files", files);
            out.println(Json.compact(all));
            return;
        }
        Table table = new Table("NAME", "ROLE", "STORED IN", "STATE");
        for (JsonPart token : lists.answers.get(0).at("tokens").list()) {
            table.add(List.of(token.shown("name"), token.shown("role"), "ensemble", state(token)));
        }
        Map<List<String>, List<String>> inFiles = new LinkedHashMap<>();
        for (JsonPart answer : lists.answers) {
            for (JsonPart token : answer.at("file").list()) {
                List<String> row = List.of(token.shown("name"), token.shown("role"), stateInFile(token));
                inFiles.computeIfAbsent(row, key -> new ArrayList<>()).add(answer.shown("server"));
            }
        }
        inFiles.forEach((row, members) ->
                table.add(List.of(row.get(0), row.get(1), "file of " + servers(members), row.get(2))));
        table.lines().forEach(out::println);
    }

    private static String stateInFile(JsonPart token) {
        if (token.flag("isRevoked")) {
            return "revoked";
        }
        return token.flag("mayBeRevoked") ? "unknown: revoked, unless its secret is new" : "valid";
    }

    private static String state(JsonPart token) {
        if (token.is("kind", "restored")) {
            return "restored: may only fence, until you issue it again";
        }
        boolean isLogin = token.is("kind", "login");
        String time = HumanText.time(token.number(isLogin ? "untilMillis" : "sinceMillis"), ZoneId.systemDefault());
        return (isLogin ? "valid until " : token.is("kind", "revoked") ? "revoked at " : "valid since ") + time;
    }

    private static List<String> others(JsonPart list) {
        return list.at("members").texts().stream()
                .filter(member -> !list.is("server", member))
                .toList();
    }

    private static String servers(List<String> numbers) {
        return (numbers.size() == 1 ? "server " : "servers ") + String.join(", ", numbers);
    }

    private static JsonPart accepted(JsonPart answer) {
        if (answer.has("code")) {
            throw new AdminException(AdminException.FAILED, answer.shown("error"));
        }
        return answer;
    }
}
