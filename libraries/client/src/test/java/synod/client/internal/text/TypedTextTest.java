package synod.client.internal.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the forms in which editors and shells save a text. */
final class TypedTextTest {
    private static final String ADVICE =
            ", but perhaps UTF-16 or Windows-1252: save it as UTF-8, or convert it with iconv";

    @TempDir
    Path folder;

    private Path file(String text, Charset encoding) throws IOException {
        return Files.writeString(folder.resolve("typed"), text, encoding);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ä\n\nb\n", "ä\n\nb", "ä\r\n\r\nb\r\n", "ä\r\rb\r", "\ufeffä\r\n\nb", "\ufeffä\n\n\ufeffb\n"})
    void marksAndLineEndsChangeNothing(String text) throws IOException {
        assertThat(TypedText.read(file(text, StandardCharsets.UTF_8))).isEqualTo("ä\n\nb\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void otherFormsOfUnicodeAreRefusedWithoutTheText(String encoding) throws IOException {
        for (String start : new String[] {"", "\ufeff", "\r\n"}) {
            Path file = file(start + "bearer:secret\r\n", Charset.forName(encoding));
            assertThatThrownBy(() -> TypedText.read(file))
                    .hasMessageStartingWith(file + " is not UTF-8 in line ")
                    .hasMessageEndingWith(ADVICE);
            assertThatThrownBy(() -> TypedText.bytes(file, 100)).hasMessage(file + " is not UTF-8 in line 1" + ADVICE);
        }
    }

    @Test
    void emptyFileWithAMarkHasNoLine() throws IOException {
        assertThat(TypedText.read(file("\ufeff", StandardCharsets.UTF_8))).isEmpty();
    }

    @Test
    void badByteFailsItsOwnLine() throws IOException {
        Path file = file("a=1\r\nsecret=ä\r\n", StandardCharsets.ISO_8859_1);
        try (TypedText lines = new TypedText("the file", Files.newInputStream(file), 100)) {
            assertThat(lines.nextLine()).isEqualTo("a=1");
            assertThatThrownBy(lines::nextLine).hasMessage("the file is not UTF-8 in line 2" + ADVICE);
        }
        assertThat(TypedText.bytes(file, 100)).isEqualTo(Files.readAllBytes(file));
    }

    @Test
    void lineMayReachItsLimitButNotExceedIt() throws IOException {
        byte[] bytes = "abc\r\nabcd\n".getBytes(StandardCharsets.UTF_8);
        try (TypedText lines = new TypedText("the file", new ByteArrayInputStream(bytes), 3)) {
            assertThat(lines.nextLine()).isEqualTo("abc");
            assertThatThrownBy(lines::nextLine).hasMessage("the file has more than 3 bytes in line 2");
        }
    }

    @Test
    void charactersAndLineEndsMayCrossTheEndOfTheBuffer() throws IOException {
        String text = "ä€\n".repeat(20_000);
        assertThat(TypedText.read(file(text.replace("\n", "\r\n"), StandardCharsets.UTF_8)))
                .isEqualTo(text);
    }

    @Test
    @Timeout(60)
    void lineOfAnOpenPipeArrivesAtOnce() throws IOException {
        try (PipedOutputStream writer = new PipedOutputStream();
                TypedText lines = new TypedText("the pipe", new PipedInputStream(writer), 10)) {
            writer.write(new byte[] {'a', '\r'});
            assertThat(lines.nextLine()).isEqualTo("a");
            writer.write(new byte[] {'\n', 'b', '\n'});
            assertThat(lines.nextLine()).isEqualTo("b");
            writer.write("x".repeat(12).getBytes(StandardCharsets.UTF_8));
            assertThatThrownBy(lines::nextLine).hasMessage("the pipe has more than 10 bytes in line 3");
        }
    }

    @Test
    void wholeTextHasALimit() {
        assertThatThrownBy(() -> TypedText.read("the pipe", new ByteArrayInputStream(new byte[11]), 10))
                .hasMessage("the pipe is too long: it may have at most 10 bytes");
    }
}
