package io.belay.crash;

import java.io.IOException;
import java.util.Collections;
import java.util.Locale;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.belay.bench.process.RunException;
import io.belay.bench.process.ShutdownHook;
import io.belay.node.cli.ExitCodes;

/**
 * All rounds of a run, on one pair of machines after the other. Of one thread; when the process
 * is told to end, what it has mounted is taken down first.
 */
final class CrashRun implements AutoCloseable
{
    /** To begin a pair takes as long as some faults do, and so does reading its journals from their beginning at its end. */
    private static final int ROUNDS_A_PAIR_MIN = 4;
    private static final int ROUNDS_A_PAIR_MAX = 10;
    /** Rounds: a kind that finds nothing to do in all of them never will. */
    private static final int ONE_DEAL_MAX = 2 * Faults.ALL.size();
    private static final long EXIT_TIMEOUT_S = 180;
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    private final Settings settings;
    private final Consumer<String> screen;
    private final Workbench bench;
    private final Deck deck;
    private final Tally tally;
    private final CountDownLatch isDown = new CountDownLatch(1);
    private final ShutdownHook onExit;
    private Pair pair;
    private Layout before;
    private int pairs;
    private int roundsLeft;
    private volatile Thread runner;

    /**
     * @param settings of the run.
     * @param screen   told each line.
     * @throws RunException when there is nothing that could be done here.
     * @throws IOException  when the run's directories cannot be made.
     */
    CrashRun(final Settings settings, final Consumer<String> screen) throws RunException, IOException
    {
        this.settings = settings;
        this.screen = screen;
        bench = Workbench.open(settings);
        deck = new Deck(
            Faults.ALL.stream().flatMap((kind) -> Collections.nCopies(settings.turns(kind.name()), kind).stream()).toList(),
            (kind) -> kind.whyNot(bench));
        tally = new Tally(settings.seed(), deck.skipped());
        if (deck.isEmpty())
        {
            bench.close();
            throw new RunException(ExitCodes.PRECONDITION, "none of the faults asked for can be done here: " + deck.skipped());
        }

        onExit = new ShutdownHook("crash-cleanup", this::closeOnExit);
    }

    /** Mounts and namespaces would outlive this process. The thread that uses them takes them down, when it is told to. */
    private void closeOnExit()
    {
        final Thread user = runner;
        if (null != user)
        {
            user.interrupt();
            try
            {
                isDown.await(EXIT_TIMEOUT_S, TimeUnit.SECONDS);
            }
            catch (final InterruptedException ex)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    Tally run() throws IOException, InterruptedException
    {
        runner = Thread.currentThread();
        screen.accept("seed " + settings.seed() + "  " + bench.out());
        deck.skipped().forEach((kind, reason) -> screen.accept("skipped " + kind + ": " + reason));
        try
        {
            rounds();
        }
        catch (final InterruptedException ex)
        {
            if (null != pair)
            {
                tally.add(pair.appends(pair.nothingChecked()));
            }

            tally.table().forEach(screen); // Of what was done until then.
            throw ex;
        }

        closePair();

        return tally;
    }

    private void rounds() throws IOException, InterruptedException
    {
        final long beginNs = System.nanoTime();
        for (int i = 1; isDue(i) && System.nanoTime() - beginNs < settings.durationNs(); i++)
        {
            final int number = i;
            final Random random = new Random(seedOf(number));
            final Round round = new Round(present(random), number, deck, random, () -> isPairDone(number));
            roundsLeft--;
            final RoundResult result = round.run();
            tally.add(result);
            tell(result);
            if (!result.violations().isEmpty())
            {
                pair.keep();
                closePair();
            }
            else if (isPairDone(number))
            {
                closePair();
            }
        }
    }

    /** Whether there is to be a round of this number. */
    private boolean isDue(final int number)
    {
        return settings.isOneDeal() ? !deck.isDealtOut() && number <= ONE_DEAL_MAX : number <= settings.rounds();
    }

    /** Whether the round of this number is the last one of its pair. */
    private boolean isPairDone(final int number)
    {
        return 0 == roundsLeft || !isDue(number + 1) || !deck.fits(pair.layout()) ||
            pair.traders().stream().anyMatch((trader) -> trader.history().isFull());
    }

    /** Random begins alike for seeds that are close to each other. */
    private long seedOf(final int number)
    {
        return new SplittableRandom(settings.seed() + number * GOLDEN_GAMMA).nextLong();
    }

    private Pair present(final Random random) throws IOException
    {
        if (null == pair)
        {
            Layout layout = Layout.choose(bench, ++pairs, random);
            while (null == before ? !deck.fits(layout) : !deck.fits(layout, before))
            {
                layout = Layout.choose(bench, ++pairs, random);
            }

            before = layout;

            pair = Pair.create(bench, layout, pairs, random);
            roundsLeft = random.nextInt(ROUNDS_A_PAIR_MIN, ROUNDS_A_PAIR_MAX + 1);
            screen.accept("pair " + pairs + ": " + pair.layout());
        }

        return pair;
    }

    private void closePair()
    {
        if (null != pair)
        {
            tally.add(pair.appends(pair.nothingChecked()));
            pair.close();
            pair = null;
        }
    }

    private void tell(final RoundResult result)
    {
        screen.accept(String.format(Locale.ROOT, "round %d: %s | %,d acknowledged, %s, %.1f s", result.number(),
            String.join("; ", result.faults()), result.durable(),
            result.violations().isEmpty() ? "ok" : "VIOLATED", result.ms() / 1000.0));
        result.violations().lines().forEach((line) -> screen.accept("  " + line));
    }

    @Override
    public void close() throws IOException
    {
        final boolean wasInterrupted = Thread.interrupted(); // What follows waits for programs to end.
        try
        {
            closePair();
        }
        finally
        {
            bench.close();
            isDown.countDown();
            onExit.remove();
        }

        if (wasInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }
}
