package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.aeron.CommonContext;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.driver.CompilerPriority;
import io.belay.fixture.Child;
import io.belay.fixture.ChildMain;
import io.belay.fixture.Cluster;
import io.belay.node.ConfigException;
import io.belay.node.ConfigText;
import io.belay.node.NodeConfig;
import io.belay.node.NodeRefusedException;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.transport.Await;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** CPU affinity and compiler priority of real processes, as the kernel reports them. */
@Tag("slow")
class SchedulingTest
{
    private static final int APPENDS = 200;
    private static final int POLICY_FIELD = 38;

    private final String aeronDirectory = CommonContext.generateRandomDirName();
    private final String allCpus = cpusOf(Path.of("/proc/self"));
    private final String[] cpus = allCpus.split("\\D", -1);
    private final List<Child> children = new ArrayList<>();
    private String path = System.getenv("PATH");
    @TempDir
    private Path directory;
    private Cluster cluster;

    @BeforeEach
    void configure()
    {
        cluster = Cluster.withoutDriver(directory).with("aeron.dir", aeronDirectory);
    }

    @AfterEach
    void stop()
    {
        children.forEach(Child::terminate);
        cluster.close();
        IoUtil.delete(new File(aeronDirectory), true);
    }

    @Test
    void shouldRefuseAListOfCpus()
    {
        final String message =
            assertThrows(ConfigException.class, new ConfigText().with("belay.cpu.owner", "2-3")::read).getMessage();

        assertTrue(message.startsWith("'belay.cpu.owner=2-3' (properties) is not the number of one CPU"), message);
    }

    @Test
    void shouldRefuseACpuThatDoesNotExistBeforeItWritesAJournal()
    {
        cluster.with("belay.cpu.owner", "9999");

        final String message = assertThrows(NodeRefusedException.class, () -> cluster.start(ALPHA)).getMessage();

        assertTrue(message.startsWith("belay.cpu.owner=9999 cannot be applied: CPU 9999 does not exist"), message);
        assertFalse(Files.exists(NodeConfig.journalIn(cluster.directoryOf(ALPHA))));
    }

    /** Creating a cpuset takes privileges, so a script returns the kernel's error. */
    @Test
    void shouldRefuseACpuOutsideTheCpuset() throws IOException
    {
        assertTrue(Files.writeString(directory.resolve("taskset"),
            "#!/bin/sh\necho \"taskset: failed to set pid $4's affinity: Invalid argument\" >&2; exit 1\n")
            .toFile().setExecutable(true));
        path = directory.toString();

        final Child node = start("node", ALPHA, "-Dbelay.cpu.owner=" + cpus[0]);

        assertEquals(ExitCodes.PRECONDITION, node.awaitExit());
        assertTrue(node.output().contains("is outside the cpuset of this process, which runs on " + allCpus), node.output());
    }

    @ParameterizedTest
    @CsvSource({"SHARED, has no effect", "DEDICATED, is also the CPU of"})
    void shouldWarnOfACpuWithoutAThreadOrWithTwo(final String threading, final String warning)
    {
        final Settings settings = new ConfigText()
            .with("belay.threading", threading).with("belay.cpu.owner", "3").with("belay.cpu.journal", "3").settings();
        NodeConfig.from(settings);

        assertEquals(1, settings.warnings().size());
        assertTrue(settings.warnings().get(0).contains(warning), settings.warnings()::toString);
    }

    @ParameterizedTest
    @CsvSource({"belay.idle.strategy, SPIN", "belay.idle.strategy, YIELD", "belay.compiler.priority, normal"})
    void shouldOverrideTheIdlePriorityOfTheProfile(final String key, final String value)
    {
        final NodeConfig config = new ConfigText().with("belay.driver.profile", "frugal").with(key, value).read();

        assertEquals(CompilerPriority.NORMAL, config.scheduling().standaloneCompiler(config.driverProfile(), config.idle()));
    }

    @Test
    void shouldPinTheFrugalLayoutAndLowerItsCompilersOrWarn() throws IOException, InterruptedException
    {
        assumeTrue(cpus.length > 1, "needs two CPUs");
        final boolean mayRaise = 0 == new ProcessBuilder("chrt", "-i", "0", "chrt", "-o", "0", "true").start().waitFor();
        cluster.with(CompilerPriority.KEY, mayRaise ? "AUTO" : "IDLE");
        cluster.with("belay.driver.profile", "frugal").with("belay.cpu.driver.sender", cpus[0]);
        final Child driver = start("driver", ALPHA).awaitLine("READY");
        final Child owner = start("node", ALPHA, "-Dbelay.cpu.owner=" + cpus[1]);
        path = directory.toString();
        final Child standby = start("node", BETA);
        owner.awaitLine("READY");
        standby.awaitLine("READY");

        assertAppendsAreDurableOnBothNodes();

        children.subList(0, 2).forEach((node) -> assertTrue(node.output().contains("linkDriver=private"), node.output()));
        assertEquals(List.of("belay-node=" + cpus[1]), pinned(owner));
        assertEquals(1, pinned(driver).size());
        assertTrue(standby.output().contains("WARNING cannot run the JIT compiler at idle priority"), standby.output());
        for (final Child child : List.of(driver, owner))
        {
            Await.until("only C2 has the idle policy", () -> List.of("C2 CompilerThre=5").equals(policies(child)), child::output);
        }
    }

    @Test
    void shouldReplicateWithTheLowLatencyProfileOnPinnedCpus()
    {
        assumeTrue(cpus.length > 1, "needs two CPUs");
        cluster.with("belay.driver.profile", "low-latency").with("belay.replica.timeout", "30s").with("belay.disk.timeout", "30s")
            .with("belay.wal.term.length", "1m").with("belay.frame.length.max", "64k")
            .with("aeron.term.buffer.length", "1m").with("aeron.ipc.term.buffer.length", "1m")
            .with("belay.cpu.driver.sender", cpus[0]).with("belay.cpu.driver.receiver", cpus[1])
            .with("belay.cpu.driver.conductor", cpus[0]).with("belay.driver.timeout", "60s");
        final Child owner = start(
            "node", ALPHA, "-Dbelay.idle.strategy=SPIN", "-Dbelay.cpu.owner=" + cpus[1], "-Dbelay.cpu.journal=" + cpus[0]);
        final Child standby = start("node", BETA, "-Dbelay.threading=SHARED", "-Dbelay.cpu.owner=" + cpus[1]);
        final Child driver = start("driver", ALPHA, "--force"); // More threads spin than a small machine has CPUs.
        children.forEach((child) -> child.awaitLine("READY"));

        assertAppendsAreDurableOnBothNodes();

        assertEquals(List.of("driver-conducto=" + cpus[0], "receiver=" + cpus[1], "sender=" + cpus[0]), pinned(driver));
        assertEquals(List.of("belay-journal=" + cpus[0], "belay-owner=" + cpus[1]), pinned(owner));
        assertEquals(List.of("belay-node=" + cpus[1]), pinned(standby));
        children.forEach((child) -> assertEquals(List.of(), policies(child)));
    }

    private void assertAppendsAreDurableOnBothNodes()
    {
        final List<Long> txids = new ArrayList<>();
        try (BelayClient client = BelayClient.connect(new BelayClient.Context()
            .aeronDirectoryName(aeronDirectory).node(ALPHA).connectTimeoutNs(30_000_000_000L).resendBufferLength(1 << 16)
            .outcomeHandler((outcome) -> txids.add(outcome.isDurable() && 2 == outcome.w() ? outcome.txid() : -1))))
        {
            final Market market = client.market("BTC-USD");
            final UnsafeBuffer payload = new UnsafeBuffer(new byte[8]);
            for (int i = 0; i < APPENDS; i++)
            {
                Await.until("an append is sent", () -> client.poll() >= 0 && Market.TRY_LATER != market.append(payload, 0, 8));
            }

            Await.until("all outcomes have arrived", () -> client.poll() >= 0 && APPENDS == txids.size());
        }

        assertEquals(LongStream.rangeClosed(1, APPENDS).boxed().toList(), txids);
    }

    private Child start(final String command, final String node, final String... options)
    {
        final ProcessBuilder builder =
            Child.java(ChildMain.class.getName(), ChildMain.BELAY, command, cluster.file(node).toString());
        builder.command().replaceAll((flag) -> flag.startsWith("-XX:TieredStopAtLevel") ? "-XX:CICompilerCount=2" : flag);
        builder.command().addAll(1, Stream.of("Invocation", "MinInvocation", "Compile", "BackEdge")
            .map((name) -> "-XX:Tier4" + name + "Threshold=100000000").toList()); // C2 exists, but has no work.
        builder.command().addAll(List.of(options));
        builder.environment().put("PATH", path);
        final Child child = Child.start(builder.redirectErrorStream(true));
        children.add("node".equals(command) ? 0 : children.size(), child); // Nodes stop before their driver.

        return child;
    }

    private List<String> pinned(final Child child)
    {
        return threadsUnlike(allCpus, child, SchedulingTest::cpusOf);
    }

    private static List<String> policies(final Child child)
    {
        return threadsUnlike("0", child, (thread) -> read(thread, "stat").replaceAll(".*\\) ", "").split(" ", -1)[POLICY_FIELD]);
    }

    /** Returns {@code name=value} of each thread whose value is not the usual one. */
    private static List<String> threadsUnlike(final String usual, final Child child, final Function<Path, String> value)
    {
        final List<String> threads = new ArrayList<>();
        for (final Path thread : Stream.of(new File("/proc/" + child.pid() + "/task").listFiles()).map(File::toPath).toList())
        {
            try
            {
                threads.add(read(thread, "comm") + "=" + value.apply(thread));
            }
            catch (final UncheckedIOException ex)
            {
                assertFalse(Files.exists(thread), ex::toString);
            }
        }

        return threads.stream().filter((thread) -> !thread.endsWith("=" + usual)).sorted().toList();
    }

    private static String cpusOf(final Path thread)
    {
        return read(thread, "status").replaceAll("(?s).*Cpus_allowed_list:\\s*(\\S+).*", "$1");
    }

    private static String read(final Path thread, final String file)
    {
        try
        {
            return Files.readString(thread.resolve(file)).strip();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
