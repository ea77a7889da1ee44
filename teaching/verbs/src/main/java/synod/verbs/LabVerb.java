package synod.verbs;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.TeachingVerbs;
import synod.cli.UserErrorException;
import synod.client.internal.text.TypedText;
import synod.client.internal.text.UnreadableTextException;
import synod.lab.Lab;
import synod.lab.Lab.Format;
import synod.lab.Library;
import synod.lab.play.PlayableProtocol;
import synod.lab.play.Scenario;
import synod.lab.play.ScenarioException;
import synod.lab.trace.Trace;

/** Implements {@code synod lab}, which draws protocol runs. */
@Command(
        name = "lab",
        description = {
            TeachingVerbs.LAB,
            "The page shows messages, losses, crashes, the state of each process, and broken rules. Without a scenario,"
                    + " the command lists the included ones."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "docs/internals/scenarios.md describes the format of a scenario, so that you",
            "can write your own.",
            "",
            "Exit code 0 if all results are as the scenario expects, 1 if not, 2 if the",
            "scenario cannot be played.",
            "",
            "Examples:",
            "  synod lab                                        list the scenarios",
            "  synod lab 2pc-coordinator-crash-blocks           a page in this directory",
            "  synod lab quorum-3pc-same-partition --protocol 3pc-e3pc --out e3pc.html",
            "  synod lab paxos-basic --format text              the same as text",
            "  synod lab --random --seed 7 --protocol paxos-commit",
            "  synod lab 2pc-abort --source > mine.lab          a scenario to edit",
            "  synod lab mine.lab --out mine.svg",
            "  synod lab --site learn                           the site with the playground"
        })
final class LabVerb implements Callable<Integer> {
    /** Completion of the scenario. */
    static final class Names implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Library.names().iterator();
        }
    }

    /** Completion of {@code --protocol}. */
    static final class Protocols implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Lab.protocols().iterator();
        }
    }

    @Parameters(
            arity = "0..1",
            paramLabel = "SCENARIO",
            description = "The name of an included scenario, or a file.",
            completionCandidates = Names.class)
    private @Nullable String name;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Determines the delays of messages and timers that the scenario does not define"
                    + " (${DEFAULT-VALUE}: equal delays).",
            defaultValue = "0")
    private long seed = 0;

    @Option(
            names = "--protocol",
            paramLabel = "P",
            description = "Plays the scenario with another protocol: ${COMPLETION-CANDIDATES}.",
            completionCandidates = Protocols.class)
    private @Nullable String protocol;

    @Option(names = "--random", description = "Plays a random scenario. The seed determines it.")
    private boolean isRandom;

    @Option(
            names = "--format",
            paramLabel = "F",
            description = "html, svg, text or json. Default: the extension of --out, or html.")
    private @Nullable String format;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description =
                    "Output file; - is standard output. Default: html goes to a file with the name of the scenario,"
                            + " other formats to standard output.")
    private @Nullable String out;

    @Option(names = "--source", description = "Prints the scenario and does not run it.")
    private boolean isSource;

    @Option(
            names = "--site",
            paramLabel = "FOLDER",
            description = "Writes a static site with the playground, the pages about the protocols and all scenarios."
                    + " It needs no server and no network.")
    private @Nullable Path site;

    @Override
    public Integer call() {
        if (site != null) {
            writeSite(site);
            return CommandLine.ExitCode.OK;
        }
        if (name == null && !isRandom) {
            list(System.out);
            return CommandLine.ExitCode.OK;
        }
        PlayableProtocol chosen = protocolOf(protocol);
        String text = isRandom
                ? Lab.randomScenario(chosen == null ? PlayableProtocol.PAXOS_COMMIT : chosen, seed)
                : textOf(name);
        if (isSource) {
            System.out.print(text);
            return CommandLine.ExitCode.OK;
        }
        Trace trace;
        try {
            trace = Lab.play(Scenario.parse(text), isRandom ? null : chosen, seed);
        } catch (ScenarioException e) {
            throw new UserErrorException((isRandom ? "" : name + ", ") + e.getMessage());
        }
        write(trace, formatOf());
        return trace.isAsExpected() ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private void writeSite(Path folder) {
        if (name != null || isRandom || isSource || protocol != null || format != null || out != null || seed != 0) {
            throw new UserErrorException("--site writes all scenarios: use it without a scenario and other options");
        }
        try {
            List<String> files = new String(siteFile("files.txt"), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            // Another site in the folder would lose its first page.
            if (Files.exists(folder.resolve("index.html")) && !Files.exists(folder.resolve("run.js"))) {
                throw new UserErrorException(folder + " contains another index.html: choose an empty directory");
            }
            for (String file : files) {
                Path target = folder.resolve(file);
                Files.createDirectories(target.toAbsolutePath().getParent());
                Files.write(target, siteFile(file));
            }
            System.err.println("synod: wrote " + files.size() + " files; open " + folder.resolve("index.html"));
        } catch (IOException e) {
            throw new UserErrorException("cannot write the site to " + folder + ": " + e);
        }
    }

    private static byte[] siteFile(String file) throws IOException {
        try (InputStream stream = LabVerb.class.getResourceAsStream("/synod/site/" + file)) {
            if (stream == null) {
                throw new UserErrorException("this build has no site: build it with mvn package -Dsite.skip=false");
            }
            return stream.readAllBytes();
        }
    }

    private static void list(PrintStream to) {
        for (String each : Library.names()) {
            to.println("  " + each + " ".repeat(Math.max(1, 34 - each.length()))
                    + Library.scenario(each).title());
        }
        to.println();
        to.println("synod lab NAME draws one. synod lab --help lists the options.");
    }

    private static @Nullable PlayableProtocol protocolOf(@Nullable String word) {
        try {
            return word == null ? null : PlayableProtocol.of(word);
        } catch (IllegalArgumentException e) {
            throw new UserErrorException("--protocol: " + e.getMessage());
        }
    }

    private String textOf(@Nullable String wanted) {
        if (wanted == null) {
            throw new UserErrorException("SCENARIO is missing; synod lab lists the scenarios");
        }
        String known = Library.text(wanted);
        if (known != null) {
            return known;
        }
        try {
            return TypedText.read(Path.of(wanted));
        } catch (UnreadableTextException e) {
            throw new UserErrorException(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new UserErrorException("\"" + wanted
                    + "\" is neither an included scenario (synod lab lists them) nor a readable" + " file");
        }
    }

    private Format formatOf() {
        String word = format;
        if (word == null && out != null && out.indexOf('.') >= 0) {
            String ending = out.substring(out.lastIndexOf('.') + 1);
            word = ending.equals("txt") ? "text" : ending;
        }
        for (Format each : Format.values()) {
            if (each.word().equals(word == null ? "html" : word.toLowerCase(Locale.ROOT))) {
                return each;
            }
        }
        throw new UserErrorException("\"" + word + "\" is not a format: choose html, svg, text or json");
    }

    private void write(Trace trace, Format type) {
        String shown = Lab.show(trace, type);
        String file = out;
        if (file == null && type == Format.HTML) {
            String base = isRandom || name == null
                    ? "random-" + seed
                    : String.valueOf(Path.of(name).getFileName());
            file = (base.endsWith(".lab") ? base.substring(0, base.length() - 4) : base) + ".html";
        }
        if (file == null || file.equals("-")) {
            byte[] bytes = shown.getBytes(StandardCharsets.UTF_8);
            System.out.write(bytes, 0, bytes.length);
            System.out.flush();
            return;
        }
        try {
            Files.writeString(Path.of(file), shown);
        } catch (IOException e) {
            throw new UserErrorException("cannot write " + file + ": " + e.getMessage());
        }
        System.err.println("synod: wrote " + file
                + (trace.isAsExpected() ? "" : "; some results are not as the scenario expects"));
    }
}
