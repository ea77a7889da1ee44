package synod.it.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.it.browser.PlaygroundPage.quoted;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.it.browser.PlaygroundPage.Device;
import synod.lab.Lab;
import synod.lab.Library;
import synod.lab.play.PlayableProtocol;
import synod.playground.Exercise;
import synod.playground.Exercises;
import synod.playground.PlaygroundEngine;
import synod.testkit.JavaCommand;

/** Writes the site with its command, plays it in a real browser, and compares each run with the JVM. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
final class PlaygroundIT {
    private static final Pattern LINK = Pattern.compile("(?:href|src)=\"([^\"#]+)");
    private static final String ALL_MOMENTS =
            "page.run.moments.map((unused, at) => page.run.engine('moment', String(at)))";

    /** Makes a step as Play does. Returns the milliseconds from the start of the frame to the first task after its painting. */
    private static final String FRAME_WITH_A_STEP = """
            new Promise(done => setTimeout(requestAnimationFrame, 100, () => {
              const [begin, channel] = [performance.now(), new MessageChannel()];
              page.step(100);
              channel.port1.onmessage = () => done(performance.now() - begin);
              channel.port2.postMessage(0);
            }))""";

    /** Without work, a step would pass two seconds of heartbeats and draw nothing. */
    private static final String WRITE_IF_IDLE = """
            page.run.moments.at(-1).messages.length === 0 && document.querySelector('.leads:not(.down)') !== null
              && Boolean(byId('requests').querySelector('[data-line]')?.click())""";

    /** All that a link or a file must bring back. */
    private static final String SHOWN = "[" + ALL_MOMENTS
            + ", page.run.seed, ...['task', 'clock', 'facts'].map(id => byId(id).innerText), byId('slider').min]";

    /** Returns the names of the controls, processes and tables that are covered or below the screen. */
    private static final String OUT_OF_SIGHT = """
            [...document.querySelectorAll('#play, #step, #slider, .node, #logs:not([hidden])')].filter(each => {
              const box = each.getBoundingClientRect();
              return !each.contains(document.elementFromPoint(box.x + box.width / 2, box.bottom - 3));
            }).map(each => each.id || each.dataset.name).join(' ')""";

    private Path site;
    private Browser browser;
    private PlaygroundPage page;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        site = folder.resolve("site");
        assertThat(lab(0, "--site", site.toString())).contains("index.html");
        browser = Browser.start(Files.createDirectories(folder.resolve("profile")));
        page = new PlaygroundPage(browser, site.toUri());
    }

    @AfterEach
    void noPageComplains() {
        assertThat(browser.complaints()).isEmpty();
    }

    @AfterAll
    void stop() {
        if (browser != null) {
            browser.close();
        }
    }

    private static String lab(int code, String... words) throws Exception {
        List<String> command = JavaCommand.of("-Xmx128m", "synod.cli.Main", "lab");
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(out).isEqualTo(code);
        return out;
    }

    /** Compares all moments of the run in the page with those that the JVM computes from a scenario. */
    private void assertSameAsOnTheJvm(String opening) {
        PlaygroundEngine engine = new PlaygroundEngine();
        JsonNode moments = page.value(ALL_MOMENTS);
        assertThat(engine.answer("open", opening)).as(opening).startsWith("{\"size\":" + moments.size() + ",");
        for (int at = 0; at < moments.size(); at++) {
            assertThat(moments.get(at).asText()).as(opening).isEqualTo(engine.answer("moment", String.valueOf(at)));
        }
    }

    private void solve(Exercise challenge, Device device) throws IOException {
        page.use(device, device == Device.KEYBOARD);
        page.open("play.html#" + challenge.name());
        for (String line : challenge.solution()) {
            assertThat(page.text("#result")).as("before %s", line).isEmpty();
            assertThat(page.crowding()).isEmpty();
            page.move(line);
        }
        assertThat(page.text("#result")).startsWith("Solved").contains(challenge.lesson());
        assertThat(page.is("document.activeElement.id === 'result'")).isTrue();
        if (device != Device.KEYBOARD) {
            page.photograph(challenge.name());
        }
        page.press("#show-share");
        assertSameAsOnTheJvm(
                challenge.opening(page.value("byId('source').value").asText()));
    }

    private static Exercise challenge(String name) {
        return Exercises.ofKind("challenge").stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aSolvedChallengeIsALink() throws IOException {
        solve(challenge("secret-choice"), Device.MOUSE);
        JsonNode moments = page.value(ALL_MOMENTS);
        page.open(page.value("byId('link').value").asText());
        assertThat(page.text("#result")).startsWith("Solved");
        assertThat(page.value(ALL_MOMENTS)).isEqualTo(moments);
        page.open("index.html");
        page.await("document.querySelector('.solved[href$=secret-choice]')");
    }

    static Stream<Arguments> challenges() {
        return Exercises.ofKind("challenge").stream()
                .flatMap(each -> Stream.of(Device.values()).map(device -> Arguments.of(each.name(), device)));
    }

    @ParameterizedTest
    @MethodSource("challenges")
    void eachChallengeCanBeSolvedWithEachDevice(String name, Device device) throws IOException {
        solve(challenge(name), device);
    }

    /** Prints the figures of docs/learn/playground.md: the work of the main thread for each step of an election and of writes. */
    @EnabledIfSystemProperty(named = "synod.measure", matches = "true")
    @RepeatedTest(5)
    void timeOfAFrame() {
        List.of("multipaxos", "zab").forEach(this::printTimeOfAFrame);
    }

    private void printTimeOfAFrame(String protocol) {
        page.use(Device.MOUSE, false);
        browser.call("Emulation.setEmulatedMedia", "features", List.of());
        page.open("play.html#" + protocol);
        double loadMillis = page.value("performance.now()").asDouble();
        page.move("crash "
                + page.value("document.querySelector('.leads').dataset.name").asText());
        double[] millis = new double[60];
        for (int i = 0; i < millis.length; i++) {
            page.value(WRITE_IF_IDLE);
            millis[i] = page.value(FRAME_WITH_A_STEP).asDouble();
        }
        Arrays.sort(millis);
        System.out.printf(
                Locale.ROOT,
                "%s: first leader after %.0f ms; frame with a step: median %.1f ms, p90 %.1f ms, highest %.1f ms%n",
                protocol,
                loadMillis,
                millis[millis.length / 2],
                millis[millis.length * 9 / 10],
                millis[millis.length - 1]);
    }

    @Test
    void aWrongWayIsReportedAndBackUndoesIt() {
        page.use(Device.KEYBOARD, false);
        page.open("play.html#secret-choice");
        page.press("#hint");
        assertThat(page.text("#hints"))
                .isEqualTo(challenge("secret-choice").hints().get(0));
        page.move("play");
        assertThat(page.text("#result")).startsWith("Not this way");
        page.key("ArrowLeft");
        assertThat(page.text("#result")).isEmpty();
        page.key("m");
        page.key("l");
        assertThat(page.text("#caption")).isEqualTo("Accepted from B to P is lost.");
        page.key("l");
        assertThat(page.text("#result")).startsWith("Solved");
    }

    @Test
    void aProcessSeesOnlyWhatItHasHeard() throws IOException {
        page.use(Device.MOUSE, true);
        page.open("play.html#overrule");
        assertThat(page.text("#stage")).contains("accepted X", "crashed", "Prepare 1.Q");
        page.press("[data-name=B]");
        page.press("#menu [data-view]");
        assertThat(page.text("#stage"))
                .contains("promised 1.P", "Prepare 1.P")
                .doesNotContain("accepted X", "crashed", "1.Q");
        assertThat(page.text("#details")).contains("B receives").doesNotContain("lost", "crashes", "A receives");
        page.photograph("view");
    }

    @Test
    void playMakesTheFirstRequestAndACrashedAcceptorShowsItsDisk() {
        page.use(Device.MOUSE, false);
        page.open("play.html#paxos");
        page.move("disk A lying");
        page.move("play");
        page.move("crash A");
        page.move("crash B");
        assertThat(page.text("[data-name=A]")).contains("on disk: no promise, no value");
        assertThat(page.text("[data-name=B]")).contains("on disk: promised 1.P, accepted X");
        assertThat(page.text("#facts")).contains("X is chosen.", "No majority is running");
    }

    @Test
    void theFirstTourShowsEachPartWhenItsTextIntroducesIt() {
        page.use(Device.MOUSE, false);
        page.open("play.html#one-server");
        page.value("byId('speed').value = 40");
        String visible = "[...document.querySelectorAll('button[id], input, select, #client, #logs')]"
                + ".filter(each => each.checkVisibility({visibilityProperty: true})).map(each => each.id).join(' ')";
        assertThat(page.value(visible).asText()).isEqualTo("tour-next");
        for (String parts : List.of("client", "client", "client logs")) {
            page.press("#tour-next");
            page.await("!page.isPlaying");
            assertThat(page.value(visible).asText()).isEqualTo("tour-back tour-next " + parts);
        }
        page.move("crash A");
        assertThat(page.value(visible).asText())
                .contains("show-help", "step", "slider")
                .doesNotContain("client");
    }

    @Test
    void theFirstTourGoesFromOneServerToThreeEqualLogs() throws IOException {
        page.use(Device.FINGER, false);
        page.open("play.html#one-server");
        assertThat(page.value("document.querySelectorAll('.node').length").asInt())
                .isEqualTo(1);
        finishTour();
        assertThat(page.text("#client")).contains("write x=3", "waiting");
        page.press("#tour-end");
        page.await("page.exercise.name === 'three-servers'");
        assertThat(page.value("document.querySelectorAll('.timer progress').length")
                        .asInt())
                .isZero();
        finishTour();
        assertThat(page.value("document.querySelectorAll('.timer progress').length")
                        .asInt())
                .isEqualTo(3);
        assertThat(page.text("#stage")).contains("leads", "write x=3", "done").doesNotContain("2.B");
        assertThat(page.value("[...byId('log-rows').rows].slice(1).map(row => row.textContent).join()")
                        .asText())
                .matches("A(.x=1x=2.x=3),B\\1,C\\1");
        page.photograph("first-tour");
        page.move("crash C");
        assertThat(page.is("page.exercise.name === 'multipaxos'")).isTrue();
    }

    @Test
    void theLessonsAndTheirPicturesFitAPhone() throws IOException {
        page.use(Device.FINGER, false);
        try (Stream<Path> files = Files.list(site.resolve("protocols"))) {
            for (Path lesson :
                    files.filter(file -> file.toString().endsWith(".html")).toList()) {
                page.open("protocols/" + lesson.getFileName());
                page.await("[...document.images].every(image => image.naturalWidth > 0)");
                assertThat(page.crowding()).as("%s", lesson).isEmpty();
                assertThat(
                                page.is(
                                        "[...document.querySelectorAll('picture img')].every(image => image.naturalWidth <= innerWidth)"))
                        .as("%s", lesson)
                        .isTrue();
            }
        }
    }

    /** Presses Next until the tour ends, and returns the number of its parts. */
    private int finishTour() {
        page.value("byId('speed').value = 40");
        int parts = 1;
        for (; page.text("#tour-end").isEmpty(); parts++) {
            page.press("#tour-next");
            page.await("!page.isPlaying");
            assertThat(page.crowding()).isEmpty();
        }
        return parts;
    }

    @Test
    void theTourLeadsToItsAnswer() throws IOException {
        page.use(Device.FINGER, false);
        page.open("play.html#tour");
        assertThat(finishTour()).isEqualTo(9);
        assertThat(page.text("#tour-text")).contains("never safety");
        page.photograph("tour");
        page.move("crash A");
        page.press("#resume");
        page.await("page.exercise.kind === 'tour'");
        assertThat(page.text("#tour-text")).contains("never safety");
    }

    @ParameterizedTest
    @ValueSource(strings = {"multipaxos", "zab"})
    void fiveServersHaveALeaderAtOnceAndElectAnotherWithoutCrowding(String protocol) throws IOException {
        for (Device device : List.of(Device.MOUSE, Device.FINGER)) {
            page.use(device, protocol.equals("zab"));
            page.open("play.html#" + protocol);
            assertThat(page.text("#facts")).containsPattern("[A-E] leads");
            page.move("crash " + page.text(".leads b"));
            for (int steps = 0; !page.is("document.querySelector('.leads') !== null"); steps++) {
                assertThat(steps).isLessThan(200);
                page.key("ArrowRight");
                assertThat(page.crowding()).isEmpty();
                if (steps == 5) {
                    page.photograph(protocol);
                }
            }
        }
    }

    @Test
    void allScenariosOfTheLabHaveTheSameMomentsAsOnTheJvm() {
        page.use(Device.MOUSE, false);
        page.open("play.html");
        for (String name : Library.names()) {
            page.value("page.openLink('scenario=" + name + "')");
            assertSameAsOnTheJvm("0\n" + Library.text(name));
        }
        for (String word : List.of("2pc-presumed-commit", "3pc-e3pc", "paxos-commit", "paxos", "multipaxos", "zab")) {
            String text = Lab.randomScenario(PlayableProtocol.of(word), 7);
            page.value("page.openLink('seed=7&run=' + Run.encode(" + quoted(text) + "))");
            assertSameAsOnTheJvm("7\n" + text);
        }
    }

    @Test
    void aLongRunIsAFileThatTheLabAndThePageCanOpen(@TempDir Path folder) throws Exception {
        page.use(Device.MOUSE, false);
        page.open("play.html#paxos");
        page.value("for (let i = 0; i < 250; i++) { page.run.move('crash A'); page.run.move('restart A'); }"
                + " page.show(page.run.last)");
        page.move("propose Q Y");
        page.move("play");
        page.press("#show-share");
        assertThat(page.text("#long-link")).contains("A file is safer");
        String saved = page.value("fetch(byId('save').href).then(answer => answer.text())")
                .asText();
        Path file = Files.writeString(folder.resolve("run.lab"), saved + "expect P learnt Y\n");
        assertThat(lab(0, file.toString(), "--format", "text")).contains("learns Y");

        openFile(file);
        assertSameAsOnTheJvm("0\n" + saved);
    }

    private void openFile(Path file) {
        page.open("play.html#3pc-skeen");
        String input = browser.call("Runtime.evaluate", "expression", "byId('file')")
                .at("/result/objectId")
                .asText();
        browser.call("DOM.setFileInputFiles", "objectId", input, "files", List.of(file.toString()));
        page.await("page.origin !== '3pc-skeen' || byId('open').open");
    }

    /** Opens the address, the shared link and the saved file. Each must show what the page shows. */
    private void assertReopensTheSame(Path folder) throws IOException {
        JsonNode shown = page.value(SHOWN);
        page.await("page.addressTimer === 0");
        String address = page.value("location.href").asText();
        page.value("page.share()");
        assertThat(page.value("byId('link').value").asText()).isEqualTo(address);
        Path file = Files.writeString(
                folder.resolve("run.lab"), page.value("byId('source').value").asText());
        page.open(address);
        assertThat(page.value(SHOWN)).as("the link").isEqualTo(shown);
        openFile(file);
        assertThat(page.value(SHOWN)).as("the file").isEqualTo(shown);
    }

    @ParameterizedTest
    @CsvSource({
        "multipaxos, A, 0",
        "block-2pc, A, 0",
        "three-servers&at=3, C, 0",
        "scenario=paxos-basic&step=3, A, 0",
        "seed=7&run=text+Mine./protocol+zab/nodes+A+B+C/run+10ms, A, 0",
        "paxos, A, 150"
    })
    void aRunReopensWithItsLaterMovesItsStepAndItsTask(String link, String process, int rounds, @TempDir Path folder)
            throws IOException {
        page.use(Device.MOUSE, false);
        page.open("play.html#" + link);
        page.value("for (let i = 0; i < " + rounds
                + "; i++) { page.run.move('crash B'); page.run.move('restart B'); page.index += 2; }");
        page.value("page.show(Math.min(page.index, page.run.last))");
        page.move("crash " + process);
        page.move("restart " + process);
        page.press("#back");
        page.press("#back");
        page.press("[data-name=" + process + "]");
        page.press("#menu [data-view]");
        assertReopensTheSame(folder);
    }

    @Test
    void aTourReopensAtItsPart(@TempDir Path folder) throws IOException {
        page.use(Device.MOUSE, false);
        page.open("play.html#three-servers");
        page.press("#tour-next");
        page.await("!page.isPlaying");
        assertThat(page.text("#kicker")).containsIgnoringCase("part 2");
        assertReopensTheSame(folder);
    }

    @Test
    void aLinkOfTheLastReleaseOpensAtItsEndAndACutLinkIsRefused() {
        page.use(Device.MOUSE, false);
        page.open(
                "play.html#multipaxos&run=title+Three+servers+and+one+log/protocol+multipaxos/nodes+A+B+C/run+1ms/crash+C");
        assertThat(page.text("[data-name=C]")).contains("crashed");
        assertThat(page.text("#about")).contains("play freely").doesNotContain("Five");
        page.move("crash B");
        page.press("#show-share");
        String link = page.value("byId('link').value").asText();
        page.open(link + ").");
        assertThat(page.text("[data-name=B]")).contains("crashed");
        page.open(link.substring(0, link.lastIndexOf('/')));
        assertThat(page.text("#open-error")).contains("the end of the run is missing");
    }

    @Test
    void theControlsAndTheStageFitALaptop() throws IOException {
        page.use(Device.MOUSE, false);
        page.resize(1366, 657);
        for (String kind : List.of("free", "challenge")) {
            for (Exercise exercise : Exercises.ofKind(kind)) {
                page.open("play.html#" + exercise.name());
                page.value("for (let i = 0; i < 6; i++) page.step(0); page.show(page.index - 1); scrollTo(0, 0)");
                assertThat(page.value(OUT_OF_SIGHT).asText())
                        .as(exercise.name())
                        .isEmpty();
                assertThat(page.crowding()).as(exercise.name()).isEmpty();
            }
        }
        page.open("play.html#multipaxos");
        page.move("propose A x=1");
        page.photograph("laptop");
    }

    @Test
    void aBadLinkGetsAPreciseErrorAndNoMarkup() {
        page.use(Device.MOUSE, false);
        page.open("play.html#run=protocol+paxos/nodes+A+B/crash+%3Cb%3EZ");
        assertThat(page.text("#open-error")).endsWith("line 3: expected one of A, B, found \"<b>Z\"");
    }

    @Test
    void allKindsOfPagesWorkBelowAPathAndUnderAStrictPolicy() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        Map<String, String> types =
                Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");
        server.createContext("/learn/", exchange -> {
            String name = exchange.getRequestURI().getPath().substring("/learn/".length());
            byte[] bytes = Files.readAllBytes(site.resolve(name));
            exchange.getResponseHeaders().add("Content-Security-Policy", "default-src 'self'");
            exchange.getResponseHeaders().add("Content-Type", types.get(name.substring(name.lastIndexOf('.') + 1)));
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        server.start();
        try {
            PlaygroundPage served = new PlaygroundPage(
                    browser,
                    URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/learn/"));
            for (Device device : List.of(Device.MOUSE, Device.FINGER)) {
                served.use(device, device == Device.FINGER);
                for (String name : List.of("index", "protocols/index", "protocols/paxos", "scenarios/paxos-basic")) {
                    served.open(name + ".html");
                    assertThat(served.crowding()).as(name).isEmpty();
                    served.photograph(name.replace('/', '-'));
                }
                served.press("#on");
                assertThat(served.text("#caption")).startsWith("Step 2 of");
                served.open(served.value("document.getElementById('playground').href")
                        .asText());
                assertThat(served.text("#clock")).startsWith("step 2 of");
                served.open("play.html#chubby");
                served.move("acquire P");
                assertThat(served.text("#caption")).contains("P sends \"Acquire\" to M");
            }
        } finally {
            server.stop(0);
        }
    }

    @Test
    void allLinksLeadToFilesOfTheSite() throws IOException {
        List<Path> targets = new ArrayList<>();
        try (Stream<Path> files = Files.walk(site)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".html")).toList()) {
                LINK.matcher(Files.readString(file))
                        .results()
                        .forEach(link -> targets.add(file.resolveSibling(link.group(1))));
            }
        }
        assertThat(targets)
                .hasSizeGreaterThan(300)
                .allSatisfy(target -> assertThat(target).isRegularFile());
    }

    @Test
    void theCommandRefusesToReplaceAnotherSite(@TempDir Path other) throws Exception {
        Files.writeString(other.resolve("index.html"), "mine");
        assertThat(lab(2, "--site", other.toString())).contains("choose an empty directory");
        assertThat(other.resolve("index.html")).hasContent("mine");
        assertThat(lab(2, "--site", other.toString(), "paxos-basic")).contains("without a scenario");
    }
}
