package io.belay.kv;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.client.log.LogAppender;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.transport.TransportException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReplicaSurveyTest
{
    private final StubStore store = new StubStore();
    private final Connection connection = new Connection(new BelayStore.Context("stock"), new Environment());
    private final ReplicaSurvey survey = new ReplicaSurvey(connection, connection.first);
    private long nowNs;

    /** A call may probe the replicas, and return before it has read their responses. */
    @BeforeEach
    void leaveResponsesUnread()
    {
        assertNotNull(survey.status().get("alpha"));
        connection.first.replicas.probe(nowNs);
        connection.first.replicas.sendHellos();
        store.runReplicas();
        nowNs += TimeUnit.HOURS.toNanos(1);
    }

    @Test
    void shouldNotReportAReplicaThatHasDiedSinceItsLastResponse()
    {
        store.alpha.isStopped = true;

        final Map<String, CopyStatus> replicas = survey.status();

        assertNull(replicas.get("alpha"));
        assertNotNull(replicas.get("beta"));
    }

    @Test
    void shouldDiscardMoreOldResponsesThanOnePollReads()
    {
        for (int i = 0; i < 600; i++)
        {
            connection.first.replicas.probe(nowNs);
            connection.first.replicas.sendHellos();
            store.runReplicas();
        }

        store.alpha.isStopped = true;

        assertNull(survey.status().get("alpha"));
    }

    @Test
    void shouldReportTheCurrentStatus()
    {
        store.beta.isOwner = true;

        assertTrue(survey.status().get("beta").isOwner());
    }

    @Test
    void shouldReportTheReplacementOfAReplicaThatIsForgottenInTheSameSurvey()
    {
        final StubStore.Replica gamma = store.replaceRemoteReplica("gamma", "127.0.0.1:40200");
        assertNotNull(survey.status().get("gamma"));
        gamma.isStopped = true;
        assertNull(survey.status().get("gamma"));
        nowNs += TimeUnit.HOURS.toNanos(1);
        store.replaceRemoteReplica("delta", "127.0.0.1:40201");

        final Map<String, CopyStatus> replicas = survey.status();

        assertNotNull(replicas.get("delta"));
        assertFalse(replicas.containsKey("gamma"));
    }

    @Test
    void shouldStayUsableIfAReplicaIsForgottenWhileItIsInspected()
    {
        store.replaceRemoteReplica("gamma", "127.0.0.1:40200");
        survey.status();
        final StoreReplicaConnection gamma = connection.first.replicas.connections().get(2);
        store.replaceRemoteReplica("delta", "127.0.0.1:40201");
        final Inspection inspection = new Inspection(connection.first, ReadSubject.HEAT, ReadMode.APPLIED).at(gamma);

        assertFalse(connection.await((timeNs) -> inspection.isDone(), TimeUnit.SECONDS.toNanos(5)));

        assertFalse(connection.first.replicas.connections().contains(gamma));
        assertNotNull(survey.status().get("alpha"));
    }

    /** The replicas run, and the clock advances, only while the client waits. */
    private final class Environment implements ClientEnvironment
    {
        @Override
        public long nanoTime()
        {
            return nowNs;
        }

        @Override
        public long randomSeed()
        {
            return 1;
        }

        @Override
        public ReplicaSelector.Dialer dialer(final String shard)
        {
            return store;
        }

        @Override
        public LogAppender log(final ReplicaSelector replicas)
        {
            return store;
        }

        @Override
        public void idle(final int work, final long remainingNs)
        {
            sleep(remainingNs);
        }

        @Override
        public void sleep(final long ns)
        {
            nowNs += ns;
            store.runReplicas();
        }

        @Override
        public void wake()
        {
            // Only one thread uses the client.
        }

        @Override
        public String describeLoss(final TransportException cause)
        {
            return cause.getMessage();
        }

        @Override
        public void closeLogs()
        {
            // The stub has nothing to release.
        }

        @Override
        public void close()
        {
            // The stub has nothing to release.
        }
    }
}
