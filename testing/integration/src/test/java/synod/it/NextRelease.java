package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import synod.kernel.FeatureLevel;

/**
 * A release after the present one, made from its source. It supports one more feature level. From that level on, it refuses
 * to change the data of {@link #PROTECTED}.
 */
final class NextRelease {
    static final String PROTECTED = "/protected";
    static final int LEVEL = FeatureLevel.SUPPORTED.highest() + 1;

    private static final Path ROOT = Path.of("../..");

    private NextRelease() {}

    /** Compiles the changed classes into a folder. */
    static Path compile(Path folder) throws IOException {
        Path sources = Files.createDirectories(folder.resolve("sources"));
        Path classes = Files.createDirectories(folder.resolve("classes"));
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none", "-nowarn", "-cp", System.getProperty("java.class.path"), "-d", classes.toString()));
        arguments.add(edit(
                sources,
                "libraries/protocol/src/main/java/synod/kernel/FeatureLevel.java",
                "SUPPORTED = new LevelRange(FIRST, ",
                "SUPPORTED = new LevelRange(FIRST, 1 + "));
        arguments.add(edit(
                sources,
                "core/replica/src/main/java/synod/service/zookeeper/commands/ClientOperation.java",
                "tree.execute(request, caller, zxid, timeMillis, changes)",
                """
                featureLevel >= %d
                        && request instanceof Request.SetData set
                        && new String(set.path().toArray()).equals("%s")
                    ? tree.apply(new Txn.Failed(zxid, timeMillis, ErrorCode.BAD_ARGUMENTS), changes)
                    : tree.execute(request, caller, zxid, timeMillis, changes)
                """.formatted(LEVEL, PROTECTED)));
        int result = ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(new String[0]));
        assertThat(result).as("exit code of javac").isZero();
        return classes;
    }

    private static String edit(Path sources, String file, String before, String after) throws IOException {
        String text = Files.readString(ROOT.resolve(file));
        assertThat(text).containsOnlyOnce(before);
        Path edited = sources.resolve(Path.of(file).getFileName());
        return Files.writeString(edited, text.replace(before, after)).toString();
    }
}
