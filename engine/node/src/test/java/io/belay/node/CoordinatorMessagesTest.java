package io.belay.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.exceptions.AeronException;
import org.junit.jupiter.api.Test;

class CoordinatorMessagesTest
{
    @Test
    void shouldDistinguishRoutineFromActionableErrors()
    {
        assertTrue(NodeCoordinator.isRoutine(new AeronException("leader heartbeat timeout", AeronException.Category.WARN)));
        assertTrue(NodeCoordinator.isRoutine(new AeronException("existing publication has clashing sessionId=8222722")));
        assertFalse(NodeCoordinator.isRoutine(new AeronException("insufficient usable storage")));
    }

    @Test
    void shouldPutRemedyBeforeAeronMessage()
    {
        assertEquals("coordinator c1 is out of space on its disk or in /dev/shm: free some space (insufficient usable storage)",
            NodeCoordinator.inWords("c1", new AeronException("insufficient usable storage")));
        assertTrue(NodeCoordinator.inWords("c1", new AeronException("Cluster log must be contiguous for joining image"))
            .startsWith("coordinator c1 fell behind during an election, and restarts automatically"));
        assertEquals("coordinator c1: it starts again",
            NodeCoordinator.inWords("c1", new IllegalStateException("it starts again")));
    }
}
