package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerLogsTest
{
    private static final long TIMEOUT_NS = 600;

    /** Each letter is another coordinator: {@code L} has a log, {@code E} is empty, and {@code -} is down. */
    @ParameterizedTest
    @CsvSource({
        "--, false", "L-, false", "LL, false", "E-, true", "EE, true", "LE, true",
        "E---, false", "LL--, false", "LLE-, false", "LLLE, false", "LEE-, false", "EE--, true", "LLEE, true"})
    void shouldAllowEmptyVoteOnlyIfTheOthersCanNeverElectALeader(final String others, final boolean isAllowed)
    {
        final PeerLogs logs = new PeerLogs(1 + others.length(), TIMEOUT_NS);
        for (int i = 0; i < others.length(); i++)
        {
            if ('-' != others.charAt(i))
            {
                logs.onReport(i, 'L' == others.charAt(i), 0);
            }
        }

        assertEquals(isAllowed, logs.allowsEmptyVote(1));
    }

    @Test
    void shouldForgetACoordinatorThatHasStoppedReporting()
    {
        final PeerLogs logs = new PeerLogs(3, TIMEOUT_NS);
        logs.onReport(1, true, 0);
        logs.onReport(2, false, 0);
        assertTrue(logs.hasLog(1, TIMEOUT_NS - 1));

        assertFalse(logs.hasLog(1, TIMEOUT_NS));
        assertFalse(logs.hasAnyLog(TIMEOUT_NS));
        assertFalse(logs.allowsEmptyVote(TIMEOUT_NS));
    }
}
