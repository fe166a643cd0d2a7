package io.belay.journal.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The wall clock and the monotonic clock of a machine.
 *
 * @param wall    Unix time, which may be wrong and may be set at any time.
 * @param monotonic monotonic clock, which all processes share from boot to shutdown.
 * @param boot    identifies the current boot of the machine.
 */
public record MachineClock(EpochClock wall, NanoClock monotonic, long boot)
{
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    public static MachineClock of(final EpochClock wall)
    {
        return new MachineClock(wall, SystemNanoClock.INSTANCE, bootId());
    }

    /** Returns the kernel's boot id. If it is unavailable, returns a random id, so that each process counts as a new boot. */
    private static long bootId()
    {
        UUID id;
        try
        {
            id = UUID.fromString(Files.readString(BOOT_ID, StandardCharsets.US_ASCII).trim());
        }
        catch (final IOException | IllegalArgumentException ex)
        {
            id = UUID.randomUUID();
        }

        return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
    }
}
