package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Limits on what makes production code hard to read. Records are data, so they may have any number of components. */
class SizeRulesTest {
    private static final int MAX_METHOD_LINES = 60;
    private static final int MAX_FIELDS = 20;
    private static final int MAX_CONSTRUCTOR_ARGUMENTS = 8;
    private static final int MAX_FILES = 30;

    private static final List<Path> SOURCES = SourceRulesTest.SOURCES.stream()
            .filter(path -> path.toString().contains("src/main/") && !path.endsWith("package-info.java"))
            .toList();

    @Test
    void methodsAndClassesAreSmall() throws IOException {
        assertThat(violations(SOURCES)).isEmpty();
    }

    /** The package of a public library is its API, and that of a protocol core hides the roles of the protocol. */
    @Test
    void packagesAreSmall() {
        Map<Path, Integer> files = new TreeMap<>();
        for (Path source : SOURCES) {
            Path path = SourceRulesTest.ROOT.relativize(source);
            if (!path.startsWith("libraries") && !path.startsWith("core/consensus")) {
                files.merge(path.resolveSibling(""), 1, Integer::sum);
            }
        }
        assertThat(files)
                .isNotEmpty()
                .allSatisfy((folder, count) ->
                        assertThat(count).as("files in %s", folder).isLessThanOrEqualTo(MAX_FILES));
    }

    @Test
    void eachLimitIsExact(@TempDir Path folder) throws IOException {
        assertThat(violations(List.of(sample(folder, 0)))).isEmpty();
        assertThat(violations(List.of(sample(folder, 1))))
                .containsExactly(
                        "Sample has 21 fields", "Sample has 9 constructor arguments", "Sample.<init> has 61 lines");
    }

    private static Path sample(Path folder, int excess) throws IOException {
        List<String> arguments = IntStream.range(0, MAX_CONSTRUCTOR_ARGUMENTS + excess)
                .mapToObj(i -> "int a" + i)
                .toList();
        return Files.writeString(
                folder.resolve("Sample.java"),
                "class Sample { static int shared;" + " int field;".repeat(MAX_FIELDS + excess) + " Sample("
                        + String.join(", ", arguments) + ") {\n" + "\n".repeat(MAX_METHOD_LINES + excess) + "} }");
    }

    private static List<String> violations(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> found = new ArrayList<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            for (CompilationUnitTree file : task.parse()) {
                new Measurement(file, positions, found).scan(file, null);
            }
        }
        return found;
    }

    private static final class Measurement extends TreeScanner<Void, ClassTree> {
        private final CompilationUnitTree file;
        private final SourcePositions positions;
        private final List<String> found;

        Measurement(CompilationUnitTree file, SourcePositions positions, List<String> found) {
            this.file = file;
            this.positions = positions;
            this.found = found;
        }

        @Override
        public Void visitClass(ClassTree type, ClassTree outer) {
            long fields = type.getMembers().stream()
                    .filter(member -> member instanceof VariableTree field
                            && !field.getModifiers().getFlags().contains(Modifier.STATIC))
                    .count();
            if (type.getKind() == Tree.Kind.CLASS && fields > MAX_FIELDS) {
                found.add(type.getSimpleName() + " has " + fields + " fields");
            }
            return super.visitClass(type, type);
        }

        @Override
        public Void visitMethod(MethodTree method, ClassTree type) {
            int arguments = method.getParameters().size();
            boolean isConstructor = method.getReturnType() == null && type.getKind() != Tree.Kind.RECORD;
            if (isConstructor && arguments > MAX_CONSTRUCTOR_ARGUMENTS) {
                found.add(type.getSimpleName() + " has " + arguments + " constructor arguments");
            }
            long lines = method.getBody() == null ? 0 : linesInside(method.getBody());
            if (lines > MAX_METHOD_LINES) {
                found.add(type.getSimpleName() + "." + method.getName() + " has " + lines + " lines");
            }
            return super.visitMethod(method, type);
        }

        private long linesInside(Tree block) {
            return file.getLineMap().getLineNumber(positions.getEndPosition(file, block))
                    - file.getLineMap().getLineNumber(positions.getStartPosition(file, block))
                    - 1;
        }
    }
}
