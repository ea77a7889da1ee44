package synod.it.consumers;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.LoaderClassPath;
import javassist.NotFoundException;
import javassist.bytecode.ClassFile;
import javassist.bytecode.ConstPool;

/** Finds the methods and fields that Synod's jars use and an application's dependencies lack, also in code that a run does not reach. */
final class Linkage {
    /** Netty's adapters, the start of a server process, and a stub that only users of a newer gRPC can ask for. */
    private static final Pattern NEVER_LOADED =
            Pattern.compile("synod/(shaded/.*|server/(Main|Logs|LogRoutes|BareLogback)\\b.*|.*BlockingV2Stub.*)");

    private final ClassPool classes = new ClassPool();

    /** The packages of others that the application has. It does not use the adapters for the rest. */
    private final Set<String> packages = new HashSet<>();

    private final Set<String> missing = new TreeSet<>();

    private Linkage() {}

    static Set<String> missingIn(List<Path> jars) throws IOException, NotFoundException {
        Linkage linkage = new Linkage();
        linkage.classes.appendClassPath(new LoaderClassPath(ClassLoader.getPlatformClassLoader()));
        for (Path jar : jars) {
            linkage.add(jar);
        }
        for (Path jar : jars) {
            linkage.check(jar);
        }
        return linkage.missing;
    }

    private void add(Path jar) throws IOException, NotFoundException {
        classes.appendClassPath(jar.toString());
        try (JarFile file = new JarFile(jar.toFile())) {
            file.stream()
                    .map(JarEntry::getName)
                    .filter(name -> name.endsWith(".class") && !name.startsWith("synod/"))
                    .forEach(name -> packages.add(packageOf(name)));
        }
    }

    private static String packageOf(String path) {
        return path.substring(0, path.lastIndexOf('/') + 1);
    }

    private void check(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            for (JarEntry entry : Collections.list(file.entries())) {
                String name = entry.getName();
                if (name.startsWith("synod/")
                        && name.endsWith(".class")
                        && !NEVER_LOADED.matcher(name).matches()) {
                    try (DataInputStream in =
                            new DataInputStream(new BufferedInputStream(file.getInputStream(entry)))) {
                        check(new ClassFile(in).getConstPool());
                    }
                }
            }
        }
    }

    private void check(ConstPool pool) {
        for (int index = 1; index < pool.getSize(); index++) {
            int tag = pool.getTag(index);
            if (tag == ConstPool.CONST_Fieldref
                    || tag == ConstPool.CONST_Methodref
                    || tag == ConstPool.CONST_InterfaceMethodref) {
                String owner = pool.getClassInfo(pool.getMemberClass(index));
                int member = pool.getMemberNameAndType(index);
                String name = pool.getUtf8Info(pool.getNameAndTypeName(member));
                String type = pool.getUtf8Info(pool.getNameAndTypeDescriptor(member));
                if (packages.contains(packageOf(owner.replace('.', '/'))) && !exists(owner, name, type)) {
                    missing.add(pool.getClassName() + " uses " + owner + "." + name + " " + type);
                }
            }
        }
    }

    private boolean exists(String owner, String name, String type) {
        try {
            CtClass found = classes.get(owner);
            if (name.equals("<init>")) {
                found.getConstructor(type);
            } else if (type.startsWith("(")) {
                found.getMethod(name, type);
            } else {
                found.getField(name, type);
            }
            return true;
        } catch (NotFoundException e) {
            return false;
        }
    }
}
