package io.belay.crash;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the crash harness with the commands and mistakes of an operator, mixed with kills. */
@Tag("slow")
class OperatedMachineTest
{
    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldKeepAcknowledgedAppendsUnderOperatorCommandsAndMistakes() throws Exception
    {
        FaultRounds.assertNothingLost(directory, List.of("operator", "mistake", "kill-owner", "kill-standby"));
    }
}
