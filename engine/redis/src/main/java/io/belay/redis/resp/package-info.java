/** The Redis serialization protocol (RESP) in versions 2 and 3: parsing requests and encoding replies. */
package io.belay.redis.resp;
