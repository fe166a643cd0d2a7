/** Who may connect: the password file, the limit on guessing, and the TLS certificate. */
package io.belay.redis.access;
