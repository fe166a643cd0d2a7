/** The systems that Belay is compared with, each configured as an experienced operator of that system would run it. */
package io.belay.bench.peers;

