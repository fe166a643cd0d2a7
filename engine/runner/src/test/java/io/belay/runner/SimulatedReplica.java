package io.belay.runner;

import io.belay.client.log.LogAppender;
import io.belay.client.log.MarketConnection;
import io.belay.fanout.NodeFollower;
import io.belay.fanout.ReadPosition;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerReplicaDecoder;
import io.belay.sbe.runner.RunnerReplicaEncoder;
import io.belay.sbe.runner.RunnerSnapshotEncoder;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** Gives the simulator access to the duty cycle of a replica. */
public final class SimulatedReplica
{
    /** The number of outputs that a connection to the output market may have in flight. */
    public static final int OUTPUT_WINDOW = OutputWriter.WINDOW;

    private final ReplicatedState state;
    private final RunnerCycle cycle;

    /** The simulated process of a replica. The methods correspond to those of the production host. */
    public interface Environment extends ReplyHandler
    {
        NodeFollower openReader(ReadPosition from);

        int nodeId();

        InboundStream hellos(boolean isLocal);

        OutboundStream openReplies(int streamId);

        void closeLog();

        MarketConnection connectOutputs(long clientId);

        CompletableFuture<Void> takeOver();

        /** The announcement is the frame to append once the snapshot is stored. */
        CompletableFuture<Void> storeSnapshot(long txid, byte[] content, byte[] announcement);

        void onRole(Role role);

        long nanoTime();

        long wallClockMs();

        void log(String text);
    }

    /** The txids between which a replica has diverged; both are 0 if it has not. */
    public record Divergence(long fromTxid, long toTxid)
    {
    }

    /** Starts a replica from a snapshot, or with an empty state if that is null. */
    public SimulatedReplica(
        final Replica.Context config,
        final byte[] snapshot,
        final StateMachine machine,
        final LogAppender log,
        final Environment environment,
        final long instance)
    {
        state = SnapshotFormat.start(
            config.market, null == snapshot ? null : new ByteArrayInputStream(snapshot), machine, config.version);
        cycle = new RunnerCycle(config, state, machine, log, new Host(environment), instance);
    }

    /** Makes a replica keep the format of version 0.3. */
    public static void keepFirstFormat(final Replica.Context config)
    {
        config.format = ReplicatedState.FIRST_FORMAT;
    }

    public boolean isUpgraded()
    {
        return state.isUpgraded();
    }

    public void doWork(final long nowNs)
    {
        cycle.doWork(nowNs);
    }

    public long offer(final DirectBuffer command)
    {
        return cycle.offer(command, 0, command.capacity());
    }

    public void requestSnapshot()
    {
        cycle.requestSnapshot(new CompletableFuture<>());
    }

    public void resign()
    {
        cycle.resign();
    }

    /** Acts as if the media driver were lost and replaced at once. */
    public void detach()
    {
        cycle.detach("is waiting for its media driver");
    }

    public void stop()
    {
        cycle.stop(new StateMachineException(StateMachineException.Code.CLOSED, "the replica is closed"));
    }

    public Role role()
    {
        return cycle.role();
    }

    public String problem()
    {
        return cycle.problem();
    }

    public long txid()
    {
        return state.txid;
    }

    public long term()
    {
        return state.term;
    }

    public long digest()
    {
        return state.digest;
    }

    /** Returns a checksum of the runner's own part of the replicated state. */
    public long checksum()
    {
        final CRC32C crc = new CRC32C();
        try
        {
            state.write(new DataOutputStream(new CheckedOutputStream(OutputStream.nullOutputStream(), crc)), false);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        return crc.getValue();
    }

    /** Returns the divergence that the replica's status shows. */
    public Divergence divergence()
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        cycle.describe(new RunnerReplicaEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()), 0, 0);
        final RunnerReplicaDecoder status = new RunnerReplicaDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        return new Divergence(status.divergedFromTxid(), status.divergedToTxid());
    }

    private record Host(Environment environment) implements RunnerCycle.Host
    {
        @Override
        public NodeFollower openReader(final ReadPosition from)
        {
            return environment.openReader(from);
        }

        @Override
        public int nodeId()
        {
            return environment.nodeId();
        }

        @Override
        public int pollHellos(final GatewayServer server, final long nowNs)
        {
            return server.poll(environment.hellos(true), true, nowNs) + server.poll(environment.hellos(false), false, nowNs);
        }

        @Override
        public void wakeGateways()
        {
            // Simulated gateways never sleep.
        }

        @Override
        public void closeLog()
        {
            environment.closeLog();
        }

        @Override
        public MarketConnection connectOutputs(final long clientId)
        {
            return environment.connectOutputs(clientId);
        }

        @Override
        public CompletableFuture<Void> takeOver()
        {
            return environment.takeOver();
        }

        @Override
        public void onReply(final Reply reply)
        {
            environment.onReply(reply);
        }

        @Override
        public void onRole(final Role role)
        {
            environment.onRole(role);
        }

        @Override
        public long nanoTime()
        {
            return environment.nanoTime();
        }

        @Override
        public long wallClockMs()
        {
            return environment.wallClockMs();
        }

        @Override
        public System.Logger logger()
        {
            return Loggers.to(environment::log);
        }

        @Override
        public OutboundStream openReplies(final String endpoint, final int streamId)
        {
            return environment.openReplies(streamId);
        }

        @Override
        public byte[] nodeName()
        {
            return new byte[]{ 'n', (byte)('0' + environment.nodeId()) };
        }

        @Override
        public byte[] nodeAddresses()
        {
            return new byte[0];
        }

        @Override
        public CompletableFuture<Void> storeSnapshot(
            final SnapshotScheduler.Summary summary,
            final SnapshotScheduler.Content content,
            final CompletableFuture<Void> confirmation) throws IOException
        {
            final ByteArrayOutputStream out = new ByteArrayOutputStream();
            content.writeTo(out);
            final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
            final int length = new RunnerSnapshotEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .txid(summary.txid()).timeMs(summary.timeMs()).commandCount(summary.commandCount()).limit();
            return confirmation.thenCompose((nothing) ->
                environment.storeSnapshot(summary.txid(), out.toByteArray(), Arrays.copyOf(frame.byteArray(), length)));
        }
    }
}
