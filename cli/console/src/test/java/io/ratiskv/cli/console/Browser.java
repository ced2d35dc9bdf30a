package io.ratiskv.cli.console;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.cli.text.JsonReader;
import io.ratiskv.cli.text.JsonValue;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One tab of a headless Chromium, driven by the Chrome DevTools protocol. It remembers every error that the page or the
 * browser reported.
 *
 * <p>Thread: that of the test; answers arrive on the HTTP client's.
 */
final class Browser implements AutoCloseable {
    private static final Pattern LISTENS = Pattern.compile("DevTools listening on (ws://\\S+)");

    private final Process process;
    private final WebSocket socket;
    private final AtomicInteger ids = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonValue>> answers = new ConcurrentHashMap<>();
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final AtomicInteger unloadQuestions = new AtomicInteger();
    private String session = "";

    /** Where Chromium is on this machine, if it is on the PATH. */
    static Optional<Path> program() {
        return Stream.of("chromium", "chromium-browser", "google-chrome")
                .flatMap(name -> Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .map(path -> Path.of(path, name)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** @param profile an empty directory */
    Browser(Path program, Path profile) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile));
        if ("root".equals(System.getProperty("user.name"))) {
            // Its sandbox does not work for root.
            command.add("--no-sandbox");
        }
        command.add("about:blank");
        process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(address(process.errorReader(UTF_8)), new Listener())
                .join();
        String target = text(send("Target.createTarget", "{\"url\":\"about:blank\"}"), "targetId");
        session =
                text(send("Target.attachToTarget", "{\"flatten\":true,\"targetId\":\"" + target + "\"}"), "sessionId");
        send("Runtime.enable", "{}");
        send("Log.enable", "{}");
        send("Page.enable", "{}");
        // The members of a test have certificates of its own authority.
        send("Security.setIgnoreCertificateErrors", "{\"ignore\":true}");
    }

    private static URI address(BufferedReader log) throws IOException {
        StringBuilder seen = new StringBuilder();
        for (String line = log.readLine(); line != null; line = log.readLine()) {
            Matcher listens = LISTENS.matcher(line);
            if (listens.find()) {
                // The rest of the log is discarded, because a full pipe would block the browser.
                Thread drain = new Thread(() -> log.lines().forEach(ignored -> {}), "browser-log");
                drain.setDaemon(true);
                drain.start();
                return URI.create(listens.group(1));
            }
            seen.append(line).append('\n');
        }
        throw new IOException("Chromium has ended: " + seen);
    }

    /**
     * Navigates as if the URL were typed into the address bar. An open page is reloaded unless only the fragment
     * differs.
     */
    void open(String url) {
        problems.clear();
        send("Page.navigate", "{\"url\":" + JsonValue.quoted(url) + "}");
    }

    /** As on a phone; 0 = as wide as it was. */
    void width(int pixels) {
        if (pixels == 0) {
            send("Emulation.clearDeviceMetricsOverride", "{}");
        } else {
            send(
                    "Emulation.setDeviceMetricsOverride",
                    "{\"width\":" + pixels + ",\"height\":800,\"deviceScaleFactor\":1,\"mobile\":true}");
        }
    }

    /** What the expression gives, as text; a promise is waited for. */
    String evaluate(String expression) {
        JsonValue answer = send(
                "Runtime.evaluate",
                "{\"awaitPromise\":true,\"returnByValue\":true,\"expression\":"
                        + JsonValue.quoted("(async () => String(await (" + expression + ")))()") + "}");
        if (field(answer, "exceptionDetails").isPresent()) {
            throw new AssertionError(expression + ": " + answer.compact());
        }
        return text(field(answer, "result").orElseThrow(), "value");
    }

    /** Waits until the expression is true, and says what the page shows if that does not happen. */
    void await(String expression) {
        String isTrue = evaluate("new Promise(done => {"
                + "const end = Date.now() + " + TIMEOUT.toMillis() / 2 + ";"
                + "const look = () => { let is = false; try { is = (" + expression + "); } catch { is = false; }"
                + "if (is || Date.now() > end) { done(is === true); } else { setTimeout(look, 20); } }; look(); })");
        if (!isTrue.equals("true")) {
            throw new AssertionError(
                    "never true: " + expression + "\n" + evaluate("document.body.innerText") + "\n" + problems);
        }
    }

    /** Opens a page of the console, and waits until it shows this text. */
    void show(String page, String text) {
        evaluate("location.hash = " + JsonValue.quoted(page));
        awaitText("main", text);
    }

    void awaitText(String selector, String text) {
        await("[...document.querySelectorAll(" + JsonValue.quoted(selector) + ")].some(each => each.innerText.includes("
                + JsonValue.quoted(text) + "))");
    }

    /** Returns the text of each matching element. */
    List<String> texts(String selector) {
        return evaluate("[...document.querySelectorAll(" + JsonValue.quoted(selector)
                        + ")].map(each => each.innerText.replaceAll('\\n', ' ')).join('\\n')")
                .lines()
                .toList();
    }

    /** Waits until a button or link is shown, and clicks it. A dialog's buttons exist before it has opened. */
    void click(String button) {
        await("(() => { const found = [...document.querySelectorAll('button, a')].find(each => each.innerText === "
                + JsonValue.quoted(button)
                + " && !each.disabled && each.ariaDisabled !== 'true' && each.getClientRects().length > 0);"
                + " found?.focus(); found?.click(); return !!found; })()");
    }

    void typeInto(String id, String text) {
        await("(document.getElementById('" + id + "').focus(), document.activeElement.id === '" + id + "')");
        type(text);
    }

    /** Returns how often the browser has asked whether to leave a page. The answer is always yes. */
    int unloadQuestions() {
        return unloadQuestions.get();
    }

    /** Presses and releases a key as on a keyboard. */
    void press(String key, int code) {
        String text = key.equals("Enter") ? ",\"text\":\"\\r\"" : "";
        String about = "\"key\":\"" + key + "\",\"code\":\"" + key + "\",\"windowsVirtualKeyCode\":" + code;
        send("Input.dispatchKeyEvent", "{\"type\":\"keyDown\"," + about + text + "}");
        send("Input.dispatchKeyEvent", "{\"type\":\"keyUp\"," + about + "}");
    }

    /** Types into whatever has the focus. */
    void type(String text) {
        send("Input.insertText", "{\"text\":" + JsonValue.quoted(text) + "}");
    }

    /** Since the last page was opened: uncaught exceptions, errors of the console, refused or missing files. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    private JsonValue send(String method, String parameters) {
        int id = ids.incrementAndGet();
        CompletableFuture<JsonValue> answer = new CompletableFuture<>();
        answers.put(id, answer);
        String of = session.isEmpty() ? "" : ",\"sessionId\":\"" + session + "\"";
        synchronized (this) {
            socket.sendText(
                            "{\"id\":" + id + of + ",\"method\":\"" + method + "\",\"params\":" + parameters + "}",
                            true)
                    .join();
        }
        JsonValue found =
                answer.orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
        return field(found, "result").orElseThrow(() -> new AssertionError(method + ": " + found.compact()));
    }

    private static Optional<JsonValue> field(JsonValue document, String name) {
        return document instanceof JsonValue.Document known
                ? Optional.ofNullable(known.fields().get(name))
                : Optional.empty();
    }

    private static String text(JsonValue document, String name) {
        return field(document, name)
                .map(value -> value instanceof JsonValue.Text text ? text.text() : value.compact())
                .orElse("");
    }

    @Override
    public void close() {
        // Its helpers write into the profile until they have ended, too.
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        process.destroy();
        for (ProcessHandle each : all) {
            each.onExit()
                    .completeOnTimeout(each, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            each.destroyForcibly();
        }
    }

    private final class Listener implements WebSocket.Listener {
        private final StringBuilder message = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
            message.append(part);
            if (isLast) {
                take(message.toString());
                message.setLength(0);
            }
            from.request(1);
            return CompletableFuture.completedStage(null);
        }

        private void take(String text) {
            JsonValue found;
            try {
                found = JsonReader.parse(text);
            } catch (IOException e) {
                throw new IllegalStateException(text, e);
            }
            field(found, "id")
                    .ifPresent(
                            id -> answers.remove(Integer.parseInt(id.compact())).complete(found));
            String method = text(found, "method");
            if (method.equals("Page.javascriptDialogOpening")) {
                unloadQuestions.incrementAndGet();
                Thread.startVirtualThread(() -> send("Page.handleJavaScriptDialog", "{\"accept\":true}"));
            }
            boolean isError = method.equals("Runtime.exceptionThrown")
                    || (method.equals("Runtime.consoleAPICalled") && text.contains("\"type\":\"error\""))
                    || (method.equals("Log.entryAdded") && text.contains("\"level\":\"error\""));
            if (isError) {
                problems.add(text);
            }
        }
    }
}
