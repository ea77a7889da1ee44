package synod.it.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.cli.Main;
import synod.cli.Verbs;
import synod.it.browser.PlaygroundPage.Device;
import synod.testkit.Await;

/** Writes the site, and reads and searches its manual in a real browser, from files and without a server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
final class ManualIT {
    private static final Path DOCS = Path.of("../../docs");
    private static final Pattern LINK_TO_SECTION = Pattern.compile("href=\"([^\"#:]*)#([^\"]+)\"");
    private static final String CELLS_FIT =
            "[...document.querySelectorAll('td')].every(cell => cell.getBoundingClientRect().right <= 360)";

    private Path site;
    private Browser browser;
    private PlaygroundPage page;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        site = folder.resolve("site");
        assertThat(Main.line(Verbs.ALL).execute("lab", "--site", site.toString()))
                .isZero();
        browser = Browser.start(Files.createDirectories(folder.resolve("profile")));
        page = new PlaygroundPage(browser, site.toUri());
    }

    @BeforeEach
    void useADesktop() {
        page.use(Device.MOUSE, false);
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

    private static List<Path> files(Path folder, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    private List<Path> articles() throws IOException {
        List<Path> articles = new ArrayList<>();
        for (Path file : files(site, ".html")) {
            if (Files.readString(file).contains("<article>")) {
                articles.add(file);
            }
        }
        return articles;
    }

    /** Replaces the words in the search field, and returns the links of the results, relative to the site. */
    private List<String> search(String words) {
        page.value("document.getElementById('search').select()");
        browser.call("Input.insertText", "text", words);
        page.await("/section|failed/.test(document.querySelector('#found [role=status]').textContent)");
        List<String> links = new ArrayList<>();
        page.value("[...document.querySelectorAll('#found a')].map(link => decodeURI(link.href))")
                .forEach(link -> links.add(link.asText().replaceFirst(".*/site/", "")));
        return links;
    }

    private void awaitPage(String condition) {
        Await.await()
                // An expression fails while the browser replaces the document.
                .ignoreExceptionsInstanceOf(IllegalStateException.class)
                .until(() -> page.is("document.readyState === 'complete' && " + condition));
    }

    private void awaitSection(String anchor) {
        awaitPage("document.querySelector(':target')?.id === " + PlaygroundPage.quoted(anchor));
        assertThat(page.text(":target")).isNotEmpty();
        assertThat(page.value("document.querySelector(':target').getBoundingClientRect().top")
                        .asDouble())
                .isBetween(-1.0, 850.0);
    }

    @ParameterizedTest
    @CsvSource({
        "NoLeader, operate/alerts.html#noleader",
        "synod.durability, reference/durability.html",
        "synod_peer_behind_seconds, reference/metrics.html",
        "how do I grow a volume, install/kubernetes.html#grow-the-volumes",
        "Byzant, protocols/foundations.html#the-byzantine-generals-problem",
        "authenticat, move/compatibility.html#authentication",
        "KeeperErrorCode = ConnectionLoss for /app, reference/errors.html#entry:ConnectionLossException",
        "org.apache.zookeeper.KeeperException$NoNodeException: KeeperErrorCode = NoNode for /shop/17, reference/errors.html#entry:NoNodeException",
        "KeeperErrorCode = ConnectionLoss for /app, operate/troubleshooting.html#connectionloss",
        "'2027-01-10 03:11:02,123 [myid:] - WARN  [main-SendThread(db1:2181):o.a.z.ClientCnxn@1257] - Client session timed out, have not heard from server in 26679ms for session id 0x100007a', reference/errors.html#client-log-messages",
        "java.net.BindException: Address already in use, operate/troubleshooting.html#exit-codes",
        "java.lang.OutOfMemoryError: Java heap space, operate/troubleshooting.html#exit-codes",
        "分布式事务, learn/zh-cn.html",
        "活锁, learn/zh-cn.html"
    })
    void searchFindsNamesQuestionsUnfinishedWordsAndChinese(String words, String expected) {
        page.open("internals/decisions/index.html");
        assertThat(search(words).stream().limit(3)).anyMatch(link -> link.startsWith(expected));
    }

    @ParameterizedTest
    @CsvSource({
        "tickTime, configuration",
        "maxClientCnxns, configuration",
        "synod.durability, configuration",
        "synod_mirror_lag_seconds, metrics"
    })
    void theEntryOfANameComesFirst(String name, String reference) {
        page.open("manual.html");
        assertThat(search(name)).first().isEqualTo("reference/" + reference + ".html#entry:" + name);
        page.key("Enter");
        awaitSection("entry:" + name);
    }

    @Test
    void aPhoneShowsEachColumnOfAReferenceTableAndALinkToTheChinesePage() throws IOException {
        page.use(Device.FINGER, false);
        for (String name : List.of("metrics", "commands", "errors", "configuration")) {
            page.open("reference/" + name + ".html");
            assertThat(page.is(CELLS_FIT)).as(name).isTrue();
        }
        page.value("document.getElementById('entry:tickTime').scrollIntoView()");
        page.photograph("table");
        page.open("index.html");
        page.photograph("front");
        browser.click("a[lang=zh-CN]");
        awaitPage("document.documentElement.lang === 'zh-CN'");
    }

    @Test
    void aResultLeadsToItsSectionOnAnotherPageAndOnTheSameOne() throws IOException {
        page.open("about.html");
        page.photograph("about");
        page.key("/");
        assertThat(page.is("document.activeElement.id === 'search'")).isTrue();
        search("distinguished proposer");
        assertThat(page.text("article")).isEmpty();
        page.photograph("search");
        page.key("Enter");
        awaitSection("why-paxos-needs-a-distinguished-proposer");

        search("acceptors must not forget");
        page.press("#found a");
        awaitSection("acceptors-must-not-forget");
    }

    @Test
    void anyTextIsAValidQueryAndEscapeEndsTheSearch() {
        page.open("manual.html");
        for (String words :
                List.of("zzzqqq", "***", "page:zzzqqq^ ~", "<img src=zzzqqq>", "zzzqqq __proto__ constructor")) {
            search(words);
            assertThat(page.text("#found")).as(words).startsWith("No section");
        }
        assertThat(search("zzzqqq")).isEmpty();
        assertThat(search("the")).hasSize(30);
        assertThat(page.text("#found")).startsWith("The best 30 of ");
        page.key("Escape");
        assertThat(page.text("article")).startsWith("The Synod manual");
    }

    @Test
    void navigationShowsThePresentPageAndLeadsToOthers() throws IOException {
        page.open("begin/guarantees.html");
        assertThat(page.text(".contents [aria-current]")).isEqualTo("Guarantees");
        page.photograph("guarantees");
        browser.click(".contents a[href$=\"quick-start.html\"]");
        awaitPage("document.title === 'Quick start'");
        page.press(".contents a[href='#kill-the-leader']");
        awaitSection("kill-the-leader");
    }

    @Test
    void everyPageIsInTheSiteAndItsLinksLeadToSections() throws IOException {
        List<Path> articles = articles();
        assertThat(articles).hasSizeGreaterThan(files(DOCS, ".md").size());
        int links = 0;
        for (Path article : articles) {
            for (MatchResult link :
                    LINK_TO_SECTION.matcher(Files.readString(article)).results().toList()) {
                // The playground takes the part after the # as the name of a run.
                if (!link.group(1).endsWith("play.html")) {
                    Path target = link.group(1).isEmpty() ? article : article.resolveSibling(link.group(1));
                    assertThat(Files.readString(target).contains(" id=\"" + link.group(2) + "\""))
                            .as("%s in %s", link.group(), article)
                            .isTrue();
                    links++;
                }
            }
        }
        assertThat(links).isGreaterThan(500);
    }

    @Test
    void allPagesShowTheirPicturesAndFitAPhone() throws IOException {
        page.use(Device.FINGER, true);
        for (Path article : articles()) {
            page.open(article.toUri().toString());
            assertThat(page.is("[...document.images].every(image => image.naturalWidth > 0)"))
                    .as("pictures of %s", article)
                    .isTrue();
            assertThat(page.crowding()).as("%s", article).isEmpty();
            assertThat(page.is(CELLS_FIT)).as("tables of %s", article).isTrue();
        }
        page.open("learn/zh-cn.html");
        page.photograph("chinese");
    }
}
