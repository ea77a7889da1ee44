package synod.playground.site;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.teavm.tooling.TeaVMToolException;
import synod.lab.Lab;
import synod.lab.Library;
import synod.lab.draw.LabPage;
import synod.playground.Exercises;
import synod.playground.teavm.ScriptCompiler;

/** Writes the whole site. The file {@code files.txt} lists the others, because a class path cannot list a folder. */
public final class SiteBuild {
    private static final List<String> PAGE_FILES = List.of(
            "play.html",
            "site.css",
            "play.css",
            "run.js",
            "stage.js",
            "logs.js",
            "beginner.js",
            "panels.js",
            "play.js",
            "progress.js",
            "search.js",
            "icon.svg");

    private SiteBuild() {}

    /** Takes three folders: the project, a folder that keeps the compiled script, and the site. */
    public static void main(String[] args) throws IOException, TeaVMToolException {
        if (args.length != 3) {
            throw new IllegalArgumentException("expected the directories PROJECT CACHE SITE");
        }
        Map<String, String> files = pages(Path.of(args[0]));
        files.put("engine.js", Files.readString(ScriptCompiler.script(Files.createDirectories(Path.of(args[1])))));
        Path site = Files.createDirectories(Path.of(args[2]));
        try (Stream<Path> old = Files.walk(site)) {
            for (Path file : old.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        for (var file : files.entrySet()) {
            Path path = site.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        // A running server takes this file as the sign that the site is complete.
        Files.writeString(site.resolve("files.txt"), String.join("\n", files.keySet()) + "\n");
    }

    /** Returns all files except the compiled script, by their paths. */
    private static Map<String, String> pages(Path project) throws IOException {
        TreeMap<String, String> files = new TreeMap<>();
        PAGE_FILES.forEach(name -> files.put(name, Exercises.resource("page/" + name)));
        files.put("library.js", Exercises.script());
        files.put("index.html", SitePages.index());
        files.put("scenarios/lab.css", LabPage.styleSheet());
        files.put("scenarios/lab.js", LabPage.script());
        for (String name : Library.names()) {
            files.put(
                    "scenarios/" + name + ".html",
                    LabPage.linked(Lab.play(Library.scenario(name), null, 0), SitePages.scenarioLinks(name)));
        }
        files.putAll(ManualSite.files(project));
        return files;
    }
}
