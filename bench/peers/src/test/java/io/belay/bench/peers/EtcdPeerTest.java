package io.belay.bench.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.belay.bench.kv.Workload;
import io.belay.bench.load.InOrder;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.Specs;
import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.StageFigures;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

@Timeout(300)
@WholeBenchmark
class EtcdPeerTest
{
    private static final String ETCD = "/usr/bin/etcd";

    @TempDir
    private Path directory;
    private final InOrder load = new InOrder();

    @Test
    void shouldReportExitedMember()
    {
        final String message = assertThrows(LoadException.class, () -> open("false", "1", "PUT").close()).getMessage();

        assertTrue(message.startsWith("etcd exited with status 1"), message);
    }

    @ParameterizedTest
    @CsvSource({"1,PUT", "3,TRANSACTION", "1,GET", "1,WATCHED_PUT"})
    void shouldCompleteEachRequestAndStopAllMembers(final String members, final String request) throws InterruptedException
    {
        assumeTrue(Files.isExecutable(Path.of(ETCD)), "needs Debian's etcd-server");
        try (EtcdPeer peer = open(ETCD, members, request))
        {
            assertEquals(List.of(), load.run(peer, 20, 1));
            assertEquals("WATCHED_PUT".equals(request) ? 20 : 0, peer.stages().stream().mapToLong(StageFigures::count).sum());
            assertEquals(Long.parseLong(members), memberCount());
        }

        assertEquals(0, memberCount());
    }

    private static long memberCount()
    {
        return ProcessHandle.current().children().filter((child) -> child.info().command().orElse("").endsWith("/etcd")).count();
    }

    private EtcdPeer open(final String program, final String members, final String request) throws InterruptedException
    {
        return new EtcdPeer(Specs.of(directory, Workload.ETCD, "wait", Workload.VALUE_BYTES, Map.of(
            Workload.OPTION_PROGRAM, program, Workload.OPTION_MEMBERS, members, Workload.OPTION_KEYS, "250",
            Workload.OPTION_REQUEST, request)), load);
    }
}
