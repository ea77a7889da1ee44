package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import synod.kernel.ByteWriter;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.testkit.Wire;
import synod.tree.Paths;
import synod.wire.zookeeper.RequestEncoder;

/** Base of the tests of the routes below {@code /api/v1}. */
abstract class ApiTestCase extends ServersTestCase {
    /** An access list that allows everything to {@link #owner}, and nothing to others. */
    static final String PRIVATE = "acl=auth::cdrwa";

    // The headers with which the callers log in.
    String viewer = "";
    String operator = "";
    String owner = "";
    String admin = "";

    /** An answer of the server. */
    record Answer(int status, String body) {
        /** Returns all values of a field, without quotation marks. */
        List<String> all(String name) {
            return Pattern.compile("\"" + name + "\":(?:\"([^\"]*)\"|([^,}\\]]*))")
                    .matcher(body)
                    .results()
                    .map(field -> field.group(1) == null ? field.group(2) : field.group(1))
                    .toList();
        }

        String field(String name) {
            assertThat(all(name)).as(name + " in " + body).isNotEmpty();
            return all(name).get(0);
        }
    }

    @BeforeEach
    void writeTokens() throws IOException {
        AdminTokens.Created first = AdminTokens.NONE.with("vera", AdminRole.VIEWER);
        AdminTokens.Created second = first.all().with("otto", AdminRole.OPERATOR);
        AdminTokens.Created third = second.all().with("ada", AdminRole.ADMIN);
        new TokenFile(folder.resolve(TokenFile.NAME)).write(third.all());
        viewer = "Authorization: Bearer " + first.secret();
        operator = "Authorization: Bearer " + second.secret();
        owner = operator + "\r\nSynod-Login: digest ann:secret";
        admin = "Authorization: Bearer " + third.secret();
    }

    /** Returns the setting with which all members of an ensemble use the tokens. */
    String sharedTokens() {
        return "synod.admin.tokens=" + folder.resolve(TokenFile.NAME) + "\n";
    }

    /** Sends the head of a request, such as {@code GET tree/a}. */
    static Wire open(Server server, String headers, String request) throws IOException {
        Wire wire = new Wire(ports(server).adminPort());
        wire.sendRaw((request.replaceFirst(" ", " /api/v1/") + " HTTP/1.1\r\nHost: here\r\n" + headers + "\r\n\r\n")
                .getBytes(StandardCharsets.UTF_8));
        return wire;
    }

    static Answer ask(Server server, String login, String request, byte[] body) {
        try (Wire wire = open(server, login + "\r\nContent-Length: " + body.length, request)) {
            wire.sendRaw(body);
            String text = wire.rest();
            return new Answer(Integer.parseInt(text.substring(9, 12)), text.substring(text.indexOf("\r\n\r\n") + 4));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Answer ask(Server server, String login, String request) {
        return ask(server, login, request, new byte[0]);
    }

    /** Sends a request, and requires success. */
    static Answer ok(Server server, String login, String request, String body) {
        Answer answer = ask(server, login, request, body.getBytes(StandardCharsets.UTF_8));
        assertThat(answer.status).as(request + ": " + answer.body).isEqualTo(200);
        return answer;
    }

    static Answer ok(Server server, String login, String request) {
        return ok(server, login, request, "");
    }

    static void assertRefused(Answer answer, int status, String code) {
        assertThat(answer.status).as(answer.body).isEqualTo(status);
        assertThat(answer.field("code")).isEqualTo(code);
    }

    /** Creates znodes with many requests in flight. */
    static void writeAll(Server server, List<String> paths) throws IOException {
        try (Wire wire = session(server)) {
            for (int from = 0; from < paths.size(); from += 500) {
                List<String> part = paths.subList(from, Math.min(paths.size(), from + 500));
                for (String path : part) {
                    wire.sendFrame(create(path, "x"));
                }
                for (String path : part) {
                    assertThat(ByteBuffer.wrap(wire.receiveFrame()).getInt(12))
                            .as(path)
                            .isZero();
                }
            }
        }
    }

    /** Returns a parent and its children. */
    static List<String> family(String parent, int children) {
        return Stream.concat(
                        Stream.of(parent), IntStream.range(0, children).mapToObj(i -> parent + "/n" + (1_000_000 + i)))
                .toList();
    }

    /** Reads a znode as a client, and returns the reply. */
    static byte[] read(Wire wire, String path, boolean watch) throws IOException {
        ByteWriter out = new ByteWriter(64);
        RequestEncoder.writeGetData(out, 1, Paths.of(path), watch);
        wire.sendRaw(out.toBytes().toArray());
        return wire.receiveFrame();
    }
}
