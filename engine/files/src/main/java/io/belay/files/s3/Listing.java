package io.belay.files.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;

/** The objects below a prefix, page by page. */
record Listing(S3Client client, S3Config config, String prefix, int pageKeys)
{
    List<StoredObject> behind(final String after) throws IOException
    {
        final SortedMap<String, StoredObject> found = new TreeMap<>();
        final Set<Map<String, String>> visited = new HashSet<>();
        Map<String, String> place = after.isEmpty() ? Map.of() : Map.of("start-after", config.key(after));
        while (visited.add(place))
        {
            final Xml page = page(place);
            final String lastKey = collect(page, after, found);
            if (!"true".equals(page.text("IsTruncated")))
            {
                return List.copyOf(found.values());
            }

            // Among many deleted versions a page may be empty, and still not be the last.
            place = lastKey.isEmpty() ?
                Map.of("continuation-token", page.text("NextContinuationToken")) : Map.of("start-after", lastKey);
        }

        throw failure("the server sends the same page again and again");
    }

    Xml page(final Map<String, String> place) throws IOException
    {
        final Map<String, String> query = new HashMap<>(place);
        query.put("list-type", "2");
        query.put("prefix", config.key(prefix));
        query.put("max-keys", Integer.toString(pageKeys));
        query.put("encoding-type", "url"); // Else one key of a stranger may have a character that XML cannot hold.

        return client.document(Request.of("GET", "", query), "ListBucketResult");
    }

    /** Answers the last key, whether it is a name or not. */
    private String collect(final Xml page, final String after, final Map<String, StoredObject> found) throws IOException
    {
        final boolean isEncoded = "url".equals(page.text("EncodingType"));
        String key = "";
        try
        {
            for (final Xml object : page.children("Contents"))
            {
                key = isEncoded ? URLDecoder.decode(object.text("Key"), UTF_8) : object.text("Key");
                final String name = key.startsWith(config.key(prefix)) ? key.substring(config.key("").length()) : "";
                if (SegmentStore.isName(name) && name.compareTo(after) > 0)
                {
                    found.put(name, new StoredObject(name, Long.parseLong(object.text("Size"))));
                }
            }
        }
        catch (final IllegalArgumentException ex)
        {
            throw failure("the server sends a key or a size that cannot be read");
        }

        return key;
    }

    private IOException failure(final String why)
    {
        return client.failure(Request.of("GET", "", Map.of()), why);
    }
}
