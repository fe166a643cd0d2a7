package io.belay.cli.config;

import io.belay.node.SettingForm;
import io.belay.node.runtime.ConfiguredNode;

/**
 * The documentation of one setting.
 *
 * @param key      the key, with {@code NAME} in place of a node or store name.
 * @param scope    whether machines must agree on the value.
 * @param meaning  the description in Markdown, with links relative to {@code engine/docs/reference/settings.md}.
 * @param form     the value's type, unit and range.
 * @param defaults the usual default, followed by defaults that depend on other settings; empty if there is none.
 */
public record KnownKey(String key, Scope scope, String meaning, SettingForm form, String defaults)
{
    static final String NAME = "NAME";
    static final String MARKETS = "belay.market.";
    private static final String COLD_SNAPSHOTS = ".cold.snapshots";

    /** Whether the configuration files of two machines may differ in a setting. */
    public enum Scope
    {
        /** The value is machine-specific, and is not compared. */
        OWN,
        /** The values may differ. */
        ANY,
        /** The values must be the same. */
        SAME
    }

    /** Returns whether a key is a per-market setting, in either form: for one named market or for all markets. */
    static boolean isPerMarket(final String key)
    {
        return key.startsWith(MARKETS) && !key.endsWith(COLD_SNAPSHOTS) &&
            ConfiguredNode.MARKET_KEYS.stream().anyMatch((suffix) -> key.endsWith("." + suffix));
    }

    /**
     * @return the description without Markdown markup.
     */
    public String plainMeaning()
    {
        return meaning.replaceAll("\\[([^]]+)]\\([^)]+\\)", "$1").replace("`", "");
    }

    /**
     * @return the key with {@code NAME} where a node, store or market name can appear; unchanged if it takes no name.
     */
    public String keyPattern()
    {
        if ("belay.files.cold.keep".equals(key) || key.endsWith(COLD_SNAPSHOTS))
        {
            return key.replace("belay.files", MARKETS + NAME);
        }

        return isPerMarket(key) ? MARKETS + NAME + "." + key.substring(MARKETS.length()) : key;
    }

    /**
     * @param written a key as the user wrote it.
     * @return the node, store or market name in it if it is an instance of this key, otherwise null.
     */
    public String nameIn(final String written)
    {
        final String[] parts = keyPattern().split(NAME, -1);
        final boolean isMatch = 2 == parts.length && written.startsWith(parts[0]) && written.endsWith(parts[1]) &&
            written.length() > parts[0].length() + parts[1].length() && isPerMarket(key) == isPerMarket(written);

        return isMatch ? written.substring(parts[0].length(), written.length() - parts[1].length()) : null;
    }
}
