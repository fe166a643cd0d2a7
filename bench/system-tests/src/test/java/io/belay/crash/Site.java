package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.History;
import io.belay.bench.process.JavaCommand;
import io.belay.wire.Epoch;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/**
 * Belay as an operator has it, on one machine: a driver, a pair of nodes, three coordinators, a reader beside them, another one
 * behind {@code belay serve}, and a trading process. Nobody gives a command.
 */
final class Site implements AutoCloseable
{
    /** Those whose files are on a disk of their own. */
    static final Set<SitePart> ON_VOLUMES = EnumSet.of(SitePart.ALPHA, SitePart.C1, SitePart.READER);

    private static final History.Capacity ROOM = new History.Capacity(1 << 19, 256, 8192, false);
    private static final int SHARED_MEGABYTES = 600;
    private static final long LOOK_MS = 50;
    private static final long STALL_LIMIT_MS = 180_000;

    final PrivateMachine machine;
    private final Path folder;
    private final ClassArchive classes;
    private final History history;
    private final Frames near = new Frames();
    private final Frames distant = new Frames();
    private final Map<SitePart, Volume> volumes = new EnumMap<>(SitePart.class);
    private final Map<SitePart, Service> services = new EnumMap<>(SitePart.class);
    private int heard;

    private Site(final Path folder) throws IOException, InterruptedException
    {
        this.folder = folder.toAbsolutePath();
        classes = new ClassArchive(folder, JavaCommand.ofThisProcess(), CrashEnvironment.JVM_FLAGS);
        final FaultLibrary library = FaultLibrary.compile(folder);
        history = History.create(folder.resolve("history"), ROOM, 7, List.of(SitePart.MARKET));
        SitePart.writeConfiguration(folder.resolve("belay.properties"));
        for (final SitePart part : ON_VOLUMES)
        {
            volumes.put(part, Volume.create(Volume.Kind.EXT4, this.folder, part.folder()));
        }

        machine = PrivateMachine.start(folder, SHARED_MEGABYTES, SitePart.HOSTS);
        for (final SitePart part : SitePart.values())
        {
            services.put(part, new Service(part.folder(), part.ready, machine, library, this.folder.resolve(part.folder()),
                (lives) -> command(part, lives),
                SitePart.READER == part ? near : SitePart.DISTANT_READER == part ? distant : null));
        }
    }

    /** Why there can be none here, or null. */
    static String whyNot()
    {
        return null != PrivateMachine.whyNot() ? PrivateMachine.whyNot() :
            null != Volume.whyNot() ? Volume.whyNot() : FaultLibrary.whyNot();
    }

    /** Made, with all that runs there. */
    static Site start(final Path folder) throws IOException, InterruptedException
    {
        final Site site = new Site(Files.createDirectories(folder));
        for (final Service service : site.services.values())
        {
            service.start();
        }

        return site;
    }

    private List<String> command(final SitePart part, final int lives)
    {
        return classes.java().asChild(part.arguments(folder, lives));
    }

    Service service(final SitePart part)
    {
        return services.get(part);
    }

    Volume volume(final SitePart part)
    {
        return volumes.get(part);
    }

    /** Where a part keeps what outlives it. */
    Path files(final SitePart part)
    {
        return folder.resolve(part.folder()).resolve("files");
    }

    private void keepUp() throws IOException
    {
        for (final Service service : services.values())
        {
            service.keepUp();
        }
    }

    /** Lets a time pass, under the eyes of the supervisor. */
    void pass(final long ms) throws IOException, InterruptedException
    {
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (System.nanoTime() - endNs < 0)
        {
            keepUp();
            Thread.sleep(LOOK_MS);
        }
    }

    /** Until what is sent from now on is on two disks, and both readers have it. */
    void awaitWell() throws IOException, InterruptedException
    {
        final long startNs = System.nanoTime();
        awaitAcknowledged(2);
        await("the readers do not catch up", () -> Math.min(near.txid(), distant.txid()), () -> isWellSince(startNs));
    }

    /** Until something is acknowledged that is sent from now on, on so many disks at least. */
    void awaitAcknowledged(final int w) throws IOException, InterruptedException
    {
        final long startNs = System.nanoTime();
        await("no append is acknowledged at W=" + w, () -> 0,
            () -> last().stream().anyMatch((append) -> append.isDurable() && append.w() >= w && append.sentNs() - startNs > 0));
    }

    private void await(final String problem, final LongSupplier progress, final BooleanSupplier condition)
        throws IOException, InterruptedException
    {
        final ProgressWatch watch = new ProgressWatch(STALL_LIMIT_MS);
        while (!condition.getAsBoolean())
        {
            if (watch.hasFailed(progress.getAsLong()))
            {
                fail(problem + " (" + watch.failure() + "): " + this);
            }

            keepUp();
            Thread.sleep(LOOK_MS);
        }
    }

    /** The node that has acknowledged last. */
    SitePart owner()
    {
        final List<Append> durable = last().stream().filter(Append::isDurable).toList();

        return 1 == Epoch.nodeId(durable.get(durable.size() - 1).epoch()) ? SitePart.ALPHA : SitePart.BETA;
    }

    private List<Append> last()
    {
        return history.appends(Math.max(0, history.count() - 100));
    }

    private boolean isWellSince(final long startNs)
    {
        return last().stream()
            .filter((append) -> append.isDurable() && 2 == append.w() && append.sentNs() - startNs > 0)
            .anyMatch((append) -> near.txid() >= append.txid() && distant.txid() >= append.txid());
    }

    /** The longest time without an acknowledgement since then. */
    long longestPauseMs(final long sinceNs)
    {
        final long[] ends = history.appends(heard).stream()
            .filter((append) -> append.isDurable() && append.endedNs() - sinceNs > 0)
            .mapToLong(Append::endedNs).sorted().toArray();
        heard = Math.max(0, history.count() - 1000);
        long lastNs = sinceNs;
        long longestNs = 0;
        for (final long endNs : ends)
        {
            longestNs = Math.max(longestNs, endNs - lastNs);
            lastNs = endNs;
        }

        return TimeUnit.NANOSECONDS.toMillis(Math.max(longestNs, System.nanoTime() - lastNs));
    }

    /** How many lines each part has said by now. */
    Map<SitePart, Integer> marks()
    {
        final Map<SitePart, Integer> marks = new EnumMap<>(SitePart.class);
        services.forEach((part, service) -> marks.put(part, service.wordCount()));

        return marks;
    }

    /** What was said since then, but for frames and for the lines that say that something runs. */
    List<String> complaints(final Map<SitePart, Integer> marks)
    {
        return services.entrySet().stream()
            .flatMap((entry) -> entry.getValue().words(marks.get(entry.getKey())).stream()).toList();
    }

    /** Each acknowledged append has a txid of its own, and no reader has passed one over. */
    void assertNothingIsLost()
    {
        assertEquals("", near.gap());
        assertEquals("", distant.gap());
        final long[] txids = history.appends(0).stream().filter(Append::isDurable).mapToLong(Append::txid).sorted().toArray();
        for (int i = 1; i < txids.length; i++)
        {
            final long txid = txids[i];
            assertTrue(txid > txids[i - 1], () -> "two appends were given txid " + txid);
        }
    }

    @Override
    public String toString()
    {
        final StringBuilder text = new StringBuilder(history.toString());
        services.values().forEach((service) -> text.append(System.lineSeparator()).append(service));

        return text.toString();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(services.values());
        machine.close();
        history.close();
        CloseHelper.closeAll(volumes.values());
        IoUtil.delete(folder.toFile(), true);
    }
}
