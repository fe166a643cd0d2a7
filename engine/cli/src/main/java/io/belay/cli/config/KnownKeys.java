package io.belay.cli.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.driver.AeronKeys;
import io.belay.node.SettingForm;
import io.belay.node.Settings;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.support.text.Spelling;

/**
 * The catalogue of {@code belay.*} settings. Descriptions come from {@code meanings.txt}. Defaults and ranges are recorded while
 * the node's own configuration code parses a sample, so they cannot become outdated.
 */
public final class KnownKeys
{
    private static final String STORES = "belay.kv.NAME.";
    private static final String PROFILE = "belay.driver.profile";
    private static final int SUGGESTED_MAX = 4;
    /**
     * A sample configuration with one of each optional component, because a component's keys are read only if it is configured.
     * Its paths and addresses are never opened.
     */
    private static final List<String> SAMPLE = List.of(
        "belay.node=NAME", "belay.dir=/none", "belay.node.NAME.id=1", "belay.node.NAME.endpoint=localhost:1",
        "belay.node.other.id=2", "belay.node.other.endpoint=localhost:2", "belay.markets=NAME", "belay.market.owner=NAME",
        "belay.market.standby=other", STORES + "markets=NAME", "belay.coordination.members=c@localhost:3",
        "belay.coordination.member=c", "belay.coordination.directory=/none", PROFILE + "=dev");
    /** Settings that change the defaults of other settings. */
    private static final List<String> VARIANTS = List.of(PROFILE + "=frugal", "belay.market.standby.lost=ARBITER");

    private final Map<String, SettingForm> forms = sampleWith().settings().forms();
    private final List<KnownKey> keys = new ArrayList<>();

    /** Loads the descriptions and parses the sample configuration. */
    public KnownKeys()
    {
        this(meanings());
    }

    KnownKeys(final String meanings)
    {
        final Map<String, Map<String, SettingForm>> variants = new TreeMap<>();
        VARIANTS.forEach((variant) -> variants.put(variant.split("=", 2)[1], sampleWith(variant).settings().forms()));
        for (final String entry : meanings.replaceAll("(?m)^#.*\n", "").strip().split("\n(?=\\S)", -1))
        {
            final String[] parts = entry.split("\n", 2);
            final String[] head = parts[0].split(" ", 2);
            final SettingForm form = forms.get(head[0]);
            if (null == form || 1 == parts.length)
            {
                throw new IllegalStateException("meanings.txt lists " + head[0] + " without a description, or no node reads " +
                    "that key");
            }

            keys.add(new KnownKey(
                head[0], 1 == head.length ? KnownKey.Scope.ANY : KnownKey.Scope.valueOf(head[1].toUpperCase(Locale.ROOT)),
                parts[1].strip().replaceAll("\\s+", " "), form, defaults(head[0], variants)));
        }
    }

    static String meanings()
    {
        try (InputStream in = KnownKeys.class.getResourceAsStream("meanings.txt"))
        {
            return new String(in.readAllBytes(), UTF_8);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * @param more additional settings, each as {@code key=value}.
     * @return a sample node with these settings, and defaults for all others.
     */
    public static ConfiguredNode sampleWith(final String... more)
    {
        final Properties properties = new Properties();
        Stream.concat(SAMPLE.stream(), Stream.of(more)).map((line) -> line.split("=", 2))
            .forEach((parts) -> properties.setProperty(parts[0], parts[1]));

        return ConfiguredNode.allOf(Settings.of(properties)).get(0);
    }

    private String defaults(final String key, final Map<String, Map<String, SettingForm>> variants)
    {
        final String usual = forms.get(key).fallback();
        if (null == usual || PROFILE.equals(key)) // The default profile depends on the machine; see its description.
        {
            return "";
        }

        return usual + variants.entrySet().stream()
            .filter((variant) -> !Objects.equals(usual, variant.getValue().get(key).fallback()))
            .map((variant) -> "; with " + variant.getKey() + " " + variant.getValue().get(key).fallback())
            .collect(Collectors.joining());
    }

    /**
     * @param written a key, which may contain a node, store or market name.
     * @return the setting's documentation, or empty if the key is unknown.
     */
    public Optional<KnownKey> find(final String written)
    {
        return keys.stream().filter((key) -> key.key().equals(written)).findFirst()
            .or(() -> keys.stream().filter((key) -> null != key.nameIn(written)).findFirst());
    }

    /**
     * @return the keys that a node reads but {@code meanings.txt} does not describe.
     */
    public List<String> withoutMeaning()
    {
        return forms.keySet().stream().filter((key) -> find(key).isEmpty()).toList();
    }

    /**
     * @param written an unknown key.
     * @return the keys that contain it, if there are only a few; otherwise the key with the closest spelling, if any.
     */
    public List<String> suggestionsFor(final String written)
    {
        final List<String> containing = keys.stream().map(KnownKey::key).filter((key) -> key.contains(written)).toList();
        if (!containing.isEmpty() && containing.size() <= SUGGESTED_MAX)
        {
            return containing;
        }

        final String[] words = written.split("\\.", -1);
        final String name = words.length > 3 ? words[2] : KnownKey.NAME;
        final List<String> candidates = new ArrayList<>(AeronKeys.all());
        keys.forEach((key) -> Stream.of(key.key(), key.keyPattern())
            .forEach((as) -> candidates.add(as.replace(KnownKey.NAME, name))));

        return Stream.ofNullable(Spelling.nearest(written, candidates)).toList();
    }

    /**
     * @return the Markdown table of node settings for the manual.
     */
    public String nodeTable()
    {
        return table("key", "", keys.stream().filter((key) -> !key.key().startsWith(STORES)));
    }

    /**
     * @return the Markdown table of key-value store settings for the manual.
     */
    public String storeTable()
    {
        return table("`" + STORES + "`", STORES, keys.stream().filter((key) -> key.key().startsWith(STORES)));
    }

    private static String table(final String heading, final String prefix, final Stream<KnownKey> rows)
    {
        return "| " + heading + " | default | range | meaning |\n|---|---|---|---|\n" + rows
            .map((key) -> String.join(" | ",
                "| `" + key.key().substring(prefix.length()) + "`", key.defaults(), key.form().range(), key.meaning() + " |\n"))
            .map((row) -> row.replace("  ", " "))
            .collect(Collectors.joining());
    }
}
