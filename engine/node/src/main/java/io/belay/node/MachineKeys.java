package io.belay.node;

import io.belay.replication.MarketDefinition;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the state machines that the configuration declares. */
final class MachineKeys
{
    private static final String KEY = "belay.state.machines";

    private MachineKeys()
    {
    }

    /** Returns the output market, or an empty string, for each command market. */
    static Map<String, String> read(final Settings settings, final List<MarketDefinition> markets)
    {
        final String text = settings.text(KEY, "");
        final Set<String> known = markets.stream().map(MarketDefinition::name).collect(Collectors.toSet());
        final Map<String, String> machines = new HashMap<>();
        for (final String entry : text.isBlank() ? new String[0] : text.split(",", -1))
        {
            final List<String> names = Stream.of(entry.split(":", 2)).map(String::strip).toList();
            final String outputMarket = names.size() > 1 ? names.get(1) : "";
            if (!known.containsAll(names) || outputMarket.equals(names.get(0)) ||
                null != machines.put(names.get(0), outputMarket))
            {
                throw settings.wrong(KEY, text, "has the invalid entry '" + entry.strip() + "': list each state machine once, " +
                    "as MARKET or MARKET:OUTPUT-MARKET, with different markets of belay.markets");
            }
        }

        return Map.copyOf(machines);
    }
}
