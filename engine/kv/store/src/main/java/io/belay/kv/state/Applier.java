package io.belay.kv.state;

import io.belay.clock.Hlc;
import io.belay.fanout.CommittedFrame;
import io.belay.kv.state.CommandResult.Role;
import io.belay.kv.wire.CommandBundle;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvAdvanceDecoder;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvCommitDecoder;
import io.belay.sbe.kv.KvFormatDecoder;
import io.belay.sbe.kv.KvPinDecoder;
import io.belay.sbe.kv.KvPrepareDecoder;
import io.belay.sbe.kv.KvTimeDecoder;
import io.belay.sbe.kv.KvTransactionDecoder;
import io.belay.sbe.kv.KvUpkeepDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;

import java.util.function.Consumer;

/**
 * Applies the committed frames of a shard in order. Every decision depends only on the frames, so all replicas decide alike,
 * including one that replays frames after a crash. The caller flushes and commits the store between frames.
 * <p>
 * Until a KvFormat frame upgrades the store, the other frames of format 4 are skipped, as release 4599dc31 skips them.
 */
public final class Applier
{
    /** A KvCommand does not say when it was sent. At a failover, its timestamp is assumed to be at most this far ahead. */
    private static final long FAILOVER_JUMP_MAX = Hlc.of(5_000, 0);

    private final VersionedStore store;
    private final ShardState state;
    private final TtlClock ttlClock;
    private final Consumer<CommandResult> listener;
    private final CommandResult result = new CommandResult();
    private final CommandOps commandOps = new CommandOps();
    private final CommandBundle commandBundle = new CommandBundle();
    private final TransactionValidator transactionValidator;
    private final CommandWriter commandWriter;
    private final CommandDeduplicationTable deduplication;
    private final PinTable pins;
    private final Compactor compactor;
    private final KeyExpirer keyExpirer;
    private final AccessValidator accessValidator;
    private final TwoPhaseCommit twoPhaseCommit;
    private final ShardingFrames shardingFrames;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvUpkeepDecoder maintenanceFrame = new KvUpkeepDecoder();
    private final KvFormatDecoder formatFrame = new KvFormatDecoder();
    private final KvPinDecoder pinFrame = new KvPinDecoder();
    private final KvTimeDecoder timeFrame = new KvTimeDecoder();
    private long conflictCount;
    private boolean hasIncompleteFrame;

    /** @param listener receives the result of each command and maintenance frame after it is applied. */
    public Applier(final VersionedStore store, final Consumer<CommandResult> listener)
    {
        this(store, listener, (key, valueLength) -> { });
    }

    public Applier(final VersionedStore store, final Consumer<CommandResult> listener, final WriteListener writeListener)
    {
        this.store = store;
        this.listener = listener;
        state = store.state();
        ttlClock = store.ttlClock();
        transactionValidator = new TransactionValidator(store, result);
        commandWriter = new CommandWriter(store, commandOps, writeListener);
        deduplication = new CommandDeduplicationTable(store);
        pins = new PinTable(store);
        compactor = new Compactor(store, deduplication, pins);
        keyExpirer = new KeyExpirer(store);
        accessValidator = new AccessValidator(store, result);
        twoPhaseCommit = new TwoPhaseCommit(store, result, commandOps, deduplication, commandWriter);
        shardingFrames = new ShardingFrames(store, result, pins, twoPhaseCommit);
    }

    /**
     * Applies the next frame.
     *
     * @throws UnusableLogException   if frames are missing before this one, or the market's first frame is not a store command.
     * @throws UnknownFormatException if the frame sets a format that this version does not support.
     */
    public void apply(final CommittedFrame frame)
    {
        apply(frame.epoch(), frame.position(), frame.txid(), frame.hlc(), frame.payload(), 0, frame.length());
    }

    /** Applies the next frame, for callers that have no {@link CommittedFrame}. */
    public void apply(
        final long epoch,
        final long position,
        final long txid,
        final long hlc,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (txid != state.txid + 1)
        {
            throw new UnusableLogException(false,
                "the replica has applied txid " + state.txid + ", but the next txid at its node is " + txid);
        }

        final boolean isBundle = commandBundle.decode(buffer, offset, length);
        final int template = isBundle ? 0 : decode(buffer, offset, length, hlc, false);
        if (0 == state.txid && 0 == template)
        {
            throw new UnusableLogException(true, "the first frame of the market is not a store command");
        }

        if (KvFormatDecoder.TEMPLATE_ID == template && setsFormat() && formatFrame.format() > StoreFormat.NEWEST)
        {
            throw new UnknownFormatException(formatFrame.format());
        }

        hasIncompleteFrame = true;
        state.epoch = epoch;
        state.position = position;
        state.txid = txid;
        state.hlc = hlc;
        keyExpirer.beginFrame();
        if (!isBundle)
        {
            onMessage(template);
        }

        for (int i = 0; isBundle && i < commandBundle.count(); i++)
        {
            final DirectBuffer part = commandBundle.part(i);
            onMessage(decode(part, 0, part.capacity(), hlc, true));
        }

        hasIncompleteFrame = false;
    }

    /** Returns whether an exception has interrupted a frame. The store must then be neither used nor committed. */
    public boolean hasIncompleteFrame()
    {
        return hasIncompleteFrame;
    }

    /** Wraps the decoder of a message that is valid in the store's format and returns its template id, or else returns 0. */
    private int decode(final DirectBuffer buffer, final int offset, final int length, final long hlc, final boolean isBundled)
    {
        final int template = Defect.NONE == MessageGuard.check(buffer, offset, length) ? Entry.templateId(buffer, offset) : 0;
        final boolean isValid = switch (template)
        {
            case KvCommandDecoder.TEMPLATE_ID -> commandOps.wrapCommand(buffer, offset) && commandOps.start < nextTimestamp(hlc);
            case KvTransactionDecoder.TEMPLATE_ID -> state.isUpgraded() && commandOps.wrapTransaction(buffer, offset);
            case KvUpkeepDecoder.TEMPLATE_ID ->
            {
                maintenanceFrame.wrapAndApplyHeader(buffer, offset, header);
                yield true;
            }
            case KvFormatDecoder.TEMPLATE_ID ->
            {
                formatFrame.wrapAndApplyHeader(buffer, offset, header);
                yield !isBundled && (state.isUpgraded() || setsFormat());
            }
            case KvPinDecoder.TEMPLATE_ID -> state.isUpgraded() &&
                isTimestamp(pinFrame.wrapAndApplyHeader(buffer, offset, header).timestamp()) &&
                pinFrame.durationMs() <= StoreFormat.PIN_MS_MAX;
            case KvTimeDecoder.TEMPLATE_ID -> state.isUpgraded() &&
                isTimestamp(timeFrame.wrapAndApplyHeader(buffer, offset, header).ttlClock()) &&
                isTimestamp(timeFrame.wallClock());
            default -> state.isUpgraded() && !isBundled && shardingFrames.decode(template, buffer, offset, length);
        };

        return isValid ? template : 0;
    }

    private static boolean isTimestamp(final long number)
    {
        return number > 0 && number <= StoreFormat.TIMESTAMP_MAX;
    }

    /** A frame that creates a store must not upgrade one that another replica has created in the meantime. */
    private boolean setsFormat()
    {
        return formatFrame.format() > state.format && (BooleanType.F == formatFrame.creates() || 0 == state.clock);
    }

    private long nextTimestamp(final long hlc)
    {
        return Math.max(hlc, state.clock + 1);
    }

    private void onMessage(final int template)
    {
        if (0 == template)
        {
            state.foreignCount++;
            state.foreignTxid = state.txid;
            ttlClock.onSkippedMessage();

            return;
        }

        final boolean setsFormat = KvFormatDecoder.TEMPLATE_ID == template && setsFormat();
        final long usedBefore = compactor.usedBefore();
        advanceClock(template);
        boolean hasWritten = state.isUpgraded();
        switch (template)
        {
            case KvUpkeepDecoder.TEMPLATE_ID -> onMaintenance();
            case KvFormatDecoder.TEMPLATE_ID -> onFormat(setsFormat);
            case KvTimeDecoder.TEMPLATE_ID -> result.reset(timeFrame.session(), timeFrame.ticket(), state.clock);
            case KvPinDecoder.TEMPLATE_ID ->
            {
                result.reset(pinFrame.session(), pinFrame.ticket(), state.clock);
                result.code = pins.apply(pinFrame);
            }
            case KvCommandDecoder.TEMPLATE_ID, KvTransactionDecoder.TEMPLATE_ID -> hasWritten |= onCommand(Role.PLAIN);
            case KvPrepareDecoder.TEMPLATE_ID -> onCommand(Role.PREPARE);
            case KvCommitDecoder.TEMPLATE_ID -> onCommand(Role.COMMIT);
            default -> shardingFrames.apply(template);
        }

        if (hasWritten)
        {
            compactor.makeRoom(usedBefore);
        }

        assert state.compacted <= state.clock : "compaction limit " + state.compacted + " is above the clock, " + state.clock;
        listener.accept(result);
    }

    /** Advances the store's clock to the message's commit timestamp, and expires the keys that are due by then. */
    private void advanceClock(final int template)
    {
        final long previous = state.clock;
        final long own = Math.max(state.hlc, state.ownClock() + 1);
        final long timestamp = Math.max(nextTimestamp(state.hlc), shardingFrames.floor(template) + 1);
        if (KvTimeDecoder.TEMPLATE_ID == template)
        {
            ttlClock.set(timeFrame, own, timestamp);
        }
        else if (state.isUpgraded())
        {
            ttlClock.checkForJump(own, sentTimestamp(template, own));
        }

        state.clock = timestamp;
        state.lead = timestamp - own;
        if (state.isUpgraded())
        {
            keyExpirer.run(previous);
        }
    }

    /** Returns a timestamp that had been reached when a message was sent. Commands, pins and read barriers state it. */
    private long sentTimestamp(final int template, final long timestamp)
    {
        if (KvTransactionDecoder.TEMPLATE_ID == template || KvPrepareDecoder.TEMPLATE_ID == template ||
            KvCommitDecoder.TEMPLATE_ID == template)
        {
            return commandOps.sent;
        }

        if (KvPinDecoder.TEMPLATE_ID == template)
        {
            return pinFrame.sent();
        }

        if (KvAdvanceDecoder.TEMPLATE_ID == template)
        {
            return shardingFrames.advanceSent();
        }

        if (KvUpkeepDecoder.TEMPLATE_ID == template && UpkeepKind.TICK == maintenanceFrame.kind() &&
            0 != maintenanceFrame.number())
        {
            return maintenanceFrame.number();
        }

        if (KvCommandDecoder.TEMPLATE_ID == template)
        {
            return ttlClock.isNewEpoch() ? timestamp - FAILOVER_JUMP_MAX : timestamp;
        }

        return KvUpkeepDecoder.TEMPLATE_ID == template && !ttlClock.isNewEpoch() ? timestamp : 0;
    }

    /** Returns whether the command was decided now, and its result was stored. */
    private boolean onCommand(final Role role)
    {
        result.reset(commandOps, state.clock);
        result.role = role;
        result.isDuplicate = deduplication.lookUp(commandOps.start, commandOps.client, commandOps.sequence, result);
        if (result.isDuplicate)
        {
            return false;
        }

        // These rejections are not stored. The compaction limit never decreases, and the other two concern only this attempt.
        result.code = commandOps.start < state.compacted ? ResultCode.COMPACTED :
            commandOps.start >= state.clock ? ResultCode.FUTURE : deduplication.checkOrder(commandOps);
        if (ResultCode.DONE != result.code && ResultCode.WRONG_SHARD != result.code)
        {
            return false;
        }

        commandOps.present = ttlClock.nowAsTimestamp();
        validate();
        // Nor is this one, so that the command keeps its place in its client's order while it waits for the lock.
        if (ResultCode.LOCKED == result.code && Role.PLAIN == role)
        {
            return false;
        }

        conflictCount += ResultCode.CONFLICT == result.code ? 1 : 0;
        if (ResultCode.DONE == result.code)
        {
            execute();
        }

        deduplication.save(commandOps.start, commandOps.client, commandOps.sequence, result);

        return true;
    }

    private void validate()
    {
        if (ResultCode.DONE == result.code && Role.PLAIN != result.role)
        {
            twoPhaseCommit.validate();
        }

        if (ResultCode.DONE == result.code)
        {
            accessValidator.validate(commandOps);
        }

        if (ResultCode.DONE == result.code)
        {
            transactionValidator.validate(commandOps);
        }
        else if (!commandOps.isTransaction && !StoreFormat.supportsShards(commandOps.client))
        {
            result.code = ResultCode.CONFLICT; // A client of release 4599dc31 knows no better code.
        }
    }

    private void execute()
    {
        if (Role.PREPARE == result.role)
        {
            twoPhaseCommit.lock(transactionValidator.addedBytesMax());
            return;
        }

        commandWriter.write(result);
        if (Role.COMMIT == result.role)
        {
            twoPhaseCommit.recordDecision();
        }
    }

    private void onMaintenance()
    {
        result.reset(maintenanceFrame.session(), maintenanceFrame.ticket(), state.clock);
        if (UpkeepKind.CAPACITY == maintenanceFrame.kind())
        {
            setCapacity(maintenanceFrame.number());
        }
        else if (UpkeepKind.COMPACT == maintenanceFrame.kind())
        {
            result.count = compactor.compact(maintenanceFrame.number());
            result.timestamp = state.compacted;
        }
    }

    private void setCapacity(final long bytes)
    {
        state.capacity = bytes > 0 ? Math.min(bytes, Long.MAX_VALUE / 2) : state.capacity;
    }

    /** Switches to format 4. No entry is rewritten, but all keys are read once. */
    private void onFormat(final boolean setsFormat)
    {
        result.reset(formatFrame.session(), formatFrame.ticket(), state.clock);
        if (!setsFormat)
        {
            return;
        }

        store.flush();
        result.count = 1;
        setCapacity(BooleanType.T == formatFrame.creates() ? formatFrame.capacity() : 0);
        final boolean wasUpgraded = state.isUpgraded();
        state.format = formatFrame.format();
        if (wasUpgraded)
        {
            return;
        }

        // Format 3 does not store the following fields, so their values so far differ between replicas.
        state.upgradedAt = state.clock;
        state.changesAfter = 1 == state.txid ? 0 : state.clock;
        state.clockEpoch = state.epoch;
        state.shortenedTo = 0;
        state.lastTtlStart = 0;
        state.lastTtlTimestamp = 0;
        state.liveBytes = 0;
        store.scan(ScratchBuffer.EMPTY, ScratchBuffer.EMPTY, false, state.clock, (key, version) ->
        {
            state.liveBytes += store.liveCost(key, version);
            return true;
        });
    }

    public Compactor compactor()
    {
        return compactor;
    }

    /** Returns the number of conflicts since this object was created. */
    public long conflictCount()
    {
        return conflictCount;
    }
}
