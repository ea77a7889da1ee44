package synod.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/** Loads its own copies of Synod's classes, which report each call and each round of a loop to a counter. */
public final class CountingLoader extends ClassLoader {
    private final Class<?> counter;
    private final Map<String, String> redirected;

    /**
     * @param counter has a public static method {@code step()}. It and its nested types are not copied, so both sides can use them
     * @param redirected for the name of a class, the name of a method that it calls. These calls go to the counter's static method of that
     *     name instead, with the receiver as the first argument if there is one
     */
    public CountingLoader(Class<?> counter, Map<String, String> redirected) {
        super(counter.getClassLoader());
        this.counter = counter;
        this.redirected = redirected;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("synod.") || name.equals(counter.getName()) || name.startsWith(counter.getName() + "$")) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? copy(name) : loaded;
        }
    }

    private Class<?> copy(String name) throws ClassNotFoundException {
        try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            ClassWriter out = new ClassWriter(0);
            new ClassReader(file).accept(new CountingClass(out, redirected.get(name)), 0);
            byte[] code = out.toByteArray();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private final class CountingClass extends ClassVisitor {
        private final @Nullable String redirectedCall;

        CountingClass(ClassVisitor next, @Nullable String redirectedCall) {
            super(Opcodes.ASM9, next);
            this.redirectedCall = redirectedCall;
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, @Nullable String signature, String @Nullable [] thrown) {
            return new CountingMethod(super.visitMethod(access, name, descriptor, signature, thrown), redirectedCall);
        }
    }

    private final class CountingMethod extends MethodVisitor {
        private final Set<Label> passed = new HashSet<>();
        private final @Nullable String redirectedCall;

        CountingMethod(MethodVisitor next, @Nullable String redirectedCall) {
            super(Opcodes.ASM9, next);
            this.redirectedCall = redirectedCall;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            callCounter("step", "()V");
        }

        @Override
        public void visitLabel(Label label) {
            passed.add(label);
            super.visitLabel(label);
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            if (passed.contains(target)) {
                callCounter("step", "()V");
            }
            super.visitJumpInsn(opcode, target);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (name.equals(redirectedCall)) {
                callCounter(
                        name,
                        opcode == Opcodes.INVOKESTATIC ? descriptor : "(L" + owner + ";" + descriptor.substring(1));
            } else {
                super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            }
        }

        private void callCounter(String method, String descriptor) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, counter.getName().replace('.', '/'), method, descriptor, false);
        }
    }
}
