package io.belay.bench.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.flow.LobsterFormatException;
import io.belay.bench.flow.OrderTimes;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code belay bench latency} command: measures latency under one load.
 */
@Command(
    name = "latency",
    description = "Measures append latency in an open loop: at a fixed rate, in bursts, or at the arrival times in an order " +
        "file. Latency runs from the scheduled send time until the append is acknowledged as fsynced on both nodes.")
final class LatencyCommand extends BelayBench
{
    private static final long SETTLE_NS = 1_000_000_000L;

    @Option(names = "--rate", paramLabel = "N", defaultValue = "5000",
        description = "Frames per second. Default: ${DEFAULT-VALUE}.")
    private double rate;

    @Option(names = "--burst", paramLabel = "N", defaultValue = "1",
        description = "Number of frames sent together in each burst. Default: ${DEFAULT-VALUE}.")
    private int burst;

    @Option(names = "--orders", paramLabel = "FILE",
        description = "A LOBSTER message file whose arrival times are used instead of --rate.")
    private Path orders;

    @Option(names = "--speed", paramLabel = "N", defaultValue = "1",
        description = "Replay speed for --orders, as a multiple of real time. Default: ${DEFAULT-VALUE}.")
    private double speed;

    @Option(names = "--in-flight", paramLabel = "N",
        description = "Runs a closed loop instead, with N appends in flight at all times.")
    private int inFlight;

    @Override
    List<LoadPlan> plans()
    {
        if (null != orders)
        {
            readOrders();
        }

        final LoadPlan plan = inFlight > 0 ?
            LoadPlan.closed(inFlight, bytes, SETTLE_NS, duration.ns()) :
            new LoadPlan(
                LoadPlan.Kind.OPEN,
                LoadPlan.IN_FLIGHT_MAX,
                null == orders ? rate : 0,
                burst,
                null == orders ? null : orders.toAbsolutePath().toString(),
                speed,
                bytes,
                1,
                SETTLE_NS,
                duration.ns());

        return inFlight > 0 ? List.of(warmup(), plan.over(markets)) :
            List.of(warmup(), openWarmup(), plan.over(markets));
    }

    /** Validates the order file before any process is started. */
    private void readOrders()
    {
        try
        {
            OrderTimes.of(orders);
        }
        catch (final UncheckedIOException ex)
        {
            throw new LoadException("--orders: " + why(ex.getCause()), ex);
        }
    }

    private String why(final IOException ex)
    {
        return ex instanceof NoSuchFileException ? "no such file: " + orders :
            ex instanceof LobsterFormatException ? ex.getMessage() : orders + " cannot be read: " + ex;
    }
}
