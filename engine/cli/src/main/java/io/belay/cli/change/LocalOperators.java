package io.belay.cli.change;

import io.belay.cli.common.ChangeOptions;
import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.client.MarketInfo;
import io.belay.client.MarketReport;
import io.belay.client.Operator;
import org.agrona.CloseHelper;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** The connections of a market command: to the selected node, or else to those nodes of the media driver that it needs. */
final class LocalOperators implements AutoCloseable
{
    private final ChangeOptions options;
    private final Map<String, BelayClient> clients = new HashMap<>();
    private final List<String> nodes;

    LocalOperators(final ChangeOptions options)
    {
        this.options = options;
        nodes = new ArrayList<>(options.nodesToChooseFrom());
        if (nodes.isEmpty())
        {
            final BelayClient client = options.connect();
            clients.put(client.nodeName(), client);
            nodes.add(client.nodeName());
        }
    }

    private Operator at(final String node)
    {
        return clients.computeIfAbsent(node, options::connectTo).operator();
    }

    /** Runs a command at the owners of its markets. Those with the same owner or prefix stay together. */
    MarketReport change(final List<String> names, final BiFunction<Operator, List<String>, MarketReport> command)
    {
        final Map<String, String> owners = new HashMap<>();
        if (nodes.size() > 1)
        {
            list(names).markets().forEach((market) -> owners.put(market.name(), market.owner()));
        }

        final List<String> sorted = new ArrayList<>(new TreeSet<>(names));
        sorted.sort(Comparator.comparing((name) -> owners.getOrDefault(name, "")));
        final String owner = owners.getOrDefault(sorted.get(0), "");

        return new MarketRouter(nodes, (node, part) -> command.apply(at(node), part))
            .run(nodes.contains(owner) ? owner : nodes.get(0), sorted);
    }

    /** Lists markets, preferring the most advanced state and then the owner's view. An unknown name is a refusal. */
    MarketReport list(final List<String> names)
    {
        final Map<String, MarketInfo> markets = new TreeMap<>();
        final BinaryOperator<MarketInfo> better = BinaryOperator.maxBy(Comparator.comparing(MarketInfo::state)
            .thenComparing((market) -> !market.problem().isEmpty()).thenComparingLong(MarketInfo::lastTxid));
        for (final String node : nodes)
        {
            final MarketReport report = at(node).listMarkets(names, options.timeoutNs());
            if (!report.isDone())
            {
                return report;
            }
            report.markets().forEach((market) -> markets.merge(market.name(), market, better));
        }

        final String unknown = names.stream().filter((name) -> !markets.containsKey(name)).collect(Collectors.joining(", "));

        return new MarketReport(unknown.isEmpty() ? Change.Ending.DONE : Change.Ending.REFUSED,
            unknown.isEmpty() ? "" : "there is no market " + unknown, List.copyOf(markets.values()));
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(clients.values());
    }
}
