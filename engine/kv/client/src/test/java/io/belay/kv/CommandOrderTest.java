package io.belay.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.client.Market;
import io.belay.client.log.LogAppender;
import io.belay.kv.wire.CommandBundle;
import io.belay.sbe.kv.KvAnswerDecoder;
import io.belay.sbe.kv.KvAnswerEncoder;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvPinDecoder;
import io.belay.sbe.kv.KvResultDecoder;
import io.belay.sbe.kv.KvResultEncoder;
import io.belay.sbe.kv.KvTransactionDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.ResultCode;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Tests {@link PendingCommands} in format 4, against a model of the log and of a replica. */
class CommandOrderTest implements LogAppender
{
    private static final long TIMEOUT_NS = TimeUnit.HOURS.toNanos(1);
    private static final int LENGTH_MAX = 600;
    private static final byte[] KEY = { 'k' };

    private final CommandBundle bundle = new CommandBundle();
    private final Batch put = new Batch().put(KEY, KEY);
    private final List<Answer> answers = new ArrayList<>();
    /** The frames that were appended, and are neither committed nor lost yet. */
    private final List<Frame> inFlight = new ArrayList<>();
    private final ArrayDeque<Runnable> outcomes = new ArrayDeque<>();
    private final ArrayDeque<Runnable> responses = new ArrayDeque<>();
    /** The deduplication table, from start timestamp and ticket to commit timestamp. */
    private final Map<List<Long>, Long> results = new HashMap<>();
    private final List<Long> applied = new ArrayList<>();
    private final Map<Long, Long> commitTimestamps = new HashMap<>();
    private PendingCommands commands;
    private boolean isOpen = true;
    private long lastSequence;
    private long txid;
    private long clock = 100;
    private long compacted;
    private long nowNs;

    private record Frame(long sequence, List<Attempt> attempts)
    {
    }

    /** The number is 0 for a frame that is not a KvTransaction. A pin has its duration and send time as the two starts. */
    private record Attempt(long ticket, long start, int number, long previousTicket, long previousStart)
    {
    }

    @BeforeEach
    void createClient()
    {
        commands = new PendingCommands(this, 7, TIMEOUT_NS, (answer) -> answers.add(answer.copy()));
        commands.update(true, clock);
    }

    @Override
    public boolean open()
    {
        return isOpen;
    }

    @Override
    public long append(final DirectBuffer buffer, final int length)
    {
        if (!isOpen)
        {
            return Market.TRY_LATER;
        }

        assertTrue(length <= LENGTH_MAX);
        inFlight.add(new Frame(++lastSequence, !bundle.decode(buffer, 0, length) ? List.of(decode(buffer)) :
            IntStream.range(0, bundle.count()).mapToObj((i) -> decode(bundle.part(i))).toList()));

        return lastSequence;
    }

    private static Attempt decode(final DirectBuffer part)
    {
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        if (KvCommandDecoder.TEMPLATE_ID == Entry.templateId(part, 0))
        {
            final KvCommandDecoder command = new KvCommandDecoder().wrapAndApplyHeader(part, 0, header);

            return new Attempt(command.ticket(), command.start(), 0, 0, 0);
        }

        if (KvPinDecoder.TEMPLATE_ID == Entry.templateId(part, 0))
        {
            final KvPinDecoder pin = new KvPinDecoder().wrapAndApplyHeader(part, 0, header);

            return new Attempt(pin.ticket(), pin.durationMs(), 0, 0, pin.sent());
        }

        final KvTransactionDecoder command = new KvTransactionDecoder().wrapAndApplyHeader(part, 0, header);

        return new Attempt(
            command.ticket(), command.start(), command.attempt(), command.previousSequence(), command.previousStart());
    }

    @Override
    public void poll(final Listener listener)
    {
        // The tests deliver the outcomes.
    }

    @Override
    public int lengthMax()
    {
        return LENGTH_MAX;
    }

    @Override
    public String lastError()
    {
        return "";
    }

    /** Decides the commands of a frame as a replica does, and queues its responses. */
    private void apply(final Frame frame)
    {
        txid++;
        for (final Attempt attempt : frame.attempts)
        {
            final List<Long> id = List.of(attempt.start, attempt.ticket);
            final boolean isInOrder =
                0 == attempt.previousTicket || results.containsKey(List.of(attempt.previousStart, attempt.previousTicket));
            final ResultCode code = results.containsKey(id) ? ResultCode.DONE :
                attempt.start < compacted ? ResultCode.COMPACTED : isInOrder ? ResultCode.DONE : ResultCode.OUT_OF_ORDER;
            clock++;
            if (ResultCode.DONE == code && null == results.putIfAbsent(id, clock))
            {
                applied.add(attempt.ticket);
                commitTimestamps.put(attempt.ticket, clock);
            }

            final long timestamp = results.getOrDefault(id, clock);
            responses.add(() -> respond(attempt, code, timestamp));
        }
    }

    /** The response to a KvTransaction has the ticket as its only sum. */
    private void respond(final Attempt attempt, final ResultCode code, final long timestamp)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        if (0 == attempt.number)
        {
            new KvAnswerEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).ticket(attempt.ticket)
                .start(attempt.start).timestamp(timestamp).code(KvCode.get(code.value())).putKey(KEY, 0, 0);
            commands.onAnswer(new KvAnswerDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()), nowNs);

            return;
        }

        final UnsafeBuffer sums = new UnsafeBuffer(new byte[Long.BYTES]);
        sums.putLong(0, attempt.ticket, LITTLE_ENDIAN);
        new KvResultEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).ticket(attempt.ticket)
            .start(attempt.start).timestamp(timestamp).attempt(attempt.number).code(code).putKey(KEY, 0, 0)
            .putSums(sums, 0, Long.BYTES);
        commands.onResult(new KvResultDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()), nowNs);
    }

    /** Applies a frame, and queues its outcome. */
    private void commit(final Frame frame, final int w)
    {
        apply(frame);
        report(frame, txid, w);
    }

    private void report(final Frame frame, final long outcome, final int w)
    {
        outcomes.add(() -> commands.onOutcome(frame.sequence, outcome, w));
    }

    private void deliver(final ArrayDeque<Runnable> queue)
    {
        while (!queue.isEmpty())
        {
            queue.remove().run();
        }

        commands.doWork(nowNs);
    }

    /** Runs without faults until the client has no more frames to send. */
    private void settle()
    {
        commands.doWork(nowNs);
        for (int round = 0; !inFlight.isEmpty(); round++)
        {
            assertTrue(round < 100, "the client retries without end");
            inFlight.forEach((frame) -> commit(frame, 2));
            inFlight.clear();
            deliver(outcomes);
            deliver(responses);
        }
    }

    /** Sends a command in a frame of its own. */
    private void send(final Batch batch)
    {
        commands.add(batch, clock);
        commands.doWork(nowNs);
    }

    private List<Result> resultsOfAnswers()
    {
        return answers.stream().map(Answer::result).toList();
    }

    /** Returns a batch that fits into a frame as a KvCommand, but not as a KvTransaction. */
    private static Batch longest()
    {
        return new Batch().put(KEY, new byte[LENGTH_MAX - 90]);
    }

    @Test
    void shouldApplyCommandsOnceAndInOrderWhateverIsLostRefusedOrRepeated()
    {
        final long firstSeed = Long.getLong("belay.test.seed", 1);
        for (long seed = firstSeed; seed < firstSeed + 300; seed++)
        {
            final CommandOrderTest run = new CommandOrderTest();
            run.createClient();
            run.runWithFaults(seed);
        }
    }

    private void runWithFaults(final long seed)
    {
        final Random random = new Random(seed);
        final boolean compacts = 0 == seed % 2;
        final int count = 40;
        for (int step = 0; commands.lastTicket() < count || commands.count() > 0; step++)
        {
            assertTrue(step < 200_000, () -> "seed " + seed + ": no progress after " + applied);
            nowNs += TimeUnit.MILLISECONDS.toNanos(1);
            if (commands.lastTicket() < count && 0 == random.nextInt(3))
            {
                commands.add(0 == random.nextInt(20) ? longest() : put, 0 == random.nextInt(10) ? 0 : clock);
            }

            if (compacts && 0 == random.nextInt(300))
            {
                compacted = Math.max(compacted, clock - random.nextInt(10));
                results.keySet().removeIf((id) -> id.get(0) < compacted);
            }

            stepNetwork(random);
        }

        inFlight.forEach(this::apply); // Attempts that arrive after their command is complete.
        final String context = "seed " + seed;
        assertEquals(applied.stream().distinct().sorted().toList(), applied, context);
        assertEquals(LongStream.rangeClosed(1, count).boxed().toList(), answers.stream().map(Answer::ticket).sorted().toList(),
            context);
        for (final Answer answer : answers)
        {
            if (!compacts || Result.UNKNOWN != answer.result())
            {
                assertEquals(Result.DONE, answer.result(), context);
                assertEquals(commitTimestamps.get(answer.ticket()), answer.timestamp(), context);
                assertTrue(0 == answer.sumCount() || (1 == answer.sumCount() && answer.ticket() == answer.sum()), context);
            }
        }
    }

    private void stepNetwork(final Random random)
    {
        switch (random.nextInt(12))
        {
            case 0, 1, 2, 3 -> decideAppend(random);
            case 4, 5 -> deliver(outcomes);
            case 6, 7 -> deliver(responses);
            case 8 -> responses.removeIf((response) -> 0 == random.nextInt(3));
            case 9 -> responses.addAll(responses.stream().filter((response) -> random.nextBoolean()).toList());
            case 10 -> isOpen = 0 != random.nextInt(5);
            default ->
            {
                deliver(responses); // A status follows the responses on their stream.
                commands.onApplied(txid);
                commands.provideStart(clock);
            }
        }
    }

    private void decideAppend(final Random random)
    {
        if (inFlight.isEmpty())
        {
            return;
        }

        final Frame frame = inFlight.remove(0 == random.nextInt(8) ? random.nextInt(inFlight.size()) : 0);
        if (0 == frame.sequence)
        {
            apply(frame);

            return;
        }

        switch (random.nextInt(12))
        {
            case 0 -> report(frame, REFUSED, 0);
            case 1 -> report(frame, 0, 0);
            case 2 ->
            {
                report(frame, 0, 0);
                inFlight.add(new Frame(0, frame.attempts)); // The outcome is unknown, and the frame is committed later.
            }
            default -> commit(frame, 2);
        }
    }

    @Test
    void shouldSendALostCommandAgainWhenALaterOneOvertakesIt()
    {
        IntStream.range(0, 3).forEach((i) -> send(put));
        inFlight.remove(0); // It never gets an outcome.

        settle();

        assertEquals(List.of(1L, 2L, 3L), applied);
        assertEquals(4, lastSequence, "the three retries share one frame");
    }

    @Test
    void shouldApplyCommandsInOrderAlthoughALaterResponseOvertakesALostOne()
    {
        send(put);
        commit(inFlight.remove(0), 2);
        responses.clear(); // The replica does not know yet that the client has selected it.
        send(put);
        settle();

        commands.onApplied(txid);
        settle();

        assertEquals(List.of(1L, 2L), applied);
        assertEquals(List.of(2L, 1L), answers.stream().map(Answer::ticket).toList());
        answers.forEach((answer) -> assertEquals(commitTimestamps.get(answer.ticket()), answer.timestamp()));
    }

    @Test
    void shouldReleaseRedirectedCommandsInOrderAlthoughAResponseIsLost()
    {
        IntStream.range(0, 3).forEach((i) -> send(put));
        inFlight.forEach((frame) -> report(frame, ++txid, 2));
        respond(inFlight.get(0).attempts.get(0), ResultCode.WRONG_SHARD, clock);
        respond(inFlight.get(2).attempts.get(0), ResultCode.WRONG_SHARD, clock);
        inFlight.clear();
        deliver(outcomes);
        assertEquals(List.of(), answers, "the third command would reach the next shard before the second");

        commands.onApplied(txid);
        commands.doWork(nowNs);
        assertEquals(List.of(new Attempt(2, 100, 2, 1, 100)), inFlight.get(0).attempts);
        respond(inFlight.get(0).attempts.get(0), ResultCode.WRONG_SHARD, clock);
        commands.doWork(nowNs);

        assertEquals(List.of(1L, 2L, 3L), answers.stream().filter((answer) -> answer.isRedirected).map(Answer::ticket).toList());
    }

    @Test
    void shouldRedirectTheSuccessorsOfARedirectedCommandWhoseResultIsCompacted()
    {
        IntStream.range(0, 3).forEach((i) -> send(put));
        respond(inFlight.remove(0).attempts.get(0), ResultCode.WRONG_SHARD, clock); // The table does not keep this result.

        settle();

        assertEquals(List.of(1L, 2L, 3L), answers.stream().filter((answer) -> answer.isRedirected).map(Answer::ticket).toList());
        assertEquals(List.of(), applied);
        assertEquals(3, lastSequence, "nothing is sent to this shard again");
    }

    @Test
    void shouldLeaveTheRedirectionToTheShardIfTheAttemptNamedAnotherPredecessor()
    {
        IntStream.range(0, 3).forEach((i) -> send(put));
        respond(inFlight.remove(0).attempts.get(0), ResultCode.WRONG_SHARD, clock);
        respond(inFlight.remove(0).attempts.get(0), ResultCode.FUTURE, clock);

        commit(inFlight.remove(0), 2);
        deliver(responses);

        assertEquals(List.of(new Attempt(3, 100, 2, 1, 100)), inFlight.get(0).attempts);
    }

    @Test
    void shouldNotRedirectACommandInDoubtWithoutTheShardsDecision()
    {
        send(put);
        send(put);
        respond(inFlight.remove(0).attempts.get(0), ResultCode.WRONG_SHARD, clock);
        report(inFlight.remove(0), 0, 2);
        deliver(outcomes);

        commit(inFlight.remove(0), 2);
        deliver(responses);

        assertEquals(List.of(), answers);
        assertEquals(List.of(new Attempt(2, 100, 3, 1, 100)), inFlight.get(0).attempts);
    }

    @Test
    void shouldKnowThatACommandThatWasOutOfOrderHasChangedNothing()
    {
        send(put);
        send(put);
        isOpen = false;
        commit(inFlight.remove(1), 2);
        deliver(responses);

        commands.failAll(Result.NO_OWNER);

        assertEquals(List.of(Result.UNKNOWN, Result.NO_OWNER), resultsOfAnswers());
    }

    @Test
    void shouldNotLetACancelledCommandStopLaterOnes()
    {
        IntStream.range(0, 3).forEach((i) -> send(put));
        inFlight.subList(0, 2).clear();
        commands.cancel(2, Result.INTERRUPTED);

        settle();

        assertEquals(List.of(1L, 3L), applied);
    }

    @Test
    void shouldReportTheWOfTheAppendOrOneIfItIsNotKnown()
    {
        send(put);
        commit(inFlight.remove(0), 2);
        deliver(responses);
        assertEquals(List.of(), answers);
        deliver(outcomes);

        send(put);
        commit(inFlight.remove(0), 1);
        deliver(outcomes);
        deliver(responses);

        send(put);
        final Frame unknown = inFlight.remove(0);
        apply(unknown);
        report(unknown, 0, 2);
        deliver(responses);
        deliver(outcomes);

        send(put);
        apply(inFlight.remove(0));
        deliver(responses);
        commands.doWork(PendingCommands.OUTCOME_WAIT_NS - 1);
        assertEquals(3, answers.size());
        commands.doWork(PendingCommands.OUTCOME_WAIT_NS);

        assertEquals(List.of(2, 1, 1, 1), answers.stream().map(Answer::w).toList());
        assertEquals(List.of(), inFlight, "a command that is applied is not sent again");
    }

    @Test
    void shouldNotLetARejectionOvertakeAResponseThatWaitsForItsW()
    {
        send(put);
        send(put);
        final Frame rejected = inFlight.remove(1);
        commit(inFlight.remove(0), 2);
        responses.add(() -> respond(rejected.attempts.get(0), ResultCode.CONFLICT, clock));

        deliver(responses);
        deliver(outcomes);

        assertEquals(List.of(Result.DONE, Result.CONFLICT), resultsOfAnswers());
        assertEquals(List.of(2, 0), answers.stream().map(Answer::w).toList());
    }

    @Test
    void shouldHoldBackACommandWithoutAStartAndThoseAfterIt()
    {
        commands.add(put, 0);
        send(put);
        assertTrue(commands.isStartNeeded());
        assertEquals(List.of(), inFlight);

        commands.provideStart(90);
        commands.doWork(nowNs);

        assertFalse(commands.isStartNeeded());
        assertEquals(List.of(new Attempt(1, 90, 1, 0, 0), new Attempt(2, 100, 1, 1, 90)), inFlight.get(0).attempts);
    }

    @Test
    void shouldFailACommandThatNeverGetsAStartAsNotSent()
    {
        commands.add(put, 0);
        commands.doWork(0);
        commands.doWork(TIMEOUT_NS);

        assertEquals(List.of(Result.NO_STORE), resultsOfAnswers());
        assertNull(answers.get(0).command());
    }

    @Test
    void shouldSendABatchThatOnlyJustFitsOnceAllEarlierCommandsAreComplete()
    {
        send(put);
        send(longest());
        send(put);
        assertEquals(1, inFlight.size());

        commit(inFlight.remove(0), 2);
        deliver(outcomes);
        deliver(responses);

        assertEquals(List.of(List.of(new Attempt(2, 100, 0, 0, 0)), List.of(new Attempt(3, 100, 1, 2, 100))),
            inFlight.stream().map(Frame::attempts).toList());
        assertThrows(IllegalArgumentException.class,
            () -> send(new Batch().putKeepingTtl(KEY, new byte[LENGTH_MAX - 90])), "a KvCommand cannot express it");
    }

    @Test
    void shouldOrderFirstCommandAfterUpgradeAfterEarlierOnes()
    {
        commands.update(false, clock);
        send(put);
        commands.update(true, clock);
        send(put);
        inFlight.remove(0);

        settle();

        assertEquals(List.of(1L, 2L), applied);
    }

    @Test
    void shouldNotResendACommandOfFormat4ToAStoreOfFormat3()
    {
        send(put);
        commands.failAll(Result.NO_OWNER);
        commands.update(false, clock);

        assertThrows(IllegalArgumentException.class, () -> commands.addResend(answers.get(0).command()));
        assertEquals(0, commands.count());
    }

    @Test
    void shouldStateWhenAPinWasSent()
    {
        commands.update(true, clock + 7);
        commands.addPin(1, clock, 5_000, true);
        commands.doWork(nowNs);

        assertEquals(clock + 7, inFlight.get(0).attempts.get(0).previousStart);
    }

    @Test
    void shouldNotRetryTheRenewalOfAPinAfterItsRelease()
    {
        commands.addPin(1, clock, 5_000, true);
        commands.addPin(2, clock, 6_000, true);
        commands.doWork(nowNs);
        assertEquals(0, commands.count());
        inFlight.forEach((frame) -> report(frame, 0, 0));
        inFlight.clear();

        commands.addPin(1, clock, 0, false);
        commands.doWork(nowNs);
        deliver(outcomes);

        assertEquals(List.of(0L, 6_000L), inFlight.stream().map((frame) -> frame.attempts.get(0).start).toList());
        assertEquals(List.of(), answers);
    }
}
