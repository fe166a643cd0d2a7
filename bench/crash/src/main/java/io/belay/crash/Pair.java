package io.belay.crash;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.History;
import io.belay.bench.audit.Span;
import io.belay.bench.audit.Violations;
import io.belay.bench.audit.Violations.Kind;
import io.belay.bench.process.Until;
import io.belay.coordination.server.Coordinator;
import io.belay.node.NodeStatus;
import io.belay.node.config.ClusterConfig;
import io.belay.support.child.ChildProcess;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/**
 * Two machines that replicate the same markets, with their trading processes and what the harness has recorded about them.
 */
final class Pair implements AutoCloseable
{
    /** Short timeouts, and buffers sized for the harness's small load. */
    static final List<String> DRIVER_SETTINGS = List.of(
        "aeron.client.liveness.timeout=3s",
        "aeron.publication.unblock.timeout=4s",
        "aeron.image.liveness.timeout=2s",
        "aeron.publication.connection.timeout=1s",
        "aeron.timer.interval=200ms",
        "aeron.term.buffer.length=1m",
        "aeron.ipc.term.buffer.length=1m",
        "aeron.rcv.initial.window.length=256k",
        "aeron.socket.so_sndbuf=512k",
        "aeron.socket.so_rcvbuf=512k");

    private static final long STALL_LIMIT_MS = 300_000;
    /** Number of further acknowledgements that show that a trading process has resumed. */
    private static final int RESUMED = 20;
    /** If the pair is not live after this time, trading is paused until it is, and the round reports that. */
    private static final long TRADING_TIMEOUT_MS = 60_000;
    private static final long RESTART_INTERVAL_MS = 500;
    /** Exit status of a process that was killed by {@code kill -9}. */
    private static final int KILLED = 137;
    private static final long POLL_INTERVAL_MS = 10;

    private final CrashEnvironment bench;
    private final Layout layout;
    private final Path directory;
    private final Path shared;
    private final List<Machine> machines = new ArrayList<>();
    private final List<Span> outages = new ArrayList<>();
    private final List<Span> doubts = new ArrayList<>();
    private final Violations violations = new Violations();
    private final NodeConfigFiles files;
    private final int[] owners = new int[Layout.MARKETS.size()];
    private ReaderUnderTest follower;
    private CheckedPrefix checked;
    private CheckedPrefix retired;
    private boolean neededPause;
    private boolean isPaused;
    private boolean isCalm;
    private boolean isEvidence;
    private int kills;

    private Pair(final CrashEnvironment bench, final Layout layout, final int number) throws IOException
    {
        this.bench = bench;
        this.layout = layout;
        directory = bench.out().resolve("pair-" + number);
        Files.createDirectories(directory.resolve("log"));
        shared = Files.createDirectories(bench.shared().resolve("pair-" + number));
        files = new NodeConfigFiles(this);
    }

    static Pair create(final CrashEnvironment bench, final Layout layout, final int number, final Random random)
        throws IOException
    {
        final Pair pair = new Pair(bench, layout, number);
        try
        {
            pair.machines.add(new Machine(pair, 0, ClusterConfig.ALPHA));
            pair.machines.add(new Machine(pair, 1, ClusterConfig.BETA));
            pair.addTraders(random);
            pair.follower = new ReaderUnderTest(pair, pair.machines.get(random.nextInt(2)));
            pair.checked = pair.nothingChecked();
            pair.retired = pair.checked;

            return pair;
        }
        catch (final IOException ex)
        {
            pair.close();
            throw ex;
        }
    }

    private void addTraders(final Random random)
    {
        int number = 0;
        for (int market = 0; market < Layout.MARKETS.size(); market++)
        {
            final Machine machine = machines.get(layout.firstOwner(market));
            owners[market] = machine.index();
            for (int i = 0; i < layout.traders(); i++)
            {
                machine.traders().add(
                    new Trader(this, machine, ++number, Layout.MARKETS.get(market), random.nextLong() >>> 1));
            }
        }
    }

    CrashEnvironment bench()
    {
        return bench;
    }

    Layout layout()
    {
        return layout;
    }

    Path directory()
    {
        return directory;
    }

    Path shared()
    {
        return shared;
    }

    /**
     * Appends a line to the harness's own log, which is kept with the logs of the processes for investigating violations. Each
     * line has the wall-clock time, as in process logs, and the {@link System#nanoTime}, as in histories.
     */
    void note(final String text)
    {
        final String line = Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + System.nanoTime() + " " + text;
        try
        {
            Files.write(
                directory.resolve("log").resolve("diary.log"), List.of(line), StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    NodeConfigFiles files()
    {
        return files;
    }

    Machine machine(final int index)
    {
        return machines.get(index);
    }

    List<Machine> machines()
    {
        return machines;
    }

    List<Trader> traders()
    {
        return machines.stream().flatMap((machine) -> machine.traders().stream()).toList();
    }

    /** Returns the reader of committed frames. */
    ReaderUnderTest follower()
    {
        return follower;
    }

    List<Span> outages()
    {
        return outages;
    }

    List<Span> doubts()
    {
        return doubts;
    }

    Violations violations()
    {
        return violations;
    }

    /** Keeps the pair's files when it is closed. */
    void keep()
    {
        isEvidence = true;
    }

    long durableCount()
    {
        return traders().stream().mapToLong((trader) -> trader.history().durableCount()).sum();
    }

    /** Returns the appends made after the given checked prefix. */
    List<Append> appends(final CheckedPrefix from)
    {
        final List<Append> appends = new ArrayList<>();
        for (int i = 0; i < from.appends().size(); i++)
        {
            appends.addAll(traders().get(i).history().appends(from.appends().get(i)));
        }

        return appends;
    }

    /** Returns the prefix that has been checked so far. */
    CheckedPrefix checked()
    {
        return checked;
    }

    void checked(final CheckedPrefix value)
    {
        checked = value;
    }

    /** Returns the prefix that retention may have deleted. */
    CheckedPrefix retired()
    {
        return retired;
    }

    void retireChecked()
    {
        retired = checked;
    }

    boolean isInReusedFiles()
    {
        return machines.stream().allMatch(Machine::isInReusedFile);
    }

    CheckedPrefix nothingChecked()
    {
        return CheckedPrefix.nothing(traders().size());
    }

    void wish(final History.Instruction wish)
    {
        traders().forEach((trader) -> trader.history().instruction(wish));
    }

    /** Waits for {@code count} further acknowledgements, and returns whether they arrived before the timeout. */
    boolean awaitProgress(final int count, final long timeoutMs) throws InterruptedException
    {
        final long wanted = durableCount() + count;

        return await(timeoutMs, () -> durableCount() >= wanted);
    }

    static boolean await(final long timeoutMs, final BooleanSupplier condition) throws InterruptedException
    {
        return Until.holds(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS.toNanos(timeoutMs), condition::getAsBoolean);
    }

    /**
     * Returns the index of the machine that owns a market in the newest epoch, or of the last known owner if no node reports
     * ownership.
     */
    int owner(final int market)
    {
        long newest = -1;
        for (final Machine machine : machines)
        {
            final NodeStatus.Market seen = machine.isNodeAlive() ? market(machine, market) : null;
            if (null != seen && seen.isOwner() && seen.epoch() > newest)
            {
                newest = seen.epoch();
                owners[market] = machine.index();
            }
        }

        return owners[market];
    }

    private static NodeStatus.Market market(final Machine machine, final int market)
    {
        return markets(machine).stream()
            .filter((seen) -> seen.name().equals(Layout.MARKETS.get(market))).findFirst().orElse(null);
    }

    /** Records whether all faults of the round have been healed. */
    void isCalm(final boolean value)
    {
        isCalm = value;
    }

    /** Returns whether no fault is active, all nodes and drivers are running, and all markets are healthy. */
    boolean isCalm()
    {
        return isCalm && isAlive() && isHealthy();
    }

    /** Records whether a process is paused by SIGSTOP. */
    void isPaused(final boolean value)
    {
        isPaused = value;
    }

    /** Counts a process that a fault has killed with {@code kill -9}. */
    void countKill()
    {
        kills++;
    }

    /** Kills a machine's node if it is running and counts the kill. Returns whether it was running. */
    boolean killNode(final Machine machine) throws InterruptedException
    {
        final boolean isAlive = machine.isNodeAlive();
        if (isAlive)
        {
            machine.killNode();
            countKill();
        }

        return isAlive;
    }

    /** Returns the number of processes that faults have killed. */
    int kills()
    {
        return kills;
    }

    /** Returns whether no process is paused, and all nodes and media drivers are running and have finished starting. */
    boolean isAlive()
    {
        return !isPaused && machines.stream().allMatch((machine) ->
            machine.isNodeReady() && (null == machine.driver() || machine.driver().isAlive()));
    }

    /** Starts every process that is not running, and waits until the nodes are ready. */
    void restartAll() throws IOException, InterruptedException, StuckException
    {
        final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STALL_LIMIT_MS);
        while (!isAllReady())
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                throw stuck("a node does not restart: " + lastOutput());
            }
        }

        for (final Trader trader : traders())
        {
            checkExit(trader);
            trader.start();
        }

        follower.start();
    }

    /** Starts the drivers, the coordinator and the nodes that are not running. Does not wait for the nodes. */
    void start() throws IOException, InterruptedException, StuckException
    {
        for (final Machine machine : machines)
        {
            machine.startDriver();
            machine.startCoordinator();
        }

        for (final Machine machine : machines)
        {
            machine.awaitDriver();
        }

        for (final Machine machine : machines)
        {
            checkExit(machine);
            machine.startNode(files.write(machine));
        }
    }

    /** Waits until all nodes are ready or the timeout expires. */
    void awaitReady(final long timeoutMs) throws InterruptedException
    {
        await(timeoutMs, () -> machines.stream().allMatch(Machine::isNodeReady));
    }

    private boolean isAllReady() throws IOException, InterruptedException, StuckException
    {
        start();
        boolean isReady = true;
        for (final Machine machine : machines)
        {
            isReady &= machine.node().awaitReady(Machine.READY_TIMEOUT_MS) && machine.isNodeAlive();
        }

        return isReady;
    }

    /** Checks that a node that has exited did so with a permitted exit status. */
    private void checkExit(final Machine machine) throws StuckException
    {
        final ChildProcess node = machine.node();
        if (null != node && !node.isAlive() && !machine.isEndExcused())
        {
            machine.excuseEnd();
            note(machine.name() + "'s node exited with status " + node.exitCode());
            switch (node.exitCode())
            {
                case 3 -> throw stuck(machine.name() + " reports a corrupt journal: " + node.lastOutput());
                case 4, 6, 130, 143 ->
                {
                }
                default -> violations.add(Kind.PROCESS, machine.name() + "'s node exited with status " + node.exitCode() + ": " +
                    node.lastOutput());
            }
        }
    }

    /** Checks that a trading process has not exited on its own. It must survive any failure of its node. */
    private void checkExit(final Trader trader)
    {
        final ChildProcess process = trader.process();
        if (null != process && !process.isAlive() && KILLED != process.exitCode())
        {
            violations.add(Kind.PROCESS, "unexpected exit: " + trader);
        }
    }

    StuckException stuck(final String text)
    {
        violations.add(Kind.PROCESS, text);

        return new StuckException(text);
    }

    private String lastOutput()
    {
        final StringBuilder text = new StringBuilder();
        for (final Machine machine : machines)
        {
            text.append(machine.name()).append(": ").append(null == machine.node() ? "" : machine.node().lastOutput())
                .append(System.lineSeparator());
        }

        return text.toString();
    }

    /** Returns whether, since the previous call, the pair became live only after trading was paused. */
    boolean takeNeededPause()
    {
        final boolean hadNeededPause = neededPause;
        neededPause = false;

        return hadNeededPause;
    }

    /** Waits until every market accepts appends and is replicated to its standby. */
    void awaitLive() throws IOException, InterruptedException, StuckException
    {
        final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TRADING_TIMEOUT_MS);
        awaitWithRestarts("not live", this::replicatedPositions, () ->
        {
            if (!neededPause && System.nanoTime() - deadlineNs > 0)
            {
                neededPause = true;
                note("not live under load; pausing trading");
                wish(History.Instruction.REST);
            }

            return isHealthy();
        });

        if (neededPause)
        {
            wish(History.Instruction.TRADE);
        }
    }

    /** Waits until every trading process has received further acknowledgements. */
    void awaitResumed() throws IOException, InterruptedException, StuckException
    {
        final List<Trader> traders = traders();
        final long[] wanted = traders.stream().mapToLong((trader) -> trader.history().durableCount() + RESUMED).toArray();
        final LongSupplier acknowledged = () -> IntStream.range(0, wanted.length)
            .mapToLong((i) -> Math.min(wanted[i], traders.get(i).history().durableCount())).sum();
        awaitWithRestarts("a trading process gets no acknowledgements", acknowledged, () ->
        {
            for (int i = 0; i < wanted.length; i++)
            {
                final History history = traders.get(i).history();
                if (history.durableCount() < wanted[i] && !history.isFull())
                {
                    return false;
                }
            }

            return true;
        });
    }

    /** Waits for a condition, restarting any process that dies meanwhile as a delayed effect of an earlier fault. */
    private void awaitWithRestarts(final String what, final LongSupplier progress, final BooleanSupplier condition)
        throws IOException, InterruptedException, StuckException
    {
        final ProgressWatch watch = new ProgressWatch(STALL_LIMIT_MS);
        while (!await(RESTART_INTERVAL_MS, condition))
        {
            restartAll();
            if (watch.hasFailed(progress.getAsLong()))
            {
                throw stuck(what + " (" + watch.failure() + "): " + states() + traders() + lastOutput());
            }
        }
    }

    private boolean isHealthy()
    {
        for (final Machine machine : machines)
        {
            final List<NodeStatus.Market> seen = markets(machine);
            if (!machine.isNodeAlive() || Layout.MARKETS.size() != seen.size() ||
                !seen.stream().allMatch(NodeStatus.Market::isWell))
            {
                return false;
            }
        }

        return Layout.MARKETS.stream().allMatch(this::isFullyReplicated);
    }

    /** Returns whether a market has exactly one owner and runs at W=2. */
    private boolean isFullyReplicated(final String name)
    {
        final List<NodeStatus.Market> owned = machines.stream().flatMap((machine) -> markets(machine).stream())
            .filter((market) -> market.name().equals(name) && market.isOwner()).toList();

        return 1 == owned.size() && 2 == owned.get(0).w();
    }

    /** Waits until both nodes have the same durable position in every market. */
    void awaitEqual() throws IOException, InterruptedException, StuckException
    {
        awaitWithRestarts("the nodes' positions differ", this::replicatedPositions,
            () -> positions(machines.get(0)).equals(positions(machines.get(1))) && isHealthy());
    }

    private String states()
    {
        return machines.stream().map((machine) -> machine.name() + " " + markets(machine)).toList().toString();
    }

    /** Returns the sum of the positions that both nodes have reached. It grows only while the one that is behind advances. */
    private long replicatedPositions()
    {
        final List<Long> first = positions(machines.get(0));
        final List<Long> second = positions(machines.get(1));

        return IntStream.range(0, Math.min(first.size(), second.size()))
            .mapToLong((i) -> Math.min(first.get(i), second.get(i))).sum();
    }

    private static List<Long> positions(final Machine machine)
    {
        return markets(machine).stream().map(NodeStatus.Market::durablePosition).toList();
    }

    private static List<NodeStatus.Market> markets(final Machine machine)
    {
        return machine.status().map(NodeStatus::markets).orElse(List.of());
    }

    /** Pauses trading and waits until no trading process has appends in flight. */
    void pauseTrading() throws InterruptedException, StuckException
    {
        wish(History.Instruction.REST);
        final long[] counts = {-1};
        final ProgressWatch watch = new ProgressWatch(Machine.END_TIMEOUT_MS);
        while (!await(RESTART_INTERVAL_MS, () ->
        {
            final long before = counts[0];
            counts[0] = traders().stream().mapToLong((trader) -> trader.history().count()).sum();

            return before == counts[0] && traders().stream().allMatch(Trader::isAtRest);
        }))
        {
            if (watch.hasFailed(durableCount()))
            {
                throw stuck("a trading process still has appends in flight (" + watch.failure() + ")");
            }
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(follower);
        CloseHelper.closeAll(machines);
        IoUtil.delete(shared.toFile(), true);
        IoUtil.delete(Coordinator.aeronDirectory("c1", files.coordinatorDirectory()).toFile(), true); // Left behind by the kill.
        if (!isEvidence && !bench.settings().isKept())
        {
            IoUtil.delete(directory.toFile(), true);
        }
    }
}
