package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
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
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Limits the length of methods in production code. */
@Tag("full")
class SizeRulesTest {
    private static final int MAX_METHOD_LINES = 60;

    private static final List<Path> SOURCES = SourceRulesTest.SOURCES.stream()
            .filter(path -> path.toString().contains("src/main/") && !path.endsWith("package-info.java"))
            .toList();

    @Test
    void methodsAreShort() throws IOException {
        assertThat(violations(SOURCES)).isEmpty();
    }

    @Test
    void limitIsExact(@TempDir Path folder) throws IOException {
        assertThat(violations(List.of(sample(folder, 0)))).isEmpty();
        assertThat(violations(List.of(sample(folder, 1)))).containsExactly("Sample.<init> has 61 lines");
    }

    private static Path sample(Path folder, int excess) throws IOException {
        return Files.writeString(
                folder.resolve("Sample.java"),
                "class Sample { Sample() {\n" + "\n".repeat(MAX_METHOD_LINES + excess) + "} }");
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
            return super.visitClass(type, type);
        }

        @Override
        public Void visitMethod(MethodTree method, ClassTree type) {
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
