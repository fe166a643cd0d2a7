package io.belay.simulator;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Held;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.OutcomeKind;
import io.belay.client.RefusalCode;
import io.belay.client.SimulatedClients;
import io.belay.replication.MarketDefinition;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A trading process that uses the production client, which follows the owner of each market and retries appends with unknown
 * outcomes. Invariants: each append gets exactly one correct outcome, and appends are stored in the order in which they were
 * made.
 */
final class SimTrader
{
    private static final int RESEND_BUFFER_LENGTH = 4 * SimNode.FRAME_LENGTH_MAX;
    private static final long OUTCOME_TIMEOUT_NS = 2_000_000_000L;
    private static final long CONNECT_TIMEOUT_NS = 300_000_000L;
    private static final long WAIT_NS = 2_000_000L;
    /** Maximum wait for a healed market, in quarters of a heartbeat interval. */
    private static final int WAIT_STEPS_MAX = 120;

    final long clientId;

    private final SimWorld world;
    /** The previous incarnation of this client, or null if this is the first. */
    private final SimTrader former;
    private final int incarnation;
    private final SimPorts ports;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64]);
    private final Map<MarketDefinition, Market> markets = new HashMap<>();
    private final Long2ObjectHashMap<Sent> appends = new Long2ObjectHashMap<>();
    private BelayClient client;
    private boolean isWaiting;
    private long pauseEndNs;
    private long count;
    private RuntimeException failure;

    /** One append and its outcome. */
    static final class Sent
    {
        private final MarketDefinition market;
        private final String text;
        private OutcomeKind outcome;
        private boolean isHeld;
        /** Whether an earlier process had used its sequence. */
        private boolean isOfAnother;

        Sent(final MarketDefinition market, final String text)
        {
            this.market = market;
            this.text = text;
        }

        OutcomeKind outcome()
        {
            return outcome;
        }

        @Override
        public String toString()
        {
            return "'" + text + "' to " + market.name() + " (" + outcome + ")";
        }
    }

    SimTrader(final long clientId, final SimTrader former, final SimWorld world)
    {
        this.clientId = clientId;
        this.former = former;
        this.world = world;
        incarnation = null == former ? 1 : former.incarnation + 1;
        ports = new SimPorts(world);
    }

    /** Connects to a node. Returns false if the node does not accept the client. */
    boolean connect(final SimNode node)
    {
        final BelayClient.Context context = new BelayClient.Context()
            .clientId(clientId)
            .clientName(name())
            .window(SimNode.CLIENT_WINDOW)
            .resendBufferLength(RESEND_BUFFER_LENGTH)
            .batchAppends(Mix.BATCHES == world.mix())
            .outcomeTimeoutNs(OUTCOME_TIMEOUT_NS)
            .connectTimeoutNs(CONNECT_TIMEOUT_NS)
            .idleStrategy(new Waiting())
            .errorHandler(this::onError)
            .outcomeHandler(this::onOutcome);
        if (world.mix().asksForHeld())
        {
            context.heldHandler(this::onHeld);
        }

        try
        {
            client = SimulatedClients.open(context, null == former, world::nowNs, ports, SimPorts.counter(node));
            world.trace(() -> this + " is connected to " + node);

            return true;
        }
        catch (final BelayException ex)
        {
            world.trace(() -> this + " cannot connect to " + node + ": " + ex.getMessage());

            return false;
        }
    }

    /** Advances the simulation while the client waits for a response. */
    private final class Waiting implements IdleStrategy
    {
        @Override
        public void idle(final int workCount)
        {
            idle();
        }

        @Override
        public void idle()
        {
            ports.step();
            world.advance(WAIT_NS);
            world.round();
        }

        @Override
        public void reset()
        {
            // Stateless.
        }
    }

    private void onError(final Throwable error)
    {
        failure = error instanceof RuntimeException exception ? exception : new IllegalStateException(error);
    }

    boolean isUsable()
    {
        return client.isUsable();
    }

    /** Pauses the process. */
    void pause(final long durationNs)
    {
        pauseEndNs = world.nowNs() + durationNs;
    }

    void wake()
    {
        pauseEndNs = 0;
    }

    void noticeDeaths()
    {
        ports.noticeDeaths();
    }

    void step()
    {
        ports.step();
        if (!isWaiting && world.nowNs() >= pauseEndNs)
        {
            client.poll();
        }
    }

    /** Makes an append, or returns null if that is not possible now. */
    Sent append(final MarketDefinition definition)
    {
        isWaiting = true;
        try
        {
            Market market = markets.get(definition);
            if (null == market)
            {
                market = client.market(definition.name());
                markets.put(definition, market);
            }

            final Sent sent = new Sent(definition, "p" + incarnation + "." + (count + 1));
            final byte[] bytes = sent.text.getBytes(StandardCharsets.UTF_8);
            buffer.putBytes(0, bytes);
            final long sequence = market.append(buffer, 0, bytes.length);
            if (Market.TRY_LATER == sequence)
            {
                return null;
            }

            count++;
            appends.put(sequence, sent);
            world.trace(() -> this + " appends " + sequence + ": " + sent);

            return sent;
        }
        catch (final BelayException ex)
        {
            world.trace(() -> this + " cannot append: " + ex.getMessage());

            return null;
        }
        finally
        {
            isWaiting = false;
        }
    }

    /** Returns the incarnation of the client that appended a frame. */
    static int incarnationOf(final SimEntry frame)
    {
        return Integer.parseInt(frame.text().substring(1, frame.text().indexOf('.')));
    }

    /**
     * Returns the append from which a frame was made, by this or an earlier incarnation. A later incarnation may reuse sequences
     * that no replica has.
     */
    private Sent sentAs(final SimEntry frame)
    {
        final Sent sent = appends.get(frame.clientSequence);

        return null == former || (null != sent && sent.text.equals(frame.text())) ? sent : former.sentAs(frame);
    }

    /** Checks a frame when it is first numbered. */
    void onNumbered(final SimEntry frame)
    {
        final Sent sent = sentAs(frame);
        Property.S8.check(null != sent && sent.text.equals(frame.text()) && sent.market.marketId() == frame.marketId,
            () -> frame + " '" + frame.text() + "' is not what " + this + " has sent: " + sent);
        Property.S9.check(OutcomeKind.REFUSED != sent.outcome, () -> sent + " is numbered after its refusal: " + frame);
    }

    private void onHeld(final Held held)
    {
        final Sent sent = appends.get(held.clientSequence());
        world.trace(() -> this + " gets an early acknowledgement: " + held);
        Property.HELD.check(null == sent.outcome && !sent.isHeld, () -> this + ": " + sent + " is early-acknowledged twice, or " +
            "after its outcome");
        sent.isHeld = true;
        world.earlyAcks().onEarlyAck(sent.market.marketId(), held.epoch(), held.txid(), held.clientSequence());
    }

    private void onOutcome(final Outcome outcome)
    {
        final Sent sent = appends.get(outcome.clientSequence());
        world.trace(() -> this + " gets the outcome of append " + outcome.clientSequence() + ": " + outcome.kind() + " " +
            outcome.code());
        Property.S9.check(null != sent && null == sent.outcome,
            () -> this + ": a second outcome " + outcome.kind() + " of " + sent);
        Property.S9.check(!outcome.isRefused() ||
            (RefusalCode.OTHER_CONTENT != outcome.code() && RefusalCode.TOO_OLD != outcome.code()),
            () -> this + ": a new append is mistaken for a retry: " + sent + " " + outcome.code());
        Property.HELD.check(!world.mix().asksForHeld() || (sent.isHeld ? !outcome.isRefused() : !outcome.isDurable()),
            () -> this + ": " + sent + " is " + outcome.kind() + (sent.isHeld ? " after" : " without") +
                " an early acknowledgement");
        sent.outcome = outcome.kind();
        sent.isOfAnother = RefusalCode.SEQUENCE_USED == outcome.code();
        if (outcome.isDurable())
        {
            world.tally().durableAppends++;
            final SimMarket market = world.ledger().market(sent.market.marketId());
            final SimEntry frame = market.frame(outcome.epoch(), outcome.txid());
            Property.S9.check(
                null != frame && clientId == frame.clientId && sent.text.equals(frame.text()),
                () -> sent + " is acknowledged as txid " + outcome.txid() + ", which is " + frame);
            market.acknowledge(frame);
        }
    }

    /** Checks that a frame of a healed market does not belong to a refused append. */
    void checkStored(final SimEntry frame)
    {
        final Sent sent = sentAs(frame);
        Property.S9.check(OutcomeKind.REFUSED != sent.outcome, () -> sent + " was refused but is stored: " + frame);
    }

    /**
     * Checks, once all faults are healed, that every append has an outcome and that new appends become durable in every market.
     */
    void checkHealed()
    {
        appends.forEach((sequence, sent) ->
            Property.S9.check(null != sent.outcome, () -> this + ": append " + sequence + " has no outcome: " + sent));
        if (!client.isUsable())
        {
            return;
        }

        for (final MarketDefinition definition : world.markets())
        {
            final Sent first = appendOnceHealed(definition);
            final Sent last = first.isOfAnother ? appendOnceHealed(definition) : first; // SEQUENCE_USED occurs at most once.
            Property.ALIVE.check(OutcomeKind.DURABLE == last.outcome, () -> this + ": " + last);
        }
    }

    private Sent appendOnceHealed(final MarketDefinition definition)
    {
        Sent sent = append(definition);
        for (int i = 0; i < WAIT_STEPS_MAX && null == sent; i++)
        {
            world.pass(SimNode.HEARTBEAT_NS / 4);
            sent = append(definition);
        }

        Property.ALIVE.check(null != sent, () -> this + " cannot append to " + definition.name());
        for (int i = 0; i < WAIT_STEPS_MAX && client.inFlight() > 0; i++)
        {
            world.pass(SimNode.HEARTBEAT_NS / 4);
        }

        return sent;
    }

    /** Kills the process. No node is notified, and messages already sent may still arrive. */
    void die()
    {
        ports.die();
    }

    /** Closes the client cleanly. */
    void close()
    {
        isWaiting = true;
        client.close();
        ports.step();
        if (null != failure)
        {
            throw failure;
        }
    }

    /** Returns the name that the client sends in messages. Changing it changes the hash of a run. */
    String name()
    {
        return "trader " + (clientId >> 32) + "." + incarnation;
    }

    @Override
    public String toString()
    {
        return name();
    }
}
