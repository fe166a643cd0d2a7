package io.belay.testkit;

import io.belay.fixture.SharedCluster;
import io.belay.runner.Answer;
import io.belay.runner.Command;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Gateway;
import io.belay.runner.Payload;
import io.belay.runner.Replica;
import io.belay.runner.Reply;
import io.belay.runner.Role;
import io.belay.runner.StateMachineException;
import io.belay.runner.Step;
import io.belay.transport.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.testkit.RunnerFixture.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Sessions, messages and queries on a pair of real nodes. The links are reports of the same situation in other systems. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SessionsTest
{
    @RegisterExtension
    final SharedCluster shared = new SharedCluster();

    private final Ledger ledger = new Ledger();
    private final List<String> received = new CopyOnWriteArrayList<>();
    private RunnerFixture site;

    @BeforeEach
    void start()
    {
        site = shared.cluster().closeLater(new RunnerFixture(shared.cluster(), shared.newMarket()));
    }

    private Gateway.Context maker()
    {
        return site.gateway().name("maker").messageHandler((message) -> received.add(message.number() + " " + message.text()));
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void shouldFailOnlyTheQueryThatThrowsOrTriesToPublish(final boolean usesLease)
    {
        site.start(site.at(ALPHA).leaseReads(usesLease), new Ledger()
        {
            private Step kept;

            @Override
            public void onCommand(final Command command, final Step step)
            {
                kept = step;
                super.onCommand(command, step);
            }

            @Override
            public void onQuery(final Payload query, final Answer answer)
            {
                if (0 == query.length())
                {
                    kept.publish("event");
                }

                super.onQuery(query, answer);
            }
        }, Role.PRIMARY);
        site.start(site.at(BETA), ledger, Role.STANDBY);
        final ConcurrentGateway gateway = site.connect();
        gateway.submit("add 6").join();

        assertContains(assertThrows(CompletionException.class, gateway.query("0")::join).getMessage(), "/ by zero");
        assertContains(assertThrows(CompletionException.class, gateway.query("")::join).getMessage(), "a Step may be used only");
        assertContains(assertThrows(CompletionException.class, gateway.query(new byte[4097])::join).getMessage(), "of 4096");
        assertEquals("3", gateway.query("2").join().text());
        Await.until("the lease decides whether a query writes to the log",
            () -> usesLease == (gateway.query("1").join().txid() == gateway.query("2").join().txid()));
    }

    @Test
    void shouldNotRunTheRetriesThatArriveDuringASlowQuery()
    {
        site.start(site.at(ALPHA), new Ledger()
        {
            @Override
            public void onQuery(final Payload query, final Answer answer)
            {
                received.add(query.text());
                final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Long.parseLong(query.text()));
                Await.until("the query has taken its time", () -> System.nanoTime() - endNs >= 0);
            }
        }, Role.PRIMARY);
        final ConcurrentGateway gateway = site.connect();

        gateway.query("700").join();
        gateway.query("0").join();

        assertEquals(0, received.lastIndexOf("700"), received::toString);
    }

    /** As in https://github.com/ClickHouse/ClickHouse/issues/116690, a client must be told that its session has ended. */
    @Test
    void shouldCloseASilentSessionAndKeepItsMessagesForTheNextOne()
    {
        site.start(site.at(ALPHA), ledger, Role.PRIMARY);
        final ConcurrentGateway other = site.connect();
        final Gateway silent = site.closeLater(Gateway.connect(maker().sessionTimeout(Duration.ofSeconds(2))));
        other.submit("tell maker first").join();
        Await.until("the session has timed out", () -> ledger.closedSessions.equals(List.of("maker TIMEOUT")));
        Await.until("the gateway has ended", () -> silent.await(1_000_000) >= 0 && null != silent.failure());
        assertEquals(StateMachineException.Code.SESSION_CLOSED, silent.failure().code());

        assertEquals("true", other.submit("tell maker second").join().text());
        assertEquals(StateMachineException.Code.UNKNOWN_SEQUENCE,
            assertThrows(StateMachineException.class, () -> Gateway.connect(maker().firstMessage(4))).code());
        final ConcurrentGateway next = site.closeLater(ConcurrentGateway.connect(maker().firstMessage(2)));
        final CompletableFuture<Reply> last = next.submit("quit");
        assertThrows(CompletionException.class, next.submit("add 1")::join);
        assertEquals("true", last.join().text());
        assertEquals(List.of("1 first", "2 second"), received);
        assertEquals(0, ledger.total);
        other.close();
        Await.until("all have ended",
            () -> ledger.closedSessions.equals(List.of("maker TIMEOUT", "maker TERMINATED", " CLOSED")));
    }

    /** As in https://github.com/atomix/atomix/issues/35, there is no primary for longer than the session timeout. */
    @Test
    @Tag("slow")
    void shouldKeepASessionAndItsOrderThroughAnOutage()
    {
        final Replica first = site.start(site.at(ALPHA), new Ledger(), Role.PRIMARY);
        final ConcurrentGateway gateway =
            site.closeLater(ConcurrentGateway.connect(maker().sessionTimeout(Duration.ofSeconds(3))));
        gateway.submit("tell maker before").join();
        first.close();
        final CompletableFuture<Reply> answer = gateway.query("1");
        final CompletableFuture<Reply> during = gateway.submit("tell maker during");
        Await.until("the timeout has passed", () -> first.status().silentNs() > TimeUnit.SECONDS.toNanos(4));
        site.start(site.at(BETA).takeoverAfter(Duration.ofMillis(200)), ledger, Role.PRIMARY);

        assertEquals(List.of("0", "true"), List.of(answer.join().text(), during.join().text()));
        gateway.submit("add 1").join();
        assertEquals(List.of("1 before", "2 during"), received);
        assertEquals(List.of(), ledger.closedSessions);
    }
}
