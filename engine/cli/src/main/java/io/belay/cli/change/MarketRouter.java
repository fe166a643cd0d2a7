package io.belay.cli.change;

import io.belay.client.Change;
import io.belay.client.MarketReport;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sends a command to the owners of its markets, among the nodes that share a media driver.
 *
 * @param command runs the command at a node.
 */
record MarketRouter(List<String> nodes, BiFunction<String, List<String>, MarketReport> command)
{
    private static final Pattern REDIRECT = Pattern.compile("run the command at node '([^']+)'");

    /** Follows the nodes' refusals. If they lead in a circle, the markets have several owners, so it tries each half. */
    MarketReport run(final String firstNode, final List<String> names)
    {
        final Set<String> asked = new HashSet<>();
        String node = firstNode;
        MarketReport report;
        do
        {
            asked.add(node);
            report = command.apply(node, names);
            final Matcher redirect = REDIRECT.matcher(report.text());
            if (Change.Ending.REFUSED != report.ending() || !redirect.find() || !nodes.contains(redirect.group(1)))
            {
                return report;
            }
            node = redirect.group(1);
        }
        while (!asked.contains(node));

        return names.size() < 2 ? report : runHalves(node, names);
    }

    private MarketReport runHalves(final String node, final List<String> names)
    {
        final MarketReport first = run(node, names.subList(0, names.size() / 2));
        if (!first.isDone())
        {
            return first;
        }

        final MarketReport second = run(node, names.subList(names.size() / 2, names.size()));

        // REFUSED would claim that nothing was changed.
        return new MarketReport(second.isDone() ? Change.Ending.DONE : Change.Ending.FAILED, second.text(),
            Stream.concat(first.markets().stream(), second.markets().stream()).toList());
    }
}
