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
 * Asks the group for a node. The node's owner thread says what it wants and looks at what is known; this agent, on a thread of
 * its own, talks to the group.
 */
public final class CoordinatorArbiter implements Arbiter, Agent
{
    private static final long REPEAT_NS = 25_000_000;
    /** The group stores each question. */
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
     * @param nodeId      of the node.
     * @param log         of the group.
     * @param clock       monotonic time.
     * @param marketNames by the ids of the markets, for those who read what the group has decided.
     * @param snapshots   that the node holds of a market.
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
     * @return who tells the group of the node's files.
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
     * For the thread that runs it.
     *
     * @return whether it waits for an answer.
     */
    public boolean isAsking()
    {
        return isAsking;
    }

    /** Whether the group has heard everything that this node wants to say, and the node what it wants to know. */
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
                    return work; // Nor would it take the others now.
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
     * What a node wants of the right to one market, and what it knows of it. Both threads hold its lock for some instructions:
     * a right that is being given back must not be used at that moment.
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
        /** The group has heard from this journal who keeps the market. */
        private boolean isKnown;
        /** It has carried out what this life says now. An earlier one may have said the same, and something else before. */
        private boolean isTaken;
        /** Grows with each change of what is said: an answer to an earlier request may still come. */
        private long correlationId;
        /** A right of this version or an older one was given back, or may have been. */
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

        /** Version 0 only asks. */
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
            if (newVersion >= version || !isKept) // The group may have lost what it had answered.
            {
                hasSent &= newVersion == version; // Something has changed: the next step need not wait.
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
