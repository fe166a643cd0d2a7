package io.belay.bench.demo;

import io.belay.bench.matching.Request;
import io.belay.bench.matching.Side;
import io.belay.bench.process.RunException;
import io.belay.node.cli.ExitCodes;
import io.belay.runner.ConcurrentGateway;
import io.belay.runner.Gateway;
import io.belay.runner.Message;
import io.belay.runner.Reply;
import io.belay.runner.StateMachineException;
import org.agrona.CloseHelper;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;

/** Two named gateways that trade with each other. The maker's thread hangs after its fill, so its session times out. */
final class EngineMembers implements AutoCloseable
{
    static final int TIMEOUT_S = 3;

    final List<String> toMaker = new CopyOnWriteArrayList<>();
    final List<String> toTaker = new CopyOnWriteArrayList<>();

    private final List<ConcurrentGateway> gateways = new ArrayList<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final String aeronDirectory;
    private ConcurrentGateway taker;

    EngineMembers(final String aeronDirectory)
    {
        this.aeronDirectory = aeronDirectory;
    }

    void sell() throws RunException
    {
        taker = connect(context("taker").messageHandler((message) -> toTaker.add(message.text())));
        join(connect(context("maker").sessionTimeout(Duration.ofSeconds(TIMEOUT_S)).messageHandler(this::receiveAndHang))
            .submit(Request.limit(1, Side.SELL, 42, 100, 0).encode()));
    }

    private void receiveAndHang(final Message message)
    {
        if (!resumed.isDone())
        {
            toMaker.add(message.text());
            resumed.join();
        }
    }

    void buy() throws RunException
    {
        join(taker.submit(Request.immediateOrCancel(2, Side.BUY, 42, 60).encode()));
    }

    long restingShares() throws RunException
    {
        return Long.parseLong(join(taker.query("")).text());
    }

    void reconnectMaker() throws RunException
    {
        connect(context("maker").firstMessage(toMaker.size() + 1L).messageHandler((message) -> toMaker.add(message.text())));
    }

    private Gateway.Context context(final String name)
    {
        return new Gateway.Context().aeronDirectoryName(aeronDirectory).market(EngineDemo.ORDERS).name(name)
            .connectTimeout(Duration.ofMillis(Demo.TIMEOUT_MS)).timeout(Duration.ofMillis(Demo.TIMEOUT_MS));
    }

    private ConcurrentGateway connect(final Gateway.Context context) throws RunException
    {
        try
        {
            final ConcurrentGateway gateway = ConcurrentGateway.connect(context);
            gateways.add(gateway);

            return gateway;
        }
        catch (final StateMachineException ex)
        {
            throw new RunException(ExitCodes.UNREACHABLE, ex.getMessage(), ex);
        }
    }

    private static Reply join(final CompletableFuture<Reply> reply) throws RunException
    {
        try
        {
            return reply.join();
        }
        catch (final CompletionException ex)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "a gateway has failed: " + ex.getCause().getMessage(), ex);
        }
    }

    @Override
    public void close()
    {
        resumed.complete(null);
        CloseHelper.closeAll(gateways);
    }
}
