package synod.it.names;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.bytecode.BadBytecode;
import javassist.bytecode.ClassFile;
import javassist.bytecode.CodeIterator;
import javassist.bytecode.ConstPool;
import javassist.bytecode.MethodInfo;
import javassist.bytecode.Opcode;

/** Finds the settings in the jars of a ZooKeeper release. It errs on the side of too many names. */
final class ApacheSettings {
    private static final Path THIRD_PARTY = Path.of("..", "third-party");
    private static final String PREFIX = "zookeeper.";
    private static final Pattern PREFIXED = Pattern.compile("zookeeper\\.[\\w.-]+");
    private static final Pattern DOTTED = Pattern.compile("[a-z]\\w*\\.[\\w.-]+");
    private static final Set<String> PROPERTY_READERS = Set.of("getProperty", "getBoolean", "getInteger", "getLong");

    private final SortedSet<String> names = new TreeSet<>();

    private ApacheSettings() {}

    /** Returns the releases that the build fetches, such as {@code 3.10}. */
    static List<String> releases() throws IOException {
        return Pattern.compile("<module>zookeeper-(.+)</module>")
                .matcher(Files.readString(THIRD_PARTY.resolve("pom.xml")))
                .results()
                .map(module -> module.group(1))
                .toList();
    }

    /** Returns the names as in {@code zoo.cfg}. Some are only the start of a name that ZooKeeper completes at run time. */
    static SortedSet<String> of(String release) throws Exception {
        ApacheSettings found = new ApacheSettings();
        List<URL> classPath = new ArrayList<>();
        for (Path file : jars(release)) {
            classPath.add(file.toUri().toURL());
            if (file.getFileName().toString().startsWith("zookeeper-")) {
                found.readJar(file);
            }
        }
        // ZooKeeper 3.4 has no TLS.
        if (!release.equals("3.4")) {
            found.askForTlsNames(classPath);
        }
        return found.names;
    }

    static List<Path> jars(String release) throws IOException {
        try (Stream<Path> files = Files.list(THIRD_PARTY.resolve("zookeeper-" + release + "/target/lib"))) {
            return files.toList();
        }
    }

    private void add(String name) {
        names.add(name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name);
    }

    private void readJar(Path file) throws IOException, BadBytecode {
        try (JarFile jar = new JarFile(file.toFile())) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().endsWith(".class")) {
                    byte[] bytes = jar.getInputStream(entry).readAllBytes();
                    readClass(new ClassFile(new DataInputStream(new ByteArrayInputStream(bytes))));
                }
            }
        }
    }

    private void readClass(ClassFile type) throws BadBytecode {
        ConstPool pool = type.getConstPool();
        for (int i = 1; i < pool.getSize(); i++) {
            if (pool.getTag(i) == ConstPool.CONST_String) {
                // The compiler marks the variable parts of a concatenation with this character.
                String text = pool.getStringInfo(i).replace("\1", "");
                if (PREFIXED.matcher(text).matches()) {
                    add(text);
                }
            }
        }
        for (MethodInfo method : type.getMethods()) {
            if (method.getCodeAttribute() != null) {
                readCode(method, type.getName().endsWith(".QuorumPeerConfig"));
            }
        }
    }

    /** Finds the names without the prefix: system properties, and the texts with which the parser compares a key. */
    private void readCode(MethodInfo method, boolean isParser) throws BadBytecode {
        ConstPool pool = method.getConstPool();
        List<String> texts = new ArrayList<>();
        CodeIterator code = method.getCodeAttribute().iterator();
        while (code.hasNext()) {
            int at = code.next();
            int operation = code.byteAt(at);
            if (operation == Opcode.LDC || operation == Opcode.LDC_W) {
                int index = operation == Opcode.LDC ? code.byteAt(at + 1) : code.u16bitAt(at + 1);
                if (pool.getLdcValue(index) instanceof String text) {
                    texts.add(text);
                }
            } else if ((operation == Opcode.INVOKESTATIC || operation == Opcode.INVOKEVIRTUAL)
                    && pool.getTag(code.u16bitAt(at + 1)) == ConstPool.CONST_Methodref) {
                String called = pool.getMethodrefName(code.u16bitAt(at + 1));
                if (PROPERTY_READERS.contains(called)) {
                    texts.stream().filter(DOTTED.asMatchPredicate()).forEach(this::add);
                } else if (isParser && !texts.isEmpty() && called.matches("equals|startsWith")) {
                    add(texts.get(texts.size() - 1));
                }
            }
        }
    }

    /** These classes build their names from a prefix, so the jar has no constants for them. */
    private void askForTlsNames(List<URL> classPath) throws IOException, ReflectiveOperationException {
        try (URLClassLoader loader =
                new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            for (String side : List.of("Client", "Quorum")) {
                Class<?> type = loader.loadClass("org.apache.zookeeper.common." + side + "X509Util");
                Object instance = type.getConstructor().newInstance();
                for (Method method : type.getMethods()) {
                    if (method.getName().matches("get.*Property") && method.getParameterCount() == 0) {
                        add((String) method.invoke(instance));
                    }
                }
            }
        }
    }
}
