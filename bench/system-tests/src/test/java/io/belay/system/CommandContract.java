package io.belay.system;

import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonStreamParser;

/**
 * Reduces the result of a command to what scripts rely on, one fact a line. Numbers and sentences are left out, and so are the
 * errors that a node has logged, which depend on timing.
 * <pre>
 *   exit 1                        the exit status
 *   columns MARKET ROLE STATE     the heading of a table or of CSV
 *   word LIVE                     a status word in text
 *   field txid                    a name=value pair in text
 *   metric belay_node_up          a Prometheus metric
 *   key markets[].txid number     a JSON key and its type
 *   value markets[].state LIVE    a status word or flag in JSON
 * </pre>
 */
final class CommandContract
{
    private static final String COLUMNS = "columns ";
    private static final Pattern HEADING =
        Pattern.compile("(?=.*  )[A-Z][A-Z0-9/-]*( +[A-Z][A-Z0-9/-]*)+|copy  [a-z ]+|\\w+(,\\w+)+");
    private static final Pattern WORD = Pattern.compile("(?<![\\w/.=-])([A-Z][A-Z_]+( [A-Z][A-Z_]+)*|" +
        "^[a-z]+(?= .*=)|(?<=^|  |\\d )(alive|balanced|passed|owner|standby|nobody|follows|gone)(?=$|  |:))(?![\\w/.-])");
    private static final Pattern FIELD = Pattern.compile("(?<=^| )[A-Za-z][\\w.-]*(?==)");
    private static final Pattern METRIC = Pattern.compile("^belay_\\w+");
    private static final Set<String> STATUS_KEYS = Set.of(
        "state", "role", "verdict", "ending", "expected", "outcome", "result", "kind", "mayGoAlone", "oneMoreLoss");

    private CommandContract()
    {
    }

    static Set<String> factsOf(final CommandRun run)
    {
        final Set<String> facts = new TreeSet<>(Set.of("exit " + run.code()));
        if (run.out().startsWith("{"))
        {
            new JsonStreamParser(run.out()).forEachRemaining((json) -> addJson("", json, facts));
        }
        else
        {
            run.out().lines().filter((line) -> !line.startsWith("error ") && !line.startsWith("#"))
                .flatMap(CommandContract::factsOfText).forEach(facts::add);
        }

        facts.removeIf((fact) -> fact.contains("errors[]"));

        return facts;
    }

    /** Returns the recorded facts that no longer hold. Anything may be added, but the recorded columns must keep their order. */
    static List<String> broken(final Collection<String> recorded, final Set<String> today)
    {
        return recorded.stream().filter((fact) -> !today.contains(fact) &&
            !(fact.startsWith(COLUMNS) && today.stream().anyMatch((other) -> hasWordsInOrder(other, fact)))).toList();
    }

    private static boolean hasWordsInOrder(final String text, final String words)
    {
        final Iterator<String> remaining = List.of(text.split(" ", -1)).iterator();

        return Stream.of(words.split(" ", -1)).allMatch((word) ->
        {
            boolean isFound = false;
            while (!isFound && remaining.hasNext())
            {
                isFound = word.equals(remaining.next());
            }

            return isFound;
        });
    }

    private static Stream<String> factsOfText(final String line)
    {
        if (METRIC.matcher(line).find())
        {
            return find("metric ", METRIC, line);
        }

        return HEADING.matcher(line.strip()).matches() ? Stream.of(COLUMNS + line.strip().replaceAll("[ ,]+", " ")) :
            Stream.concat(find("word ", WORD, line), find("field ", FIELD, line));
    }

    private static Stream<String> find(final String kind, final Pattern pattern, final String line)
    {
        return pattern.matcher(line).results().map(MatchResult::group).map(kind::concat);
    }

    private static void addJson(final String path, final JsonElement json, final Set<String> facts)
    {
        if (json.isJsonObject())
        {
            json.getAsJsonObject().asMap()
                .forEach((key, value) -> addJson(path.isEmpty() ? key : path + "." + key, value, facts));
        }
        else if (json.isJsonArray())
        {
            facts.add("key " + path + " array");
            json.getAsJsonArray().forEach((element) -> addJson(path + "[]", element, facts));
        }
        else if (json.isJsonNull())
        {
            facts.add("key " + path + " null");
        }
        else
        {
            final JsonPrimitive value = json.getAsJsonPrimitive();
            facts.add("key " + path + (value.isBoolean() ? " boolean" : value.isNumber() ? " number" : " string"));
            if (value.isBoolean() || STATUS_KEYS.contains(path.substring(path.lastIndexOf('.') + 1)))
            {
                facts.add("value " + path + " " + value.getAsString());
            }
        }
    }
}
