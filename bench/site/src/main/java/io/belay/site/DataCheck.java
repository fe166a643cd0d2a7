package io.belay.site;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.Frame;
import io.belay.bench.audit.JournalAudit;
import io.belay.bench.audit.Violations;
import io.belay.bench.demo.EngineGateway;
import io.belay.bench.demo.EngineRequests;
import io.belay.bench.demo.Ledger;
import io.belay.bench.demo.ReferenceRun;
import io.belay.bench.demo.Transfer;
import io.belay.bench.matching.Trade;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares what the clients were told with what the site has stored. Each method describes the differences. */
final class DataCheck
{
    private static final int HLC_COUNTER_BITS = 16;

    private DataCheck()
    {
    }

    static List<String> appends(final List<Append> appends, final List<Frame> frames)
    {
        final JournalAudit audit = new JournalAudit("the reader", appends, Map.of());
        for (final Frame frame : frames)
        {
            audit.checkFrame(frame);
            audit.acknowledged(frame);
        }

        audit.checkNoneLost((append) -> true);
        appends.stream().filter((append) -> !append.isDurable())
            .forEach((append) -> audit.violations().add(Violations.Kind.DISOWNED, "failed in spite of retries: " + append));

        return audit.violations().lines();
    }

    static List<String> twoDisks(final List<Append> appends)
    {
        final List<Append> wrong = appends.stream().filter((append) -> append.isDurable() && 2 != append.w()).toList();

        return wrong.isEmpty() ? List.of() :
            List.of(wrong.size() + " appends were not acknowledged at W=2; the first is " + wrong.get(0));
    }

    static List<String> feed(final List<String> acknowledged, final List<String> stored)
    {
        final Violations violations = new Violations();
        final Set<String> distinct = new HashSet<>();
        stored.stream().filter((text) -> !distinct.add(text))
            .forEach((text) -> violations.add(Violations.Kind.DOUBLED, "XADD of " + text));
        acknowledged.stream().filter((text) -> !distinct.contains(text))
            .forEach((text) -> violations.add(Violations.Kind.LOST, "XADD of " + text));

        return violations.lines();
    }

    /** Checks that a journal has the frames that were read, from its own first frame to the last one that was read. */
    static List<String> journal(final String subject, final List<Frame> read, final List<Frame> stored)
    {
        if (stored.isEmpty() || stored.get(0).txid() > read.size())
        {
            return List.of(subject + " has none of the frames that were read");
        }

        final List<Frame> expected = read.subList((int)stored.get(0).txid() - 1, read.size());

        return described(subject + " differs from the frames that were read", ReferenceRun.difference(expected,
            stored.stream().limit(expected.size()).map((frame) -> new Frame(frame.marketId(), frame.position(), frame.txid(),
                frame.epoch(), frame.hlc(), frame.clientId(), frame.clientSequence(), frame.number(), frame.crc(), 0)).toList()));
    }

    /** Checks that a journal does not begin after the frames that were written since a time. */
    static List<String> retention(final String subject, final List<Frame> read, final List<Frame> stored, final long sinceMs)
    {
        return read.stream().takeWhile((frame) -> stored.isEmpty() || frame.txid() < stored.get(0).txid())
            .filter((frame) -> (frame.hlc() >>> HLC_COUNTER_BITS) >= sinceMs).limit(1)
            .map((frame) -> subject + " lacks txid " + frame.txid() + ", which is too young to have expired").toList();
    }

    static List<String> trades(final long seed, final long orderCount, final List<EngineGateway.Received> replies,
        final List<Long> frameTimesMs, final List<Trade> trades)
    {
        final ReferenceRun reference = ReferenceRun.of(new EngineRequests(null, seed), orderCount, replies, frameTimesMs);

        return Stream.of(
            described("not every order has one reply", ReferenceRun.replyOrderViolation(orderCount, replies)),
            described("the replies differ from an uninterrupted run",
                ReferenceRun.difference(reference.responses(), replies.stream().map(EngineGateway.Received::response).toList())),
            described("the trades differ from an uninterrupted run", ReferenceRun.difference(reference.trades(), trades)))
            .flatMap(List::stream).toList();
    }

    /** Checks that no trade is missing between others. Trades may repeat their numbers, because the rebuild loses orders. */
    static List<String> tradesAfterRebuild(final List<Trade> trades)
    {
        return IntStream.range(1, trades.size()).filter((i) -> trades.get(i).number() > trades.get(i - 1).number() + 1)
            .mapToObj((i) -> "trade " + trades.get(i).number() + " follows trade " + trades.get(i - 1).number()).toList();
    }

    static List<String> total(final long expected, final Ledger ledger)
    {
        return expected == ledger.total() ? List.of() : List.of("the accounts total " + ledger.total() + ", not " + expected);
    }

    static List<String> transfers(final List<Transfer> committed, final Ledger stored)
    {
        final Ledger expected = Ledger.after(committed);

        return expected.equals(stored) ? List.of() : List.of("the accounts do not match the committed transfers: " +
            expected.countMissingFrom(stored) + " receipts are missing, and " + stored.countMissingFrom(expected) + " are extra");
    }

    private static List<String> described(final String claim, final String difference)
    {
        return difference.isEmpty() ? List.of() : List.of(claim + ": " + difference);
    }
}
