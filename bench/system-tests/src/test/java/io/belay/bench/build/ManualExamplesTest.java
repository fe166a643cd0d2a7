package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

import io.belay.bench.build.ManualPage.Command;
import io.belay.bench.build.ManualPage.SavedFile;
import io.belay.bench.build.ManualPage.Step;
import io.belay.bench.build.ManualPage.Unrunnable;
import io.belay.bench.process.Until;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every command and program of the README and the tutorial against the assembled product, and compares the output with the
 * pages. Also compiles and runs the complete programs of the developer guides.
 * <p>
 * {@link ManualPage} and {@link ShownOutput} describe the notation. A command must exit with status 0, unless it has the comment
 * {@code # exits with status N}. For a command that ends in {@code & NAME=$!}, the test waits until the output shown appears.
 */
@Timeout(900)
class ManualExamplesTest
{
    private static final String TUTORIAL = "engine/docs/tutorial/";
    private static final List<String> TUTORIAL_PAGES =
        List.of("two-nodes.md", "append.md", "read.md", "failover.md", "key-value-store.md", "order-book.md");
    /** DemoTest runs the first of these, and the second runs this test. */
    private static final Pattern EXEMPT = Pattern.compile("(scripts/belay demo|scripts/test) *(#.*)?");
    private static final Pattern BACKGROUND = Pattern.compile(".* & \\w+=\\$!");
    /** These commands only observe a state that is reached asynchronously, so they are repeated until they show it. */
    private static final Pattern OBSERVING = Pattern.compile("scripts/belay (status|events) .*");
    private static final Pattern EXIT_STATUS = Pattern.compile("# exits with status (\\d+)$");
    private static final long POLL_INTERVAL_MS = 20;

    @TempDir
    private Path directory;

    @Test
    @Tag("slow")
    void shouldRunTheReadme() throws IOException, InterruptedException
    {
        run(ManualPage.read("README.md"));
    }

    @Test
    @Tag("slow")
    void shouldRunTheTutorial() throws IOException, InterruptedException
    {
        run(tutorial());
    }

    /** Each node has its own media driver, as on two machines. The client stays on the machine whose node is killed. */
    @Test
    @Tag("slow")
    void shouldStoreEachOrderOnceWithTheProgramsOfTheGuides() throws IOException, InterruptedException
    {
        try (Terminal terminal = new Terminal(directory))
        {
            final String libraries = terminal.run("scripts/belay classpath client reader").output().strip();
            compileProgramsOf("write-a-client.md", libraries);
            compileProgramsOf("write-a-reader.md", libraries);
            final String java = "java --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED -cp '.:" + libraries + "' ";
            final String writer = java + "OrderWriter /dev/shm/belay-alpha outbox alpha=localhost:3 beta=localhost:4";
            final String counter = java + "FrameCounter /dev/shm/belay-beta count & COUNTER=$!";

            terminal.save("pair.properties", """
                belay.node.alpha.id=1
                belay.node.alpha.endpoint=localhost:1
                belay.node.alpha.clients=localhost:3
                belay.node.beta.id=2
                belay.node.beta.endpoint=localhost:2
                belay.node.beta.clients=localhost:4
                belay.markets=BTC-USD
                belay.market.owner=alpha
                belay.market.standby=beta
                belay.market.failover.after=2s
                """);
            startMachine(terminal, "alpha");
            startMachine(terminal, "beta");

            final Terminal.Result first = terminal.run("mkfifo input; " + writer + " <input & WRITER=$!; exec 4>input");
            run(terminal, new Command("seq -f 'order %g' 1 100 >&4", ""));
            awaitOutput(first, "DURABLE market=BTC-USD clientSequence=100 txid=100 w=2\n");
            run(terminal, new Command(counter, "100 frames\n"));

            run(terminal, new Command("kill -9 $NODE_alpha $COUNTER; seq -f 'order %g' 101 200 >&4", ""));
            awaitOutput(first, "DURABLE market=BTC-USD clientSequence=200 txid=200 w=1\n");

            // The writer dies after it has recorded one order without appending it, and while it records the next.
            run(terminal, new Command("kill -9 $WRITER; wait $WRITER; printf 'order 201\\nord' >>outbox", ""));
            run(terminal, new Command("echo 'order 202' | " + writer, lines(137, 202,
                "DURABLE market=BTC-USD clientSequence=N txid=N w=...")));

            run(terminal, new Command("scripts/belay read --aeron-dir /dev/shm/belay-beta --all --limit 202",
                lines(1, 202, "... txid=N ... bytes=\"order N\"")));
            run(terminal, new Command(counter, "202 frames\n"));
        }
    }

    @Test
    void shouldHaveNoExampleThatIsNotRun() throws IOException
    {
        try (Stream<Path> pages = Files.list(Repository.root().resolve(TUTORIAL)))
        {
            assertEquals(
                Set.copyOf(TUTORIAL_PAGES), pages.map((page) -> page.getFileName().toString()).collect(Collectors.toSet()));
        }

        assertEquals(Set.of(), notRun(ManualPage.read("README.md")));
        assertEquals(Set.of(), notRun(tutorial()));
    }

    @Test
    void shouldNoticeExamplesThatAreNotRun()
    {
        final String page = """
            Save this as `Used.java`:

            ```java
            used
            ```

            Save this as `Unused.java`:

            ```java
            unused
            ```

            ```sh
            fenced
            ```

                indented

            ```console
            $ java Used.java
            ```
            """;

        assertEquals(Set.of("Unused.java", "fenced\n", "    indented"), notRun(ManualPage.parse(page)));
    }

    @Test
    void shouldIgnoreOnlyVolatileNumbersAndOmittedText()
    {
        assertTrue(ShownOutput.matches("DURABLE txid=1 w=2 us=5\n", "DURABLE  txid=1 w=2 us=700\n"));
        assertTrue(ShownOutput.matches("...\nREADY ...\n", "one\ntwo\nREADY node=alpha\n"));
        assertFalse(ShownOutput.matches("DURABLE txid=1 w=2 us=5\n", "DURABLE txid=1 w=1 us=5\n"));
        assertFalse(ShownOutput.matches("DURABLE txid=1 w=2 us=5\n", "DURABLE txid=2 w=2 us=5\n"));
        assertFalse(ShownOutput.matches("READY ...\n", "READY node=alpha\nerror\n"));
        assertFalse(ShownOutput.matches("", "error\n"));
    }

    private static List<Step> tutorial() throws IOException
    {
        final List<Step> steps = new ArrayList<>();
        for (final String page : TUTORIAL_PAGES)
        {
            steps.addAll(ManualPage.read(TUTORIAL + page));
        }

        return steps;
    }

    /** Returns the code that cannot be run, and the names of the files that no later command uses. */
    private static Set<String> notRun(final List<Step> steps)
    {
        final Set<String> unrunnable = new HashSet<>();
        final Set<String> unusedFiles = new HashSet<>();
        for (final Step step : steps)
        {
            if (step instanceof SavedFile file)
            {
                unusedFiles.add(file.name());
            }
            else if (step instanceof Command command)
            {
                unusedFiles.removeIf(command.line()::contains);
            }
            else if (step instanceof Unrunnable code)
            {
                unrunnable.add(code.text());
            }
        }

        unrunnable.addAll(unusedFiles);

        return unrunnable;
    }

    private void run(final List<Step> steps) throws IOException, InterruptedException
    {
        assertTrue(steps.stream().anyMatch(SavedFile.class::isInstance), "no program was found");
        try (Terminal terminal = new Terminal(directory))
        {
            for (final Step step : steps)
            {
                if (step instanceof SavedFile file)
                {
                    terminal.save(file.name(), file.content());
                }
                else if (step instanceof Command command)
                {
                    if (!EXEMPT.matcher(command.line()).matches())
                    {
                        run(terminal, command);
                    }
                }
                else
                {
                    fail("cannot run " + step);
                }
            }
        }
    }

    private static void run(final Terminal terminal, final Command command) throws InterruptedException
    {
        final String shown = terminal.localise(command.output());
        if (BACKGROUND.matcher(command.line()).matches())
        {
            awaitOutput(terminal.run(command.line()), shown);
            return;
        }

        final Matcher comment = EXIT_STATUS.matcher(command.line());
        final int exitStatus = comment.find() ? Integer.parseInt(comment.group(1)) : 0;
        final boolean isRepeated = OBSERVING.matcher(command.line()).matches();
        final AtomicReference<Terminal.Result> last = new AtomicReference<>();
        final boolean isAsShown = Until.holds(POLL_INTERVAL_MS, isRepeated ? Terminal.TIMEOUT_NS : 0, () ->
        {
            last.set(terminal.run(command.line()));

            return exitStatus == last.get().exitStatus() && ShownOutput.matches(shown, last.get().output());
        });

        assertTrue(isAsShown, () -> "$ " + command.line() + "\nexpected status " + exitStatus + " and\n" + shown +
            "but got status " + last.get().exitStatus() + " and\n" + last.get().output());
    }

    /** Waits until a background job has printed the given lines. It may also print others, such as log messages. */
    private static void awaitOutput(final Terminal.Result job, final String lines) throws InterruptedException
    {
        final String shown = "...\n" + lines + "...\n";
        final boolean hasAppeared =
            Until.holds(POLL_INTERVAL_MS, Terminal.TIMEOUT_NS, () -> ShownOutput.matches(shown, job.output()));

        assertTrue(hasAppeared, () -> "expected\n" + shown + "but got\n" + job.outputAndDevLogs());
    }

    private static void startMachine(final Terminal terminal, final String node) throws InterruptedException
    {
        final String options = " -Daeron.dir=/dev/shm/belay-" + node + " pair.properties";
        run(terminal, new Command("scripts/belay driver" + options + " & DRIVER=$!", "READY ...\n"));
        run(terminal, new Command(
            "scripts/belay node -Dbelay.node=" + node + " -Dbelay.dir=" + node + options + " & NODE_" + node + "=$!",
            "READY ...\n"));
    }

    private void compileProgramsOf(final String guide, final String classPath) throws IOException
    {
        final List<String> arguments =
            new ArrayList<>(List.of("-proc:none", "-Xlint:all,-path", "-Werror", "-cp", classPath, "-d", directory.toString()));
        for (final Step step : ManualPage.read("engine/docs/guides/" + guide))
        {
            if (step instanceof SavedFile file)
            {
                arguments.add(Files.writeString(directory.resolve(file.name()), file.content()).toString());
            }
            else if (step instanceof Unrunnable code)
            {
                assertFalse(code.text().contains("void main("), () -> guide + " has a program without a file name");
            }
        }

        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)), guide);
    }

    /** Returns one line for each number in a range, with the number in place of each N. */
    private static String lines(final int first, final int last, final String template)
    {
        return IntStream.rangeClosed(first, last)
            .mapToObj((number) -> template.replace("N", Integer.toString(number)) + "\n")
            .collect(Collectors.joining());
    }
}
