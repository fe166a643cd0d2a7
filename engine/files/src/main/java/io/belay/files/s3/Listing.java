package io.belay.files.s3;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Lists the objects under a prefix, page by page. */
record Listing(Requests requests, String prefix, int pageKeys)
{
    List<StoredObject> after(final String after) throws IOException
    {
        final SortedMap<String, StoredObject> found = new TreeMap<>();
        scan(after, (object) -> found.put(object.name(), object));

        return List.copyOf(found.values());
    }

    /** Passes each object to the consumer, with only one page in memory at a time. */
    void scan(final String after, final Consumer<StoredObject> found) throws IOException
    {
        final Set<String> visited = new HashSet<>();
        // A directory bucket lists its keys in no particular order, and rejects StartAfter.
        final boolean isSorted = !requests.config().bucket().matches(".*--xa?-s3");
        String startAfter = after.isEmpty() || !isSorted ? null : requests.config().key(after);
        String token = null;
        while (visited.add(startAfter + '\n' + token))
        {
            final ListObjectsV2Response page = page(startAfter, token);
            final List<S3Object> objects = page.contents();
            for (final S3Object object : objects)
            {
                collect(object, after, found);
            }

            if (!Boolean.TRUE.equals(page.isTruncated()))
            {
                return;
            }

            // In a bucket with many deleted versions, a page may be empty without being the last.
            startAfter = objects.isEmpty() || !isSorted ? null : objects.get(objects.size() - 1).key();
            token = null == startAfter ? page.nextContinuationToken() : null;
        }

        throw failure("the server returned the same page repeatedly");
    }

    /**
     * Requests one page. Keys are URL-encoded, because a key written by another program may contain a character that XML cannot
     * represent.
     */
    ListObjectsV2Response page(final String startAfter, final String token) throws IOException
    {
        final S3Config config = requests.config();

        return requests.retries(Action.LIST, "").run(() ->
        {
            final ListObjectsV2Response page = requests.attempt(Action.LIST, "", (refusal) -> false, (s3) ->
                s3.listObjectsV2((request) -> request.bucket(config.bucket()).prefix(config.key(prefix)).maxKeys(pageKeys)
                    .encodingType(EncodingType.URL).startAfter(startAfter).continuationToken(token))).response();

            // The SDK parses an empty body, or any other XML document, as an empty listing.
            if (null == page.isTruncated() && null == page.name() && page.contents().isEmpty())
            {
                throw new RetryableException("the server's response is not a valid S3 response");
            }

            return page;
        });
    }

    private void collect(final S3Object object, final String after, final Consumer<StoredObject> found) throws IOException
    {
        if (null == object.key() || null == object.size())
        {
            throw failure("the server listed an object without its key or size");
        }

        final S3Config config = requests.config();
        final String name = object.key().startsWith(config.key(prefix)) ? object.key().substring(config.key("").length()) : "";
        if (SegmentStore.isName(name) && name.compareTo(after) > 0)
        {
            found.accept(
                new StoredObject(name, object.size(), null == object.lastModified() ? 0 : object.lastModified().toEpochMilli()));
        }
    }

    private IOException failure(final String reason)
    {
        return new IOException(requests.errorPrefix(Action.LIST, "") + ": " + reason);
    }
}
