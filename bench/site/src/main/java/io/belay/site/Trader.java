package io.belay.site;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.AppendState;
import io.belay.bench.audit.History;
import io.belay.bench.trade.TraderCommand;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The sample trading process on a node's machine. It uses shared memory, and follows its market to the other machine. */
final class Trader
{
    static final String PROGRAM = "trader";

    private static final int RATE = 25;
    private static final int WINDOW = 256;
    /** One append in eight has a random length up to this, which fills a journal file in about 40 s. */
    private static final int LENGTH_MAX = 64_000;
    private static final int EXTRA_SECONDS = 3600;
    private static final long NUMBERS_PER_START = 100_000_000;

    private final Machine machine;
    private final History history;
    private int startCount;
    private int measuredCount;

    /** Installs the process on a machine, without starting it. */
    Trader(final Machine machine, final long clientId, final long seconds, final long seed)
    {
        this.machine = machine;
        final Path file = machine.shell().home().resolve("history-" + clientId);
        final List<String> markets = List.of(SiteSetup.QUOTES);
        history = History.create(
            file, new History.Capacity((int)(seconds + EXTRA_SECONDS) * RATE, WINDOW, LENGTH_MAX, false), clientId, markets);
        machine.install(PROGRAM, () ->
        {
            final List<String> arguments =
                TraderCommand.arguments(machine.name() + "=" + Machine.DRIVER_DIRECTORY, markets, file, seed, RATE, null);
            arguments.addAll(List.of("--resend", "--remote", "--first-number=" + ++startCount * NUMBERS_PER_START));
            return machine.shell().installation().belay(arguments);
        });
    }

    boolean isStarting()
    {
        return machine.isStarting(PROGRAM);
    }

    History history()
    {
        return history;
    }

    /** Returns the median and the maximum latency of the appends that have completed since the last call, or nothing. */
    List<Double> takeLatencyMs()
    {
        final List<Append> ended = history.appends(measuredCount).stream()
            .takeWhile((append) -> AppendState.IN_FLIGHT != append.fate() && AppendState.UNKNOWN != append.fate()).toList();
        measuredCount += ended.size();
        final double[] sorted = ended.stream().filter(Append::isDurable)
            .mapToDouble((append) -> TimeUnit.NANOSECONDS.toMicros(append.endedNs() - append.sentNs()) / 1e3).sorted().toArray();

        return 0 == sorted.length ? List.of() : List.of(sorted[sorted.length / 2], sorted[sorted.length - 1]);
    }
}
