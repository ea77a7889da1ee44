package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import synod.testkit.JavaCommand;

/** Each option of {@code bin/synod} that changes the generated code or the layout of objects must also be on in the tests. */
class LauncherTestedOptionsTest {
    /** An option that the script sets. Its patterns for the options of the user have a {@code *}, or precede {@code |} or {@code )}. */
    private static final Pattern OPTION =
            Pattern.compile("(?<=[ \"'=])-XX:[+-]?\\w++(?:=[^\\s\"'*]++)?+(?![*=)]| \\|)");

    /** These change neither. */
    private static final Set<String> NEUTRAL = Set.of(
            "CrashOnOutOfMemoryError",
            "CreateCoredumpOnCrash",
            "DumpLoadedClassList",
            "MaxGCPauseMillis",
            "MaxRAMPercentage",
            "MetaspaceSize",
            "MinHeapSize",
            "PerfDisableSharedMem",
            "SharedArchiveFile",
            "SharedClassListFile",
            "TrimNativeHeapInterval",
            "UseDynamicNumberOfCompilerThreads",
            "VerifySharedSpaces");

    private static List<String> decisiveOptions(String script) {
        return script.lines()
                .filter(line -> !line.strip().startsWith("#"))
                .flatMap(line -> OPTION.matcher(line).results())
                .map(MatchResult::group)
                .filter(option -> !NEUTRAL.contains(option.replaceAll("^-XX:[+-]?|=.*", "")))
                .toList();
    }

    @Test
    void testsHaveTheOptionsOfTheLauncher() throws IOException {
        String script = Files.readString(Path.of("..", "..", "bin", "synod"));
        List<String> tested = new ArrayList<>(JavaCommand.AS_LAUNCHED_COMMAND);
        tested.addAll(JavaCommand.AS_LAUNCHED_SERVER);

        assertThat(decisiveOptions(script)).isNotEmpty().isSubsetOf(tested);
    }

    @Test
    void findsNewOptionsButNoPatterns() {
        assertThat(decisiveOptions("""
                        flags="$flags -XX:+UseCompactObjectHeaders -XX:MetaspaceSize=64m -XX:UseAVX=2"
                        use=-XX:AOTCache
                        exec java "-XX:-UseCompressedOops"
                        -XX:MaxHeapSize=* | -XX:AOT* | *-XX:+UseZGC* | -XX:+LogVMOutput | -XX:+AlwaysPreTouch) ;;
                        """))
                .containsExactly(
                        "-XX:+UseCompactObjectHeaders", "-XX:UseAVX=2", "-XX:AOTCache", "-XX:-UseCompressedOops");
    }
}
