package io.belay.bench.peers;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.belay.bench.result.PerRound;

/**
 * Finds the number of requests per batch with which a closed loop is fastest. Long batches cost less, but short ones let sending
 * overlap with fsync, so the best length depends on the link and the disk. The candidates alternate in short slices.
 */
final class BatchTuner
{
    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(60);
    /** Each candidate is half as long as the previous one, down to this length. */
    private static final int REQUESTS_MIN = 16;

    private final int inFlight;
    private final int candidates;
    private final List<Double> rates = new ArrayList<>();
    private long sliceStartNs;
    private long completedBeforeSlice;

    BatchTuner(final int inFlight, final long nowNs, final long completed)
    {
        this.inFlight = inFlight;
        candidates = Math.max(1, Integer.SIZE - Integer.numberOfLeadingZeros(inFlight / REQUESTS_MIN));
        sliceStartNs = nowNs;
        completedBeforeSlice = completed;
    }

    /** Takes the total of completed requests, and returns the batch length to use now. */
    int poll(final long nowNs, final long completed)
    {
        if (nowNs - sliceStartNs >= SLICE_NS)
        {
            rates.add((completed - completedBeforeSlice) / (double)(nowNs - sliceStartNs));
            sliceStartNs = nowNs;
            completedBeforeSlice = completed;
        }

        return requestsOf(rates.size() % candidates);
    }

    /** Returns the batch length with the highest median rate. */
    int best()
    {
        return requestsOf(IntStream.range(0, Math.min(candidates, rates.size())).boxed()
            .max(Comparator.comparingDouble(this::medianRate)).orElse(0));
    }

    private double medianRate(final int candidate)
    {
        return PerRound.median(
            IntStream.range(0, rates.size()).filter((i) -> candidate == i % candidates).mapToDouble(rates::get).toArray());
    }

    private int requestsOf(final int candidate)
    {
        return inFlight >> candidate;
    }
}
