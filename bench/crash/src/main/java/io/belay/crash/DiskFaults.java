package io.belay.crash;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import io.belay.bench.audit.History;
import io.belay.bench.audit.Span;
import io.belay.bench.audit.Violations.Kind;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import org.agrona.IoUtil;

/**
 * What befalls disks: they lose their power, fill up, refuse, take their time or rot.
 */
final class DiskFaults
{
    private static final int FULL_MS_MIN = 1_000;
    private static final int FULL_MS_MAX = 3_000;
    /** What was promised before the refusal is heard before it. */
    private static final long REFUSAL_DELAY_US = 300_000;
    /** While nothing is appended there is nothing to sync. */
    private static final long SYNC_TIMEOUT_MS = 3_000;
    private static final long LAST_WORDS_MS = 1_000;
    private static final int SLOW_US_MIN = 20_000;
    private static final int SLOW_US_MAX = 1_500_000;
    private static final int SLOW_MS_MIN = 1_000;
    private static final int SLOW_MS_MAX = 2_500;
    /** Most of a file is room for what comes. */
    private static final int WRITTEN_TRIES = 4096;

    private DiskFaults()
    {
    }

    /**
     * The power of one machine's disk, or of both at once, goes; the nodes die, and the disks come back with what was on
     * them.
     * <p>
     * When one is cut, whatever was on two disks must live on at the other. When both are, or the only one that holds it, an
     * acknowledgement that was heard after the cut began may rest on a sync that returned while the file system was going down,
     * and does not count if its append was sent before the cut had ended.
     */
    static Fault cutPower(final String name, final Pair pair, final Random random, final boolean isBoth)
        throws IOException, InterruptedException
    {
        final Machine first = pair.machine(random.nextInt(2));
        final List<Machine> machines = isBoth ? List.of(first, pair.machine(1 - first.index())) : List.of(first);
        machines.forEach(Machine::excuseEnd);
        final long fromNs = System.nanoTime();
        Volume.cutPower(machines.stream().map(Machine::volume).toList());
        for (final Machine machine : machines)
        {
            machine.killNode();
        }

        pair.doubts().add(isBoth ?
            new Span(fromNs, System.nanoTime(), "power cut of both") :
            new Span(fromNs, System.nanoTime(), "power cut of the only holder", first.index()));

        for (final Machine machine : machines)
        {
            machine.volume().powerUp();
        }

        return Fault.over(name + (isBoth ? "" : " of " + first.name()));
    }

    /** A disk has no free block, while trading processes write as much as they can; then there is room again. */
    static Fault fill(final String name, final Pair pair, final Random random) throws IOException
    {
        final Machine machine = pair.machine(random.nextInt(2));
        machine.volume().fill();
        pair.wish(History.Wish.HURRY);

        return Fault.of(name + " of " + machine.name(), random.nextInt(FULL_MS_MIN, FULL_MS_MAX), () ->
        {
            pair.wish(History.Wish.TRADE);
            machine.volume().free();
        });
    }

    /**
     * A disk refuses one sync, or all of them, or takes its time. A node whose disk has refused must end, and not one append
     * may be acknowledged after that, until it was started again.
     */
    static Fault disturb(final String name, final Pair pair, final Random random, final FaultControl.Mode mode)
        throws InterruptedException
    {
        final Machine machine = pair.machine(random.nextInt(2));

        return FaultControl.Mode.DELAY == mode ? slow(name, machine, random) : refuse(name, pair, machine, mode);
    }

    private static Fault slow(final String name, final Machine machine, final Random random)
    {
        final int delayUs = random.nextInt(SLOW_US_MIN, SLOW_US_MAX);
        machine.control().disk(FaultControl.Mode.DELAY, delayUs);

        return Fault.of(
            name + " of " + machine.name() + " by " + delayUs / 1000 + " ms", random.nextInt(SLOW_MS_MIN, SLOW_MS_MAX),
            () -> machine.control().disk(FaultControl.Mode.WELL, 0));
    }

    private static Fault refuse(final String name, final Pair pair, final Machine machine, final FaultControl.Mode mode)
        throws InterruptedException
    {
        if (!machine.isNodeAlive())
        {
            return Fault.missed(name + " found " + machine.name() + " dead");
        }

        if (!Pair.await(SYNC_TIMEOUT_MS, () -> !isWaiting(machine)))
        {
            return Fault.missed(name + " found " + machine.name() + " waiting for its disk");
        }

        machine.excuseEnd();
        final String before = housekeepingAwaited(machine); // After a full disk there is one already.
        machine.control().disk(mode, REFUSAL_DELAY_US);
        Pair.await(SYNC_TIMEOUT_MS, () -> 0 != machine.control().failedAtNs() || !machine.isNodeAlive());
        final long failedAtNs = machine.control().failedAtNs();
        if (0 == failedAtNs)
        {
            machine.control().disk(FaultControl.Mode.WELL, 0);

            return Fault.missed(name + " of " + machine.name() + " met no sync");
        }

        if (Pair.await(Machine.END_TIMEOUT_MS, () -> !machine.isNodeAlive() || isOfHousekeeping(machine, mode, before)) &&
            machine.isNodeAlive())
        {
            machine.control().disk(FaultControl.Mode.WELL, 0);

            return Fault.over(name + " of " + machine.name() + " met a summary or the next file, which is written again");
        }

        machine.noticeDown("a sync failed", failedAtNs);
        if (!machine.node().awaitExit(LAST_WORDS_MS))
        {
            pair.violations().add(Kind.PROCESS, machine.name() + "'s node goes on after a sync that failed");
            machine.killNode();
        }

        machine.control().disk(FaultControl.Mode.WELL, 0);

        return Fault.over(name + " of " + machine.name() + ", ended with " + machine.node().exitCode());
    }

    /** A node says once that it waits: of a sync of its next file that fails meanwhile there is no word to go by. */
    private static boolean isWaiting(final Machine machine)
    {
        return machine.status().filter(NodeStatus::isJournalWaiting).isPresent();
    }

    /** Nothing that was acknowledged rests on a summary or the next file: when one sync of those fails, the node goes on. */
    private static boolean isOfHousekeeping(final Machine machine, final FaultControl.Mode mode, final String before)
    {
        final String now = housekeepingAwaited(machine);

        return FaultControl.Mode.FAIL_ONCE == mode && !now.isEmpty() && !now.equals(before);
    }

    /** The lines that say so. */
    private static String housekeepingAwaited(final Machine machine)
    {
        return machine.node().lastOutput().lines()
            .filter((line) -> line.matches(".*waits for its disk: the (summary of|next file) .*")).reduce("", String::concat);
    }

    /**
     * One byte of a journal changes while its node is down. The node must mend it from the other, or refuse the journal; then an
     * operator takes that away, and the node is filled anew. What was damaged is never handed to anybody: the checks compare.
     */
    static Fault rot(final String name, final Pair pair, final Random random)
        throws IOException, InterruptedException, StuckException
    {
        final Machine machine = pair.machine(random.nextInt(2));
        machine.killNode();
        final Path file = choose(machine.journal(), random);
        pair.follower().damaged().begin(machine.journal(), file);
        final String place = name + " of " + machine.name() + ", byte " + flip(file, random) + " of " +
            machine.journal().relativize(file);
        pair.note(place);
        machine.startNode(pair.files().write(machine));
        if (!machine.node().awaitReady(Machine.READY_TIMEOUT_MS))
        {
            if (!machine.node().awaitExit(Machine.END_TIMEOUT_MS) || ExitCodes.CORRUPTION != machine.node().exitCode())
            {
                pair.violations().add(Kind.PROCESS, place + ": its node does not start, and does not say that its journal " +
                    "is damaged: " + machine.node().lastOutput());
            }

            fillAnew(pair, machine);

            return Fault.over(place + ": refused, filled anew");
        }

        pair.awaitLive();
        final Order verify = Order.inspect("verify", machine.journal());
        if (verify.isDone())
        {
            pair.follower().damaged().end();

            return Fault.over(place + ": mended, or of no matter");
        }

        machine.killNode();
        fillAnew(pair, machine);

        return Fault.over(place + ": found by verify, filled anew");
    }

    /** What an operator does with a journal that is refused. */
    private static void fillAnew(final Pair pair, final Machine machine)
        throws IOException, InterruptedException, StuckException
    {
        machine.killNode();
        IoUtil.delete(machine.directory().toFile(), false);
        pair.follower().damaged().end();
        pair.checked(pair.nothingChecked());
        pair.mend();
        pair.awaitLive();
    }

    private static Path choose(final Path journal, final Random random) throws IOException
    {
        try (Stream<Path> all = Files.walk(journal))
        {
            final List<Path> files =
                all.filter(Files::isRegularFile).filter((file) -> file.toFile().length() > 0).sorted().toList();

            return files.get(random.nextInt(files.size()));
        }
    }

    private static long flip(final Path path, final Random random) throws IOException
    {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw"))
        {
            long offset = 0;
            int before = 0;
            for (int i = 0; 0 == before && i < WRITTEN_TRIES; i++)
            {
                offset = random.nextLong(file.length());
                file.seek(offset);
                before = file.read();
            }

            file.seek(offset);
            file.write(before ^ 1 << random.nextInt(Byte.SIZE));

            return offset;
        }
    }
}
