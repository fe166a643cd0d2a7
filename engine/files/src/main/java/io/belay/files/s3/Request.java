package io.belay.files.s3;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What is asked of the server, before it is signed.
 *
 * @param key of an object, or empty for the bucket.
 */
record Request(String method, String key, Map<String, String> query, Map<String, String> headers, Payload payload)
{
    static Request of(final String method, final String key, final Map<String, String> query)
    {
        return new Request(method, key, query, Map.of(), Payload.NONE);
    }

    /** Both ends are included; the last one may be empty. */
    static Request range(final String key, final long first, final String last)
    {
        return new Request("GET", key, Map.of(), Map.of("range", "bytes=" + first + '-' + last), Payload.NONE);
    }

    /** With its question mark, and sorted as the signature wants it. */
    String encodedQuery()
    {
        return query.isEmpty() ? "" : new TreeMap<>(query).entrySet().stream()
            .map((entry) -> entry.getKey() + '=' + Signer.encode(entry.getValue()))
            .collect(Collectors.joining("&", "?", ""));
    }

    String verb()
    {
        return switch (method)
        {
            case "GET" -> key.isEmpty() ? "list" : "read";
            case "DELETE" -> "delete";
            default -> "write";
        };
    }

    /** As a policy of AWS calls it. */
    String right()
    {
        return switch (method)
        {
            case "GET" -> key.isEmpty() ? "s3:ListBucket" : "s3:GetObject (and s3:ListBucket, to learn what is not there)";
            case "DELETE" -> "s3:DeleteObject";
            default -> "s3:PutObject";
        };
    }
}
