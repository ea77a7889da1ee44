package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Some records spell out {@code equals} for speed. The compiler does not notice if such a method ignores a new component. */
class RecordEqualityTest {
    @Test
    void recordsCompareAllComponents() throws IOException {
        List<Path> sources = SourceRulesTest.SOURCES.stream()
                .filter(path -> path.toString().contains("src/main/"))
                .toList();
        assertThat(sources).isNotEmpty();
        assertThat(ignoredComponents(sources)).isEmpty();
    }

    @Test
    void findsAnIgnoredComponent(@TempDir Path folder) throws IOException {
        Path sample = Files.writeString(folder.resolve("Sample.java"), """
                class Sample {
                    record Implicit(int id) {}
                    record Explicit(int id, int ids) {
                        static int shared;
                        public boolean equals(Object other) { return other instanceof Explicit that && ids == that.ids; }
                    }
                }
                """);
        assertThat(ignoredComponents(List.of(sample))).containsExactly("Explicit.id");
    }

    private static List<String> ignoredComponents(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> found = new ArrayList<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree file : task.parse()) {
                new Search(found).scan(file, null);
            }
        }
        return found;
    }

    private static final class Search extends TreeScanner<Void, ClassTree> {
        private final List<String> found;

        Search(List<String> found) {
            this.found = found;
        }

        @Override
        public Void visitClass(ClassTree type, ClassTree outer) {
            return super.visitClass(type, type);
        }

        @Override
        public Void visitMethod(MethodTree method, ClassTree type) {
            if (type.getKind() == Tree.Kind.RECORD && method.getName().contentEquals("equals")) {
                for (Tree member : type.getMembers()) {
                    if (member instanceof VariableTree field
                            && !field.getModifiers().getFlags().contains(Modifier.STATIC)
                            && !Pattern.compile("\\." + field.getName() + "\\b")
                                    .matcher(method.getBody().toString())
                                    .find()) {
                        found.add(type.getSimpleName() + "." + field.getName());
                    }
                }
            }
            return super.visitMethod(method, type);
        }
    }
}
