package io.belay.journal.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.belay.journal.cycle.CycleName;

/**
 * Runs the checks of the scrubber. A file that cannot be opened, or whose damage cannot be handled, is reported as a problem and
 * tried again, while the other files are still verified.
 */
final class TargetVerifier implements AutoCloseable
{
    static final long UNTHROTTLED_BYTES_MAX = 256 << 20;
    private static final long RETRY_MS = 5_000;

    private final JournalStorage storage;
    private final DamageList damage;
    private final DeviceReader reader;
    private final AtomicLong verifiedBytes = new AtomicLong();
    private final Map<Path, Failure> failures = new LinkedHashMap<>();
    private volatile String problem;
    private ScrubTarget current;
    private ScrubTarget.Check check;

    private record Failure(ScrubTarget target, long timeMs, String message)
    {
    }

    TargetVerifier(final JournalStorage storage, final DamageList damage)
    {
        this.storage = storage;
        this.damage = damage;
        reader = new DeviceReader(storage);
    }

    /** Verifies one chunk of the targets, or returns false if all are done. */
    boolean step(final Iterator<ScrubTarget> targets, final long nowMs)
    {
        while (null == current || !current.isCurrent())
        {
            endCheck();
            if (!targets.hasNext())
            {
                return false;
            }

            current = targets.next();
        }

        try
        {
            check = null == check ? current.open(reader) : check;
            verifiedBytes.addAndGet(check.step());
            if (check.isDone())
            {
                if (check.isDamaged() && current.lengthMin() > UNTHROTTLED_BYTES_MAX && current.isCurrent())
                {
                    current.onDamaged(reader.describeDamage(), nowMs);
                }
                else if (check.isDamaged())
                {
                    verifyNow(current, nowMs); // The file may have been repaired since it was opened.
                }

                endCheck();
            }
        }
        catch (final IOException | RuntimeException ex)
        {
            onFailed(current, ex, nowMs);
            endCheck();
        }

        return true;
    }

    /** Closes a file that has been deleted during a pause, so that its space is freed. */
    void closeIfDeleted()
    {
        if (null != current && !current.isCurrent())
        {
            endCheck();
        }
    }

    private void endCheck()
    {
        reader.closeFile();
        current = null;
        check = null;
    }

    void verifyNow(final ScrubTarget target, final long nowMs)
    {
        try (DeviceReader file = new DeviceReader(storage))
        {
            if (target.isCurrent() && !target.open(file).isIntact() && target.isCurrent())
            {
                target.onDamaged(file.describeDamage(), nowMs);
            }
            else if (failures.containsKey(target.path()) && -1 == CycleName.parse(target.path(), CycleName.SUFFIX))
            {
                damage.forget(target.path()); // The side file that could not be rewritten is no longer needed.
            }

            failures.remove(target.path());
            problem = failures.values().stream().map(Failure::message).findFirst().orElse(null);
        }
        catch (final IOException | RuntimeException ex)
        {
            onFailed(target, ex, nowMs);
        }
    }

    /** Verifies a file at once if it is missing or truncated. */
    void checkLength(final ScrubTarget target, final long nowMs)
    {
        if (target.isCurrent() && !failures.containsKey(target.path()) && target.path().toFile().length() < target.lengthMin())
        {
            verifyNow(target, nowMs);
        }
    }

    void retryFailed(final long nowMs)
    {
        List.copyOf(failures.values()).stream().filter((failure) -> Math.abs(nowMs - failure.timeMs) >= RETRY_MS)
            .forEach((failure) -> verifyNow(failure.target, nowMs));
    }

    private void onFailed(final ScrubTarget target, final Exception cause, final long nowMs)
    {
        problem = target.path() + " cannot be verified or repaired: " + cause + ". Check the file's permissions and the disk.";
        failures.put(target.path(), new Failure(target, nowMs, problem));
    }

    Stream<Integer> failedCycles()
    {
        return failures.keySet().stream().map((path) -> CycleName.parse(path, CycleName.SUFFIX)).filter((cycle) -> -1 != cycle);
    }

    /** Thread-safe. */
    String problem()
    {
        return problem;
    }

    /** Thread-safe. */
    long verifiedBytes()
    {
        return verifiedBytes.get();
    }

    @Override
    public void close()
    {
        reader.close();
    }
}
