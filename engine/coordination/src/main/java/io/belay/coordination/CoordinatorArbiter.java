package io.belay.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

import io.belay.journal.EpochChain;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.log.Arbiter;
import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.FileAnswerDecoder;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.RightAnswerDecoder;
import io.belay.sbe.group.RightRequestEncoder;
import io.belay.sbe.group.Wish;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * The {@link Arbiter} that obtains degraded-mode permits from the coordinators. The owner agent's thread records whether it wants
 * a market's permit and reads the last known result, without blocking. This agent runs on its own thread, sends the requests and
 * retries them.
 */
public final class CoordinatorArbiter implements Arbiter, Agent
{
    private static final long REPEAT_NS = 25_000_000;
    /** The limit of the back-off while another node holds the permit. Every request takes space in the coordinators' log. */
    private static final long REPEAT_NS_MAX = 5_000_000_000L;

    private final int nodeId;
    private final ReplicatedLog log;
    private final NanoClock clock;
    private final LongFunction<String> marketNames;
    private final Map<Long, Errand> errands = new ConcurrentHashMap<>();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final RightRequestEncoder request = new RightRequestEncoder();
    private final RightAnswerDecoder answer = new RightAnswerDecoder();
    private final FileAnswerDecoder fileAnswer = new FileAnswerDecoder();
    private final ReplicatedLog.AnswerHandler onAnswer = this::onAnswer;
    private final FileReports files;
    private boolean isAsking;

    /**
     * Creates the arbiter of a node.
     *
     * @param nodeId      the id of the local node.
     * @param log         the coordinators' log.
     * @param clock       a monotonic clock.
     * @param marketNames maps a market id to its name, which the coordinators store for status output.
     * @param snapshots   maps a market id to the snapshots that the node has of that market.
     */
    public CoordinatorArbiter(
        final int nodeId,
        final ReplicatedLog log,
        final NanoClock clock,
        final LongFunction<String> marketNames,
        final LongFunction<List<StoredSnapshot>> snapshots)
    {
        this.nodeId = nodeId;
        this.log = log;
        this.clock = clock;
        this.marketNames = marketNames;
        files = new FileReports(nodeId, marketNames, snapshots);
    }

    /**
     * Returns the component that reports the node's files to the coordinators.
     */
    public FileReports files()
    {
        return files;
    }

    @Override
    public boolean mayGoAlone(final long marketId, final long journalId, final EpochChain chain)
    {
        return errand(marketId).wantsRight(journalId, chain);
    }

    @Override
    public void needsNone(final long marketId, final long journalId, final EpochChain chain)
    {
        errand(marketId).needsNone(journalId, chain);
    }

    /**
     * Returns whether a request or report was outstanding in the last duty cycle. Call only on this agent's thread.
     */
    public boolean isAsking()
    {
        return isAsking;
    }

    /** Returns whether all permit requests and file reports have completed. */
    public boolean isAtRest()
    {
        return errands.values().stream().allMatch(Errand::isDone) && files.areTold();
    }

    private Errand errand(final long marketId)
    {
        return errands.computeIfAbsent(marketId, (id) -> new Errand());
    }

    @Override
    public int doWork()
    {
        int work = log.poll(onAnswer);
        final long nowNs = clock.nanoTime();
        work += files.send(log, nowNs);
        isAsking = !files.areTold();
        for (final Map.Entry<Long, Errand> each : errands.entrySet())
        {
            final Errand errand = each.getValue();
            isAsking |= !errand.isDone();
            if (errand.isDue(nowNs))
            {
                if (!send(each.getKey(), errand))
                {
                    return work; // The log would not accept the remaining requests either.
                }

                errand.sent(nowNs);
                work++;
            }
        }

        return work;
    }

    private boolean send(final long marketId, final Errand errand)
    {
        final byte[] name = marketNames.apply(marketId).getBytes(UTF_8);
        request.wrapAndApplyHeader(buffer, 0, headerEncoder).marketId(marketId).nodeId(nodeId);
        errand.describe(request);
        request.putMarketName(name, 0, name.length);

        return log.propose(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + request.encodedLength());
    }

    private void onAnswer(final DirectBuffer message, final int offset, final int length)
    {
        if (Defect.NONE != MessageGuard.check(message, offset, length))
        {
            return;
        }

        if (FileAnswerDecoder.TEMPLATE_ID == Entry.templateId(message, offset))
        {
            files.onAnswer(fileAnswer.wrapAndApplyHeader(message, offset, headerDecoder));
        }
        else if (RightAnswerDecoder.TEMPLATE_ID == Entry.templateId(message, offset))
        {
            answer.wrapAndApplyHeader(message, offset, headerDecoder);
            final Errand errand = errands.get(answer.marketId());
            if (null != errand)
            {
                errand.hear(answer);
            }
        }
    }

    @Override
    public String roleName()
    {
        return "belay-group";
    }

    /**
     * The node's request for the permit of one market, and the last known state of that permit. The owner agent and this agent
     * both lock it briefly, which ensures that the owner never uses a permit that is being released.
     */
    private static final class Errand
    {
        private Wish wish = Wish.GIVE_BACK;
        private HeldBy heldBy = HeldBy.NOBODY;
        private long newestEpoch;
        private long journalId;
        private long version;
        private long holderEpoch;
        private long holderJournalId;
        private boolean isKept;
        /** Whether the coordinators have recorded the replica set that this journal reports, or a later one. */
        private boolean isKnown;
        /**
         * Whether the coordinators have applied the current request. A matching permit state is not enough: an earlier
         * incarnation of the node may have caused it, and a different request of that incarnation may still be in flight.
         */
        private boolean isTaken;
        /** Incremented whenever the request changes, so that late responses to earlier requests can be recognised. */
        private long correlationId;
        /** Permits up to this version have been released, or may have been, and must not be used. */
        private long returnedVersion;
        private long sentNs;
        private long repeatNs = REPEAT_NS;
        private boolean hasSent;

        synchronized boolean wantsRight(final long journal, final EpochChain chain)
        {
            say(Wish.TAKE, journal, chain);
            newestEpoch = chain.epoch(chain.size() - 1);

            return isHeld() && isKept;
        }

        synchronized void needsNone(final long journal, final EpochChain chain)
        {
            say(Wish.GIVE_BACK, journal, chain);
        }

        private void say(final Wish next, final long journal, final EpochChain chain)
        {
            if (next != wish || journal != journalId || !heldBy.isNewestOf(chain))
            {
                wish = next;
                correlationId++;
                journalId = journal;
                heldBy = HeldBy.told(journal, chain);
                isKnown = false;
                isTaken = false;
                repeatNs = REPEAT_NS;
            }
        }

        private boolean isHeld()
        {
            return isTaken && journalId == holderJournalId && version > returnedVersion &&
                Long.compareUnsigned(holderEpoch, newestEpoch) >= 0;
        }

        synchronized boolean isDone()
        {
            return isCarriedOut() && isKept;
        }

        private boolean isCarriedOut()
        {
            return Wish.TAKE == wish ? isHeld() : isTaken && isKnown && journalId != holderJournalId;
        }

        synchronized boolean isDue(final long nowNs)
        {
            return !isDone() && (!hasSent || nowNs - sentNs >= repeatNs);
        }

        synchronized void sent(final long nowNs)
        {
            hasSent = true;
            sentNs = nowNs;
        }

        /**
         * Encodes the request. Once it has been applied, it is sent with version 0, which reads the permit without changing it.
         */
        synchronized void describe(final RightRequestEncoder request)
        {
            request.version(isCarriedOut() ? 0 : version).correlationId(correlationId)
                .establishedEpoch(heldBy.epoch()).newestEpoch(newestEpoch).journalId(journalId)
                .ownerJournalId(heldBy.owner().journalId()).standbyJournalId(heldBy.standby().journalId())
                .ownerNodeId(heldBy.owner().nodeId()).standbyNodeId(heldBy.standby().nodeId()).wish(wish);
            if (Wish.GIVE_BACK == wish && journalId == holderJournalId)
            {
                returnedVersion = Math.max(returnedVersion, version);
            }
        }

        synchronized void hear(final RightAnswerDecoder answer)
        {
            final boolean isPresent = correlationId == answer.correlationId();
            final long newVersion = answer.version();
            final long journal = answer.journalId();
            isTaken |= isPresent && BooleanType.T == answer.taken();
            if (newVersion >= version || !isKept) // A version that a majority has not applied can be lost.
            {
                hasSent &= newVersion == version; // After a change, send the next request without delay.
                final boolean isRefused = hasSent && Wish.TAKE == wish && 0 != journal && journalId != journal;
                repeatNs = isRefused ? Math.min(2 * repeatNs, REPEAT_NS_MAX) : REPEAT_NS;
                isKept = BooleanType.T == answer.kept() || (newVersion == version && isKept);
                isKnown = isPresent && BooleanType.T == answer.known();
                version = newVersion;
                holderEpoch = answer.newestEpoch();
                holderJournalId = journal;
            }
        }
    }
}
