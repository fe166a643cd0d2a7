package io.belay.crash;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.AppendState;
import io.belay.bench.audit.Violations;
import io.belay.bench.audit.Violations.Kind;
import io.belay.support.text.JsonLine;
import io.belay.support.text.TextTable;

/**
 * The summary statistics of a run.
 */
final class Tally
{
    private final long seed;
    private final Map<String, String> skipped;
    private final Map<String, Integer> done = new TreeMap<>();
    private final Map<AppendState, Long> fates = new TreeMap<>();
    private final Violations violations = new Violations();
    private final WritePathCounts writePath = new WritePathCounts();
    private int rounds;
    private int kills;
    private long ms;

    Tally(final long seed, final Map<String, String> skipped)
    {
        this.seed = seed;
        this.skipped = skipped;
    }

    void add(final RoundResult result)
    {
        rounds++;
        ms += result.ms();
        kills += result.kills();
        result.kinds().forEach((kind) -> done.merge(kind, 1, Integer::sum));
        violations.addAll(result.violations());
    }

    /** Counts the outcomes of all appends of a pair. */
    void add(final List<Append> appends)
    {
        appends.forEach((append) -> fates.merge(append.fate(), 1L, Long::sum));
    }

    WritePathCounts writePath()
    {
        return writePath;
    }

    boolean isClean()
    {
        return violations.isEmpty();
    }

    Map<String, Integer> done()
    {
        return done;
    }

    Map<String, String> skipped()
    {
        return skipped;
    }

    long durable()
    {
        return fates.getOrDefault(AppendState.DURABLE, 0L);
    }

    Violations violations()
    {
        return violations;
    }

    /** Returns the summary as a human-readable table. */
    List<String> table()
    {
        final Map<String, Integer> counts = new LinkedHashMap<>();
        Faults.ALL.stream().map(FaultKind::name).filter((name) -> done.containsKey(name) || skipped.containsKey(name))
            .forEach((name) -> counts.put(name, done.getOrDefault(name, 0)));
        counts.put("all", done.values().stream().mapToInt(Integer::intValue).sum());
        counts.put("processes killed", kills);

        final TextTable<String> table = new TextTable<>(List.copyOf(counts.keySet()));
        table.left("fault", (name) -> name).width(26);
        table.right("done", (name) -> counts.get(name).toString()).width(6).gap(1);
        table.left("", (name) -> skipped.containsKey(name) ? "skipped: " + skipped.get(name) : "");
        final List<String> lines = new ArrayList<>(table.lines().map(String::stripTrailing).toList());
        if (!writePath.isEmpty())
        {
            lines.add(writePath.line());
        }

        lines.add(String.format(Locale.ROOT,
            "seed %d, %,d rounds in %,d s: appends acknowledged %,d, refused %,d, unknown %,d; " +
            "lost %,d, doubled %,d, altered %,d, other violations %,d",
            seed, rounds, ms / 1000, durable(), fates.getOrDefault(AppendState.REFUSED, 0L), unknown(),
            violations.count(Kind.LOST),
            violations.count(Kind.DOUBLED), violations.count(Kind.ALTERED), others()));

        return lines;
    }

    private long unknown()
    {
        return fates.getOrDefault(AppendState.UNKNOWN, 0L) + fates.getOrDefault(AppendState.IN_FLIGHT, 0L);
    }

    private int others()
    {
        return violations.count() - violations.count(Kind.LOST) - violations.count(Kind.DOUBLED) -
            violations.count(Kind.ALTERED);
    }

    /** Returns the summary as one line of JSON. */
    String json()
    {
        final JsonLine json = new JsonLine();
        json.number("seed", seed);
        json.number("rounds", rounds);
        json.number("ms", ms);
        json.beginObject("faults");
        done.forEach(json::number);
        json.endObject();
        json.number("killed", kills);
        json.beginObject("skipped");
        skipped.forEach(json::text);
        json.endObject();
        json.number("acknowledged", durable());
        json.number("refused", fates.getOrDefault(AppendState.REFUSED, 0L));
        json.number("unknown", unknown());
        json.beginObject("violations");
        for (final Kind kind : Kind.values())
        {
            json.number(kind.name().toLowerCase(Locale.ROOT), violations.count(kind));
        }

        json.endObject();
        if (!writePath.isEmpty())
        {
            writePath.writeTo(json);
        }

        json.texts("found", violations.lines());

        return json.take();
    }
}
