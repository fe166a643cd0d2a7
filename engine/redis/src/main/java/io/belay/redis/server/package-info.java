/** The network thread: connections, their sessions, and the commands that need no other thread. */
package io.belay.redis.server;
