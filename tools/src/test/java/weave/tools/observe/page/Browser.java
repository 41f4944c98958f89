package weave.tools.observe.page;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;
import weave.testkit.Await;

/** Chromium without a window, with nothing left of any other run. */
final class Browser implements AutoCloseable {
    static final Duration SOON = Duration.ofSeconds(90);

    /** Says at each start that it does not know the newest protocol, which is not used. */
    private static final Logger CHATTER = Logger.getLogger("org.openqa.selenium.devtools");

    private final ChromeDriver driver;

    /**
     * @param folder empty, for what the browser keeps
     */
    Browser(Path folder) {
        CHATTER.setLevel(Level.SEVERE);
        ChromeOptions options = new ChromeOptions().setBinary("/usr/bin/chromium");
        options.addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--user-data-dir=" + folder);
        if (isRoot()) {
            options.addArguments("--no-sandbox");
        }
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        options.setCapability("goog:loggingPrefs", logs);
        driver =
                new ChromeDriver(
                        new ChromeDriverService.Builder()
                                .usingDriverExecutable(new File("/usr/bin/chromedriver"))
                                .usingAnyFreePort()
                                .build(),
                        options);
    }

    /** For whom Chromium has no sandbox. */
    private static boolean isRoot() {
        try {
            return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Loads a page anew, also if only the part behind {@code #} is another one. */
    void open(String address) {
        driver.get("about:blank");
        load(address);
    }

    void load(String address) {
        driver.get(address);
    }

    /** Changes the part behind {@code #}, and lets the page adapt. */
    void go(String place) {
        driver.executeAsyncScript(
                "const [place, done] = arguments;"
                        + "const after = (frames) =>"
                        + " frames ? requestAnimationFrame(() => after(frames - 1)) : done();"
                        + "location.hash = place; after(5)",
                place);
    }

    void size(int width, int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Light or dark, and at once: colours that change slowly are neither for a moment. */
    void scheme(String scheme) {
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(
                                Map.of("name", "prefers-color-scheme", "value", scheme),
                                Map.of("name", "prefers-reduced-motion", "value", "reduce"))));
    }

    /** The processor time of the page's main thread, in ms; other programs do not count. */
    double workMillis() {
        driver.executeCdpCommand("Performance.enable", Map.of("timeDomain", "threadTicks"));
        Object metrics =
                driver.executeCdpCommand("Performance.getMetrics", Map.of()).get("metrics");
        for (Object metric : (List<?>) metrics) {
            Map<?, ?> named = (Map<?, ?>) metric;
            if ("TaskDuration".equals(named.get("name"))) {
                return 1_000 * ((Number) named.get("value")).doubleValue();
            }
        }
        throw new AssertionError(metrics);
    }

    Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    /** What a script returns that may wait for something. */
    Object runAsync(String script) {
        return driver.executeAsyncScript(
                "const done = arguments[0]; (async () => {"
                        + script
                        + "})().then(done, e => done(e + ''))");
    }

    /** Waits until a script returns true. */
    void await(String what, String script) {
        await(what, SOON, script);
    }

    void await(String what, Duration atMost, String script) {
        Await.until(
                () -> what + "; there is: " + text("body"),
                atMost,
                () -> Boolean.TRUE.equals(run("return Boolean(" + script + ")")));
    }

    /** The same without asking all the time, which is work, too: the page looks at each frame. */
    void awaitFrame(String script) {
        driver.executeAsyncScript(
                "const done = arguments[0];"
                        + "const look = () => "
                        + script
                        + " ? done() : requestAnimationFrame(look); look()");
    }

    /** Waits until a text stands in an element that can be seen. */
    void awaitText(String selector, String text) {
        Await.until(
                () -> "\"" + text + "\" in: " + text(selector),
                SOON,
                () -> text(selector).contains(text));
    }

    /** What can be seen of the first such element; empty if there is none. */
    String text(String selector) {
        return String.valueOf(
                run("return document.querySelector(arguments[0])?.innerText ?? ''", selector));
    }

    long count(String selector) {
        return (Long) run("return document.querySelectorAll(arguments[0]).length", selector);
    }

    /** Follows a link as soon as it is shown. Unlike a click, this cannot miss one that moves. */
    void activate(String selector) {
        String script =
                """
                const link = document.querySelector(arguments[0]);
                const isShown = link?.checkVisibility();
                if (isShown) link.click();
                return isShown;
                """;
        Await.until(
                () -> selector + " in: " + text("body"),
                SOON,
                () -> Boolean.TRUE.equals(run(script, selector)));
    }

    void screenshot(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    }

    void click(String selector) {
        element(selector).click();
    }

    /** In place of what is there, as people do. */
    void type(String selector, String text) {
        element(selector).sendKeys(Keys.chord(Keys.CONTROL, "a"), text);
    }

    /** To whatever has the focus. */
    void press(Keys... keys) {
        for (Keys key : keys) {
            driver.switchTo().activeElement().sendKeys(key);
        }
    }

    void back() {
        driver.navigate().back();
    }

    String address() {
        return driver.getCurrentUrl();
    }

    private WebElement element(String selector) {
        return driver.findElement(By.cssSelector(selector));
    }

    /** Goes to another tab and comes back. */
    void whileHidden(Runnable what) {
        String tab = driver.getWindowHandle();
        driver.switchTo().newWindow(org.openqa.selenium.WindowType.TAB);
        try {
            what.run();
        } finally {
            driver.close();
            driver.switchTo().window(tab);
        }
    }

    /** What the console has said since the last call. */
    List<String> complaints() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .map(LogEntry::getMessage)
                .toList();
    }

    /** What axe-core finds hard to use; empty if nothing. */
    List<?> barriers() throws IOException {
        return barriers(Map.of());
    }

    /** What is hard to read there for its colours. */
    List<?> faintTexts() throws IOException {
        return barriers(Map.of("runOnly", List.of("color-contrast")));
    }

    private List<?> barriers(Map<String, Object> options) throws IOException {
        try (InputStream script = Browser.class.getResourceAsStream("/axe.min.js")) {
            run(new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
        return (List<?>)
                driver.executeAsyncScript(
                        """
                        const [options, done] = arguments;
                        const told = ({id, nodes}) => id + ": "
                            + nodes.slice(0, 3).map((one) => one.html + " " + one.failureSummary);
                        axe.run(document, {resultTypes: ["violations"], ...options}).then(
                            ({violations}) => done(violations.map(told)),
                            (error) => done([error + ""]));
                        """,
                        options);
    }

    @Override
    public void close() {
        driver.quit();
    }
}
