package synod.it.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import synod.testkit.Await;

/** Operates the pages of the site as a person does: with real events of a mouse, a finger or a keyboard. */
final class PlaygroundPage {
    /** Device with which the person acts. */
    enum Device {
        MOUSE,
        FINGER,
        KEYBOARD
    }

    private static final Map<String, Integer> KEY_CODES =
            Map.of("Tab", 9, "Enter", 13, "Escape", 27, "End", 35, "ArrowLeft", 37, "ArrowRight", 39);

    /** Returns the problems of the layout: chips that overlap something, and content that is wider than the screen. */
    private static final String CROWDING = """
            (() => {
              const all = [...document.querySelectorAll('[data-message], [data-node]')];
              const found = document.documentElement.scrollWidth > %d ? ['the page is too wide'] : [];
              all.forEach((one, at) => all.slice(at + 1).forEach(other => {
                const [a, b] = [one.getBoundingClientRect(), other.getBoundingClientRect()];
                if (a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom) {
                  found.push(one.ariaLabel + ' overlaps ' + other.ariaLabel);
                }
              }));
              all.filter(each => each.scrollWidth > each.clientWidth + 1).forEach(each => found.push(each.ariaLabel + ' is cut'));
              return found.join('; ');
            })()""";

    private final Browser browser;
    private final URI site;
    private Device device = Device.MOUSE;
    private int width;

    PlaygroundPage(Browser browser, URI site) {
        this.browser = browser;
        this.site = site;
        browser.call("Log.enable");
        browser.call("Emulation.setFocusEmulationEnabled", "enabled", true);
    }

    /** Chooses the device and the colours. A finger has a screen of 360 pixels, the others have 1440. */
    void use(Device chosen, boolean isDark) {
        device = chosen;
        boolean isPhone = chosen == Device.FINGER;
        resize(isPhone ? 360 : 1440, isPhone ? 740 : 900);
        browser.call("Emulation.setTouchEmulationEnabled", "enabled", isPhone);
        // Without motion a chip is at its place at once.
        browser.call(
                "Emulation.setEmulatedMedia",
                "features",
                List.of(
                        Map.of("name", "prefers-reduced-motion", "value", "reduce"),
                        Map.of("name", "prefers-color-scheme", "value", isDark ? "dark" : "light")));
    }

    void resize(int newWidth, int height) {
        width = newWidth;
        browser.call(
                "Emulation.setDeviceMetricsOverride",
                "width",
                width,
                "height",
                height,
                "deviceScaleFactor",
                1,
                "mobile",
                device == Device.FINGER);
    }

    /** Loads a page anew, and waits for its run if it is the playground. */
    void open(String link) {
        browser.open(URI.create("about:blank"));
        awaitDocument("location.href === 'about:blank'");
        browser.open(link.contains("://") ? URI.create(link) : URI.create(site + link));
        awaitDocument("location.href !== 'about:blank' && document.readyState === 'complete'");
        await("typeof page === 'undefined' || page.run !== null");
    }

    private void awaitDocument(String condition) {
        Await.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> is(condition));
    }

    void await(String condition) {
        browser.value("new Promise(done => { const look = () => (" + condition
                + ") ? done(true) : setTimeout(look, 10); look(); })");
    }

    boolean is(String condition) {
        return browser.value(condition).asBoolean();
    }

    JsonNode value(String expression) {
        return browser.value(expression);
    }

    static String quoted(String text) {
        return new TextNode(text).toString();
    }

    private static String find(String selector) {
        return "document.querySelector(" + quoted(selector) + ")";
    }

    /** Returns the visible text of an element. */
    String text(String selector) {
        return browser.value(find(selector) + ".checkVisibility() ? " + find(selector) + ".innerText : ''")
                .asText();
    }

    void key(String key) {
        int code = KEY_CODES.getOrDefault(key, (int) Character.toUpperCase(key.charAt(0)));
        String text = key.equals("Enter") ? "\r" : key.length() == 1 ? key : "";
        browser.call(
                "Input.dispatchKeyEvent", "type", "keyDown", "key", key, "windowsVirtualKeyCode", code, "text", text);
        browser.call("Input.dispatchKeyEvent", "type", "keyUp", "key", key, "windowsVirtualKeyCode", code);
    }

    /** Presses a key until an element has the focus. */
    private void reach(String selector, String key) {
        for (int presses = 0; !is("document.activeElement === " + find(selector)); presses++) {
            assertThat(presses).as("presses of %s to reach %s", key, selector).isLessThan(80);
            key(key);
        }
    }

    void press(String selector) {
        if (device == Device.KEYBOARD) {
            reach(
                    selector,
                    selector.startsWith("[data-message") ? "m" : selector.startsWith("[data-node") ? "n" : "Tab");
            key("Enter");
            return;
        }
        JsonNode at = browser.value("(() => { const it = " + find(selector) + "; it.scrollIntoView({block: 'center'});"
                + " const box = it.getBoundingClientRect(), x = box.x + box.width / 2, y = box.y + box.height / 2;"
                + " window.isClicked = false; addEventListener('click', () => isClicked = true, {once: true});"
                + " return {x, y, isFree: it.contains(document.elementFromPoint(x, y))}; })()");
        assertThat(at.get("isFree").asBoolean())
                .as("%s is not covered", selector)
                .isTrue();
        if (device == Device.FINGER) {
            Map<String, JsonNode> point = Map.of("x", at.get("x"), "y", at.get("y"));
            browser.call("Input.dispatchTouchEvent", "type", "touchStart", "touchPoints", List.of(point));
            browser.call("Input.dispatchTouchEvent", "type", "touchEnd", "touchPoints", List.of());
        } else {
            for (String type : List.of("mousePressed", "mouseReleased")) {
                browser.call(
                        "Input.dispatchMouseEvent",
                        "type",
                        type,
                        "x",
                        at.get("x"),
                        "y",
                        at.get("y"),
                        "button",
                        "left",
                        "clickCount",
                        1);
            }
        }
        await("isClicked");
    }

    /** Makes a move of a solution: presses its button, after opening the menu that has it. */
    void move(String line) {
        if (line.equals("play")) {
            browser.value("document.getElementById('speed').value = 40");
            press("#play");
            await("!page.isPlaying");
            return;
        }
        String button = "[data-line=" + quoted(line) + "]";
        if (!is(find(button) + "?.checkVisibility()")) {
            String owner = browser.value("(() => { const moment = page.run.moments[page.index];"
                            + " const has = each => each.moves.some(move => move.line === " + quoted(line) + ");"
                            + " const message = moment.messages.find(has); return message ? `[data-message='${message.number}']`"
                            + " : `[data-node='${moment.nodes.findIndex(has)}']`; })()")
                    .asText();
            press(owner);
            button = "#menu " + button;
        }
        press(button);
    }

    String crowding() {
        return browser.value(CROWDING.formatted(width)).asText();
    }

    /** Saves a picture of the screen in {@code target/screenshots}. */
    void photograph(String name) throws IOException {
        Path folder = Files.createDirectories(Path.of("target", "screenshots"));
        String data = browser.call("Page.captureScreenshot").get("data").asText();
        Files.write(
                folder.resolve("site-" + name + "-" + width + ".png"),
                Base64.getDecoder().decode(data));
    }
}
