package synod.it.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Assumptions;
import synod.testkit.Await;

/** A tab of Chromium with the web console. It finds elements by their text, and uses them with the mouse and the keyboard. */
final class ConsoleTab implements AutoCloseable {
    private static final Path AXE = Path.of("target", "node_modules", "axe-core", "axe.min.js");
    private static final String SCOPE = "(document.querySelector('dialog[open]') ?? document.body)";
    private static final int CONTROL = 2;
    private static final Map<String, Integer> KEY_CODES = Map.of(
            "Tab",
            9,
            "Enter",
            13,
            "Escape",
            27,
            "End",
            35,
            "Home",
            36,
            "ArrowLeft",
            37,
            "ArrowUp",
            38,
            "ArrowRight",
            39,
            "ArrowDown",
            40);

    private final Browser browser;

    private ConsoleTab(Browser browser) {
        this.browser = browser;
    }

    /** Starts a browser. Its downloads go to the folder {@code downloads} in {@code folder}. */
    static ConsoleTab start(Path folder) throws IOException, InterruptedException {
        ConsoleTab tab = new ConsoleTab(Browser.start(Files.createDirectories(folder.resolve("profile"))));
        tab.browser.call("Log.enable");
        tab.browser.call("Emulation.setFocusEmulationEnabled", "enabled", true);
        tab.browser.call(
                "Browser.setDownloadBehavior",
                "behavior",
                "allow",
                "downloadPath",
                folder.resolve("downloads").toString());
        tab.look(1440, 900, "light");
        return tab;
    }

    Browser browser() {
        return browser;
    }

    /** Sets the size of the screen and the theme of the system. */
    void look(int width, int height, String theme) {
        resize(width, height);
        browser.call(
                "Emulation.setEmulatedMedia",
                "features",
                List.of(
                        Map.of("name", "prefers-color-scheme", "value", theme),
                        Map.of("name", "prefers-reduced-motion", "value", "reduce")));
    }

    void useTimeZone(String zone) {
        browser.call("Emulation.setTimezoneOverride", "timezoneId", zone);
    }

    private void resize(int width, int height) {
        browser.call("Emulation.setScrollbarsHidden", "hidden", true);
        browser.call(
                "Emulation.setDeviceMetricsOverride",
                "width",
                width,
                "height",
                height,
                "deviceScaleFactor",
                1,
                "mobile",
                false);
    }

    /** Loads a new document, also if only the fragment differs from the present address. */
    void load(String address) {
        browser.open(URI.create("about:blank"));
        await("location.href === 'about:blank'");
        browser.open(URI.create(address));
        await("document.querySelector('h1')");
    }

    /** Goes to a page of the console, such as {@code data?path=/a}, and waits until it has loaded its data. */
    void go(String page) {
        value("new Promise(done => { location.hash = " + quoted("#/" + page)
                + "; requestAnimationFrame(() => setTimeout(done)); })");
        await("document.querySelector('main')?.dataset.page === " + quoted(page.split("\\?", -1)[0])
                + " && !document.querySelector('[data-loading]')");
    }

    JsonNode value(String expression) {
        return browser.value(expression);
    }

    /** Waits until an expression is true. */
    void await(String expression) {
        try {
            Await.await()
                    .pollInterval(Duration.ofMillis(50))
                    .pollInSameThread()
                    // An expression fails while the browser replaces the document.
                    .ignoreExceptionsInstanceOf(IllegalStateException.class)
                    .until(() -> value("Boolean(" + expression + ")").asBoolean());
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "waited in vain for " + expression + "\n" + text() + "\n" + browser.complaints(), e);
        }
    }

    /** Returns the visible text of the open dialog, or else of the page. */
    String text() {
        return value(SCOPE + ".innerText").asText();
    }

    /** Returns the texts of all elements with this selector. */
    List<String> texts(String selector) {
        return list("[...document.querySelectorAll(" + quoted(selector) + ")].map(each => each.textContent)");
    }

    List<String> list(String expression) {
        List<String> all = new ArrayList<>();
        value(expression).forEach(each -> all.add(each.asText()));
        return all;
    }

    void awaitText(String part) {
        await(SCOPE + ".innerText.includes(" + quoted(part) + ")");
    }

    /** Clicks the button, link, row or field with this text or label. */
    void click(String label) {
        String found =
                "[..." + SCOPE + ".querySelectorAll('button, a, label, summary, input, textarea, .row')].find(each =>"
                        + " each.checkVisibility() && [each.ariaLabel, each.dataset.path, each.innerText.trim()].includes("
                        + quoted(label) + "))";
        // The page can move between the aim and the click. Such a click is dropped and repeated.
        String aim = "(target => { window.hasHit = false; if (!target) return false;"
                + " document.querySelector('[data-aim]')?.removeAttribute('data-aim'); target.dataset.aim = '';"
                + " target.scrollIntoView({block: 'center'}); window.guard ??= event => { if (!event.isTrusted || hasHit) return;"
                + " hasHit = Boolean(event.target.closest('[data-aim]'));"
                + " if (!hasHit) { event.preventDefault(); event.stopPropagation(); } };"
                + " addEventListener('click', guard, true); return true; })(" + found + ")";
        for (int tries = 0; true; tries++) {
            assertThat(tries).as("clicks that missed %s", label).isLessThan(10);
            await(aim);
            browser.click("[data-aim]");
            // The click may have replaced the document.
            if (hasHit()) {
                return;
            }
        }
    }

    private boolean hasHit() {
        try {
            return value("window.hasHit !== false").asBoolean();
        } catch (IllegalStateException e) {
            if (!String.valueOf(e.getMessage()).startsWith("Runtime.evaluate")) {
                throw e;
            }
            return true;
        }
    }

    /** Waits until the main button of the dialog is enabled, and clicks it. */
    void confirm(String label) {
        await("document.querySelector('dialog[open] .buttons > :nth-child(2)')?.ariaDisabled === 'false'");
        click(label);
    }

    /** Replaces the text of a field. */
    void fill(String label, String text) {
        click(label);
        value("document.activeElement.select()");
        type(text);
    }

    void type(String text) {
        browser.call("Input.insertText", "text", text);
        settle();
    }

    /** Presses keys one after the other: letters, names such as {@code Enter}, or {@code Ctrl+s}. */
    void press(String... keys) {
        for (String each : keys) {
            String key = each.replace("Ctrl+", "");
            int modifiers = key.equals(each) ? 0 : CONTROL;
            String text = modifiers != 0 ? "" : key.equals("Enter") ? "\r" : key.length() == 1 ? key : "";
            int code = KEY_CODES.getOrDefault(
                    key,
                    Character.isLetter(key.charAt(0))
                            ? (int) key.toUpperCase(Locale.ROOT).charAt(0)
                            : 0);
            for (String type : List.of("keyDown", "keyUp")) {
                browser.call(
                        "Input.dispatchKeyEvent",
                        "type",
                        type,
                        "key",
                        key,
                        "text",
                        text,
                        "modifiers",
                        modifiers,
                        "windowsVirtualKeyCode",
                        code);
            }
            settle();
        }
    }

    /** Presses Tab until the focus is on the element with this text. */
    void tabTo(String label) {
        String isThere = "[document.activeElement.ariaLabel, document.activeElement.innerText.trim()].includes("
                + quoted(label) + ")";
        for (int presses = 0; !value(isThere).asBoolean(); presses++) {
            assertThat(presses).as("presses of Tab to reach %s", label).isLessThan(100);
            press("Tab");
        }
    }

    /** Waits for the next paint, after which the page has run its effects. */
    void settle() {
        value("new Promise(done => requestAnimationFrame(() => setTimeout(done)))");
    }

    /** Returns the findings of axe-core, with all of its standard rules. */
    List<String> accessibilityFindings() throws IOException {
        if (!value("'axe' in window").asBoolean()) {
            Assumptions.assumeTrue(
                    Files.exists(AXE),
                    "skipped: the package axe-core is not there; .ci/install tells how npm brings it");
            value(Files.readString(AXE) + ";0");
        }
        return list(
                "axe.run({preload: false, resultTypes: ['violations']}).then(result => result.violations.flatMap(rule =>"
                        + " rule.nodes.map(node => `${rule.id} at ${node.target}: ${node.failureSummary}`)))");
    }

    /** Returns the elements that reach beyond the right edge of the screen, if the page can scroll sideways. */
    List<String> overflows() {
        settle();
        return list(
                "document.documentElement.scrollWidth <= innerWidth ? [] : ['page', ...[...document.querySelectorAll('body *')]"
                        + ".filter(each => each.getBoundingClientRect().right > innerWidth).slice(0, 5).map(each => each.outerHTML.slice(0, 80))]");
    }

    /** Saves a picture of the whole page, or of the screen if a dialog is open. */
    void photograph(Path file) throws IOException {
        settle();
        JsonNode size = value(
                "[innerWidth, document.querySelector('dialog[open]') ? innerHeight : document.documentElement.scrollHeight]");
        Map<String, Integer> clip = Map.of(
                "x",
                0,
                "y",
                0,
                "width",
                size.get(0).asInt(),
                "height",
                Math.min(3_000, size.get(1).asInt()),
                "scale",
                1);
        value("scrollTo(0, 0)");
        String picture = browser.call("Page.captureScreenshot", "clip", clip, "captureBeyondViewport", true)
                .path("data")
                .asText();
        Files.write(file, Base64.getDecoder().decode(picture));
    }

    static String quoted(String text) {
        return new TextNode(text).toString();
    }

    @Override
    public void close() {
        browser.close();
    }
}
