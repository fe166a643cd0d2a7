package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.belay.client.Market;
import io.belay.client.log.LogAppender;
import io.belay.kv.wire.CommandBundle;
import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.KvAnswerDecoder;
import io.belay.sbe.kv.KvAnswerEncoder;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class PendingCommandsTest implements LogAppender
{
    private static final long SESSION = 7;
    private static final long START = 100;
    private static final long TIMEOUT_NS = 1_000;

    private final List<KvCommandDecoder> appended = new ArrayList<>();
    private final List<Answer> answers = new ArrayList<>();
    private final PendingCommands pendingCommands =
        new PendingCommands(this, SESSION, TIMEOUT_NS, (answer) -> answers.add(answer.copy()));
    private final Batch put = new Batch().put("a", "1");
    private boolean isOpen = true;
    /** So two commands never share a frame. */
    private int lengthMax = 100;

    @Override
    public boolean open()
    {
        return isOpen;
    }

    @Override
    public long append(final DirectBuffer buffer, final int length)
    {
        if (isOpen)
        {
            appended.add(decode(new UnsafeBuffer(Arrays.copyOf(Keys.copy(buffer), length))));
        }

        return isOpen ? appended.size() : Market.TRY_LATER;
    }

    @Override
    public void poll(final Listener listener)
    {
        // The tests deliver the outcomes.
    }

    @Override
    public int lengthMax()
    {
        return lengthMax;
    }

    @Override
    public String lastError()
    {
        return "";
    }

    private void answer(final long ticket, final long start, final KvCode code, final String key)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        new KvAnswerEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).ticket(ticket).start(start)
            .timestamp(start + 50).count(1).code(code).putKey(key.getBytes(UTF_8), 0, key.length());
        pendingCommands.onAnswer(new KvAnswerDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()), 0);
    }

    private long add(final Batch batch, final long start, final long nowNs)
    {
        final long ticket = pendingCommands.add(batch, start);
        pendingCommands.doWork(nowNs);

        return ticket;
    }

    /** The tickets in each frame. */
    private String frames()
    {
        pendingCommands.doWork(0);
        final CommandBundle commandBundle = new CommandBundle();

        return appended.stream().map((frame) -> commandBundle.decode(frame.buffer(), 0, frame.buffer().capacity()) ?
            IntStream.range(0, commandBundle.count()).mapToObj((i) -> decode(commandBundle.part(i)).ticket()).toList() :
            List.of(frame.ticket())).toList().toString();
    }

    private static KvCommandDecoder decode(final DirectBuffer command)
    {
        return new KvCommandDecoder().wrap(command, MessageHeaderDecoder.ENCODED_LENGTH, KvCommandDecoder.BLOCK_LENGTH, 0);
    }

    private List<Long> tickets()
    {
        pendingCommands.doWork(0);

        return appended.stream().map(KvCommandDecoder::ticket).toList();
    }

    private List<Result> results()
    {
        return answers.stream().map(Answer::result).toList();
    }

    @Test
    void shouldRejectOversizedOrInvalidCommand()
    {
        assertThrows(IllegalArgumentException.class, () -> add(new Batch().put("a", "v".repeat(200)), START, 0));
        assertThrows(IllegalArgumentException.class, () -> pendingCommands.addResend(new byte[0]));
        assertThrows(IllegalArgumentException.class, () -> pendingCommands.addResend("no command at all".getBytes(UTF_8)));

        assertEquals(0, pendingCommands.count());
        assertEquals(1, add(put, START, 0));
        assertEquals(List.of(1L), tickets());
    }

    @Test
    void shouldDistinguishNeverAppendedFromUnknownOutcome()
    {
        add(put, START, 0);
        isOpen = false;
        add(put, START, 1);
        add(put, START, 2);

        pendingCommands.doWork(TIMEOUT_NS - 1);
        assertEquals(List.of(), results());
        pendingCommands.doWork(TIMEOUT_NS + 1);
        pendingCommands.failAll(Result.NO_DRIVER);
        assertEquals(List.of(Result.UNKNOWN, Result.NO_OWNER, Result.NO_DRIVER), results());
        assertArrayEquals(Keys.copy(appended.get(0).buffer()), answers.get(0).command());
        assertNull(answers.get(1).command());

        isOpen = true;
        pendingCommands.onOutcome(1, 0, 2);
        assertEquals(List.of(1L), tickets());
    }

    @Test
    void shouldStartTimeoutWhenCallerStartsWaiting()
    {
        pendingCommands.doWork(0);
        pendingCommands.add(put, START);
        pendingCommands.doWork(5 * TIMEOUT_NS);
        pendingCommands.doWork(6 * TIMEOUT_NS - 1);
        assertEquals(List.of(), results());

        pendingCommands.doWork(6 * TIMEOUT_NS);
        assertEquals(List.of(Result.UNKNOWN), results());
    }

    @Test
    void shouldKnowThatACommandHasChangedNothingWhenEachOfItsAppendsWasRefused()
    {
        IntStream.range(0, 3).forEach((i) -> add(put, START, 0));
        pendingCommands.onOutcome(1, REFUSED, 2);
        pendingCommands.onOutcome(2, 0, 2);
        pendingCommands.onOutcome(3, REFUSED, 2);
        pendingCommands.doWork(0);
        pendingCommands.doWork(TIMEOUT_NS);
        assertEquals(List.of(), results(), "the last appends are on their way");

        pendingCommands.onOutcome(4, REFUSED, 2);
        pendingCommands.onOutcome(5, REFUSED, 2);
        pendingCommands.doWork(TIMEOUT_NS + TIMEOUT_NS / 10);
        assertEquals(List.of(Result.NO_OWNER, Result.UNKNOWN, Result.UNKNOWN), results());
    }

    @Test
    void shouldAcceptOnlyFirstMatchingResponse()
    {
        add(put, START, 0);
        answer(1 + PendingCommands.WINDOW, START, KvCode.DONE, "");
        answer(1, START + 1, KvCode.DONE, "");
        answer(1, START, KvCode.CONFLICT, "a");
        answer(1, START, KvCode.DONE, "");

        assertEquals("[CONFLICT timestamp=150 count=1 key=a]", answers.toString());
    }

    @Test
    void shouldBeFullUntilTheOldestIsAnswered()
    {
        LongStream.range(0, PendingCommands.WINDOW).forEach((i) -> add(put, START, Math.min(i, 9)));
        pendingCommands.onOutcome(2, 2, 2);
        answer(2, START, KvCode.DONE, "");
        assertTrue(pendingCommands.isFull());
        pendingCommands.onOutcome(1, 1, 2);
        answer(1, START, KvCode.DONE, "");
        assertFalse(pendingCommands.isFull());
        assertEquals(8, pendingCommands.waitedNs(10));
    }

    @Test
    void shouldRetryFailedAppendsWithSameBytesInOrder()
    {
        IntStream.range(0, 3).forEach((i) -> add(put, START, 0));
        isOpen = false;
        pendingCommands.onOutcome(3, 0, 2);
        pendingCommands.onOutcome(2, 9, 2);
        pendingCommands.onOutcome(1, 0, 2);
        pendingCommands.doWork(0);

        isOpen = true;
        add(put, START, 0);
        assertEquals(List.of(1L, 2L, 3L, 1L, 3L, 4L), tickets());
        assertEquals(appended.get(0).buffer(), appended.get(3).buffer());
    }

    @Test
    void shouldBatchSmallCommandsUpToFrameLength()
    {
        lengthMax = 250;
        IntStream.range(0, 4).forEach((i) -> pendingCommands.add(put, START));
        pendingCommands.add(new Batch().deletePrefix(new byte[0], null), START);
        pendingCommands.add(put, START);
        pendingCommands.addCompaction(START);
        IntStream.range(0, 2).forEach((i) -> pendingCommands.add(put, START));
        assertEquals(List.of(), appended);

        assertEquals("[[1, 2, 3], [4], [5], [6], [7], [8, 9]]", frames());
    }

    @Test
    void shouldSendAFullBundleAtOnce()
    {
        lengthMax = 1 << 20;
        IntStream.rangeClosed(0, CommandBundle.COUNT_MAX).forEach((i) -> pendingCommands.add(put, START));
        assertEquals(1, appended.size());

        assertTrue(frames().endsWith(", 63, 64], [65]]"), this::frames);
    }

    @Test
    void shouldResendUnansweredCommandsOfBatch()
    {
        lengthMax = 1 << 20;
        IntStream.range(0, 4).forEach((i) -> pendingCommands.add(put, START));
        pendingCommands.send();
        add(put, START, 0);
        answer(1, START, KvCode.DONE, "");
        pendingCommands.onOutcome(1, 0, 2);
        assertEquals("[[1, 2, 3, 4], [5], [2, 3, 4]]", frames());

        pendingCommands.onOutcome(3, 21, 2);
        answer(3, START, KvCode.DONE, "");
        pendingCommands.onApplied(21);
        assertEquals("[[1, 2, 3, 4], [5], [2, 3, 4], [2], [4]]", frames());
    }

    @Test
    void shouldResendCommandThatReplicaAppliedWithoutResponding()
    {
        add(put, START, 0);
        pendingCommands.onApplied(20);
        pendingCommands.onOutcome(1, 21, 2);
        pendingCommands.onApplied(20);
        assertEquals(List.of(1L), tickets());

        pendingCommands.onApplied(21);
        assertEquals(List.of(1L, 1L), tickets());
        pendingCommands.onApplied(21);
        assertEquals(List.of(1L, 1L), tickets());
    }

    @Test
    void shouldRenewStartAfterCompactedOnlyWithoutRangeReadsOrAttemptsInDoubt()
    {
        add(put, START, 0);
        add(put, START, 0);
        pendingCommands.onOutcome(2, 0, 2);
        put.readRange(new byte[0], new byte[0]);
        add(put, START, 0);

        LongStream.rangeClosed(1, 3).forEach((ticket) -> answer(ticket, START, KvCode.COMPACTED, ""));
        assertEquals(List.of(Result.UNKNOWN, Result.COMPACTED), results());
        assertEquals(List.of(1L, 2L, 2L, 3L, 1L), tickets());
        assertEquals(START + 50, appended.get(4).start());

        answer(1, START, KvCode.COMPACTED, "");
        pendingCommands.onOutcome(5, 9, 2);
        answer(1, START + 50, KvCode.DONE, "");
        assertEquals(List.of(Result.UNKNOWN, Result.COMPACTED, Result.DONE), results());
    }

    @Test
    void shouldKeepTheIdOfACommandThatAnotherClientSendsAgain()
    {
        add(put, START, 0);
        add(put, START, 0);
        pendingCommands.failAll(Result.NO_STORE);
        final PendingCommands other = new PendingCommands(this, SESSION + 1, TIMEOUT_NS, (answer) -> answers.add(answer.copy()));

        other.addResend(answers.get(1).command());
        other.send();
        final KvCommandDecoder again = appended.get(2);
        assertEquals(List.of(SESSION + 1, 1L, SESSION, 2L, START),
            List.of(again.session(), again.ticket(), again.client(), again.sequence(), again.start()));

        isOpen = false;
        other.addResend(answers.get(0).command());
        other.failAll(Result.NO_STORE);
        assertEquals(Collections.nCopies(4, Result.UNKNOWN), results());
    }
}
