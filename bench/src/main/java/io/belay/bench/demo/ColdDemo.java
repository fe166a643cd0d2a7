package io.belay.bench.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.History;
import io.belay.bench.flow.OrderEvent;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchJson;
import io.belay.bench.trade.TraderCommand;
import io.belay.files.ColdTier;
import io.belay.files.store.SegmentStore;
import io.belay.journal.JournalException;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.FilesKeys;
import io.belay.support.child.ChildProcess;
import org.agrona.IoUtil;

import static io.belay.bench.process.LocalCluster.NODES;
import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * The disaster recovery demo: a whole site is lost under load, and its markets are rebuilt from the cold tier.
 */
final class ColdDemo extends FilesDemo
{
    /** Lower than in the other demos, because two more processes share the CPUs. */
    static final double RATE_DEFAULT = 5_000;
    static final int RATE_MIN = 100;
    static final int RATE_MAX = 100_000;

    /**
     * The recovery point objective: events acknowledged at least this long before the kill must be restored. It replaces the
     * usual minute to keep the demo short.
     */
    private static final int BOUND_S = 5;
    /**
     * The upload interval. It is far below the objective, because only the last tenth of an interval is reserved for the upload,
     * and an upload takes just as long when the interval is short.
     */
    private static final int INTERVAL_S = 2;
    /** How long orders are sent before the kill. It exceeds the objective, or no event would have to be restored. */
    private static final int FLOW_S = 8;
    /**
     * The history has capacity for this many seconds of orders, so that they do not run out before the kill even if the machine
     * stalls.
     */
    private static final int HISTORY_CAPACITY_S = 3 * FLOW_S;

    private final String location;
    private long killNs;

    ColdDemo(final DemoConfig config, final DemoConsole screen, final String location) throws RunException
    {
        super(config, screen);
        this.location = location;
    }

    /** Creates the cold tier location if necessary, checks that it is empty, and returns its URL or absolute path. */
    static String prepare(final String argument, final Path out) throws RunException
    {
        try
        {
            final ColdTier tier = ColdTier.of(argument, "", "", null, System.getenv());
            final boolean isS3 = argument.startsWith("s3:");
            if (!(isS3 ? isEmpty(tier) : isEmptyDirectory(Path.of(argument), out)))
            {
                throw new RunException(ExitCodes.PRECONDITION,
                    "--cold: " + argument + " is not empty; nothing was changed. Specify an empty or new location");
            }

            return isS3 ? argument : Path.of(argument).toRealPath().toString();
        }
        catch (final IllegalArgumentException ex)
        {
            throw new RunException(ExitCodes.USAGE, "--cold: " + ex.getMessage(), ex);
        }
        catch (final IOException ex)
        {
            throw new RunException(ExitCodes.PRECONDITION, "--cold: " + argument + " cannot be used: " + ex, ex);
        }
    }

    private static boolean isEmpty(final ColdTier tier) throws IOException
    {
        try (SegmentStore store = tier.open())
        {
            store.init();

            return store.list("", "").isEmpty();
        }
    }

    private static boolean isEmptyDirectory(final Path directory, final Path out) throws RunException, IOException
    {
        final Path absolute = directory.toAbsolutePath().normalize();
        final Path results = out.toAbsolutePath().normalize();
        if (absolute.startsWith(results) || results.startsWith(absolute))
        {
            throw new IllegalArgumentException(directory + " must not overlap with --out " + out +
                ", which contains the nodes' " +
                "data");
        }

        if (Files.exists(directory) && !Files.isDirectory(directory))
        {
            throw new RunException(ExitCodes.PRECONDITION, "--cold: " + directory + " is not a directory; nothing was changed");
        }

        try (Stream<Path> entries = Files.list(Files.isDirectory(directory) ? directory : Files.createDirectories(directory)))
        {
            return entries.findAny().isEmpty();
        }
    }

    @Override
    List<String> filesSettings(final String machine)
    {
        return List.of(FilesKeys.COLD + "=" + location, FilesKeys.COLD + ".interval=" + INTERVAL_S + "s",
            FilesKeys.MARKET + "=");
    }

    @Override
    Verdict run() throws RunException, IOException, InterruptedException
    {
        screen.step("flow", text("%s, %d market%s, evenly at %,.0f/s", null == config.orders() ? config.flowText() :
            "events from " + config.orders(), config.markets().size(), 1 == config.markets().size() ? "" : "s", config.rate()));
        final List<Append> before = tradeUntilSiteLoss();
        final long acked = before.stream().filter(Append::isDurable).count();
        final long rebuildMs = rebuild();

        final long boundNs = killNs - TimeUnit.SECONDS.toNanos(BOUND_S);
        final Predicate<Append> isOld = (append) -> append.isDurable() && append.endedNs() - boundNs <= 0;
        final long old = before.stream().filter(isOld).count();
        final RebuildAudit loss = read(OWNER, before, isOld);
        check("check", loss.isConsistent(), text(
            "%,d frames restored: each exactly once, in order, without gaps, and identical to what was sent", loss.frames()));
        check("check", old > 0 &&
            !loss.isMissingRequired(), text("of %,d orders acknowledged %d s or more before the kill, %,d were " +
            "restored",
            old, BOUND_S, before.stream().filter(isOld).filter(loss::contains).count()));
        loss.violations().lines().forEach(screen::line);
        screen.step("loss", 0 == loss.lost() ? "none: the last upload to the cold tier covered every acknowledged order" :
            text("%,d acknowledged orders had not been uploaded yet and are lost; the oldest was acknowledged %.2f s before " +
            "the kill", loss.lost(), loss.oldestNs() / 1e9));

        final List<Append> after = tradeAgain(before.size());
        final long ackedAtW2 = after.stream().filter((append) -> append.isDurable() && 2 == append.w()).count();
        check("orders", after.size() == ackedAtW2,
            text("%,d of %,d new orders acknowledged at W=2", ackedAtW2, after.size()));
        final boolean isNothingLost = checkJournals(before, after, loss);

        final boolean isPassed = report("belay-demo-cold/1", BenchJson.object(
            "cold", location,
            "intervalMs", TimeUnit.SECONDS.toMillis(INTERVAL_S), "boundMs", TimeUnit.SECONDS.toMillis(BOUND_S),
            "acked", acked, "ackedBeforeBound", old,
            "rebuiltFrames", loss.frames(), "lost", loss.lost(), "oldestLostMs", TimeUnit.NANOSECONDS.toMillis(loss.oldestNs()),
            "rebuildMs", rebuildMs, "ackedAfter", ackedAtW2, "seed", config.seed()));
        screen.step("try", "belay rebuild " + quoted(directories.out().resolve("rebuilt").toString()) + " --from " +
            quoted(location) + "  # the cold tier is kept as the lost site left it");

        return Verdict.ofChecks(
            isPassed ? ExitCodes.OK : loss.isMissingRequired() || !isNothingLost ? ExitCodes.NEGATIVE : ExitCodes.CORRUPTION,
            "the markets were rebuilt from the cold tier, and only the last seconds were at risk");
    }

    /** Quotes an argument for a shell, if necessary. */
    private static String quoted(final String word)
    {
        return word.matches("[\\w/.:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    private List<Append> tradeUntilSiteLoss() throws RunException, InterruptedException
    {
        startNodes(config.markets(), List.of());
        startFilesProcesses("cold=" + location);
        screen.step("interval", text("belay.files.cold.interval is %ds here (default: 1m); allowing for upload time, at most " +
            "the last %d s may be lost", INTERVAL_S, BOUND_S));
        try (History history = newHistory("trader", 1, (int)(config.rate() * HISTORY_CAPACITY_S)))
        {
            processes.awaitReady(cluster.launch("trader", traderCommand("trader", 0)));
            await("no order has been acknowledged", () -> history.durableCount() > 0);
            final long firstNs = System.nanoTime();
            await("acknowledgements have stalled", () ->
            {
                screen.progress("orders", history.durableCount(), (long)(config.rate() * FLOW_S));

                return System.nanoTime() - firstNs >= TimeUnit.SECONDS.toNanos(FLOW_S);
            });

            // Kill right after an acknowledgement. During a pause the cold tier would catch up, and the demo would not show any
            // loss.
            final long ackedSoFar = history.durableCount();
            await("acknowledgements have stalled", () -> history.durableCount() > ackedSoFar);
            killNs = cluster.killAll();
            final List<Append> appends = List.copyOf(history.appends(0));
            screen.step("orders", text("%,d acknowledged in %.1f s, and the trader is still sending",
                appends.stream().filter(Append::isDurable).count(), (killNs - firstNs) / 1e9));
            NODES.forEach(directories::deleteNode);
            IoUtil.delete(directories.aeron().toFile(), true);
            check("kill", NODES.stream().map(directories::node).noneMatch(Files::exists),
                "kill -9 of both nodes, both 'belay files run', the driver and the trader at once; both nodes' data deleted");

            return appends;
        }
    }

    private long rebuild() throws RunException, InterruptedException
    {
        final long startNs = System.nanoTime();
        processes.awaitDone(processes.start("rebuild", filesCommand(OWNER, "rebuild",
            directories.node(OWNER).toString(), "--from", location, "--accept-loss")), TIMEOUT_MS);
        final long ms = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        screen.result("rebuild", true,
            text("'belay rebuild --accept-loss' rebuilt the journal of %s in %.1f s", OWNER, ms / 1e3));

        return ms;
    }

    /** Sends one second of orders from a new client, since the old client was lost with its site. */
    private List<Append> tradeAgain(final int firstNumber) throws RunException, InterruptedException
    {
        startNodes(config.markets(), List.of());
        try (History history = newHistory("trader-again", 2, (int)config.rate()))
        {
            final ChildProcess trader = processes.start("trader-again", traderCommand("trader-again", firstNumber));
            processes.awaitReady(trader);
            await("the rebuilt markets have not acknowledged all orders",
                () -> !trader.isAlive() || (history.isFull() && history.isIdle()));
            history.instruction(History.Instruction.END);
            processes.awaitDone(trader, TIMEOUT_MS);
            cluster.stop(OWNER, STANDBY);

            return List.copyOf(history.appends(0));
        }
    }

    /** Audits both journals, and returns whether neither has lost a frame. */
    private boolean checkJournals(final List<Append> before, final List<Append> after, final RebuildAudit loss)
        throws RunException, IOException
    {
        final List<Append> all = Stream.concat(before.stream(), after.stream()).toList();
        boolean isNothingLost = true;
        for (final String node : NODES)
        {
            final RebuildAudit now = read(node, all, (append) -> append.number() >= before.size() || loss.contains(append));
            check("check", now.violations().isEmpty() && now.frames() == loss.frames() + after.size(),
                text("the journal of %s has %,d frames: the restored ones, followed by the new ones", node, now.frames()));
            now.violations().lines().forEach(screen::line);
            isNothingLost &= !now.isMissingRequired();
        }

        check("check", DemoRun.isSame(directories.journal(OWNER), directories.journal(STANDBY)),
            "belay diff: the journals are identical");

        return isNothingLost;
    }

    private RebuildAudit read(final String node, final List<Append> appends, final Predicate<Append> isRequired)
        throws RunException, IOException
    {
        try
        {
            return RebuildAudit.read(directories.journal(node), node, appends, killNs, isRequired);
        }
        catch (final JournalException ex)
        {
            check("check", false, directories.journal(node) + " is kept for diagnosis");
            throw new RunException(ExitCodes.CORRUPTION, "the journal of " + node + " cannot be read: " + ex.getMessage(), ex);
        }
    }

    private History newHistory(final String trader, final long clientId, final int count)
    {
        return History.create(directories.shared().resolve(trader),
            new History.Capacity(count, DemoRun.WINDOW, OrderEvent.LENGTH, true), clientId, config.markets());
    }

    private List<String> traderCommand(final String name, final int firstNumber)
    {
        final List<String> command = TraderCommand.arguments(OWNER + "=" + directories.aeron(), config.markets(),
            directories.shared().resolve(name), config.seed(), config.rate(), config.orders());
        command.addAll(List.of("--resend", "--first-number=" + firstNumber));

        return command;
    }
}
