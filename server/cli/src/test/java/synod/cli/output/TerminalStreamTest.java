package synod.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.server.json.Json;
import synod.server.json.JsonReader;

final class TerminalStreamTest {
    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
    private final OutputStream terminal = TerminalStream.of(screen, true);

    @ParameterizedTest
    @ValueSource(ints = {0, 7, 0x0d, 0x1b, 0x7f, 0x85, 0x9b, 0x61c, 0x200b, 0x200f, 0x2028, 0x202e, 0x2066, 0xfeff})
    void escapesACharacterThatArrivesByteByByte(int point) throws IOException {
        for (byte one : ("a" + Character.toString(point) + "b").getBytes(UTF_8)) {
            terminal.write(one);
        }

        assertThat(screen.toString(UTF_8)).isEqualTo("a\\u%04xb", point);
    }

    @Test
    void keepsOrdinaryTextOfAnyLength() throws IOException {
        String text = ("é\t\u05d0\u200d" + Character.toString(0x1f600) + "\n").repeat(2_000);

        terminal.write(text.getBytes(UTF_8));

        assertThat(screen.toString(UTF_8)).isEqualTo(text);
    }

    @Test
    void replacesBytesThatAreNotText() throws IOException {
        terminal.write(new byte[] {(byte) 0x9b, '2', 'J'});

        assertThat(screen.toString(UTF_8)).isEqualTo("\ufffd2J");
    }

    @Test
    void jsonKeepsItsValue() throws IOException {
        Map<String, Object> object = Map.of("data", "\\\u202e\u009b" + Character.toString(0xe0041));

        terminal.write(Json.compact(object).getBytes(UTF_8));

        assertThat(screen.toString(UTF_8)).isASCII();
        assertThat(JsonReader.parse(screen.toString(UTF_8))).isEqualTo(object);
    }

    @Test
    void passesTheSequencesOfTheProgram() {
        Printer printer = new Printer(terminal);

        printer.text("\r");
        printer.control("\r");

        assertThat(screen.toString(UTF_8)).isEqualTo("\\u000d\r");
    }
}
