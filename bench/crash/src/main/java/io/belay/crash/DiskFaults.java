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
 * Disk faults: power loss, a full disk, failing or slow fsyncs, and corruption.
 */
final class DiskFaults
{
    private static final int FULL_MS_MIN = 1_000;
    private static final int FULL_MS_MAX = 3_000;
    /** Delay before an fsync fails, so that earlier acknowledgements reach the clients before the failure. */
    private static final long REFUSAL_DELAY_US = 300_000;
    /** Maximum wait for an fsync. None occurs while nothing is appended. */
    private static final long SYNC_TIMEOUT_MS = 3_000;
    private static final long EXIT_WAIT_MS = 1_000;
    private static final int SLOW_US_MIN = 20_000;
    private static final int SLOW_US_MAX = 1_500_000;
    private static final int SLOW_MS_MIN = 1_000;
    private static final int SLOW_MS_MAX = 2_500;
    /** Attempts to find a written byte, since most of a file is preallocated zeros. */
    private static final int WRITTEN_TRIES = 4096;

    private DiskFaults()
    {
    }

    /**
     * Cuts the power of one machine's disk, or of both at once. The nodes are killed, and the disks return with only the data
     * that had reached them.
     * <p>
     * If one disk is cut, every append acknowledged at W=2 must survive on the other. If both are cut, or the only one that has
     * an append, an acknowledgement received after the cut began may depend on an fsync that returned while the file system was
     * shutting down. Such an acknowledgement is not checked if its append was sent before the cut ended.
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

    /** Fills a disk while the trading processes append as fast as they can, and later frees the space. */
    static Fault fill(final String name, final Pair pair, final Random random) throws IOException
    {
        final Machine machine = pair.machine(random.nextInt(2));
        machine.volume().fill();
        pair.wish(History.Instruction.HURRY);

        return Fault.of(name + " of " + machine.name(), random.nextInt(FULL_MS_MIN, FULL_MS_MAX), () ->
        {
            pair.wish(History.Instruction.TRADE);
            machine.volume().free();
        });
    }

    /**
     * Makes one fsync or all fsyncs of a disk fail, or delays them. After a failed fsync the node must exit, and no append may be
     * acknowledged until the node has been restarted.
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
            () -> machine.control().disk(FaultControl.Mode.HEALTHY, 0));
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
        final String before = housekeepingAwaited(machine); // A full disk may already have caused such a line.
        machine.control().disk(mode, REFUSAL_DELAY_US);
        Pair.await(SYNC_TIMEOUT_MS, () -> 0 != machine.control().failedAtNs() || !machine.isNodeAlive());
        final long failedAtNs = machine.control().failedAtNs();
        if (0 == failedAtNs)
        {
            machine.control().disk(FaultControl.Mode.HEALTHY, 0);

            return Fault.missed(name + " of " + machine.name() + " had no effect: no fsync occurred");
        }

        if (Pair.await(Machine.END_TIMEOUT_MS, () -> !machine.isNodeAlive() || isOfHousekeeping(machine, mode, before)) &&
            machine.isNodeAlive())
        {
            machine.control().disk(FaultControl.Mode.HEALTHY, 0);

            return Fault.over(name + " of " + machine.name() + " hit the fsync of a summary or of the next file, which is " +
                "retried");
        }

        machine.noticeDown("a sync failed", failedAtNs);
        if (!machine.node().awaitExit(EXIT_WAIT_MS))
        {
            pair.violations().add(Kind.PROCESS, machine.name() + "'s node keeps running after a failed fsync");
            machine.killNode();
        }

        machine.control().disk(FaultControl.Mode.HEALTHY, 0);

        return Fault.over(name + " of " + machine.name() + ", exited with status " + machine.node().exitCode());
    }

    /**
     * Returns whether the node is waiting for its disk. The node logs this only once, so a failed fsync of its next file during
     * the wait could not be recognised.
     */
    private static boolean isWaiting(final Machine machine)
    {
        return machine.status().filter(NodeStatus::isJournalWaiting).isPresent();
    }

    /**
     * Returns whether the failed fsync was that of a summary or of the next file. No acknowledgement depends on these, so the
     * node keeps running.
     */
    private static boolean isOfHousekeeping(final Machine machine, final FaultControl.Mode mode, final String before)
    {
        final String now = housekeepingAwaited(machine);

        return FaultControl.Mode.FAIL_ONCE == mode && !now.isEmpty() && !now.equals(before);
    }

    /** Returns the node's log lines that report waiting for a summary or the next file. */
    private static String housekeepingAwaited(final Machine machine)
    {
        return machine.node().lastOutput().lines()
            .filter((line) -> line.matches(".*waits for its disk: the (summary of|next file) .*")).reduce("", String::concat);
    }

    /**
     * Corrupts one byte of a journal while its node is down. The node must either repair the journal from the other node or
     * refuse it. In the latter case the journal is deleted, as an operator would do, and the node is resynchronised. The checks
     * verify that corrupt data is never delivered.
     */
    static Fault corrupt(final String name, final Pair pair, final Random random)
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
                pair.violations().add(Kind.PROCESS, place + ": the node neither starts nor reports a corrupt journal: " +
                    machine.node().lastOutput());
            }

            wipeAndResynchronise(pair, machine);

            return Fault.over(place + ": journal refused, resynchronised");
        }

        pair.awaitLive();
        final BelayInvocation verify = BelayInvocation.inspect("verify", machine.journal());
        if (verify.isDone())
        {
            pair.follower().damaged().end();

            return Fault.over(place + ": repaired or harmless");
        }

        machine.killNode();
        wipeAndResynchronise(pair, machine);

        return Fault.over(place + ": found by verify, resynchronised");
    }

    /** Deletes the node's directory and lets the node resynchronise, as an operator does with a refused journal. */
    private static void wipeAndResynchronise(final Pair pair, final Machine machine)
        throws IOException, InterruptedException, StuckException
    {
        machine.killNode();
        IoUtil.delete(machine.directory().toFile(), false);
        pair.follower().damaged().end();
        pair.checked(pair.nothingChecked());
        pair.restartAll();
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
