package io.belay.cli.config;

import io.belay.node.SettingForm;
import io.belay.node.runtime.ConfiguredNode;

/**
 * All that is said of one key.
 *
 * @param key      with {@code NAME} in place of a node's or store's.
 * @param scope    of its value.
 * @param meaning  in Markdown, with the links of its page.
 * @param form     unit and range.
 * @param defaults the usual one, and behind it those that depend on other keys; empty for none.
 */
public record KnownKey(String key, Scope scope, String meaning, SettingForm form, String defaults)
{
    static final String NAME = "NAME";
    static final String MARKETS = "belay.market.";

    /** How the files of two machines may differ in a key. */
    public enum Scope
    {
        /** It belongs to one machine. */
        OWN,
        /** They may differ. */
        ANY,
        /** They must agree. */
        SAME
    }

    /** Whether it is for one market, or the same for all. */
    static boolean isOfMarkets(final String key)
    {
        return key.startsWith(MARKETS) && ConfiguredNode.MARKET_KEYS.stream().anyMatch((suffix) -> key.endsWith("." + suffix));
    }

    /**
     * @return the meaning without markup.
     */
    public String plainMeaning()
    {
        return meaning.replaceAll("\\[([^]]+)]\\([^)]+\\)", "$1").replace("`", "");
    }

    /**
     * @return the key with {@code NAME} where a node, store or market can be named; as it is where none can.
     */
    public String named()
    {
        return isOfMarkets(key) ? MARKETS + NAME + "." + key.substring(MARKETS.length()) : key;
    }

    /**
     * @param written any key.
     * @return the name in it, if it is this key with a name; else null.
     */
    public String nameIn(final String written)
    {
        final String[] parts = named().split(NAME, -1);
        final boolean isMatch = 2 == parts.length && written.startsWith(parts[0]) && written.endsWith(parts[1]) &&
            written.length() > parts[0].length() + parts[1].length();

        return isMatch ? written.substring(parts[0].length(), written.length() - parts[1].length()) : null;
    }
}
