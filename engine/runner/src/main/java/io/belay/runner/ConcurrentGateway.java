package io.belay.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import io.belay.support.thread.Daemons;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A thread-safe {@link Gateway} that returns futures. The commands of each thread are applied exactly once, in the order in which
 * it has submitted them. The gateway's own thread completes the futures, so their dependent actions must not block.
 * <pre>{@code
 * Gateway.Context context = new Gateway.Context().aeronDirectoryName("/dev/shm/belay").market("ORDERS");
 * try (ConcurrentGateway gateway = ConcurrentGateway.connect(context))
 * {
 *     System.out.println(gateway.submit("buy 100 at 42").join().text());
 * }
 * }</pre>
 */
@PublicApi
public final class ConcurrentGateway implements AutoCloseable
{
    private final FutureCommands futures = new FutureCommands(this::wake);
    private final FutureCommands queries = new FutureCommands(this::wake);
    private final Gateway gateway;
    private final long firstSequence;
    private final Thread thread;
    private volatile boolean isCloseRequested;
    private volatile StateMachineException failure;

    private ConcurrentGateway(final Gateway.Context context)
    {
        gateway = Gateway.connect(context.copy().replyHandler((reply) -> complete(futures, reply))
            .answerHandler((answer) -> complete(queries, answer)));
        firstSequence = gateway.nextSequence();
        thread = Daemons.create("belay-gateway " + context.market, this::run);
    }

    /**
     * Connects as {@link Gateway#connect} does, and starts a daemon thread.
     *
     * @param context the settings, which are copied.
     * @return the gateway, which the caller must close.
     */
    public static ConcurrentGateway connect(final Gateway.Context context)
    {
        JdkAccess.requireBuffers();
        final ConcurrentGateway connected = new ConcurrentGateway(context);
        connected.thread.start();

        return connected;
    }

    /**
     * Submits a command without blocking. Up to 65,536 commands may wait in addition to those in flight.
     *
     * @param command the bytes, which are copied.
     * @return the reply. The future fails with a {@link CommandException} if there is none, or with an
     *         {@link IllegalArgumentException} if the command is too long. Cancelling it does not cancel the command.
     */
    public CompletableFuture<Reply> submit(final byte[] command)
    {
        return futures.submit(command.clone());
    }

    /**
     * Submits a command as {@link #submit(byte[])} does.
     *
     * @param command the text, which is encoded as UTF-8.
     * @return the reply.
     */
    public CompletableFuture<Reply> submit(final String command)
    {
        return futures.submit(command.getBytes(UTF_8));
    }

    /**
     * Submits a linearizable query without blocking; see {@link Gateway#query}.
     *
     * @param query the bytes, which are copied.
     * @return the answer. The future fails with a {@link CommandException} if there is none, or with an
     *         {@link IllegalArgumentException} if the query is too long.
     */
    public CompletableFuture<Reply> query(final byte[] query)
    {
        return queries.submit(query.clone());
    }

    /**
     * Submits a query as {@link #query(byte[])} does.
     *
     * @param query the text, which is encoded as UTF-8.
     * @return the answer.
     */
    public CompletableFuture<Reply> query(final String query)
    {
        return queries.submit(query.getBytes(UTF_8));
    }

    /**
     * Returns the sequence of this gateway's first command; see {@link Gateway#nextSequence}.
     *
     * @return the sequence, from 1.
     */
    public long firstSequence()
    {
        return firstSequence;
    }

    /**
     * Returns why the gateway has ended. It never recovers: close it, and connect a new one.
     *
     * @return the reason, or null while the gateway is usable.
     */
    public StateMachineException failure()
    {
        return failure;
    }

    private void wake()
    {
        gateway.wake();
    }

    private void complete(final FutureCommands waiting, final Reply reply)
    {
        failure = gateway.failure();
        waiting.complete(reply, failure);
    }

    private void run()
    {
        final FutureCommands.Target target = gateway::offer;
        final FutureCommands.Target queryTarget = gateway::query;
        final BooleanSupplier hasWork = () -> isCloseRequested || futures.hasWork() || queries.hasWork();
        StateMachineException reason = null;
        try (gateway)
        {
            while (!isCloseRequested && null == gateway.failure())
            {
                Thread.interrupted(); // An interrupt that a dependent action has left would keep the thread from sleeping.
                futures.drain(target);
                queries.drain(queryTarget);
                gateway.await(Long.MAX_VALUE, hasWork);
            }
        }
        catch (final RuntimeException | Error ex)
        {
            reason = StateMachineException.of(ex);
        }

        failure = null == reason ? gateway.failure() : reason;
        futures.end(failure);
        queries.end(failure);
    }

    /**
     * Closes the gateway without waiting for replies, and waits up to 20 seconds for its thread. The futures of the commands in
     * flight fail with {@link Reply.Code#UNKNOWN}, and the others with {@link Reply.Code#NOT_SENT}. Idempotent.
     */
    @Override
    public void close()
    {
        isCloseRequested = true;
        wake();
        ThreadIdler.awaitEnd(thread);
    }
}
