package synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The packages that have Javadoc pages show no internal types. */
final class PublicApiTest {
    @ParameterizedTest
    @ValueSource(strings = {"synod.client", "synod.client.tls"})
    void signaturesShowNoInternalTypes(String name) throws Exception {
        List<String> signatures = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("src/main/java", name.split("\\.", -1)))) {
            for (Path file : files.toList()) {
                String type = file.getFileName().toString();
                if (type.matches("\\w+\\.java")) {
                    collect(Class.forName(name + "." + type.replace(".java", "")), signatures);
                }
            }
        }
        assertThat(signatures)
                .isNotEmpty()
                .noneMatch(text -> text.matches(".*synod\\.(wire|kernel|client\\.internal)\\..*"));
    }

    private static void collect(Class<?> type, List<String> signatures) {
        if (!Modifier.isPublic(type.getModifiers())) {
            return;
        }
        Stream.of(type.getGenericInterfaces()).forEach(parent -> signatures.add(parent.getTypeName()));
        Stream.of(type.getFields()).map(Field::toGenericString).forEach(signatures::add);
        Stream.<Executable[]>of(type.getConstructors(), type.getMethods())
                .flatMap(Stream::of)
                .map(Executable::toGenericString)
                .forEach(signatures::add);
        Stream.of(type.getDeclaredClasses()).forEach(inner -> collect(inner, signatures));
    }
}
