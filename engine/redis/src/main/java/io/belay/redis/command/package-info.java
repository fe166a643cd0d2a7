/** What all commands share: their arguments and errors, and the hand-over between the network thread and the other threads. */
package io.belay.redis.command;
