package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.support.child.Jvm;
import io.belay.transport.UdpPorts;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Unpacks the package outside the source tree, and runs a pair of nodes from it. Like {@link AssemblyTest}, it needs the
 * assembled product.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class PackageTest
{
    private static final int TERMINATED = 143;

    @TempDir
    private static Path folder;
    private static Path root;
    private static Path tarred;
    private static Path memory;

    private final List<Process> processes = new ArrayList<>();

    @BeforeAll
    static void unpack() throws IOException, InterruptedException
    {
        assumeTrue(run(new ProcessBuilder("sh", "-c", "command -v dpkg-deb")).exitCode() == 0, "no dpkg-deb here");
        final Path product = Repository.root().resolve("bench/target/belay");
        final FakeSystem.Outcome built = run(new ProcessBuilder(
            Repository.root().resolve("scripts/package/build").toString(), product.toString(), folder.toString()));
        assertEquals(0, built.exitCode(), built.out());
        final List<String> packages = built.out().lines().toList();
        assertEquals(2, packages.size(), built.out());

        root = Files.createDirectory(folder.resolve("root"));
        assertEquals(0, run(new ProcessBuilder("tar", "-xzf", packages.get(0), "-C", folder.toString())).exitCode());
        assertEquals(0, run(new ProcessBuilder("dpkg-deb", "-x", packages.get(1), root.toString())).exitCode());
        tarred = Path.of(packages.get(0).replace(".tar.gz", ""));
        memory = Files.createTempDirectory(Path.of("/dev/shm"), "belay-package-");
    }

    @AfterAll
    static void deleteMemory()
    {
        if (null != memory)
        {
            IoUtil.delete(memory.toFile(), true);
        }
    }

    /** Also runs after a timeout, which leaves the test's thread blocked. */
    @AfterEach
    void killWhatIsLeft()
    {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void shouldAppendToAPairThatItsUnitsStartAndSurviveAFailover() throws IOException, InterruptedException
    {
        final Path sample = root.resolve("etc/belay/belay.properties");
        final Path aeron = memory.resolve("driver");
        Files.writeString(sample, Files.readString(sample)
            .replace("/dev/shm/belay\n", aeron + "\n")
            .replace("localhost:20123", "localhost:" + UdpPorts.free())
            .replace("localhost:20124", "localhost:" + UdpPorts.free())
            .replace("#belay.market.failover.after=", "belay.market.failover.after="));
        final Path installed = root.resolve("usr/bin/belay");
        final Path unpacked = tarred.resolve("bin/belay");

        start(unit("belay-driver.service", installed), "");
        final Process alpha = start(unit("belay-node@.service", installed), "alpha");
        start(unit("belay-node@.service", unpacked), "beta");

        final ProcessBuilder append = new ProcessBuilder(
            unpacked.toString(), "append", "--aeron-dir", aeron.toString(), "--node", "alpha", "--market", "BTC-USD");
        final FakeSystem.Outcome outcome = run(append, "hello\n");
        assertEquals(0, outcome.exitCode(), outcome.out());
        assertTrue(outcome.out().startsWith("DURABLE txid=1 w=2 "), outcome.out());

        final FakeSystem.Outcome ofTutorial = run(TutorialClassPathTest.process(
            folder, run(new ProcessBuilder(installed.toString(), "classpath", "client")).out().strip(), aeron));
        assertEquals(0, ofTutorial.exitCode(), ofTutorial.out());
        assertTrue(ofTutorial.out().startsWith("DURABLE market=BTC-USD "), ofTutorial.out());

        new Examples(tarred, folder, aeron).runThroughTheDeathOf(alpha, List.of("hello", "buy 100 at 42"));
        processes.remove(alpha);

        for (int i = processes.size() - 1; i >= 0; i--)
        {
            processes.get(i).destroy(); // As systemctl stop does.
            assertEquals(TERMINATED, processes.get(i).waitFor());
        }
    }

    @Test
    void shouldHaveUnitsThatSystemdAccepts() throws IOException, InterruptedException
    {
        assumeTrue(
            run(new ProcessBuilder("sh", "-c", "command -v systemd-analyze")).exitCode() == 0, "no systemd-analyze here");
        final List<String> verify = new ArrayList<>(List.of("systemd-analyze", "verify"));
        for (final String name : List.of(
            "belay-driver.service", "belay-node@.service", "belay-serve.service", "belay-coordinator@.service",
            "belay-files@.service", "belay-kv@.service", "belay-metrics.service", "belay-dashboard.service",
            "belay-redis.service"))
        {
            final Path copy = Files.createDirectories(folder.resolve("units")).resolve(name);
            Files.writeString(copy, unit(name, root.resolve("usr/bin/belay")).textWithProgram());
            verify.add(copy.toString());
        }

        final FakeSystem.Outcome outcome = run(new ProcessBuilder(verify));

        assertEquals(0, outcome.exitCode(), outcome.out());
        assertEquals("", outcome.out());
    }

    @Test
    void shouldHaveTheWholeManualWithItsLinks() throws IOException
    {
        final List<String> expected = new ArrayList<>(List.of("CHANGELOG.md", "README.md"));
        PagesTest.pages(Repository.manual()).forEach((page) -> expected.add("manual/" + Repository.manual().relativize(page)));

        for (final Path installed : List.of(tarred, root.resolve("usr/share/doc/belay")))
        {
            final List<Path> pages = PagesTest.pages(installed);
            assertEquals(expected, pages.stream().map((page) -> installed.relativize(page).toString()).toList());
            assertEquals(List.of(), PagesTest.deadLinks(pages));
        }
    }

    @Test
    void shouldReachS3WithTheJarOfBelayFilesAlone() throws Exception
    {
        AwsSdkTest.assertListsABucket(tarred.resolve("lib"));
        AwsSdkTest.assertListsABucket(root.resolve("usr/share/belay/lib"));
    }

    @Test
    void shouldNameTheLicenceOfEachLibrary() throws IOException
    {
        final List<PathMatcher> named = Files.readAllLines(tarred.resolve("THIRD-PARTY")).stream()
            .filter((line) -> line.matches("(Files:)? *lib/.*"))
            .map((line) -> FileSystems.getDefault().getPathMatcher("glob:" + line.replace("Files:", "").strip()))
            .toList();
        try (Stream<Path> jars = Files.walk(tarred.resolve("lib")))
        {
            assertEquals(List.of(), jars.filter(Files::isRegularFile).map(tarred::relativize)
                .filter((jar) -> !jar.getFileName().toString().matches("belay-.*|launch\\.sh|class-archive\\.sh|classes\\.lst"))
                .filter((jar) -> named.stream().noneMatch((each) -> each.matches(jar)))
                .toList());
        }
    }

    @Test
    void shouldExplainWhereToFindCommandsThatAreNotInstalled() throws IOException, InterruptedException
    {
        for (final String command : List.of("crash", "bench compare", "package", "image"))
        {
            final List<String> words = new ArrayList<>(List.of(tarred.resolve("bin/belay").toString()));
            words.addAll(List.of(command.split(" ", -1)));

            final FakeSystem.Outcome outcome = run(new ProcessBuilder(words));

            assertEquals(6, outcome.exitCode());
            assertTrue(outcome.out().contains("run scripts/belay " + command + " in the source tree"), outcome.out());
        }
    }

    @Test
    void shouldWorkWithoutDemosAndBenchmarks() throws IOException, InterruptedException
    {
        final Path slim = Files.createDirectory(folder.resolve("slim"));
        final String tar = run(new ProcessBuilder(Repository.root().resolve("scripts/package/build").toString(),
            Repository.root().resolve("engine/cli/target/belay").toString(), slim.toString())).out().lines().toList().get(0);
        assertEquals(0, run(new ProcessBuilder("tar", "-xzf", tar, "--strip-components=1", "-C", slim.toString())).exitCode());
        final String belay = slim.resolve("bin/belay").toString();

        assertEquals(0, run(new ProcessBuilder(belay, "link", "new")).exitCode());
        final FakeSystem.Outcome demo = run(new ProcessBuilder(belay, "demo"));
        assertEquals(6, demo.exitCode());
        assertTrue(demo.out().contains("'belay demo' is not installed"), demo.out());
    }

    /** The launcher would create the archive in the background, and might still do so after the test. */
    static ProcessBuilder withoutClassArchive(final ProcessBuilder builder)
    {
        builder.environment().merge("JVM_OPTS", "-Xshare:auto", (old, more) -> old + " " + more);

        return builder;
    }

    private static InstalledUnit unit(final String name, final Path program) throws IOException
    {
        return InstalledUnit.read(root.resolve("usr/lib/systemd/system").resolve(name), root, program);
    }

    /** Starts a unit as systemd does, and waits for its readiness notification. */
    private Process start(final InstalledUnit unit, final String instance) throws IOException
    {
        final Path programs = Files.createDirectories(folder.resolve("programs"));
        final Path notify = Files.writeString(programs.resolve("systemd-notify"), "#!/bin/sh\necho \"told $1\"\n");
        Files.setPosixFilePermissions(notify, PosixFilePermissions.fromString("rwxr-xr-x"));
        final ProcessBuilder builder = unit.process(instance).redirectErrorStream(true);
        if (!"beta".equals(instance)) // The node that survives keeps the launcher's flags.
        {
            builder.environment().merge("JAVA_OPTS", String.join(" ", Jvm.QUICK_START_FLAGS), (old, more) -> old + " " + more);
        }

        withoutClassArchive(builder).environment().put("NOTIFY_SOCKET", "/run/systemd/notify");
        builder.environment().merge("PATH", programs.toString(), (old, first) -> first + ":" + old);

        final Process process = builder.start();
        processes.add(process);
        final StringBuilder output = new StringBuilder();
        final BufferedReader reader = process.inputReader(StandardCharsets.UTF_8);
        while (output.indexOf("told --ready\n") < 0)
        {
            final String line = reader.readLine();
            assertTrue(null != line, () -> "ended before it was ready: " + output);
            output.append(line).append('\n');
        }

        return process;
    }

    private static FakeSystem.Outcome run(final ProcessBuilder builder) throws IOException, InterruptedException
    {
        return run(builder, "");
    }

    private static FakeSystem.Outcome run(final ProcessBuilder builder, final String input)
        throws IOException, InterruptedException
    {
        final Process process = withoutClassArchive(builder).redirectErrorStream(true).start();
        process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().close();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        return new FakeSystem.Outcome(process.waitFor(), output, "");
    }
}
