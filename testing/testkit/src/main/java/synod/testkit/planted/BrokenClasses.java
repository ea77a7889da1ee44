package synod.testkit.planted;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Loads all classes of Synod a second time, with a planted bug. The edited sources are compiled in memory, and all other
 * classes are read from the class path. The original classes do not change.
 */
final class BrokenClasses extends ClassLoader {
    private static final String OURS = "synod.";

    private final Map<String, byte[]> broken;

    private BrokenClasses(Map<String, byte[]> broken) {
        super(BrokenClasses.class.getClassLoader());
        this.broken = broken;
    }

    /**
     * Compiles a bug.
     *
     * @throws AssertionError if the bug does not fit the sources any more, or does not compile
     */
    static BrokenClasses of(PlantedBug bug) {
        List<JavaFileObject> sources = new ArrayList<>();
        bug.editedSources().forEach((file, text) -> sources.add(new Source(file, text)));
        return new BrokenClasses(compile(bug, sources));
    }

    private static Map<String, byte[]> compile(PlantedBug bug, List<JavaFileObject> sources) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new AssertionError("planted bugs need a JDK, not a JRE");
        }
        Map<String, ByteArrayOutputStream> compiled = new LinkedHashMap<>();
        StringWriter complaints = new StringWriter();
        List<String> options = List.of("-proc:none", "-nowarn", "-cp", System.getProperty("java.class.path"));
        try (JavaFileManager files =
                new InMemory(compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8), compiled)) {
            if (!compiler.getTask(complaints, files, null, options, null, sources)
                    .call()) {
                throw new AssertionError("'" + bug.name() + "' does not compile: " + complaints);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, byte[]> classes = new LinkedHashMap<>();
        compiled.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
        return classes;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            if (!name.startsWith(OURS)) {
                return super.loadClass(name, resolve);
            }
            byte[] bytes = broken.get(name);
            if (bytes == null) {
                bytes = healthy(name);
            }
            return defineClass(name, bytes, 0, bytes.length);
        }
    }

    private byte[] healthy(String name) throws ClassNotFoundException {
        try (@Nullable InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(Path file, String text) {
            super(URI.create("string:///" + className(file) + Kind.SOURCE.extension), Kind.SOURCE);
            this.text = text;
        }

        private static String className(Path file) {
            String path = file.toString().replace('\\', '/');
            return path.substring(path.indexOf("/java/") + "/java/".length(), path.length() - ".java".length());
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }

    private static final class InMemory extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, ByteArrayOutputStream> compiled;

        InMemory(JavaFileManager files, Map<String, ByteArrayOutputStream> compiled) {
            super(files);
            this.compiled = compiled;
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, @Nullable FileObject sibling) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            compiled.put(className, bytes);
            return new SimpleJavaFileObject(URI.create("bytes:///" + className.replace('.', '/') + ".class"), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return bytes;
                }
            };
        }
    }
}
