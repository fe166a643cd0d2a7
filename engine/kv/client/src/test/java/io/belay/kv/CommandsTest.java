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
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.ShardLog;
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

class CommandsTest implements ShardLog
{
    private static final long SESSION = 7;
    private static final long START = 100;
    private static final long TIMEOUT_NS = 1_000;

    private final List<KvCommandDecoder> appended = new ArrayList<>();
    private final List<Answer> answers = new ArrayList<>();
    private final Commands commands = new Commands(this, SESSION, TIMEOUT_NS, (answer) -> answers.add(answer.copy()));
    private final Batch put = new Batch().put("a", "1");
    private boolean isOpen = true;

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
            appended.add(new KvCommandDecoder().wrapAndApplyHeader(
                new UnsafeBuffer(Arrays.copyOf(Keys.copy(buffer), length)), 0, new MessageHeaderDecoder()));
        }

        return isOpen ? appended.size() : Market.TRY_LATER;
    }

    @Override
    public void poll(final Listener listener)
    {
        // The test tells the outcomes.
    }

    @Override
    public int lengthMax()
    {
        return 200;
    }

    @Override
    public String trouble()
    {
        return "";
    }

    private void answer(final long ticket, final long start, final KvCode code, final String key)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        new KvAnswerEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).ticket(ticket).start(start)
            .timestamp(start + 50).count(1).code(code).putKey(key.getBytes(UTF_8), 0, key.length());
        commands.onAnswer(new KvAnswerDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()));
    }

    private List<Long> tickets()
    {
        commands.doWork(0);

        return appended.stream().map(KvCommandDecoder::ticket).toList();
    }

    private List<Result> results()
    {
        return answers.stream().map(Answer::result).toList();
    }

    @Test
    void shouldRefuseWhatIsTooLongOrNoCommand()
    {
        assertThrows(IllegalArgumentException.class, () -> commands.add(new Batch().put("a", "v".repeat(200)), START, 0));
        assertThrows(IllegalArgumentException.class, () -> commands.addAgain(new byte[0], 0));
        assertThrows(IllegalArgumentException.class, () -> commands.addAgain("no command at all".getBytes(UTF_8), 0));

        assertEquals(0, commands.count());
        assertEquals(1, commands.add(put, START, 0));
        assertEquals(List.of(1L), tickets());
    }

    @Test
    void shouldTellWhatWasNeverAppendedFromWhatIsUnknown()
    {
        commands.add(put, START, 0);
        isOpen = false;
        commands.add(put, START, 1);
        commands.add(put, START, 2);

        commands.doWork(TIMEOUT_NS - 1);
        assertEquals(List.of(), results());
        commands.doWork(TIMEOUT_NS + 1);
        commands.giveUpAll(Result.NO_DRIVER);
        assertEquals(List.of(Result.UNKNOWN, Result.NO_OWNER, Result.NO_DRIVER), results());
        assertArrayEquals(Keys.copy(appended.get(0).buffer()), answers.get(0).command());
        assertNull(answers.get(1).command());

        isOpen = true;
        commands.onOutcome(1, 0);
        assertEquals(List.of(1L), tickets());
    }

    @Test
    void shouldKnowThatACommandHasChangedNothingWhenEachOfItsAppendsWasRefused()
    {
        IntStream.range(0, 3).forEach((i) -> commands.add(put, START, 0));
        commands.onOutcome(1, REFUSED);
        commands.onOutcome(2, 0);
        commands.onOutcome(3, REFUSED);
        commands.doWork(0);
        commands.doWork(TIMEOUT_NS);
        assertEquals(List.of(), results(), "the last appends are on their way");

        commands.onOutcome(4, REFUSED);
        commands.onOutcome(5, REFUSED);
        commands.doWork(TIMEOUT_NS + TIMEOUT_NS / 10);
        assertEquals(List.of(Result.NO_OWNER, Result.UNKNOWN, Result.UNKNOWN), results());
    }

    @Test
    void shouldTakeOnlyTheFirstAnswerThatIsMeantForTheCommand()
    {
        commands.add(put, START, 0);
        answer(1 + Commands.WINDOW, START, KvCode.DONE, "");
        answer(1, START + 1, KvCode.DONE, "");
        answer(1, START, KvCode.CONFLICT, "a");
        answer(1, START, KvCode.DONE, "");

        assertEquals("[CONFLICT timestamp=150 count=1 key=a]", answers.toString());
    }

    @Test
    void shouldBeFullUntilTheOldestIsAnswered()
    {
        LongStream.range(0, Commands.WINDOW).forEach((i) -> commands.add(put, START, i));
        answer(2, START, KvCode.DONE, "");
        assertTrue(commands.isFull());

        answer(1, START, KvCode.DONE, "");
        assertFalse(commands.isFull());
        assertEquals(8, commands.waitedNs(10));
    }

    @Test
    void shouldAppendTheSameBytesAgainInTheirOrderWhenAppendsFail()
    {
        IntStream.range(0, 3).forEach((i) -> commands.add(put, START, 0));
        isOpen = false;
        commands.onOutcome(3, 0);
        commands.onOutcome(2, 9);
        commands.onOutcome(1, 0);
        commands.doWork(0);

        isOpen = true;
        commands.add(put, START, 0);
        assertEquals(List.of(1L, 2L, 3L, 1L, 3L, 4L), tickets());
        assertEquals(appended.get(0).buffer(), appended.get(3).buffer());
    }

    @Test
    void shouldAppendAgainWhatTheCopyHasAppliedWithoutAnAnswer()
    {
        commands.add(put, START, 0);
        commands.onApplied(20);
        commands.onOutcome(1, 21);
        commands.onApplied(20);
        assertEquals(List.of(1L), tickets());

        commands.onApplied(21);
        assertEquals(List.of(1L, 1L), tickets());
        commands.onApplied(21);
        assertEquals(List.of(1L, 1L), tickets());
    }

    @Test
    void shouldGiveANewStartOnlyToACommandThatHasReadNoRangeAndCannotBeApplied()
    {
        commands.add(put, START, 0);
        commands.add(put, START, 0);
        commands.onOutcome(2, 0);
        put.readRange(new byte[0], new byte[0]);
        commands.add(put, START, 0);

        LongStream.rangeClosed(1, 3).forEach((ticket) -> answer(ticket, START, KvCode.COMPACTED, ""));
        assertEquals(List.of(Result.UNKNOWN, Result.COMPACTED), results());
        assertEquals(List.of(1L, 2L, 2L, 3L, 1L), tickets());
        assertEquals(START + 50, appended.get(4).start());

        answer(1, START, KvCode.COMPACTED, "");
        answer(1, START + 50, KvCode.DONE, "");
        assertEquals(List.of(Result.UNKNOWN, Result.COMPACTED, Result.DONE), results());
    }

    @Test
    void shouldKeepTheIdOfACommandThatAnotherClientSendsAgain()
    {
        commands.add(put, START, 0);
        commands.add(put, START, 0);
        commands.giveUpAll(Result.NO_STORE);
        final Commands other = new Commands(this, SESSION + 1, TIMEOUT_NS, (answer) -> answers.add(answer.copy()));

        other.addAgain(answers.get(1).command(), 0);
        final KvCommandDecoder again = appended.get(2);
        assertEquals(List.of(SESSION + 1, 1L, SESSION, 2L, START),
            List.of(again.session(), again.ticket(), again.client(), again.sequence(), again.start()));

        isOpen = false;
        other.addAgain(answers.get(0).command(), 0);
        other.giveUpAll(Result.NO_STORE);
        assertEquals(Collections.nCopies(4, Result.UNKNOWN), results());
    }
}
