package io.belay.crash;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.History;
import io.belay.bench.audit.JournalFrames;
import io.belay.bench.audit.Violations;
import io.belay.bench.audit.Violations.Kind;
import io.belay.bench.process.Until;
import io.belay.journal.CorruptJournalException;

/**
 * One round: injects faults while trading continues, heals them, and runs the checks.
 */
final class Round
{
    private static final int PROGRESS_MAX = 200;
    private static final int PROGRESS_TIMEOUT_MS = 5_000;
    private static final long START_TIMEOUT_MS = 10_000;
    private static final long POLL_MS = 200;
    private static final int STARTED = 20;
    /** Approximately the time that a node takes to start. */
    private static final int STARTING_MS_MAX = 3_000;

    private final Pair pair;
    private final int number;
    private final FaultDeck deck;
    private final Random random;
    private final BooleanSupplier isLast;
    private final WritePathCounts counts;
    private final Deque<Fault> active = new ArrayDeque<>();
    private final List<String> kinds = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private final Violations violations = new Violations();
    private boolean isStarting;
    private boolean isHurried;

    /**
     * @param pair   target of the faults.
     * @param number number of the round, starting at 1.
     * @param deck   source of the fault kinds.
     * @param random source of all random choices.
     * @param isLast evaluated after all faults; true if this is the pair's last round, which checks the complete journals.
     * @param counts receives how much the nodes have reused files and used the I/O thread.
     */
    Round(
        final Pair pair, final int number, final FaultDeck deck, final Random random, final BooleanSupplier isLast,
        final WritePathCounts counts)
    {
        this.pair = pair;
        this.number = number;
        this.deck = deck;
        this.random = random;
        this.isLast = isLast;
        this.counts = counts;
    }

    RoundResult run() throws IOException, InterruptedException
    {
        final long beginNs = System.nanoTime();
        pair.note("round " + number);
        final long before = pair.durableCount();
        final int killsBefore = pair.kills();
        try
        {
            pair.restartAll();
            pair.awaitLive();
            pair.wish(History.Instruction.TRADE);
            pair.awaitProgress(STARTED, START_TIMEOUT_MS); // A fault without traffic tests nothing.
            awaitStoredBatches();
            if (pair.bench().settings().isReusing())
            {
                reachReusedFiles();
            }

            injectAll();
            pair.note("restart dead processes");
            pair.restartAll();
            pair.note("await live");
            pair.awaitLive();
            pair.note("live");
            pair.awaitResumed();
            pair.pauseTrading();
            pair.awaitEqual();
            pair.note("check");
            checkAll(isLast.getAsBoolean());
            pair.note("checked");
        }
        catch (final StuckException ex)
        {
            healAllQuietly();
        }
        catch (final CorruptJournalException ex)
        {
            violations.add(Kind.TOOL, "a journal cannot be read: " + ex.getMessage());
            healAllQuietly();
        }

        if (Thread.interrupted())
        {
            throw new InterruptedException("in the middle of a round"); // The result of an interrupted wait is meaningless.
        }

        if (pair.takeNeededPause())
        {
            faults.add("LIVE ONLY AT REST");
        }

        violations.addAll(pair.violations());

        return new RoundResult(number, kinds, faults, pair.kills() - killsBefore,
            pair.durableCount() - before, violations,
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNs));
    }

    /**
     * Waits until both nodes store batches; for some seconds after a restart a node stores single frames. The short runs of the
     * test suite skip this wait.
     */
    private void awaitStoredBatches() throws IOException, InterruptedException
    {
        if (!pair.bench().settings().isOneDeal())
        {
            Until.holds(POLL_MS, TimeUnit.MILLISECONDS.toNanos(START_TIMEOUT_MS), this::areBothStoringBatches);
        }
    }

    private boolean areBothStoringBatches() throws IOException
    {
        return pair.machine(0).isStoringBatches() && pair.machine(1).isStoringBatches();
    }

    private void reachReusedFiles() throws IOException, InterruptedException, StuckException
    {
        final ReuseLoad load = new ReuseLoad(pair);
        if (!load.hasSnapshots())
        {
            pair.awaitResumed();
            checkAndRetire(load);
        }

        load.fillFiles();
        checkAndRetire(load);
        load.hurryIntoReusedFiles();
        isHurried = true;
    }

    private void checkAndRetire(final ReuseLoad load) throws IOException, InterruptedException, StuckException
    {
        pair.pauseTrading();
        pair.awaitEqual();
        checkAll(false);
        load.retireChecked();
    }

    /** Kills and power cuts hit at full speed. During the other faults, that speed could fill the disks. */
    private Fault inject(final FaultKind kind) throws IOException, InterruptedException, StuckException
    {
        if (!kind.name().startsWith("kill-") && !kind.name().startsWith("power-"))
        {
            endHurry();
        }

        final Fault fault = kind.injection().inject(kind.name(), pair, random);
        endHurry();

        return fault;
    }

    private void endHurry()
    {
        if (isHurried)
        {
            pair.wish(History.Instruction.TRADE);
            isHurried = false;
        }
    }

    private void injectAll() throws IOException, InterruptedException, StuckException
    {
        for (int left = 1 + random.nextInt(pair.bench().settings().faults()); left > 0 && !isDealtOut(); left--)
        {
            if (!isStarting)
            {
                // A short timeout lets some faults hit while the pair is still recovering from the previous one. It is also used
                // if a process is dead, because there may be no progress to wait for.
                pair.awaitProgress(1 + random.nextInt(PROGRESS_MAX), 0 == random.nextInt(3) || !pair.isAlive() ?
                    random.nextInt(PROGRESS_TIMEOUT_MS / 10) : PROGRESS_TIMEOUT_MS);
            }

            isStarting = false;
            final FaultKind kind = draw();
            if (null == kind)
            {
                break;
            }

            final String storedForm = areBothStoringBatches() ? " [stored batches]" : "";
            counts.sample(pair);
            final boolean isReused = pair.isInReusedFiles();
            final Fault fault = inject(kind);
            faults.add(fault.text() + storedForm + (isReused ? " [reused files]" : ""));
            if (fault.isDone())
            {
                kinds.add(kind.name());
                counts.onFault(kind, isReused);
            }
            else
            {
                deck.putBack(kind);
            }

            pair.note(fault.text());
            active.push(fault);
            if (0 != random.nextInt(4))
            {
                healAndCheck(left > 1);
            }
        }

        healAndCheck(false);
    }

    private boolean isDealtOut()
    {
        return pair.bench().settings().isOneDeal() && deck.isDealtOut();
    }

    /** Selects the next fault kind. If all pending kinds need a healthy pair, the pair is healed first. */
    private FaultKind draw() throws IOException, InterruptedException, StuckException
    {
        pair.isCalm(active.isEmpty());
        final FaultKind kind = deck.draw(pair.layout(), pair.isAlive(), pair.isCalm(), random);
        if (null != kind || !deck.fits(pair.layout()))
        {
            return kind;
        }

        healAndCheck(false);
        pair.awaitLive();
        pair.isCalm(true);

        return deck.draw(pair.layout(), true, true, random);
    }

    private void healAndCheck(final boolean isMoreToCome) throws IOException, InterruptedException, StuckException
    {
        if (!active.isEmpty())
        {
            healAll();
            checkBeforeRepair();
            if (isMoreToCome && random.nextBoolean())
            {
                isStarting = true;
                pair.start();
                pair.awaitReady(random.nextInt(STARTING_MS_MAX)); // The next fault hits while a node is recovering.
            }
            else
            {
                restartAll();
            }
        }
    }

    /**
     * Restarts dead processes. Trading is usually paused meanwhile, because starting needs CPU time; replicas catch up
     * afterwards.
     */
    private void restartAll() throws IOException, InterruptedException, StuckException
    {
        if (0 != random.nextInt(4))
        {
            pair.wish(History.Instruction.REST);
        }

        pair.restartAll();
        pair.wish(History.Instruction.TRADE);
    }

    private void healAll() throws IOException, InterruptedException, StuckException
    {
        final long holdMs = active.stream().mapToLong(Fault::holdMs).max().orElse(0);
        TimeUnit.MILLISECONDS.sleep(holdMs);
        while (!active.isEmpty())
        {
            active.pop().healing().heal();
        }

        pair.note("healed");
    }

    private void healAllQuietly() throws IOException, InterruptedException
    {
        try
        {
            healAll();
        }
        catch (final StuckException ignore)
        {
            // The violation has already been recorded.
        }
    }

    /** Checks, before any repair, that the journals of both nodes, running or not, contain the appends acknowledged so far. */
    private void checkBeforeRepair() throws IOException
    {
        final HistoryCheck check = new HistoryCheck(pair.appends(pair.checked()));
        for (final Machine machine : pair.machines())
        {
            final long fromSequence = pair.checked().sequences().get(machine.index());
            check.holdsAlready(machine.name(), machine.index(),
                JournalFrames.readValidPrefix(machine.journal(), fromSequence).markets(), pair.doubts());
        }

        violations.addAll(check.violations());
    }

    private void checkAll(final boolean isThorough) throws IOException, InterruptedException
    {
        final CheckedPrefix from = isThorough ? pair.retired() : pair.checked();
        final Machine alpha = pair.machine(0);
        final Machine beta = pair.machine(1);
        final JournalFrames one = JournalFrames.read(alpha.journal(), from.sequences().get(0));
        final JournalFrames other = JournalFrames.read(beta.journal(), from.sequences().get(1));
        final List<Integer> appendCounts = pair.traders().stream().map((trader) -> trader.history().count()).toList();
        final CheckedPrefix checked = from.and(appendCounts, one, other);
        final List<Append> appends = pair.appends(from);
        violations.addAll(new HistoryCheck(appends)
            .holds(alpha.name(), one.markets(), pair.doubts())
            .holds(beta.name(), other.markets(), pair.doubts())
            .isSound(alpha.name(), one.markets(), from.heads())
            .areEqual(one.markets(), other.markets())
            .isConsistent()
            .violations());
        violations.addAll(pair.follower().check(checked.heads(), one.markets()));
        violations.addAll(
            new QuorumCheck(appends).checkDegradedAcks(checked.degradedEpochs()).checkNoAcksDuring(pair.outages()).violations());
        if (isThorough)
        {
            tool("verify", alpha.journal());
            tool("verify", beta.journal());
            // The nodes are running and keep raising the clock ceilings of markets that the paused traders have open.
            tool("diff --common", alpha.journal(), beta.journal());
        }
        else if (appends.stream().noneMatch((append) -> append.fate().isPending()))
        {
            pair.checked(checked);
        }
    }

    private void tool(final String command, final Path... journals) throws InterruptedException
    {
        final BelayInvocation tool = BelayInvocation.inspect(command, journals);
        if (!tool.isDone())
        {
            violations.add(Kind.TOOL, tool.command() + " exited with status " + tool.code() + ": " + tool.output());
        }
    }
}
