package synod.playground.teavm;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.teavm.backend.javascript.JSModuleType;
import org.teavm.tooling.ConsoleTeaVMToolLog;
import org.teavm.tooling.TeaVMProblemRenderer;
import org.teavm.tooling.TeaVMTargetType;
import org.teavm.tooling.TeaVMTool;
import org.teavm.tooling.TeaVMToolException;
import org.teavm.vm.TeaVMOptimizationLevel;

/** Compiles {@link ScriptEntry}, and all code that it reaches, to a script. */
public final class ScriptCompiler {
    private ScriptCompiler() {}

    /**
     * Returns the script. Compiles it only if a class or a library has changed since the last call with this folder.
     *
     * @param folder keeps the script between builds
     */
    public static Path script(Path folder) throws IOException, TeaVMToolException {
        List<Path> classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(Files::exists)
                .toList();
        Path script = folder.resolve("engine.js");
        Path stamp = folder.resolve("inputs.txt");
        String inputs = describe(classPath);
        if (!Files.exists(stamp) || !Files.readString(stamp).equals(inputs)) {
            Files.deleteIfExists(stamp);
            compile(classPath, script);
            Files.writeString(stamp, inputs);
        }
        return script;
    }

    private static void compile(List<Path> classPath, Path script) throws TeaVMToolException {
        ConsoleTeaVMToolLog log = new ConsoleTeaVMToolLog(false);
        TeaVMTool tool = new TeaVMTool();
        tool.setTargetType(TeaVMTargetType.JAVASCRIPT);
        // A browser does not load modules from a file.
        tool.setJsModuleType(JSModuleType.UMD);
        tool.setMainClass(ScriptEntry.class.getName());
        tool.setEntryPointName("synodStart");
        tool.setTargetDirectory(script.toAbsolutePath().toFile().getParentFile());
        tool.setTargetFileName(String.valueOf(script.getFileName()));
        tool.setOptimizationLevel(TeaVMOptimizationLevel.ADVANCED);
        tool.setObfuscated(true);
        tool.setClassLoader(ScriptCompiler.class.getClassLoader());
        tool.setClassPath(classPath.stream().map(Path::toFile).toList());
        tool.getTransformers().add(CallRedirection.class.getName());
        tool.generate();
        if (!tool.getProblemProvider().getSevereProblems().isEmpty()) {
            TeaVMProblemRenderer.describeProblems(
                    tool.getDependencyInfo().getCallGraph(), tool.getProblemProvider(), log);
            throw new TeaVMToolException(
                    "the playground reaches code that TeaVM lacks: see \"Code that the playground reaches\" in docs/internals/extending.md");
        }
    }

    /** Returns the name of each entry, with a checksum of its classes of Synod. The name of a library has its version. */
    private static String describe(List<Path> classPath) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path entry : classPath) {
            text.append(entry.getFileName()).append(' ');
            if (Files.isDirectory(entry)) {
                text.append(checksum(entry));
            } else {
                try (FileSystem jar = FileSystems.newFileSystem(entry)) {
                    text.append(Files.exists(jar.getPath("/synod")) ? checksum(jar.getPath("/")) : 0);
                }
            }
            text.append('\n');
        }
        return text.toString();
    }

    private static long checksum(Path root) throws IOException {
        CRC32C checksum = new CRC32C();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".class"))
                    .sorted()
                    .toList()) {
                checksum.update(root.relativize(file).toString().getBytes(StandardCharsets.UTF_8));
                checksum.update(Files.readAllBytes(file));
            }
        }
        return checksum.getValue();
    }
}
