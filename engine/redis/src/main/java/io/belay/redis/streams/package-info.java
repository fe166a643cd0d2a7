/** Markets as Redis streams: the id of an entry is the timestamp of its frame, and its only field is {@code data}. */
package io.belay.redis.streams;
