package io.belay.crash;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the crash harness with faults of power, disks, the network and clocks, mixed with kills. */
@Tag("slow")
class BrokenMachineTest
{
    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldKeepAcknowledgedAppendsUnderPowerDiskNetworkAndClockFaults() throws Exception
    {
        FaultRounds.assertNothingLost(
            directory, List.of("power", "disk", "partition", "link", "clock", "kill-owner", "kill-standby", "kill-both"));
    }
}
