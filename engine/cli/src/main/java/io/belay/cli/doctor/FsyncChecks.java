package io.belay.cli.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.belay.driver.Check;
import io.belay.driver.DriverProfile;
import io.belay.journal.JournalConfig;
import io.belay.journal.WriteMode;
import io.belay.journal.probe.SyncProbe;
import io.belay.journal.probe.SyncTimes;
import io.belay.node.config.Durations;

/** Checks fsync latency. Each disk is measured only once. */
final class FsyncChecks
{
    private static final String SYNCS = "syncs";
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The recommended minimum ratio of {@code belay.disk.timeout} to the longest fsync. */
    private static final long TIMEOUT_SAFETY_FACTOR = 5;
    private static final String FASTER_DISK_ADVICE = "put belay.dir on a dedicated disk, ideally one with power-loss protection";

    private final long probeNs;
    private final long medianNsMax;
    private final long p99NsMax;
    private final Consumer<String> progress;
    private final Map<String, SyncTimes> timesByDevice = new HashMap<>();

    FsyncChecks(final DriverProfile profile, final long probeNs, final Consumer<String> progress)
    {
        this.probeNs = probeNs;
        this.progress = progress;
        medianNsMax = DriverProfile.LOW_LATENCY == profile ? MS / 2 : 5 * MS;
        p99NsMax = 4 * medianNsMax;
    }

    /** Formats a duration in milliseconds with two decimals, so that the values in a column are easy to compare. */
    static String time(final long ns)
    {
        return String.format(Locale.ROOT, "%.2f ms", (double)ns / MS);
    }

    List<Check> of(final Path existing, final String device, final JournalConfig journal, final long timeoutNs)
    {
        if (0 == probeNs)
        {
            return List.of();
        }

        if (!Files.isWritable(existing))
        {
            return List.of(Check.unknown(SYNCS, "-", "not measured, because this user has no permission to write to " +
                existing));
        }

        if (existing.toFile().getUsableSpace() < SyncProbe.FILE_BYTES + journal.cycleBytes() + journal.reserveBytes())
        {
            return List.of(Check.unknown(SYNCS, "-", "not measured, because the journal needs the remaining disk space"));
        }

        try
        {
            if (!timesByDevice.containsKey(device))
            {
                progress.accept("measuring fsync latency in " + existing + " for " + Durations.text(probeNs) +
                    ". The measurement competes with a node running on this disk, and slows both; --probe 0 skips it");
                timesByDevice.put(device, new SyncProbe().run(existing, journal.writeMode(), probeNs));
            }

            return evaluate(timesByDevice.get(device), journal.writeMode(), timeoutNs);
        }
        catch (final IOException ex)
        {
            return List.of(Check.of(SYNCS, "failed", "successful").failure(
                "a file in " + existing + " cannot be written: " + ex.getMessage(), "check 'dmesg', or set belay.dir to a " +
                    "different path"));
        }
    }

    List<Check> evaluate(final SyncTimes times, final WriteMode mode, final long timeoutNs)
    {
        final List<Check> checks = new ArrayList<>();
        if (WriteMode.DIRECT == mode)
        {
            checks.add(times.directBytes() > 0 ? Check.of("direct writes", Check.size(times.directBytes()) + " blocks",
                "supported") :
                Check.of("direct writes", "not supported", "supported").warning(
                    "the journal is written through the page cache, which is equally safe but has higher tail latency",
                        "put belay.dir on ext4 or XFS"));
        }

        checks.add(atMost("sync median", times.medianNs(), medianNsMax, "fsync is slow, and every append waits for one",
            FASTER_DISK_ADVICE));
        checks.add(atMost("sync p99", times.p99Ns(), p99NsMax, "one fsync in a hundred takes at least this long",
            FASTER_DISK_ADVICE));
        final String timeoutReason = "a node is considered failed after belay.disk.timeout=" + Durations.text(timeoutNs) +
            ", and one of " +
            times.count() + " fsyncs took " + time(times.longestNs());
        final Check longest = atMost("sync longest", times.longestNs(), timeoutNs / TIMEOUT_SAFETY_FACTOR, timeoutReason,
            "use a less busy disk, or set belay.disk.timeout=" + (TIMEOUT_SAFETY_FACTOR * times.longestNs() / MS + 1) +
            "ms or more");
        checks.add(times.longestNs() < timeoutNs ? longest : longest.failure(timeoutReason, longest.fix()));

        return checks;
    }

    private static Check atMost(final String name, final long ns, final long maxNs, final String reason, final String fix)
    {
        final Check check = Check.of(name, time(ns), time(maxNs) + " or less");

        return ns <= maxNs ? check : check.warning(reason, fix);
    }
}
