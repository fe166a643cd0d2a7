package io.belay.node;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;

import io.belay.transport.Await;
import org.agrona.CloseHelper;

/**
 * A node in this JVM, with its log and its failure. It is in this package because it uses
 * package-private methods of {@link Node}.
 */
public final class RunningNode implements AutoCloseable
{
    private final NodeConfig config;
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final AtomicReference<NodeFailure> failure = new AtomicReference<>();
    private Node node;
    private volatile boolean isClosed;

    private RunningNode(final NodeConfig config)
    {
        this.config = config;
    }

    /** Returns once the node has failed or published its first status, which its agents do after {@link Node#launch} returns. */
    public static RunningNode launch(final NodeConfig config)
    {
        final RunningNode running = new RunningNode(config);
        running.node = Node.launch(
            config,
            new PrintStream(running.err, true, StandardCharsets.UTF_8),
            (cause) -> running.failure.compareAndSet(null, cause));
        try
        {
            Await.until(
                config.self().name() + " has started", () -> !running.isRunning() || !running.status().starting(), running::err);
        }
        catch (final RuntimeException | AssertionError ex)
        {
            running.crash();
            throw ex;
        }

        return running;
    }

    public Node node()
    {
        return node;
    }

    public Path directory()
    {
        return config.directory();
    }

    /** Returns what the node has logged. */
    public String err()
    {
        return err.toString(StandardCharsets.UTF_8);
    }

    public NodeFailure failure()
    {
        return failure.get();
    }

    /** Returns whether the node has neither failed nor been stopped. */
    public boolean isRunning()
    {
        return !isClosed && null == failure();
    }

    public NodeStatus status()
    {
        return NodeStatus.read(config.directory());
    }

    public NodeStatus.Market market(final String name)
    {
        return status().markets().stream().filter((market) -> market.name().equals(name)).findFirst().orElseThrow();
    }

    public void awaitLive(final String market)
    {
        awaitState(market, "LIVE");
    }

    /** Waits until the node owns a market and accepts appends at the given W. */
    public void awaitOwner(final String market, final int w)
    {
        Await.until(
            config.self().name() + " accepts appends with W=" + w,
            () -> market(market).isOwner() && w == market(market).w() && "LIVE".equals(market(market).state()),
            () -> status().markets() + err());
    }

    /**
     * Waits until the node reports a market as healthy. A node publishes its status periodically, so a standby may still
     * report that it waits after its owner has reported W=2.
     */
    public void awaitWell(final String market)
    {
        Await.until(
            config.self().name() + " reports " + market + " as healthy",
            () -> market(market).isWell(),
            () -> status().markets() + err());
    }

    public void awaitState(final String market, final String state)
    {
        Await.until(
            config.self().name() + " has " + market + " " + state,
            () -> market(market).state().equals(state),
            () -> status().markets() + err());
    }

    /** Shuts the node down gracefully, with enough time for the other nodes to take over even on a busy machine. */
    public void leave()
    {
        node.leave(60_000_000_000L);
        close();
    }

    /** Stops the node without notifying the others, to which it looks killed. */
    public void crash()
    {
        isClosed = true;
        node.closeAbruptly();
    }

    @Override
    public void close()
    {
        isClosed = true;
        CloseHelper.close(node);
    }
}
