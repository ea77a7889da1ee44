package synod.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.client.UsageException;
import synod.client.AccessRule;
import synod.client.internal.text.TypedText;
import synod.kernel.Bytes;
import synod.service.zookeeper.restore.SavedZnode;
import synod.tree.Lifetime;

final class SubtreeTextTest {
    private static String line(String path) {
        return SubtreeText.line(path, new byte[] {-1}, AccessRule.OPEN, 0, Lifetime.STAYS);
    }

    private static Map<String, SavedZnode> parse(String name, String... lines) throws IOException {
        byte[] text = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
        return SubtreeText.parse(name, new TypedText(name, new ByteArrayInputStream(text), text.length))
                .znodes();
    }

    private static void assertRefused(String second, String reason) {
        assertThatThrownBy(() -> parse("app.json", line("/a"), second))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith("app.json, line 2: ")
                .hasMessageContaining(reason);
    }

    @Test
    void fileWithoutCountersContinuesAfterItsSequentialNames() throws IOException {
        String[] lines = Stream.of("/q", "/q/n0000000009", "/q/t1798237078")
                .map(path -> line(path).replace(",\"sequence\":0", ""))
                .toArray(String[]::new);
        assertThat(parse("f", lines).values()).map(SavedZnode::sequence).containsExactly(10, 0, 0);
        assertRefused(line("/a/b").replace("\"sequence\":0", "\"sequence\":4294967296"), "32 bits");
    }

    @Test
    void otherLayoutsOfJsonAreNamed() {
        assertRefused("[", "this is a JSON array");
        assertRefused("[" + line("/a/b") + "]", "jq -c '.[]'");
        assertRefused("{", "has several lines");
        assertRefused(line("/a/b") + line("/a/c"), "more JSON follows");
    }

    @Test
    void charactersThatControlATerminalAreEscapedAndReturn() throws IOException {
        String text = "é" + (char) 0x9b + (char) 0x7f + (char) 0x202e;
        byte[] data = text.getBytes(StandardCharsets.UTF_8);
        String line = SubtreeText.line("/a", data, AccessRule.OPEN, 0, Lifetime.STAYS);
        assertThat(line).contains("\"é\\u009B\\u007F\\u202E\"");
        assertThat(parse("f", line).values()).map(SavedZnode::data).containsExactly(Bytes.wrap(data));
    }

    @Test
    void refusalNamesTheLineAndTheReason() {
        assertRefused(line("/a/b").substring(0, 20), "not JSON");
        assertRefused("{\"path\":\"/a/b\"}", "needs path, data with its encoding, and acl");
        assertRefused(line("/other/b"), "the parent of /other/b must be in an earlier line");
        assertRefused(line("/"), "the parent of / must be in an earlier line");
        assertRefused(line("/a/b").replace("base64", "hex"), "utf-8 or base64");
        assertRefused(line("/a/b").replace("}", ",\"kind\":\"ephemeral\"}"), "persistent, container or ttl");
        assertRefused(line("/a/b").replace("}", ",\"kind\":\"ttl\",\"ttlMillis\":0}"), "needs ttlMillis");
        assertRefused(line("/a/b").replace("cdrwa", "xyz"), "are not permissions");
        assertThatThrownBy(() -> parse("f", line("/a"), line("/a/b"), line("/a/b")))
                .hasMessageContaining("line 3: /a/b occurs twice");
        assertThatThrownBy(() -> parse("f", "")).hasMessageContaining("is empty");
    }

    @Test
    void textThatServersCannotStoreIsRefused() {
        assertRefused(line("/a/b").replace("/w==", "\\ud800").replace("base64", "utf-8"), "half of a surrogate pair");
        for (String escape : new String[] {"\\u0001", "\\u009b", "\\ud800"}) {
            assertRefused(line("/a/b").replace("/a/b", "/a/" + escape), "a character that servers refuse");
        }
    }

    @Test
    void secondLineOfTheRootIsADuplicate() {
        assertRefused(line("/a"), "/a occurs twice");
    }

    @Test
    void missingFileIsNamedInWords(@TempDir Path folder) {
        assertThatThrownBy(() -> ImportVerb.read(Path.of("-")))
                .hasMessageContaining("does not read the standard input");
        assertThatThrownBy(() -> ImportVerb.read(folder.resolve("f"))).hasMessageContaining("f does not exist");
    }
}
