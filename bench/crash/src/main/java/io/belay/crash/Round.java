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
 * One round: some faults while trading goes on, then healing, and then the checks.
 */
final class Round
{
    private static final int PROGRESS_MAX = 200;
    private static final int PROGRESS_TIMEOUT_MS = 5_000;
    private static final long START_TIMEOUT_MS = 10_000;
    private static final long POLL_MS = 200;
    private static final int STARTED = 20;
    /** About as long as a node takes to start. */
    private static final int STARTING_MS_MAX = 3_000;

    private final Pair pair;
    private final int number;
    private final Deck deck;
    private final Random random;
    private final BooleanSupplier isLast;
    private final Deque<Fault> active = new ArrayDeque<>();
    private final List<String> kinds = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private final Violations violations = new Violations();
    private boolean isStarting;

    /**
     * @param pair   to do it to.
     * @param number of the round, from 1.
     * @param deck   of faults.
     * @param random for all choices.
     * @param isLast of the pair, asked after all faults: then everything is checked anew.
     */
    Round(final Pair pair, final int number, final Deck deck, final Random random, final BooleanSupplier isLast)
    {
        this.pair = pair;
        this.number = number;
        this.deck = deck;
        this.random = random;
        this.isLast = isLast;
    }

    RoundResult run() throws IOException, InterruptedException
    {
        final long beginNs = System.nanoTime();
        pair.note("round " + number);
        final long before = pair.durableCount();
        final int killsBefore = pair.kills();
        try
        {
            pair.mend();
            pair.awaitLive();
            pair.wish(History.Wish.TRADE);
            pair.awaitProgress(STARTED, START_TIMEOUT_MS); // A fault that nothing is sent through shows nothing.
            pair.wish(History.Wish.REST);
            pair.bench().classes().make();
            pair.wish(History.Wish.TRADE);
            awaitStoredBatches();
            injectAll();
            pair.note("mend");
            pair.mend();
            pair.note("await live");
            pair.awaitLive();
            pair.note("live");
            pair.awaitResumed();
            pair.rest();
            pair.awaitEqual();
            pair.note("check");
            checkAll();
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
            throw new InterruptedException("in the middle of a round"); // What it was waiting for says nothing.
        }

        if (pair.takeRested())
        {
            faults.add("LIVE ONLY AT REST");
        }

        violations.addAll(pair.violations());

        return new RoundResult(number, kinds, faults, pair.kills() - killsBefore,
            pair.durableCount() - before, violations,
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNs));
    }

    /** For some seconds after a restart a node stores single frames. The short runs of the test suite do not wait for that. */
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

    private void injectAll() throws IOException, InterruptedException, StuckException
    {
        for (int left = 1 + random.nextInt(pair.bench().settings().faults()); left > 0 && !isDealtOut(); left--)
        {
            if (!isStarting)
            {
                // Some come while the pair still recovers from the one before, and where a process is dead there may be no
                // progress to wait for.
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
            final Fault fault = kind.injection().inject(kind.name(), pair, random);
            faults.add(fault.text() + storedForm);
            if (fault.isDone())
            {
                kinds.add(kind.name());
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

    /** Where only such are due that need a pair which is well, it is mended for them. */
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
            checkHeld();
            if (isMoreToCome && random.nextBoolean())
            {
                isStarting = true;
                pair.start();
                pair.awaitReady(random.nextInt(STARTING_MS_MAX)); // The next comes while a node recovers.
            }
            else
            {
                mend();
            }
        }
    }

    /** Mostly trading rests until the processes run: they need the processor, and what was lost is caught up with after. */
    private void mend() throws IOException, InterruptedException, StuckException
    {
        if (0 != random.nextInt(4))
        {
            pair.wish(History.Wish.REST);
        }

        pair.mend();
        pair.wish(History.Wish.TRADE);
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
            // It is stuck already, and that was noted.
        }
    }

    /** Before anything is repaired: what was acknowledged by now is at both nodes, dead or not. */
    private void checkHeld() throws IOException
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

    private void checkAll() throws IOException, InterruptedException
    {
        final boolean isThorough = isLast.getAsBoolean();
        final Checked from = isThorough ? pair.nothingChecked() : pair.checked();
        final Machine alpha = pair.machine(0);
        final Machine beta = pair.machine(1);
        final JournalFrames one = JournalFrames.read(alpha.journal(), from.sequences().get(0));
        final JournalFrames other = JournalFrames.read(beta.journal(), from.sequences().get(1));
        final List<Integer> counts = pair.traders().stream().map((trader) -> trader.history().count()).toList();
        final Checked checked = from.and(counts, one, other);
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
            new QuorumCheck(appends).isAloneByRight(checked.soleEpochs()).isSilent(pair.silences()).violations());
        if (isThorough)
        {
            tool("verify", alpha.journal());
            tool("verify", beta.journal());
            // The nodes run, and go on raising the ceilings of markets that resting traders have open.
            tool("diff --common", alpha.journal(), beta.journal());
        }
        else if (appends.stream().noneMatch((append) -> append.fate().isOpen()))
        {
            pair.checked(checked);
        }
    }

    private void tool(final String command, final Path... journals) throws InterruptedException
    {
        final Order tool = Order.inspect(command, journals);
        if (!tool.isDone())
        {
            violations.add(Kind.TOOL, tool.command() + " ended with " + tool.code() + ": " + tool.said());
        }
    }
}
