package io.belay.node;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;

import io.belay.transport.Await;
import org.agrona.CloseHelper;

/**
 * A node in this process, with what it has said on standard error and why it failed.
 */
public final class RunningNode implements AutoCloseable
{
    private final NodeConfig config;
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final AtomicReference<NodeFailure> failure = new AtomicReference<>();
    private Node node;

    private RunningNode(final NodeConfig config)
    {
        this.config = config;
    }

    public static RunningNode launch(final NodeConfig config)
    {
        final RunningNode running = new RunningNode(config);
        running.node = Node.launch(
            config,
            new PrintStream(running.err, true, StandardCharsets.UTF_8),
            (cause) -> running.failure.compareAndSet(null, cause));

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

    public String err()
    {
        return err.toString(StandardCharsets.UTF_8);
    }

    public NodeFailure failure()
    {
        return failure.get();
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

    /** Until it takes appends of a market, on so many disks. */
    public void awaitOwner(final String market, final int w)
    {
        Await.until(
            config.self().name() + " takes appends with W=" + w,
            () -> market(market).isOwner() && w == market(market).w() && "LIVE".equals(market(market).state()),
            () -> status().markets() + err());
    }

    public void awaitState(final String market, final String state)
    {
        Await.until(
            config.self().name() + " has " + market + " " + state,
            () -> market(market).state().equals(state),
            () -> status().markets() + err());
    }

    /** Closes it once the other nodes go on without it, on a busy machine too. */
    public void leave()
    {
        node.leave(60_000_000_000L);
        close();
    }

    /** For the other nodes it dies. */
    public void crash()
    {
        node.closeAbruptly();
    }

    @Override
    public void close()
    {
        CloseHelper.close(node);
    }
}
